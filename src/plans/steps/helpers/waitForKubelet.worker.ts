import * as l10n from '@vscode/l10n';
import { hasCode } from '../../../base/errors.ts';
import { poll } from '../../../base/waiting.ts';
import { apiPath } from '../../../kube/api/paths.ts';
import { getObject, readPod } from '../../../kube/api/typedClients.ts';
import { isNodeReady } from '../../../state/members/podState.ts';
import { trimNode } from '../../../state/objects/trim.ts';
import type { StepObject } from '../../model/refs.ts';
import type { StepRunner } from '../stepHandler.ts';

/** Waits without a time limit, because containers may keep running on a node that is down. */
export async function waitForKubelet(
  { namespace = '', name }: StepObject,
  runner: StepRunner,
  report: (message: string) => void,
  { text, isDone }: { readonly text: string; readonly isDone: () => Promise<boolean> },
): Promise<void> {
  const { client, signal } = runner;
  report(text);
  while (!(await poll(isDone, { clock: client.clock, interval: 250, timeout: 3_000, signal }))) {
    const node = (await readPod(client, { namespace, name }, signal))?.spec?.nodeName;
    if (node) report(await progressOn(node, text, runner));
  }
}

async function progressOn(name: string, text: string, { client, signal }: StepRunner): Promise<string> {
  try {
    const node = await getObject(client, apiPath('v1', 'nodes', { name }), signal);
    if (node && isNodeReady(trimNode(node))) return text;
    return l10n.t("Node {0} isn't ready. Wait for it, or cancel and try again later.", name);
  } catch (error) {
    if (!hasCode(error, 'forbidden', 'timeout', 'server', 'busy')) throw error;
    return l10n.t('{0}. If this takes long, check that node {1} is ready.', text, name);
  }
}
