import * as l10n from '@vscode/l10n';
import { inSequence } from '../../../base/patterns.ts';
import type { TextEdit, TextRange } from '../../../base/text.ts';
import { isTrue } from '../../schema/given.ts';
import type { Mention } from '../../workspace/occurrence.ts';
import { mayShareNamespace } from '../../workspace/scope.ts';
import { mapAt, mapsAt, pathOf, scalarAt, type ScalarNode, scalarsAt } from '../../yaml/nodes.ts';
import { setOf, type SetView } from '../../yaml/objects.ts';
import { isMisspellingOrSuffix, nearest, setField } from '../fixes.ts';
import { isVariant, neighbors } from '../objects/neighbors.ts';
import { governedBy, hostsIn, isHeadless, selectorOf } from '../objects/services.ts';
import { findAutoscaler, replicasOf, staysAlone } from '../objects/sets.ts';
import { literal, type SystemContainer, systemContainers } from '../programs/startScript.ts';
import { type LintProblem, problemAt, type Rule, type RuleContext } from '../rule.ts';
import { waitsForMembers } from './updates.ts';

// <set>-<ordinal>.<service>, optionally followed by .<namespace>, .svc and the cluster's domain.
const host = inSequence(
  /(?<![\w.-])([a-z0-9][-a-z0-9]{0,60})-(\d{1,4})/g, // db-0
  /\.([a-z0-9][-a-z0-9]{0,62})/g, // .db-headless
  /((?:\.[a-z0-9][-a-z0-9]{0,62}){0,5})(?![\w-])/g, // .shop.svc.cluster.local
);

export const peerHostUnknown: Rule = {
  code: 'peer-host-unknown',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['StatefulSet', 'DaemonSet', 'Deployment', 'Job', 'CronJob', 'Pod', 'ConfigMap'],
  *check(context) {
    for (const node of texts(context)) {
      if (typeof node.value !== 'string' || !/-\d+\.[a-z0-9]/.test(node.value)) continue;
      yield* hostProblems(context, node, node.value);
    }
    for (const mention of hostsIn(context.object, context.text)) {
      const { written, range, name } = mention;
      const meant = serviceMeant(context, mention);
      if (!('type' in written)) continue;
      if (meant === undefined) yield* wrongNamespace(context, mention, written);
      else yield unknownHost(written, name, [{ range, text: meant }]);
    }
  },
};

/** Reports `db.a.svc` if the only Service `db` is applied with this object, in another namespace. */
function* wrongNamespace(
  context: RuleContext,
  { name, namespace, range, host }: Mention,
  node: ScalarNode,
): Generator<LintProblem> {
  const written = `${name}.${namespace}`;
  if ((host && 'set' in host) || !context.text.startsWith(`${written}.svc`, range.start)) return;
  const { scope, facts } = context;
  const [service, other] = scope.anywhere('Service', name);
  if (!service || other || !scope.isTogether(service) || selectorOf(service.object).size === 0) return;
  const actual = scope.namespaceOf(service);
  if (mayShareNamespace(actual, namespace) || facts?.names('Service', namespace)?.items.includes(name))
    return;
  const edit = { range: { ...range, end: range.start + written.length }, text: `${name}.${actual}` };
  yield { ...unknownHost(node, written, [edit]), inputs: ['Service:metadata.namespace'] };
}

/** Finds the Service for a host name that has a typo, or the wrong suffix. */
function serviceMeant(context: RuleContext, { name, namespace, host }: Mention): string | undefined {
  if (name === 'localhost' || /-\d+$/.test(name) || (host && !('port' in host))) return undefined;
  const { scope, facts } = context;
  // The missing Service of a StatefulSet is reported at its serviceName.
  if (scope.named('Service', namespace, name).length > 0 || scope.governed(name).length > 0) return undefined;
  const meant = neighbors(context, 'Service').find(({ object }) => {
    if (!isVariant(name, object.name ?? '', /-(?:service|svc|headless)$/)) return false;
    // Only the members of a StatefulSet call their own Service.
    const isOwn = scope.labelled(selectorOf(object)).some((pods) => pods.object === context.object);
    if (isOwn && context.set?.serviceName?.value !== object.name) return false;
    const ports = mapsAt(object.node, 'spec', 'ports').map(({ map }) => scalarAt(map, 'port')?.value);
    return mayShareNamespace(object.namespace, namespace) && (!host?.port || ports.includes(host.port));
  });
  const exists = meant && facts?.names('Service', namespace ?? facts.namespace)?.items.includes(name);
  return exists ? undefined : meant?.object.name;
}

