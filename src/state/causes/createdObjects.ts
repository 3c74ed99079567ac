// Secrets and ConfigMaps that were created after the kubelet had missed them.
import * as l10n from '@vscode/l10n';
import type { StateFacts } from '../members/podState.ts';
import type { MissingObject, PodEvidence } from '../objects/podEvidence.ts';
import { found } from './cause.ts';
import { LIMITS } from './limits.ts';
import type { Reason } from './reason.ts';
import { minutesText } from './sources.ts';
import { matchMessage } from './table.ts';

/** Returns the Secret or ConfigMap that a message of the kubelet reports as missing. */
export function missingObjectIn(message: string | undefined): MissingObject | undefined {
  const match = message ? matchMessage('start', message) : undefined;
  const { kind, name } = match?.cause === 'object-missing' ? match.values : {};
  return name && (kind === 'secret' || kind === 'configmap') ? { kind, name, message } : undefined;
}

/** Replaces the report of a missing object that exists by now. The kubelet retries only after a pause. */
export function withCreatedObjects(
  facts: StateFacts,
  { missingObjects = [] }: PodEvidence = {},
  now: number,
): StateFacts {
  const awaited = missingObjects.filter(({ created }) => created !== undefined);
  if (awaited.length === 0) return facts;
  const awaitedIn = (reason: Reason | undefined): MissingObject | undefined => {
    const { kind, name } = (reason && 'message' in reason && missingObjectIn(reason.message)) || {};
    return awaited.find((object) => object.kind === kind && object.name === name);
  };
  const object = awaitedIn(facts.reasons[0]);
  if (!object) return facts;
  const others = facts.reasons.filter((reason) => !awaitedIn(reason));
  if (others.some((reason) => reason.type === 'container' && (reason.message ?? reason.ended)))
    return { ...facts, reasons: others };
  const absent = missingObjects.find(({ created }) => created === undefined);
  const { kind, name, message, created = now } = absent ?? object;
  if (absent) return { ...facts, reasons: [found('object-missing', { kind, name }, message)] };
  if (now < created + LIMITS.retry)
    return { state: 'starting', reasons: [found('object-created', { kind, name })] };
  const evidence = l10n.t('"{0}" exists, but the last report of the kubelet is: {1}', name, message ?? '');
  return { ...facts, reasons: [found('creation-slow', { time: minutesText(created, now) }, evidence)] };
}
