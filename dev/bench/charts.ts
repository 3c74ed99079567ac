import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { promisify } from 'node:util';
import { closeOutput, outputRequests } from '../../src/features/editor/render/protocol.ts';
import { chartFiles, helmFolder } from '../../test/support/helm.ts';
import { TestWorker } from '../../test/support/worker.ts';
import { duration, median, round } from './statistics.ts';
import type { BenchResult } from './types.ts';

const ROUNDS = 7;
const SIZES = [1, 200, 2000];

/**
 * Measures the time from saving a chart to its findings, in turns with `helm template`. Each set has an
 * error.
 */
export async function run(): Promise<BenchResult[]> {
  const programs = await helmFolder();
  const worker = new TestWorker(
    { kubeconfig: [] },
    { PATH: [programs, process.env['PATH']].join(delimiter) },
  );
  const path = await mkdtemp(join(tmpdir(), 'kubesets-bench-'));
  const results: BenchResult[] = [];
  try {
    for (const sets of SIZES) {
      await writeChart(path, sets);
      const [ours, peer]: [number[], number[]] = [[], []];
      const delays = monitorEventLoopDelay({ resolution: 1 });
      delays.enable();
      for (let id = 0; id < ROUNDS; id++) {
        ours.push(await duration(() => check(worker, id, path)));
        peer.push(
          await duration(() =>
            promisify(execFile)(join(programs, 'helm'), ['template', path], { maxBuffer: Infinity }),
          ),
        );
      }
      delays.disable();
      const name = `saving a chart with ${sets === 1 ? '1 set' : `${sets} sets`}`;
      const times = {
        ours: round(median(ours)),
        peer: round(median(peer)),
        ratio: round(median(ours) / median(peer)),
      };
      results.push(
        {
          name,
          unit: 'ms',
          ...times,
          peerName: 'helm template',
          note: `median of ${ROUNDS} rounds in turns`,
        },
        {
          name: `${name}: longest block`,
          unit: 'ms',
          ours: round(delays.max / 1e6),
          note: 'of the thread that asks the worker, without VS Code',
        },
      );
    }
  } finally {
    worker.dispose();
    await rm(path, { recursive: true });
  }
  return results;
}

async function writeChart(folder: string, sets: number): Promise<void> {
  const set = chartFiles['templates/statefulset.yaml'].replace(/name: .*/, 'name: db-{{ $$i }}');
  const files = {
    ...chartFiles,
    'values.yaml': chartFiles['values.yaml'].replace('1Mi', '1GB'),
    'templates/statefulset.yaml': `{{- range $i := until ${sets} }}{{ with $ }}\n---\n${set}{{- end }}{{ end }}\n`,
  };
  await mkdir(join(folder, 'templates'), { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}

async function check({ client }: TestWorker, id: number, path: string): Promise<void> {
  await client.request(outputRequests.render, {
    id,
    type: 'chart',
    path,
    values: [],
    workspace: [path],
    version: '1.34',
  });
  const report = await client.request(outputRequests.lint, { id, hasRelease: false, version: 34 });
  client.notify(closeOutput, { id });
  if (!report?.findings.some(({ code }) => code === 'quantity-invalid'))
    throw new Error('The finding is missing.');
}
