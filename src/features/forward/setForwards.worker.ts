import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import { memberAt, podsByNode, podsByOrdinal, positionOf, type Member } from '../../state/members/member.ts';
import { isOutage, placementOn } from '../../state/needs/placement.ts';
import { compareNames } from '../../domain/names.ts';
import { setKinds } from '../../state/objects/refs.ts';
import type { Services } from '../../state/session/services.ts';
import type { ForwardSetRow } from '../../views/rows/rows.ts';
import type { Session } from '../../state/session/session.ts';
import type { StartForward } from './protocol.ts';
import { forwardId, type Forwards } from './registry.worker.ts';
import { MAX_PODS } from './servers.worker.ts';
import type { AllMembers, ForwardIdentity } from './types.ts';

/** The interval (ms) between checks for added and removed pods. */
const INTERVAL = 1_000;
const INTERVAL_AFTER_FAILURE = 60_000;

type Deps = Pick<Services, 'sessions' | 'clock' | 'log'> & { readonly forwards: Forwards };

/** Forwards consecutive local ports to all pods of a set, including those that are added later. */
export class SetForwards implements Disposable {
  readonly #deps: Deps;
  readonly #sets = new Map<string, SetForward>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Starts a set's forwards unless they exist, and returns their shared ID. @throws UserError */
  async start(session: Session, wanted: Wanted, isExact: boolean): Promise<string> {
    const { identity, localPort } = wanted;
    const id = forwardId(identity, localPort);
    const known = this.#sets.get(id);
    if (known && !known.isClosed) return id;
    this.stop(id);
    const live = session.store.setNamed(identity.member.setKind, identity.namespace, identity.member.set);
    const replicas = live?.kind === 'StatefulSet' ? live.replicas : 0;
    const count = Math.max(replicas, listMembers(session, identity)?.all.length ?? 0);
    if (count > MAX_PODS) throw tooMany(identity.member.set, count);
    const set = new SetForward(id, wanted, this.#deps, session);
    this.#sets.set(id, set);
    try {
      await set.start(isExact);
    } catch (error) {
      this.stop(id);
      throw error;
    }
    return id;
  }

  /** Stops a set's forwards. Ignores unknown IDs. */
  stop(id: string): void {
    this.#sets.get(id)?.dispose();
    this.#sets.delete(id);
  }

  list(): readonly ForwardSetRow[] {
    return [...this.#sets.values()].map((set) => set.row);
  }

  dispose(): void {
    for (const id of [...this.#sets.keys()]) this.stop(id);
  }
}

interface Wanted extends Pick<StartForward, 'localPort' | 'memberPorts' | 'reserved'> {
  readonly identity: ForwardIdentity<AllMembers>;
}

class SetForward implements Disposable {
  readonly #id: string;
  readonly #wanted: Wanted;
  readonly #deps: Deps;
  /** The IDs of the forwards, by ordinal or node. */
  readonly #forwardIds = new Map<string, string>();
  /** The ports to restore, by ordinal or node. */
  readonly #saved: ReadonlyMap<string, number>;
  readonly #keepAlive: Disposable;
  #timer: Disposable | undefined;
  #isRestoring = true;
  #isStopped = false;

  constructor(id: string, wanted: Wanted, deps: Deps, session: Session) {
    this.#id = id;
    this.#wanted = wanted;
    this.#deps = deps;
    this.#saved = new Map(Object.entries(wanted.memberPorts ?? {}));
    this.#keepAlive = deps.sessions.keepAlive(session, wanted.identity.namespace);
  }

  get row(): ForwardSetRow {
    const { identity, localPort } = this.#wanted;
    const forwards = this.#deps.forwards.list().filter(({ memberOf }) => memberOf === this.#id);
    const ports = new Map(this.#isRestoring ? this.#saved : []);
    for (const forward of forwards) {
      const member = this.#deps.forwards.get(forward.id)?.identity.member;
      if (member) ports.set(memberKey(member), forward.localPort);
    }
    return {
      type: 'forwardSet',
      key: `forward:${this.#id}`,
      expandable: forwards.length > 0,
      id: this.#id,
      context: identity.context,
      namespace: identity.namespace,
      member: identity.member.set,
      remotePort: identity.remotePort,
      localPort,
      memberPorts: Object.fromEntries(ports),
      forwards,
    };
  }

  /** True if a forward has ended by itself, as when its context gets another server or user. */
  get isClosed(): boolean {
    const { sessions, forwards } = this.#deps;
    if (!sessions.findForCluster(this.#wanted.identity)) return true;
    return [...this.#forwardIds.values()].some((id) => forwards.get(id)?.isClosed);
  }

  async start(isExact: boolean): Promise<void> {
    const { setKind, set } = this.#wanted.identity.member;
    // Don't wait until the set is listed, because other forwards could take these ports in the meantime.
    for (const key of this.#saved.keys()) await this.#add(memberAt(setKind, set, key), isExact);
    this.#isRestoring = false;
    await this.#align(isExact && this.#saved.size === 0);
    this.#followLater(INTERVAL);
  }

  #followLater(ms: number): void {
    if (!this.#isStopped) this.#timer = this.#deps.clock.after(ms, () => void this.#follow());
  }

  async #follow(): Promise<void> {
    try {
      await this.#align(false);
      this.#followLater(INTERVAL);
    } catch (error) {
      this.#deps.log('warn', `${this.#id}: ${String(error)}`);
      this.#followLater(INTERVAL_AFTER_FAILURE);
    }
  }

  /** Starts forwards for new pods. Stops any forward whose ordinal or node no longer belongs to the set. */
  async #align(isExact: boolean): Promise<void> {
    const { sessions, forwards } = this.#deps;
    const { identity } = this.#wanted;
    const session = sessions.findForCluster(identity);
    const found = session && listMembers(session, identity);
    if (!found) return;
    const members = new Map(found.all.slice(0, MAX_PODS).map((member) => [memberKey(member), member]));
    for (const [key, id] of found.isComplete ? this.#forwardIds : []) {
      if (members.has(key)) continue;
      this.#forwardIds.delete(key);
      forwards.stop(id);
    }
    for (const member of members.values()) await this.#add(member, isExact);
  }

  async #add(member: Member, isExact: boolean): Promise<void> {
    const { forwards } = this.#deps;
    const { identity, reserved } = this.#wanted;
    const key = memberKey(member);
    if (this.#isStopped || this.#forwardIds.has(key)) return;
    const port = this.#saved.get(key) ?? this.#nextPort();
    const id = await forwards.start({ ...identity, member, memberOf: this.#id }, port, isExact, reserved);
    if (this.#isStopped) forwards.stop(id);
    else this.#forwardIds.set(key, id);
  }

  #nextPort(): number {
    const { forwards } = this.#deps;
    const used = [...this.#forwardIds.values()].map((id) => forwards.get(id)?.localPort ?? 0);
    let next = used.length === 0 ? this.#wanted.localPort : Math.max(...used) + 1;
    while (this.#wanted.reserved?.includes(next)) next++;
    return next < 65_536 ? next : 0;
  }

  dispose(): void {
    this.#isStopped = true;
    this.#timer?.dispose();
    for (const id of this.#forwardIds.values()) this.#deps.forwards.stop(id);
    this.#keepAlive.dispose();
  }
}

/** Unlike a label, the key doesn't depend on the display language. */
const memberKey = (member: Member): string => String(positionOf(member));

interface SetMembers {
  readonly all: readonly Member[];
  /** Whether all nodes of a DaemonSet are known. If not, a node without a pod may still belong to the set. */
  readonly isComplete: boolean;
}

/** Returns a set's ordinals or nodes, even without pods, or undefined if it is missing or loading. */
function listMembers(
  session: Session,
  { namespace, member }: ForwardIdentity<AllMembers>,
): SetMembers | undefined {
  const { setKind, set: name } = member;
  const { store } = session;
  if (!session.listed([setKinds[setKind].resource, 'pods'], namespace)) return undefined;
  const set = store.setNamed(setKind, namespace, name);
  if (!set) return undefined;
  const pods = store.podsOf(set.meta.uid);
  const at = (position: number | string): Member => memberAt(setKind, name, position);
  if (set.kind === 'StatefulSet') {
    const range = Array.from({ length: Math.min(set.replicas, MAX_PODS) }, (_, i) => set.start + i);
    // A removed pod keeps its connections while it terminates.
    const ordinals = [...new Set([...range, ...podsByOrdinal(set, pods).keys()])].sort((a, b) => a - b);
    return { all: ordinals.map(at), isComplete: true };
  }
  const eligible = (store.nodes ?? []).filter((node) => {
    const { shouldRun, reasons } = placementOn(set.placement, node);
    // A failed node keeps its port. Otherwise, another node could get it.
    return shouldRun || isOutage(reasons);
  });
  const nodes = new Set([...eligible.map(({ meta }) => meta.name), ...podsByNode(pods).keys()]);
  return { all: [...nodes].sort(compareNames).map(at), isComplete: store.nodes !== undefined };
}

function tooMany(set: string, count: number): UserError {
  return new UserError({
    code: 'invalid',
    message: l10n.t('{0} has {1} pods. Port Forward All supports up to {2}.', set, count, MAX_PODS),
    remedy: l10n.t('Select some of its pods in the Sets view, then choose Port Forward.'),
  });
}
