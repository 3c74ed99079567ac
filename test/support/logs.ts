import { appendFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OpenLog } from '../../src/features/logs/logs.ts';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { kwokObject } from '../../dev/cluster/kwok.ts';
import { workload } from '../../dev/cluster/workload.ts';
import type { PodRef } from '../../src/state/objects/refs.ts';

/** Returns the request that *Show Pod Logs* sends. `of` can be a single pod. */
export function openLog(of: OpenLog['of'] | PodRef, changes: Partial<Omit<OpenLog, 'of'>> = {}): OpenLog {
  return {
    id: 'log',
    of: 'name' in of ? { pods: [{ pod: of, containers: [] }] } : of,
    range: {},
    view: { filter: '', timestamps: false, paused: false },
    folder: tmpdir(),
    ...changes,
  };
}

/** Creates a StatefulSet `web` with simulated pods. Each pod's log is read from its own file in `folder`. */
export async function loggingPods(
  cluster: Cluster,
  namespace: string,
  folder: string,
  replicas: number,
): Promise<{ write(ordinal: number, ...texts: readonly string[]): Promise<void> }> {
  const fileOf = (ordinal: number): string => join(folder, `${namespace}-${ordinal}.log`);
  // Includes one more file, for tests that add a pod.
  const ordinals = Array.from({ length: replicas + 1 }, (_, i) => i);
  await Promise.all(ordinals.map((i) => writeFile(fileOf(i), '')));
  const logs = ordinals.map((i) =>
    kwokObject('Logs', { name: `web-${i}`, namespace }, { logs: [{ logsFile: fileOf(i), follow: true }] }),
  );
  const set = workload('StatefulSet', 'web', {
    namespace,
    spec: { serviceName: 'web', replicas, podManagementPolicy: 'Parallel' },
    podSpec: { containers: [{ name: 'main', image: 'web:1' }] },
  });
  await cluster.apply(...logs, set);
  return {
    write(ordinal, ...texts) {
      const time = new Date().toISOString().replace('Z', '000000Z');
      return appendFile(fileOf(ordinal), texts.map((text) => `${time} stdout F ${text}\n`).join(''));
    },
  };
}