function unknownHost(node: ScalarNode, written: string, edits: [TextEdit, ...TextEdit[]]): LintProblem {
  const [{ range, text: meant }] = edits;
  return {
    range,
    path: pathOf(node),
    message: l10n.t('Unknown host "{0}". Did you mean "{1}"?', written, meant),
    fixes: () => [{ title: l10n.t('Change to "{0}"', meant), caution: 'disturbs', edits }],
  };
}

function* texts(context: RuleContext): Generator<ScalarNode> {
  for (const { node } of context.typed('EnvVar')) {
    const value = scalarAt(node, 'value');
    if (value) yield value;
  }
  for (const { node } of context.typed('Container')) {
    for (const key of ['command', 'args']) yield* scalarsAt(node, key);
  }
  if (context.object.kind !== 'ConfigMap') return;
  for (const { value } of mapAt(context.object.node, 'data')?.byKey.values() ?? []) {
    if (value.type === 'scalar') yield value;
  }
}

interface Host {
  readonly set: string;
  readonly ordinal: number;
  readonly service: string;
  /** The rest of the host name, such as `.db.svc.cluster.local`. */
  readonly rest: string;
}

function* hostProblems(context: RuleContext, node: ScalarNode, value: string): Generator<LintProblem> {
  const { text } = context;
  const mistakes = new Map<string, { written: string; edits: [TextEdit, ...TextEdit[]] }>();
  let missing: LintProblem | undefined;
  let from = node.range.start;
  for (const [written, set = '', ordinal = '', service = '', rest = ''] of value.matchAll(host)) {
    const start = text.indexOf(written, from);
    if (start < 0 || start + written.length > node.range.end) continue;
    from = start + written.length;
    const fault = hostFault(context, { set, ordinal: Number(ordinal), service, rest });
    if (!fault) continue;
    const range: TextRange = { start, end: from };
    const key = `${set}.${service}${rest}`;
    const same = mistakes.get(key);
    if ('message' in fault)
      missing ??= { range, path: pathOf(node), message: fault.message, severity: 'info' };
    else if (same) same.edits.push({ range, text: fault.meant });
    else mistakes.set(key, { written, edits: [{ range, text: fault.meant }] });
  }
  if (missing) yield missing;
  for (const { written, edits } of mistakes.values()) yield unknownHost(node, written, edits);
}

/** Either the corrected host name (`meant`) or an explanation of why the pod doesn't exist (`message`). */
type Fault = { readonly meant: string } | { readonly message: string };

function hostFault(context: RuleContext, host: Host): Fault | undefined {
  const { scope } = context;
  const named = scope.closest(scope.anywhere('StatefulSet', host.set));
  if (named.length > 1) return undefined;
  const own = named[0] && setOf(named[0].object);
  if (own) return own.partial ? undefined : faultInSet(context, own, host);
  const governed = scope.closest([...scope.governed(host.service)]);
  const names = governed.flatMap(({ set }) => set.name ?? []);
  const name = nearest(host.set, names);
  if (!isMisspellingOrSuffix(host.set, name)) return undefined;
  return { meant: `${name}-${host.ordinal}.${host.service}${host.rest}` };
}

