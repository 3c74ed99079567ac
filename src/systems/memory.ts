import { expand, isBitnami, type Server } from './server.ts';

// From the start scripts of the images: zkEnv.sh, zookeeper-server-start, kafka-server-start.sh and
// cassandra-env.sh.

interface HeapSetting {
  readonly variable: string;
  /** The heap in MiB if the variable isn't set. Undefined if it depends on the available memory. */
  readonly byDefault?: number;
  /** Formats a size in MiB as the variable's value. */
  readonly format: (mebibytes: number) => string;
  /** Variables with JVM options, which override the heap. */
  readonly options?: readonly string[];
}

const asOptions = (size: number): string => `-Xms${size}m -Xmx${size}m`;

export const heapSettings = {
  zookeeper: {
    variable: 'ZK_SERVER_HEAP',
    byDefault: 1000,
    format: String,
    options: ['JVMFLAGS', 'SERVER_JVMFLAGS'],
  },
  kafka: { variable: 'KAFKA_HEAP_OPTS', byDefault: 1024, format: asOptions },
  cassandra: { variable: 'MAX_HEAP_SIZE', format: (size) => `${size}M`, options: ['JVM_OPTS'] },
  elasticsearch: { variable: 'ES_JAVA_OPTS', format: asOptions },
} as const satisfies Readonly<Record<string, HeapSetting>>;

function findHeapSetting(server: Server): HeapSetting | undefined {
  const { system } = server.facts;
  if (server.image.includes('cp-zookeeper')) return { ...heapSettings.kafka, byDefault: 512 };
  if (system === 'zookeeper' && isBitnami(server))
    return { ...heapSettings.zookeeper, variable: 'ZOO_HEAP_SIZE' };
  return (heapSettings as Readonly<Record<string, HeapSetting>>)[system];
}

export interface Heap {
  readonly mebibytes: number;
  readonly setting: HeapSetting;
  /** The variable that sets the size. Undefined if the size is the official image's default. */
  readonly variable: string | undefined;
}

/** Converts a size such as `512m` or `4gb` to MiB. Without a unit, it is in bytes. */
function parseMebibytes(size: string, unit = ''): number {
  return Number(size) * 1024 ** (['', 'k', 'm', 'g'].indexOf(unit.toLowerCase()) - 2);
}

/** Returns the maximum heap of a server's JVM, unless it is unknown or depends on the available memory. */
export function findMaxHeap(server: Server): Heap | undefined {
  const { env } = server;
  const setting = findHeapSetting(server);
  if (!setting) return undefined;
  const given = [...(setting.options ?? []), setting.variable].filter((name) => env.has(name));
  for (const variable of given) {
    const value = env.get(variable);
    const isOwn = variable === setting.variable;
    const [, size, unit] = /(?:^|-Xmx)(\d+)([kmg])?(?:\s|$)/i.exec(value ?? '') ?? [];
    if (size)
      return {
        mebibytes: parseMebibytes(size, isOwn && setting.format === String ? 'm' : unit),
        setting,
        variable,
      };
    if (isOwn || value === undefined) return undefined;
  }
  const { byDefault } = setting;
  return byDefault === undefined ? undefined : { mebibytes: byDefault, setting, variable: undefined };
}

/** Returns Redis's `maxmemory` in MiB: Infinity if unset, undefined if a file or variable may set it. */
export function findMaxmemory({ words, env }: Server): number | undefined {
  const args = words.filter((word) => !/^(?:redis|valkey)-server$/.test(word));
  const line = expand(args.join(' '), env).replace(/--requirepass[ =]\S+/, '--');
  // The first argument can name a configuration file.
  if (/^[^-]|(?<!\S)--(?:include|sentinel)|\$\(/.test(line) || env.has('VALKEY_EXTRA_FLAGS'))
    return undefined;
  const [, size = '0', unit] = /(?<!\S)--maxmemory[ =](\d+)([kmg])?/i.exec(line) ?? [];
  return parseMebibytes(size, unit) || Infinity;
}
