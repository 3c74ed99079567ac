import * as l10n from '@vscode/l10n';
import { mapAt, stringAt } from '../yaml/nodes.ts';
import type { SetView } from '../yaml/objects.ts';
import { claimName, podName } from '../../state/objects/names.ts';
import { integerIn } from '../schema/given.ts';
import { code } from './markdown.ts';

/** The values that determine the names and order of a StatefulSet's pods. */
interface Numbers {
  readonly name: string;
  readonly replicas: number;
  readonly start: number;
  readonly parallel: boolean;
  readonly minReady: number;
  /** The names of the first and the last pod, formatted as code. */
  readonly first: string;
  readonly last: string;
}

/** The maximum number of names to list. */
const most = 5;

function numbersOf({ name, spec }: SetView): Numbers | undefined {
  if (name === undefined || !spec) return undefined;
  const replicas = integerIn(spec, 'replicas', 1);
  const start = integerIn(mapAt(spec, 'ordinals'), 'start', 0);
  const minReady = integerIn(spec, 'minReadySeconds', 0);
  if (replicas === undefined || start === undefined || minReady === undefined) return undefined;
  const pod = (ordinal: number): string => code(podName(name, ordinal));
  const parallel = stringAt(spec, 'podManagementPolicy') === 'Parallel';
  return { name, replicas, start, parallel, minReady, first: pod(start), last: pod(start + replicas - 1) };
}

// The effect of each field below `spec`, according to pkg/controller/statefulset/stateful_set_control.go.
const explanations: Readonly<
  Record<string, (numbers: Numbers, set: SetView, domain: string) => string | undefined>
> = {
  replicas: order,
  podManagementPolicy: order,
  minReadySeconds: minReady,
  'ordinals.start': names,
  ordinals: names,
  updateStrategy: update,
  'updateStrategy.type': update,
  'updateStrategy.rollingUpdate': update,
  'updateStrategy.rollingUpdate.partition': update,
  persistentVolumeClaimRetentionPolicy: (numbers, set) =>
    both(whenDeleted(numbers, set), whenScaled(numbers, set)),
  'persistentVolumeClaimRetentionPolicy.whenDeleted': whenDeleted,
  'persistentVolumeClaimRetentionPolicy.whenScaled': whenScaled,
  serviceName: dnsNames,
};

export function explainStatefulSet(set: SetView, field: string, domain: string): string | undefined {
  const explain = Object.hasOwn(explanations, field) ? explanations[field] : undefined;
  const numbers = explain && numbersOf(set);
  if (!explain || !numbers) return undefined;
  if (numbers.replicas <= 0) return l10n.t('No pods run, because replicas is 0.');
  return explain(numbers, set, domain);
}

function both(a: string | undefined, b: string | undefined): string | undefined {
  return [a, b].filter((one) => one !== undefined).join('\n\n') || undefined;
}

function order({ replicas, parallel, minReady: seconds, first, last }: Numbers): string {
  if (replicas === 1) return l10n.t('1 pod: {0}.', first);
  if (parallel) {
    return l10n.t('{0} pods, {1} to {2}, started and stopped in parallel.', replicas, first, last);
  }
  const waits =
    seconds > 0
      ? l10n.t('each waits until the previous one has been ready for {0} s', seconds)
      : l10n.t('each waits until the previous one is ready');
  return l10n.t(
    '{0} pods start in order, beginning with {1}: {2}. Scaling down begins with {3}.',
    replicas,
    first,
    waits,
    last,
  );
}

function minReady({ minReady: seconds, replicas, parallel }: Numbers): string {
  if (seconds === 0) return l10n.t('Pods are available as soon as they are ready.');
  if (replicas === 1 || parallel) {
    return l10n.t(
      'Pods are available after they have been ready for {0} s. Updates wait until each new pod is available.',
      seconds,
    );
  }
  return l10n.t(
    'Each pod waits until the previous one has been ready for {0} s. Starting or updating all {1} pods takes at least {2} s.',
    seconds,
    replicas,
    seconds * (replicas - 1),
  );
}

