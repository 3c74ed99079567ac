import type { Socket } from 'node:net';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { Emitter, type Event } from '../../base/emitter.ts';
import { UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import { memberLabel } from '../../state/members/member.ts';
import type { ForwardServer, ForwardState, PortConflict } from '../../views/rows/rows.ts';
import { Connections, type ForwardLimits } from './connections.worker.ts';
import { isLoopback, listenNear, LOOPBACK, type Listener, type WantedPort } from './listener.worker.ts';
import { Occupancy } from './occupancy.worker.ts';
import { Carriers } from './tunnel/carriers.worker.ts';
import type {
  ForwardIdentity,
  Inspection,
  Occupant,
  MemberWatch,
  PodConnector,
  PresentPod,
} from './types.ts';

export interface ForwardOptions extends WantedPort {
  readonly identity: ForwardIdentity;
  /** The address to listen on. Defaults to loopback. */
  readonly address?: string;
  /** The watch on the target pod. The forward disposes of the watch. */
  readonly member: MemberWatch;
  readonly connector: PodConnector;
  /** Returns what a pod runs at the forward's port. It is called for each new pod. */
  readonly inspect?:
    | ((
        identity: ForwardIdentity,
        target: { pod: string; localPort: number },
      ) => Promise<Inspection | undefined>)
    | undefined;
  /** Returns the name of the window's other forward on a local port, if there is one. */
  readonly holderOf?: (port: number) => string | undefined;
  readonly clock: Clock;
  readonly log?: Log;
  readonly limits?: Partial<ForwardLimits>;
}

/**
 * Forwards a local port to a pod that has a stable identity, such as `mongodb-0`. The port stays open when the pod is re-created.
 * A terminating pod keeps its open connections until it is gone. New connections wait for its successor.
 * If an individual connection fails, the error is stored in `lastError` instead of being thrown.
 */
export class Forward implements Disposable {
  readonly identity: ForwardIdentity;
  readonly label: string;
  readonly address: string;
  readonly #options: ForwardOptions;
  readonly #occupancy: Occupancy;
  readonly #carriers: Carriers;
  readonly #connections: Connections;
  readonly #changed = new Emitter<void>();
  readonly #watching: Disposable;
  #listener: Listener | undefined;
  #port: number;
  #state: ForwardState = { type: 'starting' };
  #conflict: PortConflict | undefined;
  #runs: ForwardServer | undefined;
  /** The UID of the pod that was last inspected. */
  #inspected: string | undefined;
  #inspection = Promise.resolve();

  /** Fires when the state, the number of connections or the last error has changed. */
  readonly onDidChange: Event<void> = this.#changed.event;

  constructor(options: ForwardOptions) {
    this.#options = options;
    this.identity = options.identity;
    this.#port = options.localPort;
    this.label = memberLabel(options.identity.member);
    this.address = options.address === undefined || options.address === '' ? LOOPBACK : options.address;
    const { clock, limits, log } = options;
    this.#occupancy = new Occupancy(options.member, clock);
    this.#carriers = new Carriers(options.connector, options.identity.namespace, clock);
    const onChange = (): void => this.#changed.fire();
    this.#connections = new Connections({ clock, limits, log, onChange });
    this.#watching = options.member.onDidChange((occupant) => this.#onMemberChange(occupant));
  }

  get state(): ForwardState {
    return this.#state;
  }

  /** The local port. Until `start` resolves, this is the port that was requested. */
  get localPort(): number {
    return this.#port;
  }

  /** The requested local port, if it was unavailable. */
  get wantedPort(): number | undefined {
    const { localPort } = this.#options;
    return localPort === 0 || localPort === this.#port ? undefined : localPort;
  }

  /** Why {@link wantedPort} was unavailable when the forward started. */
  get conflict(): PortConflict | undefined {
    return this.#conflict;
  }

  get server(): string {
    return this.#options.connector.server;
  }

  /** The well-known server in the pod, if there is one. */
  get runs(): ForwardServer | undefined {
    return this.#runs;
  }

  /** Resolves when {@link runs} describes the current pod. Never rejects. */
  get inspection(): Promise<void> {
    return this.#inspection;
  }

  get exposed(): boolean {
    return !isLoopback(this.address);
  }

  get connections(): number {
    return this.#connections.open;
  }

  get lastError(): string | undefined {
    return this.#connections.lastError;
  }

  /** Opens the local port. @throws UserError (`port-taken`, `invalid`), after which the forward is closed */
  async start(): Promise<void> {
    if (this.#state.type !== 'starting' || this.#listener) throw new Error('The forward was already started');
    try {
      const listener = await listenNear(
        this.address,
        this.#options,
        (socket) => this.#accept(socket),
        (error) => this.#close(l10n.t('Error on the local port: {0}', error.message)),
      );
      if (this.isClosed) listener.close();
      else {
        this.#listener = listener;
        this.#port = listener.port;
        this.#conflict = this.#conflictOf(listener);
      }
    } catch (error) {
      this.#close(error instanceof UserError ? error.message : String(error));
      throw error;
    }
    this.#followMember();
  }

  get isClosed(): boolean {
    return this.#state.type === 'closed';
  }

  dispose(): void {
    this.#close(l10n.t('Stopped'));
    this.#changed.dispose();
  }

  #conflictOf({ wasForbidden }: Listener): PortConflict | undefined {
    if (this.wantedPort === undefined) return undefined;
    const name = this.#options.holderOf?.(this.wantedPort);
    return name === undefined ? { with: wasForbidden ? 'permission' : 'program' } : { with: 'forward', name };
  }

  #close(why: string): void {
    if (this.isClosed) return;
    this.#listener?.close();
    this.#listener = undefined;
    this.#watching.dispose();
    this.#options.member.dispose();
    this.#state = { type: 'closed', why };
    this.#connections.destroy();
    this.#carriers.dispose();
    this.#changed.fire();
  }

  #onMemberChange(occupant: Occupant): void {
    if (occupant.type === 'absent' && occupant.forGood) return this.#close(occupant.why);
    this.#occupancy.note();
    this.#connections.onMemberChange();
    this.#carriers.keepOnly(this.#occupancy.present);
    this.#followMember();
  }

  #followMember(): void {
    if (this.isClosed || !this.#listener) return;
    const { servable } = this.#occupancy;
    const { occupant } = this.#options.member;
    const gone = occupant.type === 'absent' && occupant.isGone ? { isGone: occupant.isGone } : {};
    const next: ForwardState = servable
      ? { type: 'listening' }
      : { type: 'waiting', why: this.#occupancy.why, ...gone };
    const before = this.#state;
    this.#state = next;
    if (servable && before.type !== 'listening') this.#carriers.warm(servable);
    if (servable && servable.uid !== this.#inspected) this.#inspection = this.#inspect(servable);
    const why = before.type === 'waiting' ? before.why : undefined;
    if (next.type !== before.type || (next.type === 'waiting' && next.why !== why)) this.#changed.fire();
  }

  async #inspect({ name, uid }: PresentPod): Promise<void> {
    const { inspect, log } = this.#options;
    this.#inspected = uid;
    try {
      const found = await inspect?.(this.identity, { pod: name, localPort: this.#port });
      if (this.#inspected !== uid || (!found && !this.#runs)) return;
      if (found?.refusal !== undefined) return this.#close(found.refusal);
      this.#runs = found && { system: found.system, warning: found.warning };
      this.#changed.fire();
    } catch (error) {
      // The forward itself works without this.
      log?.('warn', `Can't read pod ${name}: ${String(error)}`);
    }
  }

  #accept(socket: Socket): void {
    const { remotePort } = this.identity;
    this.#connections.serve(socket, { remotePort, occupancy: this.#occupancy, carriers: this.#carriers });
  }
}
