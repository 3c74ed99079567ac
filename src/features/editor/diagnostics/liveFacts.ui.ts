import type { Disposable } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Clock } from '../../../base/timers.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { ClusterFacts } from '../../../manifests/lint/facts.ts';
import { kindNamed } from '../../../manifests/schema/kinds.ts';
import { parseVersion, type Version } from '../../../manifests/schema/versions.ts';

/** The interval (ms) at which facts are refreshed. */
const REFRESH_INTERVAL = 30_000;
/** The delay (ms) before new requests are sent, so that a name isn't looked up after each keystroke. */
const REQUEST_DELAY = 300;
/** A check of all open manifests is assumed to finish within this time (ms). */
const ROUND_TIME = 5_000;
/** The timeout (ms) of a request. */
const TIMEOUT = 10_000;
/** The maximum number of facts. Any further facts stay unknown. */
const MAX_FACTS = 200;

interface Fact {
  readonly request: () => Promise<unknown>;
  value: unknown;
  /** When a rule last used the fact. */
  used: number;
}

interface Deps {
  readonly cluster: Pick<LiveCluster, 'live' | 'onDidChange' | 'version' | 'names' | 'keys'>;
  readonly clock: Clock;
}

/** Caches cluster facts for the linter. Each is undefined at first; `onDidChange` reports new values. */
export class LiveFacts implements Disposable {
  readonly #deps: Deps;
  readonly #known = new Map<string, Fact>();
  readonly #changed = new Emitter<void>();
  readonly #subscription: Disposable;
  readonly #facts: ClusterFacts;
  #pending = new Set<Fact>();
  #request: Disposable | undefined;
  #refresh: Disposable | undefined;
  #round = 0;

  readonly onDidChange = this.#changed.event;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#facts = this.#createFacts();
    this.#subscription = deps.cluster.onDidChange(() => {
      this.#known.clear();
      this.#pending.clear();
      this.#changed.fire();
    });
  }

  get current(): ClusterFacts | undefined {
    return this.#deps.cluster.live ? this.#facts : undefined;
  }

  get version(): Version | undefined {
    const { cluster } = this.#deps;
    const version = cluster.live && this.#get('version', () => cluster.version(TIMEOUT));
    return version === undefined ? undefined : parseVersion(version);
  }

  /** Call this before each check of all open manifests. Facts that the check doesn't use are dropped. */
  newRound(): void {
    this.#round = this.#deps.clock.now();
  }

  #createFacts(): ClusterFacts {
    const { cluster } = this.#deps;
    return {
      get namespace() {
        return cluster.live?.namespace;
      },
      names: (kind, namespace) => {
        const known = kindNamed(kind);
        if (!known) return undefined;
        return this.#get(`${kind}/${namespace}`, () => cluster.names(known, namespace, TIMEOUT));
      },
      keys: (kind, namespace, name, which) => {
        // Don't read Secrets in the background.
        if (kind !== 'ConfigMap') return undefined;
        const key = `keys/${namespace}/${name}`;
        const known = this.#get(key, () => cluster.keys(kind, namespace, name, TIMEOUT));
        return known?.exists ? known[which] : undefined;
      },
    };
  }

  /** Returns the known value of a fact. If the fact is new, requests its value. */
  #get<T>(key: string, request: () => Promise<T | undefined>): T | undefined {
    const used = this.#deps.clock.now();
    const known = this.#known.get(key);
    if (known) {
      known.used = used;
      return known.value as T | undefined;
    }
    if (this.#known.size >= MAX_FACTS) return undefined;
    const fact: Fact = { request, value: undefined, used };
    this.#known.set(key, fact);
    this.#pending.add(fact);
    this.#request ??= pendingWork
      .trackTimers(this.#deps.clock)
      .after(REQUEST_DELAY, () => this.#requestPending());
    return undefined;
  }

  #requestPending(): void {
    this.#request = undefined;
    const pending = [...this.#pending];
    this.#pending.clear();
    void this.#update(pending);
  }

  async #update(facts: readonly Fact[]): Promise<void> {
    this.#refresh ??= this.#deps.clock.after(REFRESH_INTERVAL, () => this.#refreshAll());
    const changed = await Promise.all(
      facts.map(async (fact) => {
        const value = await fact.request();
        if (JSON.stringify(value) === JSON.stringify(fact.value)) return false;
        fact.value = value;
        return true;
      }),
    );
    // Ignore facts that were dropped in the meantime, for example because another cluster was connected.
    const known = new Set(this.#known.values());
    if (facts.some((fact, i) => changed[i] && known.has(fact))) this.#changed.fire();
  }

  #refreshAll(): void {
    this.#refresh = undefined;
    const roundIsOver = this.#deps.clock.now() - this.#round >= ROUND_TIME;
    for (const [key, { used }] of this.#known) {
      if (roundIsOver && used < this.#round) this.#known.delete(key);
    }
    const facts = [...this.#known.values()].filter((fact) => !this.#pending.has(fact));
    if (this.#known.size > 0) void this.#update(facts);
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#request?.dispose();
    this.#refresh?.dispose();
    this.#changed.dispose();
  }
}
