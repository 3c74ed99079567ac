import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import { DeadlineTimer, Throttle } from '../../../base/timers.ts';
import { setKinds } from '../../../state/objects/refs.ts';
import type { SetInManifest } from '../../../state/protocol.ts';
import type { Session } from '../../../state/session/session.ts';
import { setRow } from '../../../views/rows/setRows.ts';
import type { ViewServices } from '../../../views/services.ts';
import { FurtherNamespaces } from './furtherNamespaces.worker.ts';
import { type FollowedSet, followedSetsChanged, followSets } from './protocol.ts';

/** The interval (ms) between messages. */
const INTERVAL = 100;

export function serveFollowedSets(services: ViewServices): void {
  const followed = services.disposables.add(new FollowedSets(services));
  services.router.onNotification(followSets, (sets) => followed.follow(sets));
}

/**
 * Tracks the sets defined in visible manifests, and sends their rows whenever a row changes.
 * Never starts the window's session, but keeps it running.
 */
class FollowedSets extends DisposableStore {
  readonly #deps: ViewServices;
  readonly #update: Throttle;
  readonly #deadline: DeadlineTimer;
  readonly #further: FurtherNamespaces;
  #sets: readonly SetInManifest[] = [];
  #sent = '[]';
  #watched: { readonly session: Session; readonly subscription: Disposable } | undefined;

  constructor(deps: ViewServices) {
    super();
    this.#deps = deps;
    this.#update = this.add(new Throttle(pendingWork.trackTimers(deps.clock), INTERVAL, () => this.#send()));
    this.#deadline = this.add(new DeadlineTimer(deps.clock, () => this.#update.request()));
    const expectChange = (at: number): void => this.#deadline.request(at);
    this.#further = new FurtherNamespaces({ clock: deps.clock, expectChange });
    const ask = (): void => {
      if (this.#sets.length > 0) this.#update.request();
    };
    this.add(deps.sessions.onDidChange(ask));
    this.add(deps.sessions.onDidReplace(ask));
    this.add({ dispose: () => this.#watched?.subscription.dispose() });
  }

  follow(sets: readonly SetInManifest[]): void {
    this.#sets = sets;
    this.#deps.sessions.setFollowed(sets.length > 0);
    this.#sent = '';
    this.#update.request();
  }

  #send(): void {
    const session = this.#sets.length > 0 ? this.#deps.sessions.current : undefined;
    this.#watch(session);
    const further = session ? this.#furtherNamespaces(session) : [];
    this.#deps.sessions.alsoWatch(this, further);
    const found = this.#sets.map((set) => this.#find(set, session, further));
    const text = JSON.stringify(found);
    if (text === this.#sent) return;
    this.#sent = text;
    this.#deps.router.notify(followedSetsChanged, found);
  }

  /** Returns the namespaces of the sets that the user hasn't selected, but can read. */
  #furtherNamespaces(session: Session): readonly string[] {
    return this.#sets.flatMap(({ namespace, kind }) => {
      if (namespace === undefined || isShown(session, namespace)) return [];
      return this.#further.isReadable(session, namespace, kind) ? namespace : [];
    });
  }

  #find(wanted: SetInManifest, session: Session | undefined, further: readonly string[]): FollowedSet {
    // Don't show outdated rows.
    if (session?.state.watch.type !== 'live') return { set: wanted };
    const namespace = wanted.namespace ?? this.#deps.sessions.defaultNamespace(session);
    const isWatched = isShown(session, namespace) || further.includes(namespace);
    if (!isWatched || session.failure(setKinds[wanted.kind].resource, namespace)) return { set: wanted };
    const set = session.store.setNamed(wanted.kind, namespace, wanted.name);
    if (!set) return { set: wanted };
    const expectChange = (at: number): void => this.#deadline.request(at);
    const row = setRow(set, { ...this.#deps.rows.of(session).sources, expectChange });
    return isShown(session, namespace) ? { set: wanted, row } : { set: wanted, row, isUnlisted: true };
  }

  #watch(session: Session | undefined): void {
    if (this.#watched?.session === session) return;
    this.#watched?.subscription.dispose();
    const subscription = session?.store.onDidChange(() => this.#update.request());
    this.#watched = session && subscription ? { session, subscription } : undefined;
  }
}

function isShown({ namespaces }: Session, namespace: string): boolean {
  return namespaces?.includes(namespace) ?? true;
}
