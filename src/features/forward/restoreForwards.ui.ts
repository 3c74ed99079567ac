import * as vscode from 'vscode';
import { logText, UserError } from '../../base/errors.ts';
import { notify } from '../../host/notify.ts';
import { type Choice, pickMany } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { memberLabel } from '../../state/members/member.ts';
import { conflictText, portsText } from '../../views/text/forwardText.ts';
import type { Views } from '../tree/views.ui.ts';
import { type ForwardClient, localPortsOf, lostForwardsText } from './forwardClient.ts';
import { forwardRequests } from './protocol.ts';

export interface RestoreDeps {
  readonly worker: WorkerClient;
  readonly forwards: ForwardClient;
  readonly views: Pick<Views, 'whenVisible'>;
  readonly log: vscode.LogOutputChannel;
}

/**
 * Starts the postponed port forwards of the window's context, unless it is protected, if their workloads
 * exist. The others wait for *Resume Port Forwards*.
 */
export async function restoreForwards(deps: RestoreDeps): Promise<void> {
  const { worker, forwards, views, log } = deps;
  const stayPaused = (error: unknown): undefined => {
    if (!(error instanceof UserError)) throw error;
    log.info(`A port forward stays paused: ${logText(error)}`);
  };
  const currentContext = () => worker.request(forwardRequests.unprotectedContext).catch(stayPaused);
  const context = await currentContext();
  if (!context) return;
  // A credential plugin can open a login page, which nobody expects from opening a window.
  if ((await worker.request(forwardRequests.contextsWithPlugin)).includes(context)) {
    await views.whenVisible('forwards');
    if ((await currentContext()) !== context) return;
  }
  const own = [...forwards.postponed].filter(([, { identity }]) => identity.context === context);
  const existing = await Promise.all(
    own.map(async ([id, forward]) => {
      const hasWorkload = await worker.request(forwardRequests.hasWorkload, forward).catch(stayPaused);
      // A workload can be applied again, but a deleted pod never returns.
      if (hasWorkload === false && forward.identity.podUid !== undefined) await forwards.stop(id);
      return hasWorkload ? [id] : [];
    }),
  );
  // The server or a sign-in can take long.
  if ((await currentContext()) === context) await restore(deps, existing.flat());
}

/** *Resume Port Forwards* asks which forwards of the previous window to start. */
export async function resumeForwards(deps: RestoreDeps): Promise<void> {
  const picked = deps.forwards.postponed.size === 1;
  const choices = pausedChoices(deps.forwards).map((choice) => ({ ...choice, picked }));
  const chosen = await pickMany(choices, {
    title: vscode.l10n.t('Resume Port Forwards'),
    placeHolder: vscode.l10n.t('Select the port forwards to resume'),
  });
  await restore(
    deps,
    chosen.map(({ id }) => id),
  );
}

export function pausedChoices({ postponed }: ForwardClient): readonly (Choice & { readonly id: string })[] {
  return [...postponed].map(([id, forward]) => {
    const { context, namespace, member, remotePort } = forward.identity;
    const target = member.type === 'set' ? member.set : memberLabel(member);
    const description = vscode.l10n.t('Paused · context {0}', context);
    const ports = portsText(localPortsOf(forward));
    return { id, label: `${ports} → ${namespace}/${target}:${remotePort}`, description };
  });
}

/** Restores forwards that are still paused, and warns about each one that has lost its port. */
async function restore({ worker, forwards }: RestoreDeps, ids: readonly string[]): Promise<void> {
  const wanted = new Map([...forwards.postponed].filter(([id]) => ids.includes(id)));
  const earlier = new Set(forwards.started.keys());
  const { lost } = await forwards.restore(wanted);
  if (lost.length > 0) void notify('warning', lostForwardsText(lost));
  const moved = (await worker.request(forwardRequests.forwards))
    .filter((row) => row.type !== 'names')
    .filter(({ id }) => !earlier.has(id))
    .flatMap((row) => (row.type === 'forwardSet' ? row.forwards : row))
    .filter(({ conflict }) => conflict);
  const texts = moved.map((row) =>
    vscode.l10n.t('{0}. The port forward to {1} now uses {2}.', conflictText(row), row.member, row.localPort),
  );
  if (texts.length > 0) void notify('warning', texts.join(' '));
}
