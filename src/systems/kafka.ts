import { firstValue, isLoopbackHost, type Server } from './server.ts';

// Kafka's clients use their first connection only to ask for the brokers' addresses. They then connect to the
// addresses that the brokers advertise for the same listener (kafka.apache.org/documentation, "Listener
// Configuration").

/** Returns the variables for a property such as `process.roles`: Apache's and Confluent's, then Bitnami's. */
export function kafkaVariables(property: string): readonly string[] {
  const name = property.toUpperCase().replaceAll('.', '_');
  return [`KAFKA_${name}`, `KAFKA_CFG_${name}`];
}

export interface KafkaListener {
  /** The port in the container. */
  readonly port: number;
  /** The address that clients are sent to, as `host:port`. */
  readonly advertised: string;
  /** The advertised port, if the advertised host is the client's own machine. */
  readonly localPort: number | undefined;
}

/** Returns the listeners that a broker advertises. Empty if they aren't in its variables. */
export function kafkaListeners({ env }: Server): readonly KafkaListener[] {
  const bound = parse(firstValue(env, kafkaVariables('listeners')));
  return parse(firstValue(env, kafkaVariables('advertised.listeners'))).map(({ name, host, port }) => ({
    // Without `listeners`, the images listen on the advertised ports.
    port: Number(bound.find((listener) => listener.name === name)?.port ?? port),
    advertised: `${host}:${port}`,
    localPort: isLoopbackHost(host) && /^\d+$/.test(port) ? Number(port) : undefined,
  }));
}

/** Parses a list such as `PLAINTEXT://:9092,LOCAL://localhost:9094`. */
function parse(list = ''): readonly { name: string; host: string; port: string }[] {
  return list.split(',').flatMap((listener) => {
    const [name = '', address] = listener.trim().split('://');
    if (address === undefined) return [];
    const colon = address.lastIndexOf(':');
    return { name, host: address.slice(0, colon), port: address.slice(colon + 1) };
  });
}
