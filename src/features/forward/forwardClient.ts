import * as l10n from '@vscode/l10n';
import { Emitter, type Event } from '../../base/emitter.ts';
import { hasCode, logText } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { sentence } from '../../base/text.ts';
import { visible } from '../../base/visible.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { type DeletedObjects, type Deletion, deletionEnded } from '../../operations/protocol.ts';
import { rowsChanged } from '../../views/protocol.ts';
import type { ForwardRow, ForwardSetRow, NamesRow } from '../../views/rows/rows.ts';
import { type ConnectByName, nameRequests, type StartedByName } from './byName/protocol.ts';
import { forwardRequests, type StartForward } from './protocol.ts';
import { workloadOf } from './workload.ts';

/** The result of restoring forwards and proxies. */
export interface Restored {
  /** The number of those that run again. */
  readonly forwards: number;
  readonly lost: readonly LostForward[];
}

interface LostForward {
  readonly forward: { readonly localPort: number };
  readonly error: unknown;
}

type ForwardEntry = readonly [id: string, forward: StartForward];

/** Starts and stops forwards and proxies. Restores their ports and passwords after a worker crash. */
export class ForwardClient {
  readonly #worker: WorkerClient;
  readonly #log: Log;
  readonly #forwards = new Map<string, StartForward>();
  readonly #proxies = new Map<string, StartedByName['again']>();
  /** The forwards of an earlier window that haven't been started yet, and those that failed to restart. */
  readonly #postponed = new Map<string, StartForward>();
  readonly #changed = new Emitter<void>();
  #crashes = 0;
  #restored: Restored = { forwards: 0, lost: [] };

  /** Fires when {@link wanted} may have changed, or a proxy has started or stopped. */
  readonly onDidChange = this.#changed.event;

  /** Fires when a restarted worker has restored views and port forwards. */
  readonly onDidRestore: Event<Restored> = (listener) =>
    this.#worker.onDidRestore(() => listener(this.#restored));

