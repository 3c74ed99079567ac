import { DisposableStore } from '../base/disposable.ts';
import { Emitter } from '../base/emitter.ts';
import { logText, UserError } from '../base/errors.ts';
import type { Clock } from '../base/timers.ts';
import type { Request } from '../rpc/messages.ts';
import type {
  KeyedKind,
  KindRef,
  Listing,
  NodeLabel,
  ObjectKeys,
  PlacementPreview,
} from '../state/objects/lookups.ts';
import type { LabeledContext } from '../state/objects/refs.ts';
import {
  connectionChanged,
  type ConnectionState,
  type Lookup,
  lookups,
  type SetInManifest,
} from '../state/protocol.ts';
import type { Access } from './command.ts';
import type { WorkerClient } from './workerClient.ts';

export interface LiveContext extends LabeledContext, Access {
  readonly server: string;
  /** The namespace for objects that don't specify one. */
  readonly namespace: string;
}

interface Deps {
  readonly worker: Pick<WorkerClient, 'request' | 'on' | 'onDidDie'>;
  readonly clock: Clock;
  readonly log: (message: string) => void;
}

/** How long (ms) to wait for a response. The worker caches a late response for the next caller. */
const LOOKUP_TIMEOUT_MS = 1000;

/**
 * Looks up objects for the editor, without ever starting the worker or opening a connection. Lookups never
 * reject: without a connection, permission or an answer within `timeout` (ms), they return undefined.
 */
export class LiveCluster extends DisposableStore {
  readonly #deps: Deps;
  readonly #changed = this.add(new Emitter<void>());
  #live: LiveContext | undefined;
  #context: string | undefined;
  /** Increases when the cluster or its namespace changes, so that late responses are discarded. */
  #epoch = 0;

  /** Fires when the connected cluster or its namespace has changed. */
  readonly onDidChange = this.#changed.event;

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    this.add(deps.worker.on(connectionChanged, (state) => this.#set(liveIn(state), state.context)));
    this.add(deps.worker.onDidDie(() => this.#set(undefined, undefined)));
  }

  /** Undefined before a view is opened, in Restricted Mode, and while the connection is down. */
  get live(): LiveContext | undefined {
    return this.#live;
  }

  /** The window's context, also without a connection. Undefined until the worker has read the kubeconfig. */
  get context(): string | undefined {
    return this.#context;
  }

  version(timeout?: number): Promise<string | undefined> {
    return this.#ask(lookups.version, undefined, timeout);
  }

  /** Returns the names of all objects of a kind. For a namespaced kind, lists one namespace. */
  names(
    { apiVersion, kind }: KindRef,
    namespace?: string,
    timeout?: number,
  ): Promise<Listing<string> | undefined> {
    return this.#ask(lookups.names, { apiVersion, kind, namespace }, timeout);
  }

  keys(kind: KeyedKind, namespace: string, name: string, timeout?: number): Promise<ObjectKeys | undefined> {
    return this.#ask(lookups.keys, { kind, namespace, name }, timeout);
  }

  hasSet(set: SetInManifest, timeout?: number): Promise<boolean | undefined> {
    return this.#ask(lookups.hasSet, set, timeout);
  }

  nodeLabels(): Promise<Listing<NodeLabel> | undefined> {
    return this.#ask(lookups.nodeLabels, undefined);
  }

  /** Returns the nodes on which a DaemonSet with this `spec.template.spec` (as JSON) would run. */
  placementPreview(podSpec: unknown, timeout?: number): Promise<PlacementPreview | undefined> {
    return this.#ask(lookups.placementPreview, { podSpec }, timeout);
  }

  #set(live: LiveContext | undefined, context: string | undefined): void {
    const before = this.#live;
    if (JSON.stringify(before) === JSON.stringify(live) && context === this.#context) return;
    this.#context = context;
    this.#live = live;
    if (
      before?.context !== live?.context ||
      before?.server !== live?.server ||
      before?.namespace !== live?.namespace
    ) {
      this.#epoch++;
    }
    this.#changed.fire();
  }

  #ask<P, R>(type: Request<P, Lookup<R>>, params: P, timeout = LOOKUP_TIMEOUT_MS): Promise<R | undefined> {
    if (!this.live) return Promise.resolve(undefined);
    const epoch = this.#epoch;
    return new Promise((resolve) => {
      const timer = this.#deps.clock.after(timeout, () => resolve(undefined));
      const done = (answer: R | undefined): void => {
        timer.dispose();
        resolve(epoch === this.#epoch ? answer : undefined);
      };
      this.#deps.worker.request(type, params).then(
        (answer) => done(answer ?? undefined),
        (error: unknown) => {
          // If the worker has stopped, that has already been reported. Any other error is a bug.
          if (!(error instanceof UserError)) this.#deps.log(`${type.method}: ${logText(error)}`);
          done(undefined);
        },
      );
    });
  }
}

function liveIn(state: ConnectionState): LiveContext | undefined {
  const { context, contextLabel, server, namespace, watch, error, readOnly, isProtected, denied } = state;
  if (error || watch.type !== 'live') return undefined;
  if (context === undefined || server === undefined || namespace === undefined) return undefined;
  return {
    context,
    ...(contextLabel === undefined ? {} : { contextLabel }),
    server,
    namespace,
    ...(readOnly ? { readOnly } : {}),
    ...(isProtected ? { isProtected } : {}),
    ...(denied && Object.keys(denied).length > 0 ? { denied } : {}),
  };
}
