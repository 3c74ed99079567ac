import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../support/worker.ts';
import {
  claim,
  definition,
  gadget,
  service,
  simple,
  statefulSet,
  volume,
  type Manifest,
} from './deleteSupport.ts';
import { fc } from '../../support/fastCheck.ts';
import { resourcePath } from '../../support/judge.ts';

// Generates random objects in two namespaces, and manifests that contain some of them.

const member = fc.constantFrom('main' as const, 'other' as const);

/** Generates a scenario that describes the cluster, the manifest, and what happens while the command runs. */
export const worldArbitrary = fc.record({
  sets: fc.uniqueArray(
    fc.record({
      name: fc.constantFrom('db', 'web'),
      member,
      replicas: fc.nat(2),
      templates: fc.constantFrom([], ['data'], ['data'], ['data', 'log']),
      whenDeleted: fc.constantFrom('Retain' as const, 'Delete' as const),
      ephemeral: fc.boolean(),
    }),
    { minLength: 1, maxLength: 3, selector: (set) => set.name + set.member },
  ),
  claims: fc.uniqueArray(
    fc.record({
      name: fc.constantFrom('backup', 'uploads', 'data-db-7'),
      member,
      owner: fc.constantFrom('none' as const, 'none' as const, 'set' as const, 'gadget' as const),
    }),
    { maxLength: 4, selector: (one) => one.name + one.member },
  ),
  gadgets: fc.oneof(
    { weight: 2, arbitrary: fc.constant(undefined) },
    { weight: 1, arbitrary: fc.subarray(['one', 'two', 'three']) },
  ),
  volume: fc.boolean(),
  /** One flag per object in the cluster. If the flag is true, the manifest includes the object. */
  written: fc.infiniteStream(fc.oneof({ weight: 3, arbitrary: fc.constant(true) }, fc.constant(false))),
  /** If true, the manifest omits `metadata.namespace` from objects in the default namespace. */
  bare: fc.boolean(),
  /** The Namespace objects in the manifest. Usually empty, because deleting a namespace takes 10 s. */
  namespaces: fc.constantFrom<readonly ('main' | 'other')[]>(
    [],
    [],
    [],
    [],
    ['main'],
    ['other'],
    ['main', 'other'],
  ),
  /** Extra objects to add to the manifest. Some of them don't exist in the cluster. `repeated` lists an object twice. */
  extras: fc.subarray(['kind', 'version', 'object', 'set', 'repeated'] as const),
  button: fc.nat(1),
  event: fc.constantFrom(undefined, undefined, 'cancelled' as const, 'replaced' as const),
});

export type WorldPlan = typeof worldArbitrary extends fc.Arbitrary<infer T> ? T : never;

export interface World {
  /** The objects of the manifest, in any order. */
  readonly manifest: readonly Manifest[];
  readonly snapshot: () => Promise<readonly Existing[]>;
  readonly remove: () => Promise<void>;
}

/** An object in the cluster that a deletion could affect. */
export interface Existing {
  /** The object's kind, namespace and name, such as `ConfigMap shop/a`. */
  readonly label: string;
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  /** The API group, or '' for the core group. */
  readonly group: string;
  readonly uid: string;
  /** The UIDs of the object's owners. Excludes pods, because their controllers can replace them at any time. */
  readonly owners: readonly string[];
  readonly deleting: boolean;
}

interface Live {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { readonly kind: string; readonly uid: string }[];
  };
}

