import * as l10n from '@vscode/l10n';
import { cleanPath } from '../../../systems/mounts.ts';
import { readQuantity } from '../../schema/formats/quantity.ts';
import { filledAt, given } from '../../schema/given.ts';
import { scalarAt } from '../../yaml/nodes.ts';
import { changeTo, replaceWith, without, withoutItem } from '../fixes.ts';
import { writableMounts } from '../objects/claims.ts';
import { apiRule, problemAt, relatedAt, type Rule } from '../rule.ts';

const classAnnotation = 'volume.beta.kubernetes.io/storage-class';

export const storageClassAnnotation: Rule = {
  code: 'storage-class-annotation',
  severity: 'hint',
  basis: 'runtime',
  kinds: ['PersistentVolumeClaim', 'PersistentVolume', 'StatefulSet'],
  *check(context) {
    for (const type of ['PersistentVolumeClaim', 'PersistentVolume']) {
      for (const { node } of context.typed(type)) {
        const written = scalarAt(node, 'metadata', 'annotations', classAnnotation);
        const message = l10n.t('This annotation is deprecated. Use storageClassName in new objects.');
        if (written) yield problemAt(written, message, { tags: ['deprecated'] });
      }
    }
  },
};

export const volumeCapacityInvalid = apiRule(
  'volume-capacity-invalid',
  ['PersistentVolume'],
  function* (context) {
    const { text } = context;
    for (const { node } of context.typed('PersistentVolumeSpec')) {
      const capacity = given(node, 'capacity');
      if (capacity?.type !== 'map') continue; // reported as a missing field
      for (const [key, { value, keyRange: range }] of capacity.byKey) {
        const amount = readQuantity(value);
        if (key !== 'storage') {
          const rename = !capacity.byKey.has('storage') && !capacity.flow;
          yield problemAt(value, l10n.t('Unknown capacity key "{0}". Use "storage".', key), {
            range,
            fixes: () =>
              rename
                ? [replaceWith(range, 'storage', l10n.t('Rename to "{0}"', 'storage'))]
                : [without(text, capacity, key)],
          });
        } else if (amount !== undefined && amount <= 0n && value.type === 'scalar') {
          yield problemAt(value, l10n.t('Must be greater than 0.'), {
            fixes: () => (value.text.startsWith('-') ? [changeTo(value, value.text.slice(1))] : []),
          });
        }
      }
    }
  },
);

/** Writing to these directories can compromise or break the node. */
const systemPaths =
  /^\/(?:|etc|etc\/kubernetes|boot|usr|proc|sys|root|var\/lib\/(?:kubelet|docker(?:\/containers)?))$/;

export const hostpathWritable: Rule = {
  code: 'hostpath-writable',
  severity: 'hint',
  basis: 'policy',
  kinds: ['DaemonSet'],
  *check({ set }) {
    for (const container of set?.containers ?? []) {
      // A read-only mount doesn't restrict a privileged container.
      if (container.init || scalarAt(container.node, 'securityContext', 'privileged')?.value) continue;
      for (const { name, node } of writableMounts(container)) {
        const path = set?.volumes.find((volume) => volume.name === name)?.hostPath;
        if (!path || !systemPaths.test(cleanPath(path))) continue;
        const message = l10n.t('The pod can write to {0} on its node. If it only reads, set readOnly.', path);
        yield problemAt(scalarAt(node, 'mountPath') ?? node, message);
      }
    }
  },
};

export const volumeHidden: Rule = {
  code: 'volume-hidden',
  severity: 'hint',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check({ set, file, text }) {
    if (!set) return;
    const templates = new Map(set.claimTemplates.map((template) => [template.name, template.node]));
    for (const { name, node } of set.volumes) {
      const template = name === undefined ? undefined : templates.get(name);
      if (!template) continue;
      const message = l10n.t('Ignored volume: claim template "{0}" has the same name.', name ?? '');
      yield problemAt(scalarAt(node, 'name') ?? node, message, {
        tags: ['unnecessary'],
        related: [
          relatedAt(file, scalarAt(template, 'metadata', 'name') ?? template, l10n.t('The claim template')),
        ],
        fixes: () => withoutItem(text, node),
      });
    }
  },
};

export const mountPathRelative: Rule = {
  code: 'mount-path-relative',
  severity: 'info',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    for (const { node } of context.typed('VolumeMount')) {
      const path = filledAt(node, 'mountPath');
      if (!path || !/^[\w.-]/.test(path.value) || /[\\:$]/.test(path.value)) continue;
      const absolute = `/${path.value.replace(/^(?:\.\/)+/, '')}`;
      yield problemAt(path, l10n.t('Relative path: the volume is mounted at {0}.', absolute), {
        fixes: () => (path.value === '.' || path.value === '..' ? [] : [changeTo(path, absolute)]),
      });
    }
  },
};
