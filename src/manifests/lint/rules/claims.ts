import * as l10n from '@vscode/l10n';
import { nano } from '../../../domain/quantity.ts';
import { removeDocument, removeItem, setScalar } from '../../yaml/edits.ts';
import {
  formatPath,
  mapAt,
  type MapNode,
  pathOf,
  scalarAt,
  type ScalarNode,
  stepsOf,
  tokenOf,
} from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { quantityOf } from '../../schema/formats/quantity.ts';
import { differences } from '../../schema/same.ts';
import { templateOfClaim, type LocatedSet, mayShareNamespace, type Scope } from '../../workspace/scope.ts';
import type { ManifestFile } from '../../workspace/file.ts';
import { accessModesOf, databasesOf, writableMounts } from '../objects/claims.ts';
import { changeTo, withoutItem } from '../fixes.ts';
import { problemAt, relatedAt, relatedObject, type Fix, type Rule } from '../rule.ts';
import { replicasOf } from '../objects/sets.ts';

export const claimDiffers: Rule = {
  code: 'claim-differs',
  severity: 'info',
  basis: 'runtime',
  kinds: ['PersistentVolumeClaim'],
  *check(context) {
    const { object } = context;
    const spec = mapAt(object.node, 'spec');
    const found = templateOfClaim(context.scope, object);
    if (!spec || !found?.spec) return;
    for (const { path, before, after, within } of differences(
      'PersistentVolumeClaimSpec',
      found.spec,
      spec,
    )) {
      if (!/^(?:accessModes|resources|storageClassName|volumeMode)$/.test(String(path[0]))) continue;
      yield {
        range: tokenOf(after ?? within),
        path: formatPath([...stepsOf(spec), ...path]),
        message:
          before?.type === 'scalar'
            ? l10n.t(
                'Differs from claim template "{0}" of StatefulSet "{1}", which specifies {2}.',
                found.name,
                found.set.name ?? '',
                before.text,
              )
            : l10n.t(
                'Differs from claim template "{0}" of StatefulSet "{1}".',
                found.name,
                found.set.name ?? '',
              ),
        related: [relatedAt(found.file, before ?? found.spec, l10n.t('The claim template'))],
        fixes: () =>
          before?.type === 'scalar' && after?.type === 'scalar'
            ? [
                {
                  title: l10n.t('Change to "{0}" as in the template', before.text),
                  edits: setScalar(after, before.value),
                },
              ]
            : [],
      };
    }
  },
};

export const claimSharedByReplicas: Rule = {
  code: 'claim-shared-by-replicas',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check(context) {
    const { set } = context;
    if (!set || (replicasOf(set) ?? 1) < 2) return;
    const databases = new Set([...databasesOf(set)].map(({ container }) => container));
    for (const { name, node } of set.volumes) {
      const claim = scalarAt(node, 'persistentVolumeClaim', 'claimName');
      if (
        !claim ||
        typeof claim.value !== 'string' ||
        scalarAt(node, 'persistentVolumeClaim', 'readOnly')?.value === true
      )
        continue;
      if (set.claimTemplates.some((template) => template.name === name)) continue;
      const writers = set.containers.filter((one) =>
        [...writableMounts(one)].some((mount) => mount.name === name),
      );
      if (writers.length === 0) continue;
      const found = context.scope.closest(
        context.scope.named('PersistentVolumeClaim', set.namespace, claim.value),
      );
      const modes = found.flatMap(({ object }) => accessModesOf(object.node));
      const database = writers.some((one) => databases.has(one));
      if (!database && modes.includes('ReadWriteMany')) continue;
      yield problemAt(claim, l10n.t('All replicas write to the same claim. Use a claim template.'), {
        ...(database || modes.length > 0 ? {} : { severity: 'info' }),
        related: found.map((one) => relatedObject(one, l10n.t('The claim ({0})', modes.join(', ')))),
      });
    }
  },
};

export const claimTemplateDuplicate: Rule = {
  code: 'claim-template-duplicate',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check({ set, file }) {
    const last = new Map<string, MapNode>();
    for (const { name, node } of set?.claimTemplates ?? []) {
      if (name === undefined || name === '') continue;
      const before = last.get(name);
      last.set(name, node);
      const token = scalarAt(before, 'metadata', 'name');
      if (!before || !token || before === node) continue;
      yield problemAt(token, l10n.t('Duplicate claim template "{0}". Only the last one is used.', name), {
        related: [
          relatedAt(file, scalarAt(node, 'metadata', 'name') ?? node, l10n.t('This claim template is used.')),
        ],
        fixes: () => withoutItem(file.manifest.text, before),
      });
    }
  },
};

export const claimUnused: Rule = {
  code: 'claim-unused',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['PersistentVolumeClaim'],
  *check(context) {
    const { object, scope, file } = context;
    const name = scalarAt(object.node, 'metadata', 'name');
    if (!name || object.name === undefined || scope.mountsClaim(object.name)) return;
    if (templateOfClaim(scope, object)) return;
    const meant = setFor(object, scope, file.uri);
    const template = meant?.set.claimTemplates[0]?.name;
    if (!meant || template === undefined || meant.set.name === undefined) return;
    const example = `${template}-${meant.set.name}-0`;
    yield {
      range: name.range,
      path: pathOf(name),
      message: l10n.t(
        'Unused claim. StatefulSet "{0}" creates its own claims, such as "{1}".',
        meant.set.name,
        example,
      ),
      tags: ['unnecessary'],
      related: [
        {
          uri: meant.file.uri,
          range: (scalarAt(meant.set.object.node, 'metadata', 'name') ?? name).range,
          message: l10n.t('Claims of this StatefulSet are named <template>-{0}-<ordinal>.', meant.set.name),
        },
      ],
      fixes: () => [...fixes(file, object, example)],
    };
  },
};