/** Creates the objects in two existing namespaces, and waits until the StatefulSets are ready. */
export async function buildWorld(
  cluster: Cluster,
  plan: WorldPlan,
  names: { readonly main: string; readonly other: string },
): Promise<World> {
  const group = `${names.main}.example.com`;
  const disk = volume(`disk-${names.main}`);
  const crd = definition(group);
  const sets = plan.sets.map(({ name, member: at, ...options }) =>
    statefulSet(name, { namespace: names[at], ...options }),
  );
  const gadgets = (plan.gadgets ?? []).map((name) => gadget(group, name, names.main));
  if (plan.gadgets) await cluster.apply(crd);
  const configs = (['main', 'other'] as const).map((at) => simple('ConfigMap', 'settings', names[at]));
  const services = [service('db', names.main)];
  await cluster.apply(...sets, ...gadgets, ...configs, ...services, ...(plan.volume ? [disk] : []));
  const claims = await Promise.all(
    plan.claims.map(async ({ name, member: at, owner }) => {
      const candidates = owner === 'set' ? sets : owner === 'gadget' ? gadgets : [];
      const found = candidates.find(({ metadata }) => metadata.namespace === names[at]);
      if (!found) return claim(name, names[at]);
      const { apiVersion, kind, metadata } = found;
      const resource = kind === 'Gadget' ? `gadgets.${group}` : 'statefulset';
      const live = await cluster.get<{ metadata: { uid: string } }>(
        resource,
        metadata.name,
        metadata.namespace,
      );
      const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: live?.metadata.uid }];
      return claim(name, names[at], { ownerReferences });
    }),
  );
  if (claims.length > 0) await cluster.apply(...claims);
  await Promise.all(
    sets.map(({ metadata: { name, namespace } }, i) =>
      eventually(
        `${namespace}/${name} is ready`,
        async () => {
          const live = await cluster.get<{ status: { readyReplicas?: number } }>(
            'statefulset',
            name,
            namespace,
          );
          return (live?.status.readyReplicas ?? 0) === plan.sets[i]?.replicas;
        },
        60_000,
      ),
    ),
  );

  const existing = [
    ...(plan.gadgets ? [crd] : []),
    ...sets,
    ...gadgets,
    ...configs,
    ...services,
    ...claims,
    ...(plan.volume ? [disk] : []),
  ];
  const chosen = existing.filter(() => plan.written.next().value as boolean);
  const missing: Readonly<Record<(typeof plan.extras)[number], readonly Manifest[]>> = {
    kind: [gadget('missing.example.com', 'one', names.main)],
    version: [
      { apiVersion: 'apps/v1beta1', kind: 'StatefulSet', metadata: { name: 'db', namespace: names.main } },
    ],
    object: [simple('ConfigMap', 'missing', names.other)],
    set: [statefulSet('missing', { namespace: names.main })],
    repeated: chosen.slice(0, 1),
  };
  const manifest = [
    ...plan.namespaces.map((at) => simple('Namespace', names[at])),
    ...chosen,
    ...plan.extras.flatMap((extra) => missing[extra]),
  ].map((object) =>
    plan.bare && object.metadata.namespace === names.main ? withoutNamespace(object) : object,
  );

  const snapshot = async (): Promise<readonly Existing[]> => {
    const kinds = [
      ['v1', 'PersistentVolumeClaim'],
      ['v1', 'ConfigMap'],
      ['v1', 'Service'],
      ['apps/v1', 'StatefulSet'],
      [`${group}/v1`, 'Gadget'],
    ] as const;
    const lists = [names.main, names.other].flatMap((namespace) =>
      kinds.map(async ([apiVersion, kind]) => {
        // The list doesn't exist if the custom kind has been deleted.
        const list = await cluster.api.find<{ items: Live[] }>(
          resourcePath({ apiVersion, kind, namespaced: true }, namespace),
        );
        return (list?.items ?? []).map(({ metadata }) => ({ apiVersion, kind, metadata }));
      }),
    );
    const single = [simple('Namespace', names.main), simple('Namespace', names.other), disk, crd].map(
      async ({ apiVersion, kind, metadata: { name } }) => {
        const live = await cluster.get<Live>(kind.toLowerCase(), name);
        return live ? [{ apiVersion, kind, metadata: live.metadata }] : [];
      },
    );
    const all = await Promise.all([...lists, ...single]);
    return all.flat().flatMap(({ apiVersion, kind, metadata }) => {
      const { name, namespace, uid, ownerReferences = [] } = metadata;
      if (name === 'kube-root-ca.crt') return [];
      return [
        {
          label: namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`,
          kind,
          namespace,
          name,
          group: apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '',
          uid,
          owners: ownerReferences.filter((owner) => owner.kind !== 'Pod').map((owner) => owner.uid),
          deleting: metadata.deletionTimestamp !== undefined,
        },
      ];
    });
  };
  const remove = async (): Promise<void> => {
    await cluster.delete('crd', crd.metadata.name);
    await cluster.delete('pv', disk.metadata.name);
  };
  return { manifest, snapshot, remove };
}

function withoutNamespace(object: Manifest): Manifest {
  return {
    ...object,
    metadata: { ...object.metadata, namespace: undefined },
  };
}
