import * as l10n from '@vscode/l10n';
import { Emitter } from '../../../base/emitter.ts';
import type { Disposable } from '../../../base/disposable.ts';
import type { Endpoint, ServiceEndpoints } from './serviceEndpoints.worker.ts';
import type { Occupant, MemberWatch } from '../types.ts';

/** Selects a random ready pod behind a Service name or pod name. The selection changes only if that pod is deleted. */
export class EndpointMember implements MemberWatch {
  readonly #name: string;
  readonly #endpoints: () => readonly Endpoint[];
  readonly #namespace: ServiceEndpoints;
  /** The pods that were chosen, by UID. An open connection keeps its pod, even if the Service no longer selects it. */
  readonly #chosen = new Map<string, { readonly name: string; isEndpoint: boolean }>();
  readonly #changed = new Emitter<Occupant>();
  readonly #subscription: Disposable;
  readonly onDidChange = this.#changed.event;
  occupant: Occupant;

  constructor(name: string, endpoints: () => readonly Endpoint[], namespace: ServiceEndpoints) {
    this.#name = name;
    this.#endpoints = endpoints;
    this.#namespace = namespace;
    this.occupant = this.#choose(undefined);
    this.#subscription = namespace.onDidChange(() => {
      for (const [uid, pod] of this.#chosen) {
        const wasEndpoint = pod.isEndpoint;
        pod.isEndpoint = namespace.hasPod(uid);
        if (wasEndpoint && !pod.isEndpoint) void this.#forgetIfDeleted(pod.name, uid);
      }
      this.#update();
    });
  }

  /**
   * Forgets a pod if it was deleted. This requires a request, because EndpointSlices don't distinguish a deleted pod from a relabeled one.
   */
  async #forgetIfDeleted(name: string, uid: string): Promise<void> {
    if (await this.#namespace.isAlive(name, uid)) return;
    this.#chosen.delete(uid);
    this.#update();
  }

  #update(): void {
    const { occupant } = this;
    const next = this.#choose(occupant.is === 'absent' ? undefined : occupant.uid);
    if (JSON.stringify(next) === JSON.stringify(occupant)) return;
    this.occupant = next;
    this.#changed.fire(next);
  }

  #choose(current: string | undefined): Occupant {
    const staying = this.#endpoints().filter(({ isTerminating }) => !isTerminating);
    const ready = staying.filter(({ isReady }) => isReady);
    const chosen =
      staying.find(({ uid }) => uid === current) ?? ready[Math.floor(Math.random() * ready.length)];
    const leaving = [...this.#chosen.keys()].filter((uid) => uid !== chosen?.uid);
    if (chosen) {
      this.#chosen.set(chosen.uid, { name: chosen.pod, isEndpoint: true });
      return { is: 'ready', name: chosen.pod, uid: chosen.uid, ports: chosen.ports, leaving };
    }
    const [first] = staying;
    const why = first
      ? l10n.t("pod {0} isn't ready", first.pod)
      : l10n.t('{0} has no running pod', this.#name);
    return { is: 'absent', why, leaving };
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#changed.dispose();
  }
}
