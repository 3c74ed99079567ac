// `npm run cluster`: starts and stops a local cluster.
import { mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { UserError } from '../../src/base/errors.ts';
import { joinCluster, sendOrder, startCluster, type Cluster } from './cluster.ts';
import { hasMongo } from './mongo.ts';
import { upFile } from './paths.ts';
import { belongsTo } from './processes.ts';
import { readJson, stateFile, writeWhole, type ClusterState } from './state.ts';
import { eventually } from '../lib/waiting.ts';

const usage = `Usage: npm run cluster -- <command>

  up       Start a cluster with simulated nodes
             --nodes N           the number of simulated nodes (default 6)
             --real-node         add a node that runs real containers
             --kubernetes 1.34   use this version of Kubernetes
  status   Show the running cluster
  down     Stop the cluster and delete its data`;

const print = (line: string): void => console.log(line);

/** The state of the cluster that `up` started, if it is still running. */
async function running(): Promise<ClusterState | undefined> {
  const up = await readJson<{ dir: string }>(upFile);
  const state = up && (await readJson<ClusterState>(stateFile(up.dir)));
  return state && (await belongsTo(state.supervisor, state.dir)) ? state : undefined;
}

async function describe(cluster: Cluster): Promise<void> {
  print((await cluster.must(['get', 'nodes'])).trimEnd());
  print('');
  print(`kubeconfig  ${cluster.kubeconfig}`);
  print(`API server  ${cluster.server}`);
  print(`data, logs  ${cluster.dir}`);
  print('');
  print(`To use it:  export KUBECONFIG=${cluster.kubeconfig}`);
  print('To stop it: npm run cluster -- down');
}

async function up(nodes: number, realNode: boolean, kubernetes: string | undefined): Promise<void> {
  const state = await running();
  if (state) {
    print('A cluster is already running.');
    const cluster = await joinCluster(stateFile(state.dir));
    if (cluster) await describe(cluster);
    return;
  }
  const log = (line: string): void => console.error(line);
  const cluster = await startCluster({
    nodes,
    realNode,
    ...(kubernetes === undefined ? {} : { kubernetes }),
    databases: await hasMongo(log),
    keep: true,
    log,
  });
  await mkdir(dirname(upFile), { recursive: true });
  writeWhole(upFile, JSON.stringify({ dir: cluster.dir }));
  await describe(cluster);
}

async function down(): Promise<void> {
  const state = await running();
  if (state) {
    await sendOrder(state, 'end');
    await eventually(
      'the cluster to stop',
      async () => !(await belongsTo(state.supervisor, state.dir)),
      30_000,
    );
  }
  await rm(upFile, { force: true });
  print(state ? 'Cluster stopped.' : 'No cluster is running.');
}

async function status(): Promise<void> {
  const state = await running();
  const cluster = state && (await joinCluster(stateFile(state.dir)));
  if (cluster) return describe(cluster);
  print('No cluster is running. To start one: npm run cluster -- up');
  process.exitCode = 3;
}

function fail(message: string): void {
  console.error(message);
  process.exitCode = 2;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      nodes: { type: 'string', default: '6' },
      'real-node': { type: 'boolean', default: false },
      kubernetes: { type: 'string' },
    },
  });
  const nodes = Number(values.nodes);
  if (!Number.isInteger(nodes) || nodes < 1)
    return fail(`--nodes must be a positive integer: ${values.nodes}`);
  switch (positionals[0]) {
    case 'up':
      return up(nodes, values['real-node'], values.kubernetes);
    case 'down':
      return down();
    case 'status':
      return status();
    default:
      return fail(usage);
  }
}

try {
  await main();
} catch (error) {
  if (error instanceof UserError) fail([error.message, error.remedy].filter(Boolean).join('\n'));
  else if (error instanceof TypeError && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS')) {
    fail(`${error.message}\n${usage}`);
  } else throw error;
}
