import assert from 'node:assert/strict';
import { unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import type { RawObject } from '../../../../src/kube/api/types.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import { written } from '../deleteSupport.ts';
import type { Setup, State, Twin, Values } from './twin.ts';

export interface Case {
  operation(twin: Twin, state: State): Operation | Promise<Operation>;
  /**
   * The writes that the operation's name stands for: its commands without flags, with `set` for the workload.
   */
  readonly writes: RegExp;
  /** The command of an operation whose plan offers none. */
  command?(twin: Twin, state: State): readonly string[];
  readonly hasDaemonSet?: true;
  readonly needsHistory?: true;
  /** The policies and states in which the operation is possible and ends. The default is all. */
  readonly policies?: readonly Setup['policy'][];
  readonly healths?: readonly Setup['health'][];
  readonly values?: Values;
  /** A patch of the spec that makes the operation possible. */
  readonly preparation?: object;
  /** The immutable fields that the next deployment must have. */
  readonly nextValues?: Values;
}

const scale = (replicas: number, values: Values): Case => ({
  operation: ({ set }) => ({ type: 'scale', set, replicas }),
  writes: /^scale set$/,
  values,
});

const deletion = (keep: 'data' | 'pods' | 'nothing'): Case => ({
  operation: (twin) => ({
    type: 'delete',
    objects: [written(twin.manifest(2))],
    namespace: twin.namespace,
    keep,
  }),
  writes:
    keep === 'nothing' ? /^delete set(?:, delete persistentvolumeclaim\/data-db-\d){2}$/ : /^delete set$/,
});

async function applying(twin: Twin, values: Values = {}): Promise<Operation> {
  const manifest = twin.manifest(3, values);
  const files = ['-f', await twin.save(manifest)];
  return { type: 'apply', objects: [written(manifest)], namespace: twin.namespace, files };
}

function editPatch({ set }: State): object {
  const containers = set?.spec?.template?.spec?.containers?.map((container) => ({
    ...container,
    image: 'db:3',
    env: [{ name: 'V3', value: 'on' }],
  }));
  return { spec: { template: { metadata: { labels: { [unreadyLabel]: null } }, spec: { containers } } } };
}

const correctedTemplate = { metadata: { labels: { [unreadyLabel]: null, corrected: 'true' } } };

const rolling = ['rolling', 'Parallel'] as const;

export const cases: Readonly<Record<string, Case>> = {
  'Scale up': scale(3, { whenScaled: 'Retain' }),
  'Scale up with whenScaled: Delete': scale(3, { whenScaled: 'Delete' }),
  'Scale down': scale(1, { whenScaled: 'Retain' }),
  'Scale down with whenScaled: Delete': scale(1, { whenScaled: 'Delete' }),
  Restart: {
    operation: ({ set }) => ({ type: 'restart', sets: [set] }),
    writes: /^rollout restart set$/,
    hasDaemonSet: true,
    policies: rolling,
  },
  // `kubectl rollout restart` would restart nothing. People delete the pods one by one.
  'Restart with OnDelete': {
    operation: ({ set }) => ({ type: 'restart', sets: [set] }),
    writes: /^$/,
    hasDaemonSet: true,
    policies: ['OnDelete'],
    healths: ['healthy'],
  },
  'Restart with OnDelete and a corrected template': {
    operation: ({ set }) => ({ type: 'restart', sets: [set] }),
    writes: /^$/,
    policies: ['OnDelete'],
    healths: ['crashing'],
    preparation: { template: correctedTemplate },
  },
  'Roll Back': {
    operation: ({ set }) => ({ type: 'rollBack', set }),
    writes: /^rollout undo set$/,
    needsHistory: true,
    hasDaemonSet: true,
  },
  'Hold Rollout': {
    operation: ({ set }) => ({ type: 'hold', set }),
    writes: /^patch set$/,
    policies: rolling,
  },
  'Continue Rollout': {
    operation: ({ set }) => ({ type: 'continue', set, pods: 'all' }),
    writes: /^patch set$/,
    preparation: { template: correctedTemplate, updateStrategy: { rollingUpdate: { partition: 1 } } },
    policies: rolling,
  },
  'Unblock Rollout': {
    operation: ({ set }) => ({ type: 'unblock', set }),
    writes: /^(?:delete pod\/db-\d(?:, |$))+$/,
    preparation: { template: correctedTemplate },
    policies: ['rolling'],
    healths: ['crashing', 'unready'],
  },
  'Delete Pod': {
    operation: ({ namespace }, { pods }) => ({
      type: 'deletePods',
      pods: pods.slice(-1).map(({ metadata: { name } }) => ({ namespace, name })),
    }),
    writes: /^delete pod\/db-\w+$/,
    hasDaemonSet: true,
  },
  'Delete Workload': { ...deletion('data'), hasDaemonSet: true },
  'Delete Without Pods': { ...deletion('pods'), hasDaemonSet: true },
  'Delete with Data': deletion('nothing'),
  Apply: { operation: (twin) => applying(twin), writes: /^apply$/, hasDaemonSet: true },
  Edit: {
    operation({ set }, state) {
      const base = (state.set ?? assert.fail('no set')) as RawObject;
      return { type: 'edit', set, base, edited: merged(base, editPatch(state)) as RawObject };
    },
    writes: /^patch set$/,
    command: ({ set }, state) => [
      'patch',
      `${set.kind.toLowerCase()}/db`,
      '--type=merge',
      '-p',
      JSON.stringify(editPatch(state)),
    ],
    hasDaemonSet: true,
  },
  'Grow Volumes': {
    operation: ({ set }) => ({ type: 'grow', set, template: 'data', size: '2Mi' }),
    writes: /^(?:patch persistentvolumeclaim\/data-db-\d, ){2}replace, patch set$/,
    nextValues: { size: '2Mi' },
    // A re-creation in an unfinished rollout has no kubectl commands.
    healths: ['healthy', 'unready'],
  },
  'Apply with re-creation': {
    operation: (twin) => applying(twin, { serviceName: 'other' }),
    writes: /^patch set, replace, patch set, apply$/,
    healths: ['healthy', 'unready'],
    values: { whenDeleted: 'Delete' },
    nextValues: { serviceName: 'other' },
  },
};
