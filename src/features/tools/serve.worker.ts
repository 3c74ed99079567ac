import * as l10n from '@vscode/l10n';
import { DisposableStore } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import { namedOperation } from '../../operations/namedOperation.ts';
import { makePlan } from '../../operations/planners.worker.ts';
import { isDangerous } from '../../plans/dialog/outcomes.ts';
import { findRefusal, mayLoseData } from '../../plans/planFacts.ts';
import { summarizePlan } from '../../plans/planText.ts';
import { setResources } from '../../state/objects/refs.ts';
import { selectedNamespaces } from '../../state/protocol.ts';
import { Session } from '../../state/session/session.ts';
import { CLUSTER_SCOPE } from '../../state/session/sessions.ts';
import type { LiveFinding } from '../../state/session/setFindings.ts';
import { diagnoseSet } from '../../views/diagnosis/diagnose.worker.ts';
import { diagnosisText, MAX_DIAGNOSIS_BYTES } from '../../views/diagnosis/diagnosisText.ts';
import { VolumeUsage } from '../../views/polls/volumeUsage.worker.ts';
import { explainSet } from '../../views/rows/explanations.ts';
import type { SetRow } from '../../views/rows/rows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import type { ViewServices } from '../../views/services.ts';
import { investigateSets, listedSets, toWorkloadStatus } from '../../views/status.worker.ts';
import { toolRequests } from './protocol.ts';

/** Serves the tools for language models. A model isn't the user, so nothing here may allow a sign-in. */
export function serveTools(services: ViewServices): void {
  const { router, sessions } = services;

  router.on(toolRequests.problems, async ({ namespace }, signal) => {
    const shown = await sessions.openCurrentWithoutSignIn();
    const { overview, items, mask } = await inspect(services, shown, { namespace }, signal, toWorkloadStatus);
    const problems = ['error', 'warning'].flatMap((level) => items.filter((set) => set.severity === level));
    const progressing = items.filter(({ severity }) => severity === 'progressing').length;
    const summaries = problems.map((set) => ({
      ...set,
      cause: set.cause?.summary,
      otherCauses: set.otherCauses?.map(({ summary }) => summary),
      findings: undefined,
    }));
    // A finding is no problem, so it only gets the room that is left.
    const findings = items.flatMap(({ namespace, name, findings = [] }) =>
      findings.map(({ message }) => ({ workload: `${namespace}/${name}`, finding: message })),
    );
    return {
      overview: { ...overview, workloads: items.length, problems: problems.length, progressing },
      items: [...(mask.isComplete ? [] : [{ note: mask.omission }]), ...summaries, ...findings],
    };
  });

  router.on(toolRequests.explain, async ({ name, namespace: given }, signal) => {
    const shown = await sessions.openCurrentWithoutSignIn();
    const namespace = given ?? sessions.defaultNamespace(shown);
    const { overview, items, mask } = await inspect(
      services,
      shown,
      { namespace, name },
      signal,
      (row, sources, findings, session) =>
        diagnoseSet(session, row, explainSet(row, sources), sources, findings),
    );
    // A StatefulSet and a DaemonSet can have the same name.
    const texts = items.map(({ entries, credentials }) =>
      diagnosisText(
        { entries, credentials: [...credentials, ...mask.credentials] },
        MAX_DIAGNOSIS_BYTES / items.length,
      ),
    );
    if (texts.length > 0) return texts.join('');
    const message = l10n.t('No StatefulSet or DaemonSet {0} in namespace {1}.', name, namespace);
    throw new UserError({ code: 'not-found', message: overview.incomplete ?? message });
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
    const refusals = plan.risks.filter(({ level }) => level === 'refusal').map(({ message }) => message);
    const lines = [...refusals, ...summarizePlan(plan)];
    const [context, refused] = [shown.store.context, findRefusal(plan) !== undefined];
    return {
      overview: {
        context,
        namespace,
        effects: plan.effects.length,
        losesData: mayLoseData(plan),
        dangerous: isDangerous(plan),
        refused,
      },
      items: lines.map((text) => ({ text })),
    };
  });
}

/** Describes sets. Uses the window's session if it runs and shows the namespace, or else a temporary one. */
async function inspect<T>(
  { sessions, rows, clock, log }: ViewServices,
  shown: Session,
  { namespace, name }: { readonly namespace: string | undefined; readonly name?: string },
  cancellation: AbortSignal,
  describe: (
    row: SetRow,
    sources: RowSources,
    findings: readonly LiveFinding[],
    session: Session,
  ) => T | Promise<T>,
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
      session = store.add(
        new Session({ target: shown.target, mayReadSecrets: shown.mayReadSecrets, client, clock, log }),
      );
      const selected = selectedNamespaces(sessions.settings, shown.store.context);
      session.setNamespaces(namespace === undefined ? selected : [namespace], []);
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
    const { readSecrets } = sessions.settings;
    const found = await investigateSets(session, volumes, sets, log, { signal, readSecrets });
    const items = await Promise.all(
      found.rows.map(async (row) =>
        describe(row, found.sources, found.findings.get(row.set.uid) ?? [], session),
      ),
    );
    signal.throwIfAborted();
    const denied = [...setResources, 'pods' as const].map((resource) => session.denied(resource, namespace));
    const namespaces = namespace ?? session.namespaces?.join() ?? '*';
    const incomplete = denied.find(Boolean)?.message;
    return { overview: { context: session.store.context, namespaces, incomplete }, items, mask: found.mask };
  } finally {
    store.dispose();
  }
}