function names({ replicas, first, last }: Numbers): string {
  return replicas === 1
    ? l10n.t('1 pod: {0}.', first)
    : l10n.t('{0} pods: {1} to {2}.', replicas, first, last);
}

function update({ name, replicas, start, first, last }: Numbers, { spec }: SetView): string | undefined {
  if (stringAt(spec, 'updateStrategy', 'type') === 'OnDelete') {
    return l10n.t('Pods get a new revision only after you delete them.');
  }
  const partition = integerIn(mapAt(spec, 'updateStrategy', 'rollingUpdate'), 'partition', 0);
  if (partition === undefined) return undefined;
  const end = start + replicas;
  if (partition >= end) {
    return l10n.t(
      'No pod gets a new revision, because all ordinals are below the partition. The last pod is {0}.',
      last,
    );
  }
  if (partition <= start) {
    return replicas === 1
      ? l10n.t('An update re-creates {0}. No pod is available until the new one is ready.', first)
      : l10n.t(
          'Updates replace one pod at a time, from {0} down to {1}. Each new pod must be ready before the next one is replaced.',
          last,
          first,
        );
  }
  const from = code(podName(name, partition));
  return partition === end - 1
    ? l10n.t('Only {0} gets a new revision. The other pods keep the old one.', from)
    : l10n.t(
        'Only the pods from {1} down to {0} get a new revision. The other pods keep the old one.',
        from,
        last,
      );
}

function claims({ name, start, replicas }: Numbers, { claimTemplates }: SetView): string | undefined {
  const templates = claimTemplates.flatMap((one) => one.name ?? []);
  if (templates.length === 0) return undefined;
  const all = templates.flatMap((template) =>
    Array.from({ length: Math.min(replicas, most) }, (_, i) => code(claimName(template, name, start + i))),
  );
  return listed(all, replicas * templates.length);
}

function listed(shown: readonly string[], count: number): string {
  const some = shown.slice(0, most).join(', ');
  return count > most ? l10n.t('{0} and {1} more', some, count - most) : some;
}

function whenDeleted(numbers: Numbers, set: SetView): string | undefined {
  const which = claims(numbers, set);
  if (which === undefined) return undefined;
  return stringAt(set.spec, 'persistentVolumeClaimRetentionPolicy', 'whenDeleted') === 'Delete'
    ? l10n.t('Deleting the StatefulSet also deletes these volume claims and their data: {0}.', which)
    : l10n.t(
        'Deleting the StatefulSet keeps these volume claims: {0}. A new StatefulSet with the same name reuses them.',
        which,
      );
}

function whenScaled(numbers: Numbers, set: SetView): string | undefined {
  if (set.claimTemplates.length === 0) return undefined;
  return stringAt(set.spec, 'persistentVolumeClaimRetentionPolicy', 'whenScaled') === 'Delete'
    ? l10n.t(
        'Scaling down also deletes the volume claims and data of the removed pods, starting with {0}.',
        numbers.last,
      )
    : l10n.t('Scaling down keeps the volume claims of the removed pods. Scaling up reuses them.');
}

function dnsNames(
  { name, start, replicas }: Numbers,
  { serviceName, namespace }: SetView,
  domain: string,
): string | undefined {
  const service = serviceName?.value;
  if (typeof service !== 'string' || service === '') return undefined;
  const place = `${service}.${namespace ?? 'NAMESPACE'}.svc.${domain}`;
  const pods = Array.from(
    { length: Math.min(replicas, most) },
    (_, i) => `- ${code(`${podName(name, start + i)}.${place}`)}`,
  );
  const more = replicas > most ? `\n- ${l10n.t('and {0} more', replicas - most)}` : '';
  return `${l10n.t('DNS names of the pods:')}\n\n${pods.join('\n')}${more}`;
}
