import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import { SecretMask } from '../../state/evidence/secretMask.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import { readFindings } from '../../state/session/setFindings.ts';
import { systemFacts } from '../../systems/images.ts';
import {
  diagnoseNode,
  diagnoseSet,
  maskedSources,
  quotedPods,
} from '../../views/diagnosis/diagnose.worker.ts';
import { diagnosisText } from '../../views/diagnosis/diagnosisText.ts';
import { explainCause, explainSet } from '../../views/rows/explanations.ts';
import { allMembers, memberId, memberRow } from '../../views/rows/memberRows.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { setRow } from '../../views/rows/setRows.ts';
import type { RowService } from '../../views/rowService.worker.ts';
import type { ViewServices } from '../../views/services.ts';
import { findSubject } from './findSubject.ts';
import { pageRequests, type ProblemLocation } from './protocol.ts';
import { errorOf, namesIn, searchQuery } from './searchQuery.ts';

/** Serves the texts with which users take a problem elsewhere. */
export function serveHelp(services: ViewServices): void {
  services.router.on(pageRequests.diagnosis, async (location) => {
    const problem = await readProblem(services, location);
    const { entries, credentials } = await diagnose(problem);
    const text = diagnosisText({ entries, credentials: [...credentials, ...problem.mask.credentials] });
    return { text, mayHaveSecrets: !problem.mask.isComplete };
  });

  services.router.on(pageRequests.searchQuery, async (location) => {
    const problem = await readProblem(services, location);
    return { text: queryFor(problem), mayHaveSecrets: !problem.mask.isComplete };
  });
}

type Problem = Awaited<ReturnType<typeof readProblem>>;

/** Finds a set or node, and returns it with sources in which the Secrets of its pods are masked. */
async function readProblem(services: ViewServices, location: ProblemLocation) {
  const { session, service, object } = find(services, location);
  const { selected } = location;
  const stored = service.sources;
  const explanations = object.kind === 'Node' ? [] : explain(object, selected, service, stored).explanations;
  const mask = new SecretMask(session, services.log, { readSecrets: services.sessions.settings.readSecrets });
  const sources = await maskedSources(stored, mask, quotedPods(object, explanations, stored));
  return { session, service, object, selected, sources, mask };
}

async function diagnose({ session, service, object, selected, sources }: Problem) {
  if (object.kind === 'Node') return diagnoseNode(session, object, sources);
  const { row, explanations } = explain(object, selected, service, sources);
  // Without a connection, a diagnosis doesn't wait for an answer.
  const namespaces = session.state.watch.type === 'retrying' ? [] : [object.meta.namespace];
  const findings = await readFindings(session, namespaces);
  return diagnoseSet(session, row, explanations, sources, findings.get(object.meta.uid));
}

function queryFor({ service, object, selected, sources, mask }: Problem): string {
  if (object.kind === 'Node') return '';
  const [main] = explain(object, selected, service, sources).explanations;
  if (!main) return '';
  const evidence = sources.view.podEvidenceOf(main.podUid ?? '');
  const credentials = [...(object.credentials ?? []), ...mask.credentials];
  const error = maskCredentials(errorOf(main.cause, evidence?.logs), credentials);
  const query = searchQuery(error, [...namesAround(object, sources), ...namesIn(main.cause)]);
  // Other images can have private names.
  const program = systemFacts(evidence?.checks?.[main.cause.object?.name ?? '']?.image ?? '')?.title;
  return `${program ?? 'Kubernetes'} ${query}`;
}

function find({ sessions, rows }: ViewServices, { subject }: ProblemLocation) {
  const session = sessions.findForCluster(subject);
  const service = session && rows.of(session);
  const object = service && findSubject(subject, service.sources);
  if (session && service && object) return { session, service, object };
  throw new UserError({
    code: 'not-found',
    message: l10n.t("{0} {1} isn't in the selected context any more.", subject.kind, subject.name),
  });
}

/** Puts the cause of the selected member first, if it has one. */
function explain(set: SetObject, selected: string | undefined, service: RowService, sources: RowSources) {
  const row = service.withPolledValues(setRow(set, sources));
  const all = explainSet(row, sources);
  const member = allMembers(set, sources).find((one) => memberId(one) === selected);
  const cause = member && rowCause(service.withPolledValues(memberRow(set, member, sources)));
  if (!cause) return { row, explanations: all };
  const podUid = member.pod?.meta.uid;
  const others = all.filter((explanation) => explanation.podUid !== podUid);
  return { row, explanations: [explainCause({ cause, podUid }, row, sources), ...others] };
}

function namesAround(set: SetObject, { view }: RowSources): readonly string[] {
  const { namespace, name, uid } = set.meta;
  const pods = view
    .podsOf(uid)
    .flatMap(({ meta, nodeName = '', claims }) => [meta.name, nodeName, ...claims]);
  const neighbors = view.sets([namespace]).map(({ meta }) => meta.name);
  const service = set.kind === 'StatefulSet' ? set.serviceName : '';
  return [
    view.context,
    namespace,
    name,
    service,
    set.manager?.name ?? '',
    ...set.containers,
    ...set.configMaps,
    ...set.secrets,
    ...neighbors,
    ...pods,
  ];
}
