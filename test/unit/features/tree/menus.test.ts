import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { isAllowed } from '../../../../src/features/editor/codeLens/commandRules.ui.ts';
import type { Row } from '../../../../src/state/rows/rows.ts';
import { childRows } from '../../../../src/state/rows/rowTree.ts';
import { present } from '../../../../src/state/rows/present.ts';
import { rowSources, statefulSet } from '../../state/support.ts';

interface MenuItem {
  readonly command: string;
  readonly when: string;
}

const { contributes } = JSON.parse(readFileSync('package.json', 'utf8')) as {
  readonly contributes: { readonly menus: Readonly<Record<string, readonly MenuItem[]>> };
};

/** Returns whether the context menu of a row offers a command. `keys` are the context keys that are set. */
function isOffered(command: string, row: Row, ...keys: readonly string[]): boolean {
  const item = contributes.menus['view/item/context']?.find((one) => one.command === `kubesets.${command}`);
  return (item ?? assert.fail(command)).when.split(' && ').every((condition) => {
    const [, subject, pattern = ''] = /^(view|viewItem) =~ \/(.*)\/$/.exec(condition) ?? [];
    if (subject)
      return new RegExp(pattern).test(subject === 'view' ? 'kubesets.sets' : present(row).contextValue);
    assert.match(condition, /^!/);
    return !keys.includes(condition.slice(1));
  });
}

function rowOf(spec: object): Row {
  const [row] = childRows('namespace/ctx/shop', rowSources({ statefulsets: [statefulSet({ spec })] }));
  return row ?? assert.fail();
}

test('Grow Volumes is offered only for StatefulSets with volume claim templates', () => {
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: {} }];
  assert.equal(isOffered('growVolumes', rowOf({ volumeClaimTemplates })), true);
  assert.equal(isOffered('growVolumes', rowOf({})), false);
});

test('Run Failover Drill is not offered in protected contexts', () => {
  assert.equal(isOffered('failoverDrill', rowOf({})), true);
  assert.equal(isOffered('failoverDrill', rowOf({}), 'kubesets.protected'), false);
  assert.equal(isOffered('restartSet', rowOf({}), 'kubesets.protected'), true);
  const live = { context: 'prod', server: 'https://prod', namespace: 'shop' };
  assert.equal(isAllowed('kubesets.failoverDrill', live), true);
  assert.equal(isAllowed('kubesets.failoverDrill', { ...live, isProtected: true }), false);
});

test('commands for a single row are hidden if several rows are selected', () => {
  const items = contributes.menus['view/item/context'] ?? [];
  const single = items.filter(({ when }) => when.includes('!listMultiSelection'));
  assert.deepEqual(single.map(({ command }) => command.replace('kubesets.', '')).toSorted(), [
    ...['continueRollout', 'failoverDrill', 'growVolumes', 'holdRollout', 'previewDrain'],
    ...['rollBack', 'scaleSet', 'showRevisions', 'unblockRollout'],
  ]);
});

test('Delete, Grow Volumes, Cordon and Uncordon are hidden without permission', () => {
  for (const [command, value, denied] of [
    ['delete', 'statefulset+no-deleteDaemonSet', 'deleteStatefulSet'],
    ['delete', 'daemonset', 'deleteDaemonSet'],
    ['delete', 'claim+retained', 'deleteClaim'],
    ['growVolumes', 'statefulset+claims', 'grow'],
    ['cordon', 'node', 'cordon'],
    ['uncordon', 'node+cordoned', 'cordon'],
  ] as const) {
    const item = contributes.menus['view/item/context']?.find((one) => one.command === `kubesets.${command}`);
    const [, pattern, exact] = /viewItem (?:=~ \/(\S+)\/|== (\S+))/.exec(item?.when ?? '') ?? [];
    const matches = (text: string): boolean => (pattern ? new RegExp(pattern).test(text) : text === exact);
    assert.deepEqual([value, `${value}+no-${denied}`].map(matches), [true, false], command);
  }
});