function faultInSet(
  context: RuleContext,
  set: SetView,
  { ordinal, service, rest, set: name }: Host,
): Fault | undefined {
  const serviceName = set.serviceName?.value;
  if (typeof serviceName !== 'string' || serviceName === '') return undefined;
  if (service !== serviceName) {
    // Any other suffix indicates a domain outside the cluster.
    const inside = ['', `.${set.namespace}`].includes(rest) || /^(?:\.[a-z0-9-]+)?\.svc(?:\.|$)/.test(rest);
    const [another] = context.scope.named('Service', set.namespace, service);
    // If only the host's Service exists, the mistake is in serviceName.
    const isMissing = context.scope.named('Service', set.namespace, serviceName).length === 0;
    if (isMissing && another && isHeadless(another.object)) return undefined;
    if (!inside || !(another || nearest(service, [serviceName]) !== undefined)) return undefined;
    return { meant: `${name}-${ordinal}.${serviceName}${rest}` };
  }
  const namespace = /^\.([a-z0-9-]+)\.svc(?:\.|$)/.exec(rest)?.[1];
  if (namespace !== undefined && !mayShareNamespace(namespace, set.namespace)) {
    return { meant: `${name}-${ordinal}.${service}${rest.replace(namespace, set.namespace ?? '')}` };
  }
  return outOfRange(context, set, ordinal);
}

function outOfRange(context: RuleContext, set: SetView, ordinal: number): Fault | undefined {
  const replicas = replicasOf(set);
  const first = scalarAt(set.spec, 'ordinals', 'start')?.value ?? 0;
  if (replicas === undefined || typeof first !== 'number') return undefined;
  if (ordinal >= first && (ordinal < first + replicas || findAutoscaler({ set, scope: context.scope })))
    return undefined;
  return { message: missingPod(set.name ?? '', ordinal, first, replicas) };
}

function missingPod(set: string, ordinal: number, first: number, replicas: number): string {
  const pod = `${set}-${ordinal}`;
  const firstPod = `${set}-${first}`;
  const lastPod = `${set}-${first + replicas - 1}`;
  if (replicas === 0) return l10n.t("{0} doesn't exist: the StatefulSet has no replicas.", pod);
  if (replicas === 1) return l10n.t("{0} doesn't exist: the only pod is {1}.", pod, firstPod);
  return l10n.t("{0} doesn't exist: the pods are {1} to {2}.", pod, firstPod, lastPod);
}

/** Returns whether no pod becomes ready without the DNS name of a pod that isn't ready. */
function isDeadlocked(member: SystemContainer): boolean {
  const seeds = literal(member.container, 'CASSANDRA_SEEDS')?.split(',');
  // A pod finds its own fully qualified name in /etc/hosts.
  const needsDns = (seed: string): boolean =>
    /^([\w-]{1,63})-\d{1,4}\./.exec(seed.trim())?.[1] === member.set.name && !/\.svc\.|\$/.test(seed);
  return seeds?.every(needsDns) ?? waitsForMembers(member);
}

export const peersUnpublished: Rule = {
  code: 'peers-unpublished',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['Service'],
  *check(context) {
    const { object, text } = context;
    const spec = mapAt(object.node, 'spec');
    if (!spec || !isHeadless(object) || isTrue(spec, 'publishNotReadyAddresses')) return;
    for (const { set } of governedBy(context)) {
      const replicas = scalarAt(set.spec, 'replicas')?.value;
      if (typeof replicas !== 'number' || replicas < 2) continue;
      const member = [...systemContainers({ set })].find(
        (server) =>
          server.facts.members?.findPeers &&
          server.container.node.byKey.has('readinessProbe') &&
          !staysAlone(set),
      );
      if (!member) continue;
      const field = 'publishNotReadyAddresses';
      const message = l10n.t("{0} pods can't find each other until they are ready.", member.facts.title);
      yield problemAt(scalarAt(spec, field) ?? spec, message, {
        severity: isDeadlocked(member) ? 'warning' : 'info',
        path: pathOf(spec, field),
        fixes: () => [
          { ...setField(text, spec, field, true, { after: 'clusterIP' }), caution: 'unreadyEndpoints' },
        ],
      });
      return;
    }
  },
};
