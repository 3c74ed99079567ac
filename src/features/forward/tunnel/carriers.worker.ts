import type { Disposable } from '../../../base/disposable.ts';
import type { Clock } from '../../../base/timers.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { Carrier } from './carrier.worker.ts';
import { ChannelCarrier } from './channelCarrier.worker.ts';
import { TunnelPool } from './tunnelPool.worker.ts';
import type { PresentPod, PodConnector } from '../types.ts';

/**
 * Connects a forward to its pod through reusable tunnels. API servers before Kubernetes 1.31 don't support tunnels. With such a
 * server, each connection uses a `v4.channel.k8s.io` WebSocket.
 */
export class Carriers implements Disposable {
  readonly #connector: PodConnector;
  readonly #namespace: string;
  readonly #pool: TunnelPool<PresentPod>;
  #channels = 0;

  constructor(connector: PodConnector, namespace: string, clock: Clock) {
    this.#connector = connector;
    this.#namespace = namespace;
    this.#pool = new TunnelPool({
      clock,
      open: (pod, signal) => connector.openTunnel({ namespace, name: pod.name }, signal),
    });
  }

  /** Number of open WebSockets, including unused tunnels. */
  get open(): number {
    return this.#pool.size + this.#channels;
  }

  /** Opens a tunnel in advance. This has no effect on the pod. */
  warm(pod: PresentPod): void {
    if (this.#connector.hasTunnels) this.#pool.warm(pod);
  }

  /** Opens a connection to a pod's port. @throws UserError, with `not-found` or `gone` if the pod doesn't exist any more */
  async connect(pod: PresentPod, port: number, signal: AbortSignal): Promise<Carrier> {
    if (!this.#connector.hasTunnels) return this.#channel(pod, port, signal);
    let rejection: ApiError;
    try {
      return await this.#pool.take(pod, port, signal);
    } catch (error) {
      if (signal.aborted || !(error instanceof ApiError) || !mayLackTunnels(error)) throw error;
      rejection = error;
    }
    const carrier = await this.#channel(pod, port, signal);
    // The server supports channels but not tunnels. After a 5xx, keep trying tunnels, because the failure may be temporary.
    if (rejection.status < 500) this.#connector.hasTunnels = false;
    return carrier;
  }

  keepOnly(uid: string | undefined): void {
    this.#pool.keepOnly(uid);
  }

  dispose(): void {
    this.#pool.dispose();
  }

  async #channel(pod: PresentPod, port: number, signal: AbortSignal): Promise<Carrier> {
    const target = { namespace: this.#namespace, name: pod.name };
    const ws = await this.#connector.openChannel(target, port, signal);
    this.#channels++;
    ws.once('close', () => this.#channels--);
    return new ChannelCarrier(ws, port);
  }
}

/**
 * Returns whether the server may lack support for tunnels. API servers before Kubernetes 1.31 pass on the kubelet's 400 or 403
 * without a Status object, and proxies may respond differently. The excluded statuses mean that the pod is gone, the credentials
 * have expired or the server is busy.
 */
function mayLackTunnels({ status }: ApiError): boolean {
  return ![401, 404, 408, 410, 429].includes(status);
}
