import * as l10n from '@vscode/l10n';
import { DisposableStore } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import { namedOperation } from '../../operations/namedOperation.ts';
import { losesData, losesLocalData, findRefusal, summarizePlan } from '../../plans/dialog/planText.ts';
import { setResources } from '../../state/objects/refs.ts';
import { Session } from '../../state/session/session.ts';
import { CLUSTER_SCOPE } from '../../state/session/sessions.ts';
import { VolumeUsage } from '../../views/polls/volumeUsage.worker.ts';
import type { ViewServices } from '../../views/services.ts';
import { listedSets, workloadStatuses } from '../../views/status.worker.ts';
import { toolRequests } from './protocol.ts';
import { makePlan } from '../../operations/planners.worker.ts';

/** Serves the tools for language models. A model isn't the user, so nothing here may allow a sign-in. */
export function serveTools(services: ViewServices): void {
  const { router, sessions } = services;

  router.on(toolRequests.problems, async ({ namespace }, signal) => {
    const shown = await sessions.openCurrentWithoutSignIn();
    const { overview, items } = await statuses(services, shown, { namespace }, signal);
    const problems = ['error', 'warning'].flatMap((level) => items.filter((set) => set.severity === level));
    const progressing = items.filter(({ severity }) => severity === 'progressing').length;
    return {
      overview: { ...overview, workloads: items.length, problems: problems.length, progressing },
      items: problems.map((set) => ({
        ...set,
        cause: set.cause?.summary,
        otherCauses: set.otherCauses?.map(({ summary }) => summary),
      })),
    };
  });

  router.on(toolRequests.explain, async ({ name, namespace: given }, signal) => {
    const shown = await sessions.openCurrentWithoutSignIn();
    const namespace = given ?? sessions.defaultNamespace(shown);
    const answer = await statuses(services, shown, { namespace, name }, signal);
    if (answer.items.length > 0) return answer;
    const message = l10n.t('No StatefulSet or DaemonSet {0} in namespace {1}.', name, namespace);
    throw new UserError({ code: 'not-found', message: answer.overview.incomplete ?? message });
  });

  router.on(toolRequests.preview, async (named, signal) => {
    const shown = await sessions.openCurrentWithoutSignIn();
    const namespace = named.namespace ?? sessions.defaultNamespace(shown);
    const operation = namedOperation(named)(namespace);
    const client = shown.client.readOnlyCopy();
    const readSecrets = false;
    const plan = await makePlan(client, operation, signal, readSecrets).finally(() => client.dispose());
    if (operation.type === 'delete' && plan.steps.length + plan.kept.length === 0) {
      const message = l10n.t("{0} {1} doesn't exist.", named.kind, named.name);
      throw new UserError({ code: 'not-found', message });
    }
    const risks = (level: string) =>
      plan.risks.filter((risk) => risk.level === level).map(({ message }) => message);
    const lines = [...risks('refusal'), ...summarizePlan(plan).flat(), ...risks('detail')];
    const [context, refused] = [shown.store.context, findRefusal(plan) !== undefined];
    return {
      overview: {
        context,
        namespace,
        effects: plan.effects.length,
        losesData: losesData(plan) || losesLocalData(plan),
        refused,
      },
      items: lines.map((text) => ({ text })),
    };
  });
}

/** Uses the window's session if it is running and shows the namespace, or else a temporary one. */
async function statuses(
  { sessions, rows, clock, log }: ViewServices,
  shown: Session,
  { namespace, name }: { readonly namespace: string | undefined; readonly name?: string },
  cancellation: AbortSignal,
) {
  const store = new DisposableStore();
  try {
    const client = store.add(shown.client.readOnlyCopy());
    // Fails unless there is a valid credential. Without one, the window's session would run the plugin.
    await client.json({ path: '/version', signal: cancellation });
    let session = shown;
    const stopped = new AbortController();
    const isShown = namespace === undefined || (shown.namespaces?.includes(namespace) ?? true);
    const isRunning = () => shown === sessions.current && shown.isRunning;
    if (isShown && isRunning()) {
      store.add(sessions.keepAlive(shown, CLUSTER_SCOPE));
      const message = l10n.t('The context was refreshed or changed. Try again.');
      const abort = () => stopped.abort(new UserError({ code: 'conflict', message }));
      store.add(sessions.onDidChange(() => isRunning() || abort()));
    } else {
      session = store.add(new Session({ target: shown.target, client, clock, log }));
      session.setNamespaces(namespace === undefined ? sessions.settings.namespaces : [namespace], []);
      session.start();
    }
    const signal = AbortSignal.any([cancellation, stopped.signal]);
    const sets = (await listedSets(session, signal)).filter(
      ({ meta }) => meta.namespace === (namespace ?? meta.namespace) && meta.name === (name ?? meta.name),
    );
    const volumes =
      session === shown
        ? rows.of(shown).polls.volumes
        : store.add(new VolumeUsage({ session, clock, log, changed: () => undefined }));
    const items = await workloadStatuses(session, volumes, sets, log, signal);
    signal.throwIfAborted();
    const denied = [...setResources, 'pods' as const].map((resource) => session.denied(resource, namespace));
    const namespaces = namespace ?? session.namespaces?.join() ?? '*';
    const incomplete = denied.find(Boolean)?.message;
    return { overview: { context: session.store.context, namespaces, incomplete }, items };
  } finally {
    store.dispose();
  }
}
