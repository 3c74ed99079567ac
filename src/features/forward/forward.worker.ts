import { logText, UserError } from '../../base/errors.ts';
import { memberLabel } from '../../state/members/member.ts';
import type { ForwardRow, ForwardServer, PortConflict } from '../../views/rows/rows.ts';
import { isLoopback, type Listener } from './listener.worker.ts';
import { LocalPort, type LocalPortOptions } from './localPort.worker.ts';
import { TargetSelector } from './targetSelector.worker.ts';
import { Carriers } from './tunnel/carriers.worker.ts';
import type { ForwardIdentity, Inspection, MemberWatch, PresentPod, TargetPod } from './types.ts';

export interface ForwardOptions extends LocalPortOptions {
  readonly identity: ForwardIdentity;
  /** The watch on the target pod. The forward disposes of the watch. */
  readonly member: MemberWatch;
  /** Returns what a pod runs at the forward's port. It is called for each new pod. */
  readonly inspect?: (pod: string, localPort: number) => Promise<Inspection | undefined> | undefined;
  /** Returns the name of the window's other forward on a local port, if there is one. */
  readonly holderOf?: (port: number) => string | undefined;
}

/**
 * Forwards a local port to a pod that has a stable identity, such as `mongodb-0`. The port stays open when
 * the pod is re-created. A terminating pod keeps its open connections until it is gone. New connections wait
 * for its successor.
 */
export class Forward extends LocalPort {
  readonly identity: ForwardIdentity;
  readonly label: string;
  readonly #options: ForwardOptions;
  readonly #targetSelector: TargetSelector;
  readonly #carriers: Carriers;
  /** Why {@link wantedPort} was unavailable when the forward started. */
  #conflict: PortConflict | undefined;
  /** The server at the pod's port, once the pod has been read. */
  #server: ForwardServer | undefined;
  /** The UID of the pod that was last inspected. */
  #inspectedUid: string | undefined;
  #inspection = Promise.resolve();

  constructor(options: ForwardOptions) {
    super(options);
    const { identity, member, connector, clock } = options;
    this.#options = options;
    this.identity = identity;
    this.label = memberLabel(identity.member);
    this.#targetSelector = new TargetSelector(member, clock);
    this.#carriers = new Carriers(connector, identity.namespace, clock);
    this.#targetSelector.onDidChange((targetPod) => this.#onMemberChange(targetPod));
  }

  /** The requested local port, if it was unavailable. */
  get wantedPort(): number | undefined {
    const { localPort } = this.#options;
    return localPort === 0 || localPort === this.localPort ? undefined : localPort;
  }

  /** Resolves when the row describes the server in the current pod. Never rejects. */
  get inspection(): Promise<void> {
    return this.#inspection;
  }

  toRow(id: string): ForwardRow {
    const { context, namespace, remotePort, memberOf } = this.identity;
    return {
      type: 'forward',
      key: `forward:${id}`,
      expandable: false,
      id,
      context,
      namespace,
      member: this.label,
      remotePort,
      exposed: !isLoopback(this.address),
      ...(memberOf !== undefined && { memberOf }),
      ...(this.#conflict && { wantedPort: this.wantedPort, conflict: this.#conflict }),
      ...this.#server,
      ...this.rowFields,
    };
  }

  /** Opens the local port. @throws UserError (`port-taken`, `invalid`), after which the forward is closed */
  async start(): Promise<void> {
    const { remotePort } = this.identity;
    const target = { remotePort, targetSelector: this.#targetSelector, carriers: this.#carriers };
    try {
      const listener = await this.listen((socket) => this.connect(socket, target));
      this.#conflict = this.#conflictOf(listener);
    } catch (error) {
      this.close(error instanceof UserError ? error.message : String(error));
      throw error;
    }
    this.#followMember();
  }

  #conflictOf({ wasForbidden }: Listener): PortConflict | undefined {
    if (this.wantedPort === undefined) return undefined;
    const name = this.#options.holderOf?.(this.wantedPort);
    if (name !== undefined) return { with: 'forward', name };
    return { with: wasForbidden ? 'permission' : 'program' };
  }

  protected release(): void {
    this.#targetSelector.dispose();
    this.#carriers.dispose();
  }

  #onMemberChange(targetPod: TargetPod): void {
    for (const connection of [...this.clients]) connection.onMemberChange();
    this.#carriers.keepOnly(targetPod.type === 'absent' ? undefined : targetPod.sandbox);
    if (this.state.type !== 'starting') this.#followMember();
  }

  #followMember(): void {
    if (this.isClosed) return;
    const { servable } = this.#targetSelector;
    const { targetPod } = this.#options.member;
    if (targetPod.type === 'absent' && targetPod.forGood) return this.close(targetPod.why);
    const gone = targetPod.type === 'absent' && targetPod.isGone ? { isGone: targetPod.isGone } : {};
    if (!servable) return this.setState({ type: 'waiting', why: this.#targetSelector.why, ...gone });
    this.#carriers.warm(servable);
    if (servable.uid !== this.#inspectedUid) this.#inspection = this.#inspect(servable);
    this.setState({ type: 'listening' });
  }

  async #inspect({ name, uid }: PresentPod): Promise<void> {
    const { inspect, log } = this.#options;
    this.#inspectedUid = uid;
    try {
      const inspection = await inspect?.(name, this.localPort);
      // The pod may have been replaced in the meantime.
      if (this.#inspectedUid !== uid) return;
      if (!inspection && !this.#server) return;
      if (inspection?.refusal !== undefined) return this.close(inspection.refusal);
      this.#server = inspection && {
        system: inspection.system,
        scheme: inspection.scheme,
        warning: inspection.warning,
      };
      this.changed.fire();
    } catch (error) {
      // The forward itself works without this.
      log?.('warn', `Can't read pod ${name}: ${logText(error)}`);
    }
  }
}