  constructor(worker: WorkerClient, log: Log) {
    this.#worker = worker;
    this.#log = log;
    worker.onDidDie(() => this.#crashes++);
    worker.keep({ isUsed: () => this.isUsed, restore: () => this.#restoreAll() });
    worker.on(deletionEnded, (deletion) => {
      for (const [id, forward] of this.wanted)
        this.#stopIfDeleted(id, forward, deletion).catch((error: unknown) =>
          log('error', `Can't stop a port forward of a deleted workload: ${logText(error)}`),
        );
    });
    // Keep track of a set's ports as pods are added and removed.
    worker.on(rowsChanged, ({ changes }) => {
      for (const { row } of changes) {
        if (row?.type !== 'forwardSet') continue;
        const forward = this.#forwards.get(row.id);
        if (forward) this.#remember(forward, row);
      }
    });
  }

  /** The forwards that the worker has started, by the ID of their row. */
  get started(): ReadonlyMap<string, StartForward> {
    return this.#forwards;
  }

  /** The forwards that the user hasn't stopped, including postponed ones. */
  get wanted(): ReadonlyMap<string, StartForward> {
    return new Map([...this.#postponed, ...this.#forwards]);
  }

  get postponed(): ReadonlyMap<string, StartForward> {
    return this.#postponed;
  }

  /** True while a forward or proxy is running. */
  get isUsed(): boolean {
    return this.#forwards.size + this.#proxies.size > 0;
  }

  /** Keeps earlier forwards until they are passed to {@link restore}. Starts nothing. */
  postpone(forwards: ReadonlyMap<string, StartForward>): void {
    for (const [id, forward] of forwards) this.#postponed.set(id, forward);
  }

  /**
   * Asks the worker to start a forward, and remembers it. Returns its row once the local port is open.
   * @throws UserError, such as `forbidden` or `port-taken`
   */
  async start(forward: StartForward): Promise<ForwardRow | ForwardSetRow> {
    const row = await this.#worker.request(forwardRequests.startForward, forward);
    this.#remember(forward, row);
    return row;
  }

  /** Starts a proxy for names in the cluster. @throws UserError */
  async connectByName(request: ConnectByName): Promise<NamesRow> {
    const { row, again } = await this.#worker.request(nameRequests.start, request);
    this.#proxies.set(row.id, again);
    this.#changed.fire();
    return row;
  }

  /** Stops and forgets the forward or proxy with this ID. Ignores unknown IDs. */
  async stop(id: string): Promise<void> {
    this.#forwards.delete(id);
    this.#proxies.delete(id);
    this.#postponed.delete(id);
    this.#changed.fire();
    await this.#worker.request(forwardRequests.stopForward, { id });
  }

  /** Returns the local ports of the forwards that will stop after a deletion, in ascending order. */
  portsStoppedBy(deletion: DeletedObjects): readonly number[] {
    const forwards = [...this.wanted.values()].filter((forward) => isAffected(forward, deletion));
    return forwards.flatMap(localPortsOf).sort((a, b) => a - b);
  }

  async #stopIfDeleted(id: string, forward: StartForward, deletion: Deletion): Promise<void> {
    if (!isAffected(forward, deletion)) return;
    if (!deletion.isComplete) {
      const hasWorkload = await this.#worker.request(forwardRequests.hasWorkload, forward);
      if (hasWorkload) return;
    }
    await this.stop(id);
  }

  /** Prevents a restarting worker or the next window from starting anything again. */
  forget(): void {
    this.#forwards.clear();
    this.#proxies.clear();
    this.#postponed.clear();
    this.#changed.fire();
  }

  /** Restores forwards, only for the same server and user. @throws UserError if the worker can't start */
  async restore(forwards: ReadonlyMap<string, StartForward>): Promise<Restored> {
    this.postpone(forwards);
    await this.#worker.start();
    // The user can stop forwards while the worker starts.
    const remainingForwards = new Map([...forwards].filter(([id]) => this.#postponed.has(id)));
    for (const id of remainingForwards.keys()) this.#postponed.delete(id);
    return this.#restoreForwards(remainingForwards);
  }

  #remember({ identity }: StartForward, row: ForwardRow | ForwardSetRow): void {
    const ports = row.type === 'forwardSet' ? { memberPorts: row.memberPorts } : {};
    this.#postponed.delete(row.id);
    this.#forwards.set(row.id, { identity, localPort: row.localPort, ...ports });
    this.#changed.fire();
  }

  async #restoreAll(): Promise<void> {
    const crashes = this.#crashes;
    const [forwards, proxies] = await Promise.all([
      this.#restoreForwards(this.#forwards),
      this.#restoreProxies(),
    ]);
    if (crashes !== this.#crashes) return;
    this.#restored = {
      forwards: forwards.forwards + proxies.forwards,
      lost: [...forwards.lost, ...proxies.lost],
    };
  }

  async #restoreForwards(forwards: ReadonlyMap<string, StartForward>): Promise<Restored> {
    const crashes = this.#crashes;
    const hasCrashedAgain = (): boolean => crashes !== this.#crashes;
    const entries = [...forwards];
    for (const [id, forward] of entries) this.#forwards.set(id, forward);
    const reserved = entries.flatMap(([, forward]) => localPortsOf(forward));
    const entriesWithTakenPort: ForwardEntry[] = [];
    const lost: LostForward[] = [];

    const giveUp = (id: string, forward: StartForward, error: unknown): void => {
      // If the worker has ended, the next one tries again.
      if (hasCrashedAgain() || !this.#forwards.has(id)) return;
      this.#forwards.delete(id);
      this.#postponed.set(id, forward);
      lost.push({ forward, error });
    };
    const startOnPreviousPort = async ([id, forward]: ForwardEntry): Promise<void> => {
      if (hasCrashedAgain()) return;
      try {
        await this.#startAgain(id, { ...forward, isExact: true, reserved });
      } catch (error) {
        if (hasCode(error, 'port-taken')) entriesWithTakenPort.push([id, forward]);
        else giveUp(id, forward, error);
      }
    };
    const startOnFreePort = async ([id, forward]: ForwardEntry): Promise<void> => {
      if (hasCrashedAgain()) return;
      try {
        await this.#startAgain(id, { ...forward, isExact: false, reserved });
      } catch (error) {
        giveUp(id, forward, error);
      }
    };

    await Promise.all(entries.map(startOnPreviousPort));
    await Promise.all(entriesWithTakenPort.map(startOnFreePort));
    for (const { error } of lost) this.#log('error', `A port forward was lost: ${logText(error)}`);
    this.#changed.fire();
    return { forwards: entries.length - lost.length, lost };
  }

  async #restoreProxies(): Promise<Restored> {
    const crashes = this.#crashes;
    const lost: LostForward[] = [];
    const start = async ([id, proxy]: [string, StartedByName['again']]): Promise<void> => {
      try {
        await this.#worker.request(nameRequests.start, { ...proxy, restores: id });
        // The user stopped the proxy while the worker was restarting.
        if (!this.#proxies.has(id)) await this.#worker.request(forwardRequests.stopForward, { id });
      } catch (error) {
        if (crashes !== this.#crashes || !this.#proxies.has(id)) return;
        this.#proxies.delete(id);
        lost.push({ forward: proxy, error });
      }
    };
    await Promise.all([...this.#proxies].map(start));
    return { forwards: this.#proxies.size, lost };
  }

  async #startAgain(id: string, forward: StartForward): Promise<void> {
    const row = await this.#worker.request(forwardRequests.startForward, { ...forward, restores: id });
    // The user may have stopped the forward while the worker was restarting.
    const isStillWanted = this.#forwards.delete(id);
    if (isStillWanted) this.#remember(forward, row);
    else await this.#worker.request(forwardRequests.stopForward, { id: row.id });
  }
}

function isAffected(forward: StartForward, { cluster, objects }: DeletedObjects): boolean {
  const { kind, namespace, name } = workloadOf(forward);
  return (
    forward.identity.clusterId === cluster.clusterId &&
    objects.some((object) => object.kind === kind && object.namespace === namespace && object.name === name)
  );
}

/** Returns the local port of a forward, or those of all pods if it leads to a set. */
export function localPortsOf({ localPort, memberPorts = {} }: StartForward): readonly number[] {
  const ports = Object.values(memberPorts);
  return ports.length > 0 ? ports : [localPort];
}

/** Returns the notice that the views show after a crash of the worker. */
export function restoredText({ forwards, lost }: Restored): string {
  const restartText =
    forwards > 0
      ? l10n.t('The cluster worker crashed. It was restarted, and port forwards were restored.')
      : l10n.t('The cluster worker crashed and was restarted.');
  return [restartText, lostForwardsText(lost)].join(' ').trim();
}

/** Returns a sentence for each forward that couldn't be restored, or '' if there is none. */
export function lostForwardsText(lost: Restored['lost']): string {
  const texts = lost.map(({ forward, error }) =>
    l10n.t(
      "Can't restore the port forward on port {0}: {1}",
      forward.localPort,
      sentence(error instanceof Error ? visible(error.message) : String(error)),
    ),
  );
  return texts.join(' ');
}
