import type { TestWorker } from '../../support/worker.ts';
import type { applyManifest } from '../../../src/operations/apply/applyManifest.ui.ts';
import type { DryRun } from '../../../src/operations/plan/protocol.ts';
import type { podRequests } from '../../../src/operations/pods/protocol.ts';

/** Apply Manifest uses the dependencies of all other operations. */
type Deps = Parameters<typeof applyManifest>[0];

export type OperationCommand = (deps: Deps, ...args: unknown[]) => Promise<void>;

/** Returns dependencies for commands, including the real worker. `before` is awaited before each request, except dry runs. */
export function commandDeps(
  { client, settings }: TestWorker,
  before: (method: string) => Promise<void> | void = () => undefined,
): Deps {
  const request = async (
    type: typeof podRequests.deletePod,
    params: DryRun | undefined,
    token: never,
  ): Promise<unknown> => {
    if (!params?.dryRun) await before(type.method);
    return client.request(type, params as never, token);
  };
  const deps = {
    worker: { request, on: client.on.bind(client) },
    settings: { cluster: { kubeconfig: settings.kubeconfig } },
    differences: { show: () => Promise.resolve() },
    replacements: { add: () => Promise.resolve(), remove: () => Promise.resolve(), unfinished: [] },
    views: { openSets: () => Promise.resolve() },
    showServerFindings: () => undefined,
  };
  return deps as never;
}
