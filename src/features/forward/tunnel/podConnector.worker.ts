import { podPath } from '../../../kube/api/paths.ts';
import type { Client } from '../../../kube/client.ts';
import type { PodSocket } from '../../../kube/http/webSocket.ts';
import type { PodConnector } from '../types.ts';

const TUNNEL = 'SPDY/3.1+portforward.k8s.io';
const CHANNELS = 'v4.channel.k8s.io';

/** The time (ms) until tunnels are tried again. The server or a proxy may have changed by then. */
const TUNNEL_RETRY_MS = 600_000;
/** When each server last rejected a tunnel. Keyed by address, because clients can be replaced. */
const rejections = new Map<string, number>();

export function podConnector(client: Pick<Client, 'server' | 'connect'>): PodConnector {
  const { server } = client;
  return {
    server,
    get hasTunnels() {
      return performance.now() - (rejections.get(server) ?? -Infinity) >= TUNNEL_RETRY_MS;
    },
    set hasTunnels(has) {
      if (has) rejections.delete(server);
      else rejections.set(server, performance.now());
    },
    openTunnel: async (pod, signal) =>
      paused(await client.connect(podPath(pod, 'portforward'), {}, [TUNNEL], signal, true)),
    openChannel: async (pod, port, signal) =>
      paused(await client.connect(podPath(pod, 'portforward'), { ports: port }, [CHANNELS], signal)),
  };
}

function paused(ws: PodSocket): PodSocket {
  ws.pause();
  return ws;
}
