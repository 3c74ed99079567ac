import { brokenDialogRules } from '../../../support/dialogRules.ts';
import { dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import type { DescribedEffect, Plan } from '../../../../src/plans/plan.ts';
import { ordinalOf, type PodOnServer, type SetOnServer } from '../../walk/setOnServer.ts';
import { TOO_MUCH_CPU } from '../../walk/walk.ts';

// Compares a plan and its dialog with what the controllers have done. Nothing heals in between.

export interface Change {
  readonly name: string;
  readonly plan: Plan;
  readonly before: SetOnServer;
  readonly after: SetOnServer;
}

/** Returns the name of a StatefulSet's pod, or the node of a DaemonSet's, even if it isn't scheduled. */
export function memberOf({ name, live: { spec } }: PodOnServer): string {
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return terms?.nodeSelectorTerms?.[0]?.matchFields?.[0]?.values?.[0] ?? name;
}

const isReady = (pod: PodOnServer): boolean => pod.isReady;
const revisionOf = (pod: PodOnServer): string | undefined => pod.revision?.metadata.name;

function missingIn({ pods }: SetOnServer): (pod: PodOnServer) => boolean {
  return ({ uid }) => !pods.some((other) => other.uid === uid);
}

const gone = ({ before, after }: Change) => before.pods.filter(missingIn(after));
const added = ({ before, after }: Change) => after.pods.filter(missingIn(before));

/** Returns the effects on pods that the plan states as facts. */
function facts({ plan }: Change): readonly DescribedEffect[] {
  return plan.effects.filter(({ kind, isDelayed }) => kind === 'Pod' && !isDelayed);
}

/** Plans don't check the free resources of nodes. They can only know that a revision already fails. */
function isSurprise(change: Change): boolean {
  const lacksRoom = ({ live }: PodOnServer) =>
    live.spec?.containers?.[0]?.resources?.requests?.['cpu'] === TOO_MUCH_CPU;
  const known = change.before.pods.map(revisionOf);
  return added(change).some((pod) => lacksRoom(pod) && !known.includes(revisionOf(pod)));
}

/** A DaemonSet's rollout has a random order. If it stops halfway, only numbers can be compared. */
function isRandom({ name, after }: Change): boolean {
  return after.set.kind === 'DaemonSet' && !after.pods.every(isReady) && name !== 'delete';
}

/** With `maxSurge`, the controller also chooses at random which node gets the next second pod. */
function hasRandomNode(change: Change, pod: PodOnServer): boolean {
  const isSecond = change.after.pods.some((other) => other !== pod && memberOf(other) === memberOf(pod));
  return isRandom(change) || isSecond;
}

function* deletions(change: Change): Iterable<string> {
  const planned = change.before.pods.filter(({ uid }) => facts(change).some((effect) => effect.uid === uid));
  const keysOf = (pods: readonly PodOnServer[]): readonly string[] => {
    if (!isRandom(change)) return pods.map(({ name }) => name);
    return [...pods.filter(isReady).keys()].map((i) => `ready pod no. ${i + 1}`);
  };
  const [actual, expected] = [keysOf(gone(change)), keysOf(planned)];
  for (const key of actual) if (!expected.includes(key)) yield `${key} is deleted, but not in the plan`;
  if (isSurprise(change)) return;
  for (const key of expected) if (!actual.includes(key)) yield `${key} stays, but the plan deletes it`;
  const [{ fewest = 0 } = {}] = change.plan.availability;
  if (change.after.pods.filter(isReady).length < fewest) yield 'fewer pods are ready than promised';
}

function* revisions(change: Change): Iterable<string> {
  const known = change.before.revisions.map(({ metadata }) => metadata.name);
  const announced = facts(change).filter(({ revision }) => revision !== undefined);
  for (const pod of added(change)) {
    const actual = known.find((name) => name === revisionOf(pod)) ?? 'new';
    const isListed = announced.some(
      ({ node, name, revision }) =>
        revision === actual && (hasRandomNode(change, pod) || (node ?? name) === memberOf(pod)),
    );
    if (!isListed) yield `${pod.name} has the revision ${actual}, which the plan doesn't give it`;
  }
  if (isSurprise(change) || isRandom(change)) return;
  for (const { node, name, action } of facts(change)) {
    const exists = added(change).some(
      (pod) => hasRandomNode(change, pod) || memberOf(pod) === (node ?? name),
    );
    if (action !== 'delete' && !exists) yield `${node ?? name} gets no new pod, although the plan says so`;
  }
}

function* warnings(change: Change): Iterable<string> {
  const { plan, before, after } = change;
  const alarms = plan.risks.filter(({ code }) => /^(waits-for-pod|rollout-waits|obstacle)$/.test(code));
  if (after.pods.every(isReady)) for (const { code } of alarms) yield `false alarm: ${code}`;
  if (isSurprise(change)) return;
  const wasServed = (pod: PodOnServer) =>
    gone(change).some((old) => old.isReady && memberOf(old) === memberOf(pod));
  const isLost = added(change).some((pod) => !pod.isReady && wasServed(pod));
  const title = dialogTitle('', plan);
  if (isLost && !/come back|goes down|is down/.test(title))
    yield "a ready pod doesn't come back, but the title is calm";
  if (isRandom(change)) return;
  const staying = before.pods.filter((pod) => pod.isReady && !gone(change).includes(pod));
  const statements = dialogText(plan).flatMap(
    (line) => line.match(/^(?:Deletes|Re-creates) .*?(?=\.(?: |$))/g) ?? [],
  );
  const claims = [...statements, ...(title.includes('come back') ? [title] : [])];
  for (const { name } of staying)
    if (claims.some((claim) => new RegExp(`${name}\\b`).test(claim)))
      yield `the dialog names ${name}, which stays`;
  if (change.name === 'delete' && gone(change).length === 1 && statements.some((text) => /pods\b/.test(text)))
    yield 'the dialog of Delete Pod names pods that stay';
}

function* downgrades(change: Change): Iterable<string> {
  const { name, plan, before, after } = change;
  const numberOf = (revision: string | undefined): number =>
    after.revisions.find(({ metadata }) => metadata.name === revision)?.revision ?? Infinity;
  for (const pod of added(change)) {
    const old = before.pods.find((other) => other.name === pod.name);
    const isOlder = old && numberOf(revisionOf(pod)) < numberOf(revisionOf(old));
    if (isOlder && !/older revision/.test([dialogTitle('', plan), ...dialogText(plan)].join()))
      yield `${pod.name} silently gets an older revision`;
  }
  if (name !== 'hold') return;
  const { spec, status } = after.set;
  const held = after.pods.filter(
    (pod) => ordinalOf(pod) < (spec?.updateStrategy?.rollingUpdate?.partition ?? 0),
  );
  for (const pod of held) {
    if (gone(change).some((old) => old.name === pod.name)) yield `${pod.name} is replaced despite the hold`;
    if (numberOf(status?.currentRevision) < numberOf(revisionOf(pod)))
      yield `the hold moves ${pod.name} back`;
  }
}

export function differences(change: Change): readonly string[] {
  const checks = [deletions, revisions, warnings, downgrades];
  return [...checks.flatMap((check) => [...check(change)]), ...brokenDialogRules(change.plan)];
}

/** Returns what a failure shows of a change. */
export function describe({ plan, before, after }: Change): object {
  const podsOf = ({ pods }: SetOnServer) =>
    pods.map(
      (pod) =>
        `${memberOf(pod)} ${revisionOf(pod)} ${pod.isReady ? 'ready' : 'stuck'} ${pod.uid.slice(0, 4)}`,
    );
  const { podManagementPolicy, updateStrategy } = after.set.spec ?? {};
  return {
    set: JSON.stringify([podManagementPolicy, updateStrategy, before.set.status?.currentRevision]),
    before: podsOf(before),
    after: podsOf(after),
    effects: plan.effects.map(({ action, node, name, revision, isDelayed, obstacle }) =>
      [action, node ?? name, revision, isDelayed && 'delayed', obstacle?.code].filter(Boolean).join(' '),
    ),
    dialog: [dialogTitle('?', plan), ...dialogText(plan)],
  };
}
