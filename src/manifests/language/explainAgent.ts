import * as l10n from '@vscode/l10n';
import { scalarAt, stringAt, type YamlNode } from '../yaml/nodes.ts';
import type { SetView } from '../yaml/objects.ts';
import type { Toleration } from '../../state/objects/objects.ts';
import { DEFAULT_TOLERATIONS, tolerates } from '../../state/members/placement.ts';
import { given } from '../schema/given.ts';
import { code } from './markdown.ts';

const controlPlane = { key: 'node-role.kubernetes.io/control-plane', value: '', effect: 'NoSchedule' };

/** Describes the effect of a DaemonSet's update strategy, as Markdown (pkg/controller/daemon/update.go). */
export function explainDaemonSet({ spec }: SetView, field: string): string | undefined {
  if (!/^updateStrategy(?:\.|$)/.test(field)) return undefined;
  if (stringAt(spec, 'updateStrategy', 'type') === 'OnDelete') {
    return l10n.t('Pods get a new revision only after you delete them.');
  }
  const amount = (key: string, unset: string): string => {
    const node = given(spec, 'updateStrategy', 'rollingUpdate', key);
    return node?.kind === 'scalar' ? node.text : unset;
  };
  const surge = amount('maxSurge', '0');
  if (!/^0%?$/.test(surge)) {
    return l10n.t(
      'Updates start new pods before they stop the old ones, at most {0} at a time. An old pod stops when the new one is ready.',
      code(surge),
    );
  }
  return l10n.t(
    'Updates replace at most {0} pods at a time. Their nodes have no ready pod in the meantime.',
    code(amount('maxUnavailable', '1')),
  );
}

export function explainToleration(node: YamlNode | undefined, kind: string): string | undefined {
  const toleration: Toleration = {
    ...part('key', stringAt(node, 'key')),
    ...part('operator', stringAt(node, 'operator')),
    ...part('value', stringAt(node, 'value')),
    ...part('effect', stringAt(node, 'effect')),
  };
  if (node?.kind !== 'map' || node.entries.length === 0) return undefined;
  const sentences = [where(toleration, kind)];
  const seconds = scalarAt(node, 'tolerationSeconds')?.value;
  const isDefault = kind === 'DaemonSet' && DEFAULT_TOLERATIONS.some((one) => isSame(one, toleration));
  if (isDefault) sentences.push(l10n.t('The DaemonSet controller adds this toleration automatically.'));
  if (toleration.effect === 'NoExecute' && typeof seconds === 'number') {
    sentences.push(
      isDefault
        ? l10n.t('The controller also removes tolerationSeconds, so this value has no effect.')
        : l10n.t('Pods are evicted {0} s after the taint is added.', seconds),
    );
  }
  return sentences.join(' ');
}

/**
 * Returns whether the DaemonSet controller overwrites a toleration (AddOrUpdateTolerationInPodSpec in pkg/apis/core/v1/helper).
 */
function isSame(own: Toleration, written: Toleration): boolean {
  return own.key === written.key && own.effect === written.effect && written.operator === 'Exists';
}

function part<K extends string>(key: K, value: string | undefined): Partial<Record<K, string>> {
  return value === undefined ? {} : ({ [key]: value } as Partial<Record<K, string>>);
}

function where(toleration: Toleration, kind: string): string {
  const { key, value, effect, operator } = toleration;
  const agent = kind === 'DaemonSet';
  if (!key) {
    if (operator !== 'Exists') return l10n.t('Without a key, the operator must be Exists.');
    if (!effect) {
      return agent
        ? l10n.t(
            'Tolerates all taints. Pods run on all nodes that match the node selector and affinity, including control-plane nodes.',
          )
        : l10n.t('Tolerates all taints. Pods can run on all nodes, including control-plane nodes.');
    }
    const all = l10n.t('Tolerates all taints with the effect {0}.', code(effect));
    return tolerates(toleration, controlPlane) ? `${all} ${onControlPlane(agent)}` : all;
  }
  if (tolerates(toleration, controlPlane)) return onControlPlane(agent);
  const taint = operator === 'Exists' ? key : `${key}=${value ?? ''}`;
  const shown = code(effect ? `${taint}:${effect}` : taint);
  return agent
    ? l10n.t('Pods also run on nodes with the taint {0}.', shown)
    : l10n.t('Pods can also run on nodes with the taint {0}.', shown);
}

function onControlPlane(agent: boolean): string {
  return agent
    ? l10n.t('Pods also run on control-plane nodes.')
    : l10n.t('Pods can also run on control-plane nodes.');
}
