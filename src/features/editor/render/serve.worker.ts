import type { Env } from '../../../kube/auth/types.ts';
import type { KubeObject } from '../../../manifests/yaml/parse.ts';
import { renderRequests } from '../../../render/protocol.ts';
import { knownNamespaces, liveSession } from '../../../state/session/lookups.ts';
import type { Services } from '../../../state/session/services.ts';
import type { Session } from '../../../state/session/session.ts';
import type { Outputs } from './outputs.worker.ts';
import {
  closeOutput,
  type ObjectName,
  outputRequests,
  releaseRequests,
  type UpgradeResult,
} from './protocol.ts';
import { droppedSets, findReleases } from './releases.ts';
import { readLive, tryUpgrade } from './tryUpgrade.worker.ts';

export function serveRendering({ router, sessions, log }: Services, env: Env): void {
  // The first rows must not wait for the code of the linter.
  let outputs: Outputs | undefined;
  const load = async (): Promise<Outputs> => {
    const code = await import('./outputs.worker.ts');
    return (outputs ??= new code.Outputs(env));
  };
  router.on(renderRequests.kustomization, async (request, signal) => {
    const { buildToApply } = await import('../../../render/kustomize/buildToApply.worker.ts');
    return buildToApply(request, env, signal);
  });
  router.on(renderRequests.overlaySets, async (request, signal) => {
    const { readOverlaySets } = await import('../../../render/kustomize/overlaySets.worker.ts');
    return readOverlaySets(request, env, signal);
  });
  router.on(outputRequests.render, async (request, signal) => (await load()).render(request, signal));
  router.on(outputRequests.usersOf, async ({ path, workspace }) => (await load()).usersOf(path, workspace));
  router.on(outputRequests.download, async ({ charts }, signal) => (await load()).download(charts, signal));
  router.on(outputRequests.lint, (request) => outputs?.open.get(request.id)?.lint(request) ?? null);
  router.on(outputRequests.text, ({ id }) => outputs?.open.get(id)?.text ?? null);
  router.on(outputRequests.fixes, ({ id, key, text }) => outputs?.open.get(id)?.fixes(key, text) ?? null);
  router.onNotification(closeOutput, ({ id }) => void outputs?.open.delete(id));

  router.on(releaseRequests.find, (wanted) => {
    const session = liveSession(sessions);
    return session ? findReleases(wanted, session.store.sets(session.namespaces)) : null;
  });
  const checkUpgrade = (
    id: number,
    judge: (session: Session, objects: readonly KubeObject[]) => Promise<readonly UpgradeResult[]>,
  ) => {
    const session = liveSession(sessions);
    const output = outputs?.open.get(id);
    if (!session || !output) return null;
    return output.checkUpgrade(async (objects) => {
      const verdicts = await judge(session, objects);
      return liveSession(sessions) === session ? verdicts : undefined;
    });
  };
  router.on(releaseRequests.readLive, ({ id, release }, signal) =>
    checkUpgrade(id, (session, objects) => {
      const namespaces = knownNamespaces(session);
      return readLive(session.client, release, objects.map(nameOf), { signal, log, namespaces });
    }),
  );
  router.on(releaseRequests.tryUpgrade, ({ id, release }, signal) =>
    checkUpgrade(id, ({ client, store, namespaces }, objects) => {
      const sent = objects.map((object) => ({ ...nameOf(object), text: JSON.stringify(object.toJs()) }));
      const isComplete = outputs?.open.get(id)?.isComplete;
      const dropped = isComplete ? droppedSets(release, sent, store.sets(namespaces)) : [];
      return tryUpgrade(client, release, sent, { signal, log, dropped });
    }),
  );
}

function nameOf({ apiVersion, kind, name = '', namespace }: KubeObject): ObjectName {
  return { apiVersion, kind, name, namespace };
}
