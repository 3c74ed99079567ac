import { parsePodName } from '../../domain/names.ts';
import { hostsIn } from '../causes/logTail.ts';
import { readySince } from '../members/podState.ts';
import type { Pod, SetObject } from '../objects/objects.ts';
import type { LogTail, MentionedSet } from '../objects/podEvidence.ts';
import { desiredPods } from '../objects/refs.ts';
import type { StoreView } from '../store/storeView.ts';

/** Each host can cost two requests. */
const MAX_HOSTS = 5;

/** Returns the UIDs of the owners of the pods that a Service selects, or none if they can't be read. */
type ServiceOwners = (namespace: string, name: string) => Promise<readonly string[]>;

/** Finds another unready set whose Service or pod a log names. Prefers hosts that the pod waits for. */
export async function mentionedSet(
  { meta }: Pod,
  logs: readonly LogTail[],
  view: StoreView,
  ownersOf: ServiceOwners,
): Promise<MentionedSet | undefined> {
  const waits = logs.flatMap((log) => log.waits.toReversed());
  const hosts = new Set([...waits, ...logs.flatMap(({ lines }) => lines.toReversed())].flatMap(hostsIn));
  if (hosts.size === 0) return undefined;
  const broken = view
    .sets()
    .filter((set) => set.status.ready < desiredPods(set) && set.meta.uid !== meta.owner?.uid);
  for (const host of [...hosts].slice(0, MAX_HOSTS)) {
    const target =
      podTarget(host, meta.namespace, broken, view) ??
      (await serviceTarget(host, meta.namespace, broken, ownersOf));
    if (!target) continue;
    const wait = target.isDown ? waits.find((line) => hostsIn(line).includes(host)) : undefined;
    return { uid: target.set.meta.uid, host: target.name, wait };
  }
  return undefined;
}

interface Target {
  readonly set: SetObject;
  readonly name: string;
  /** True if no ready pod is behind the name. */
  readonly isDown: boolean;
}

/** Resolves `<pod>[.<service>[.<namespace>[.svc…]]]`. */
function podTarget(
  host: string,
  here: string,
  sets: readonly SetObject[],
  view: StoreView,
): Target | undefined {
  const [name = '', , namespace = here] = host.split('.');
  const parent = parsePodName(name)?.parent;
  const set = sets.find(
    ({ kind, meta }) => kind === 'StatefulSet' && meta.name === parent && meta.namespace === namespace,
  );
  const pod = view.podNamed(namespace, name);
  return set && { set, name, isDown: !pod || readySince(pod) === undefined };
}

/** Resolves `<service>[.<namespace>[.svc…]]` by its pods, or else by a set's name or `serviceName`. */
async function serviceTarget(
  host: string,
  here: string,
  sets: readonly SetObject[],
  ownersOf: ServiceOwners,
): Promise<Target | undefined> {
  const [name = '', namespace = here, suffix = 'svc'] = host.split('.');
  const candidates = sets.filter(({ meta }) => meta.namespace === namespace);
  if (suffix !== 'svc' || candidates.length === 0) return undefined;
  const owners = await ownersOf(namespace, name);
  const hasName = (set: SetObject): boolean =>
    set.meta.name === name || (set.kind === 'StatefulSet' && set.serviceName === name);
  const set = candidates.find((set) => (owners.length > 0 ? owners.includes(set.meta.uid) : hasName(set)));
  return set && { set, name, isDown: set.status.ready === 0 && owners.every((uid) => uid === set.meta.uid) };
}