const nearby = new WeakMap<Scope, readonly LocatedSet[]>();

/**
 * Guesses a claim's StatefulSet from the claim's name. If no name matches, uses the first candidate, provided that it is the only one or is
 * in the same file as the claim.
 */
function setFor({ name = '', namespace }: KubeObject, scope: Scope, uri: string): LocatedSet | undefined {
  let sets = nearby.get(scope);
  if (!sets) {
    sets = scope.closest([...scope.sets('StatefulSet')].filter(({ set }) => set.claimTemplates.length > 0));
    nearby.set(scope, sets);
  }
  const possible = sets.filter(({ set }) => mayShareNamespace(set.namespace, namespace));
  const fitting = possible.find(
    ({ set }) => name.includes(set.name ?? name) || set.claimTemplates.some((one) => one.name === name),
  );
  return fitting ?? (possible.length === 1 || possible[0]?.file.uri === uri ? possible[0] : undefined);
}

function* fixes({ manifest }: ManifestFile, object: KubeObject, example: string): Generator<Fix> {
  const list = object.node.parent;
  const remove =
    list?.node.type === 'seq' && typeof list.step === 'number'
      ? removeItem(manifest.text, list.node, list.step)
      : removeDocument(object.document);
  yield { title: l10n.t('Remove the claim'), edits: remove };
  const name = scalarAt(object.node, 'metadata', 'name');
  if (name)
    yield {
      title: l10n.t('Rename to "{0}" so that the first pod uses it', example),
      edits: setScalar(name, example),
    };
}

export const claimsDeleted: Rule = {
  code: 'claims-deleted',
  severity: 'warning',
  basis: 'policy',
  kinds: ['StatefulSet'],
  *check({ set }) {
    if (!set || set.claimTemplates.length === 0) return;
    const [database] = databasesOf(set);
    if (!database) return;
    for (const when of ['whenDeleted', 'whenScaled'] as const) {
      const node = scalarAt(set.spec, 'persistentVolumeClaimRetentionPolicy', when);
      if (node?.value !== 'Delete') continue;
      yield problemAt(
        node,
        when === 'whenScaled'
          ? l10n.t('Scaling down deletes {0} data.', database.facts.title)
          : l10n.t('Deleting the StatefulSet deletes all {0} data.', database.facts.title),
        { fixes: () => [changeTo(node, 'Retain')] },
      );
    }
  },
};

const mebibyte = 1_048_576n * nano;

export const quantityImplausible: Rule = {
  code: 'quantity-implausible',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    for (const type of ['ResourceRequirements', 'VolumeResourceRequirements']) {
      for (const { node } of context.typed(type)) {
        for (const field of ['requests', 'limits']) {
          for (const name of ['memory', 'storage', 'ephemeral-storage'])
            yield* bytes(scalarAt(node, field, name));
          yield* cores(scalarAt(node, field, 'cpu'));
        }
      }
    }
    for (const { node } of context.typed('EmptyDirVolumeSource')) yield* bytes(scalarAt(node, 'sizeLimit'));
  },
};

// Matches common quantities of at least 1M, to avoid parsing them.
const plain = /^0*[1-9]\d*(?:\.\d+)?[MGT]i?$/;

function* bytes(node: ScalarNode | undefined) {
  if (!node || plain.test(node.text)) return;
  const amount = quantityOf(node);
  // A plain 0 is intentional.
  if (amount === undefined || amount < 0n || amount >= mebibyte || /^[+-]?0+$/.test(node.text.trim())) return;
  const [, number = '', unit = ''] = /^(\d+)(m|)$/.exec(node.text.trim()) ?? [];
  const meant =
    number === '' ? undefined : unit === 'm' || Number(number) >= 64 ? `${number}Mi` : `${number}Gi`;
  yield problemAt(node, messageOf(node.text, amount, unit), {
    fixes: () => (meant === undefined ? [] : [changeTo(node, meant)]),
  });
}

function messageOf(text: string, amount: bigint, unit: string): string {
  if (amount === 0n) return l10n.t('{0} means 0 bytes.', text);
  if (unit === 'm') return l10n.t('Wrong unit: {0} means thousandths of a byte.', text);
  return /^\d+$/.test(text.trim())
    ? l10n.t('Missing unit: {0} is a number of bytes.', text)
    : l10n.t('Unusually small: {0} is less than 1Mi.', text);
}

function* cores(node: ScalarNode | undefined) {
  if (!node || !/^\d{3,}$/.test(node.text.trim())) return;
  const amount = quantityOf(node);
  if (amount === undefined || amount < 100n * nano) return;
  yield problemAt(node, l10n.t('{0} means {0} CPU cores. Did you mean {0}m?', node.text), {
    fixes: () => [changeTo(node, `${node.text.trim()}m`)],
  });
}
