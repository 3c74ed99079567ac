import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createContext, runInContext } from 'node:vm';
import manifest from '../../../../package.json' with { type: 'json' };
import { commands } from '../../../../src/commands.ts';
import { computeContextValue, commandEntries, type Access } from '../../../../src/host/command.ts';
import { found, type Cause } from '../../../../src/state/causes/cause.ts';
import type { Reason } from '../../../../src/state/causes/reason.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { childRows, rootRows } from '../../../../src/views/rows/rowTree.ts';
import { claim, daemonSet, managedBy, node, pod, rowSources, statefulSet } from '../../state/support.ts';

const offers = (command: keyof typeof commands, row: Row, access: Access = {}): boolean =>
  computeContextValue(commands, row, access).split(' ').includes(command);

function setRow(type: 'statefulset' | 'daemonset', spec: object = {}, metadata: object = {}): Row {
  const objects =
    type === 'statefulset'
      ? { statefulsets: [statefulSet({ spec, metadata })] }
      : { daemonsets: [daemonSet({ spec, metadata })] };
  return childRows('namespace/ctx/shop', rowSources(objects))[0] ?? assert.fail();
}

const withClaims = setRow('statefulset', {
  volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
});

function exit(logError: string): Reason {
  return {
    type: 'container',
    name: 'main',
    reason: 'Error',
    ended: { reason: 'Error', exitCode: 1 },
    logError,
  };
}

test("Repair Pod is offered for a pod that isn't ready, or whose repair has begun", () => {
  const set = statefulSet();
  const offered = [{}, { ready: false }, { labels: { 'kubesets/repair-since': '1' } }].map((options) => {
    const sources = rowSources({ statefulsets: [set], pods: [pod('web-0', set, options)] });
    return offers('repairPod', childRows(setRow('statefulset').key, sources)[0] ?? assert.fail());
  });
  assert.deepEqual(offered, [false, true, true]);
  const unready = { member: 'web-0', isProblem: true, state: 'ready', reason: exit('wal: crc mismatch') };
  const restarting = { ...withClaims, unready } as Row;
  assert.match(computeContextValue(commands, restarting, {}, rowCause(restarting)), /remedy:showPreviousLog/);
});

test("Force Delete Pod is offered only for a pod that isn't ready", () => {
  const offered = ['ready', 'notReady', 'terminating'].map((state) =>
    offers('forceDeletePod', { type: 'ordinal', state, pod: {} } as Row),
  );
  assert.deepEqual(offered, [false, true, true]);
});

test('a read-only context offers only commands that change nothing', () => {
  const set = statefulSet();
  const sources = rowSources({ statefulsets: [set], pods: [pod('web-0', set)] });
  const [member] = childRows(setRow('statefulset').key, sources);
  const reading = 'showDetails showYaml copyName portForward showLogs';
  assert.ok(member);
  assert.equal(
    computeContextValue(commands, member, {}),
    `${reading} openShell openDebugContainer browseFiles deletePod isPod`,
  );
  assert.equal(computeContextValue(commands, member, { readOnly: true }), `${reading} isPod`);
  assert.equal(
    computeContextValue(commands, withClaims, { readOnly: true }),
    'showDetails showYaml copyName portForward portForwardAll connectByName showLogs showRevisions isSet',
  );
});

test('Grow Volumes is offered only for StatefulSets with volume claim templates', () => {
  assert.equal(offers('growVolumes', withClaims), true);
  assert.equal(offers('growVolumes', setRow('statefulset')), false);
});

test("a row has a button for its cause's remedy, if the user may run it", () => {
  const button = (row: Row, reason: Reason, access: Access = {}): string | undefined => {
    const unready = { member: 'web-0', isProblem: true, state: 'pending', reason };
    const broken = { ...row, unready } as Row;
    return /remedy:(\w+)/.exec(computeContextValue(commands, broken, access, rowCause(broken)))?.[1];
  };
  const cordoned = found('node-cordoned', { node: 'a' }, '', { kind: 'Node', name: 'a' });
  for (const [command, reason, denied] of [
    ['showPreviousLog', exit('Address already in use'), { shop: ['get pods/log'] }],
    ['growVolumes', found('disk-full', {}), { shop: ['patch persistentvolumeclaims'] }],
    ['replaceVolume', found('volume-zone-empty', { zone: 'a' }), { shop: ['delete persistentvolumeclaims'] }],
    ['uncordon', cordoned, { '': ['patch nodes'] }],
  ] as const) {
    assert.equal(button(withClaims, reason), command);
    assert.equal(button(withClaims, reason, { denied }), undefined, command);
    const reads = command === 'showPreviousLog';
    assert.equal(button(withClaims, reason, { readOnly: true }), reads ? command : undefined, command);
  }
  assert.equal(button(withClaims, exit('wal: crc mismatch')), 'repairPod');
  assert.equal(button(withClaims, found('repair-undone', {})), 'repairPod');
  assert.equal(button(withClaims, exit('wal: crc mismatch'), { readOnly: true }), 'showPreviousLog');
  assert.equal(button(setRow('daemonset'), found('disk-full', {})), undefined);
  assert.equal(button(withClaims, found('out-of-memory', {})), 'fixInEditor');
  for (const [by, command] of [
    ['outdated', 'unblockRollout'],
    ['template', 'rollBack'],
  ] as const)
    assert.equal(
      button(
        {
          ...withClaims,
          canRollBack: true,
          mayBeCorrected: true,
          blocked: { pod: 'web-0', by, starting: false },
        } as Row,
        exit('Address already in use'),
      ),
      command,
    );
});

test('Run Failover Drill is not offered in protected contexts', () => {
  assert.equal(offers('failoverDrill', withClaims), true);
  assert.equal(offers('failoverDrill', withClaims, { isProtected: true }), false);
  assert.equal(offers('restartSet', withClaims, { isProtected: true }), true);
});

test('Delete, Grow Volumes, Cordon and Uncordon are hidden without permission', () => {
  const [nodeRow] = rootRows('nodes', rowSources({ nodes: [node('a')] }), undefined);
  assert.equal(nodeRow?.type, 'node');
  const retained = { type: 'claim', namespace: 'shop', retained: 'uid' } as Row;
  for (const [command, row, namespace, permission] of [
    ['delete', withClaims, 'shop', 'delete statefulsets.apps'],
    ['delete', setRow('daemonset'), 'shop', 'delete daemonsets.apps'],
    ['deleteClaim', retained, 'shop', 'delete persistentvolumeclaims'],
    ['growVolumes', withClaims, 'shop', 'create statefulsets.apps'],
    ['cordon', nodeRow, '', 'patch nodes'],
    ['uncordon', { ...nodeRow, unschedulable: true }, '', 'patch nodes'],
  ] as const) {
    assert.equal(offers(command, row, { denied: { other: [permission] } }), true, command);
    assert.equal(offers(command, row, { denied: { [namespace]: [permission] } }), false, command);
  }
  assert.equal(offers('delete', withClaims, { denied: { shop: ['delete daemonsets.apps'] } }), true);
});

test('Restart needs permission to delete pods if the update strategy is OnDelete, and otherwise to patch the set', () => {
  for (const kind of ['statefulset', 'daemonset'] as const) {
    const offered = (type: string): readonly boolean[] =>
      [`patch ${kind}s.apps`, 'delete pods'].map((permission) =>
        offers('restartSet', setRow(kind, { updateStrategy: { type } }), { denied: { shop: [permission] } }),
      );
    assert.deepEqual(offered('RollingUpdate'), [false, true], kind);
    assert.deepEqual(offered('OnDelete'), [true, false], kind);
  }
});

test("a set with an operator doesn't offer commands that the operator would undo", () => {
  const spec = {
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    updateStrategy: { rollingUpdate: { partition: 1 } },
  };
  const hidden = (type: 'statefulset' | 'daemonset', metadata: object): readonly string[] =>
    commandEntries(commands)
      .map(([name]) => name)
      .filter((name) => offers(name, setRow(type, spec)) && !offers(name, setRow(type, spec, metadata)));
  assert.deepEqual(hidden('statefulset', managedBy.operator), [
    'editWorkload',
    'continueRollout',
    'scaleSet',
    'holdRollout',
    'rollBack',
    'growVolumes',
    'delete',
  ]);
  assert.deepEqual(hidden('daemonset', managedBy.operator), ['editWorkload', 'rollBack', 'delete']);
  assert.deepEqual(hidden('statefulset', managedBy.helm), []);
});

test('Show Managing Resource is offered only for sets with an operator', () => {
  for (const type of ['statefulset', 'daemonset'] as const) {
    assert.equal(offers('showManager', setRow(type, {}, managedBy.operator), { readOnly: true }), true);
    assert.equal(offers('showManager', setRow(type, {}, managedBy.helm)), false);
    assert.equal(offers('showManager', setRow(type)), false);
  }
});

test("a claim doesn't offer Grow Volumes if an operator would undo it", () => {
  const claimOf = (metadata: object): Row => {
    const set = statefulSet({
      metadata,
      spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
    });
    const sources = rowSources({ statefulsets: [set], persistentvolumeclaims: [claim('data-web-0')] });
    const [member] = childRows(withClaims.key, sources);
    return childRows(member?.key ?? '', sources)[0] ?? assert.fail();
  };
  assert.equal(
    computeContextValue(commands, claimOf({}), {}),
    'showYaml browseFiles growVolumes replaceVolume',
  );
  assert.equal(offers('growVolumes', claimOf(managedBy.operator)), false);
});

test('a container offers its logs, a debug container and, while it runs, a shell', () => {
  const row = { type: 'container', pod: { namespace: 'shop' }, status: 'NotReady', restarts: 0 };
  const offered = (changes: object, access: Access = {}) =>
    computeContextValue(commands, { ...row, ...changes } as Row, access);
  assert.equal(offered({}), 'showLogs openShell openDebugContainer repairPod');
  assert.equal(
    offered({ status: 'CrashLoopBackOff', restarts: 2 }),
    'showLogs showPreviousLog openDebugContainer repairPod',
  );
  assert.equal(
    offered({}, { denied: { shop: ['get pods/log', 'patch pods/ephemeralcontainers'] } }),
    'openShell repairPod',
  );
});

/** Returns all combinations of the values of each field. */
function combinations(fields: Readonly<Record<string, readonly unknown[]>>): readonly object[] {
  return Object.entries(fields).reduce<readonly object[]>(
    (rows, [name, values]) => rows.flatMap((row) => values.map((value) => ({ ...row, [name]: value }))),
    [{}],
  );
}

const manager = [undefined, { type: 'operator' }];
const podFields = {
  state: ['ready', 'terminating'],
  set: [{ kind: 'StatefulSet' }],
  pod: [undefined, { claims: ['data'], isUnready: true }, { claims: ['data'], isInRepair: true }],
};
const mongoDB = { type: 'forward', system: 'mongodb', state: { type: 'listening' } };

/** The fields that decide which commands each kind of row offers. */
const variants: Readonly<Record<Row['type'], Parameters<typeof combinations>[0]>> = {
  statefulset: {
    replicas: [1],
    hasClaims: [true],
    hasLogin: [true],
    held: [true, false],
    blocked: [undefined, {}],
    manager,
  },
  daemonset: { desired: [1], manager },
  ordinal: podFields,
  nodeMember: podFields,
  nodePod: podFields,
  claim: { phase: ['Bound'], member: [{}], mountedBy: [{}], retained: [undefined, 'uid'] },
  container: { pod: [{}], status: ['NotReady'], restarts: [1] },
  node: { unschedulable: [true, false] },
  forward: { system: [mongoDB.system], scheme: [undefined, 'http'], state: [mongoDB.state] },
  forwardSet: { forwards: [[mongoDB]] },
  names: { state: [mongoDB.state] },
  forwardGroup: {},
  unlistedNode: {},
  incident: {},
  namespace: {},
  fold: {},
  group: {},
  problem: {},
};

interface Entry {
  readonly command?: string | undefined;
  readonly submenu?: string | undefined;
  readonly when: string;
  readonly group: string;
}

const menus: Readonly<Record<'view/item/context' | 'kubesets.more', readonly Entry[]>> =
  manifest.contributes.menus;

/** Returns the entries that a single selected row shows, in order. The `when` clauses become JavaScript. */
function entriesFor(menu: keyof typeof menus, viewItem: string): readonly Entry[] {
  const keys = { view: 'kubesets.sets', viewItem, kubesets: { hasMongoDB: true } };
  const context = createContext(keys);
  return menus[menu]
    .filter(({ when }) => runInContext(when.replace(/(\w+) =~ (\/\S+\/)/g, '$2.test($1)'), context))
    .sort((a, b) => a.group.localeCompare(b.group, 'en', { numeric: true }));
}

const nameOf = ({ command, submenu }: Entry): string => (command ?? submenu ?? '').replace('kubesets.', '');

/** Returns all context values that a kind of row can have. */
function contextValues(type: Row['type']): readonly string[] {
  const remedies = commandEntries(commands).flatMap(([command, { remedy }]) =>
    remedy ? [{ command } as Cause] : [],
  );
  const values = combinations({ type: [type], ...variants[type] }).flatMap((row) =>
    [undefined, ...remedies].map((cause) => computeContextValue(commands, row as Row, {}, cause)),
  );
  return [...new Set(values)];
}

test('the page has the menus of the tree', () => {
  const expected = menus['view/item/context']
    .filter(({ when, group }) => when.startsWith('view =~') && !group.startsWith('inline'))
    .map((entry) => ({ ...entry, when: entry.when.replace(/^view =~ \S+/, 'webviewId == kubesets.page') }));
  const withoutPosition = (entry: Entry) => ({ ...entry, group: entry.group.split('@')[0] });
  assert.deepEqual(
    manifest.contributes.menus['webview/context']
      .filter(({ when }) => !when.includes('bannerItem'))
      .map(withoutPosition),
    expected.map(withoutPosition),
  );
});

test('every menu has at most ten entries, a short submenu and one button, and reaches all commands of its row', (t) => {
  const offered = new Set<string>();
  for (const type of Object.keys(variants) as Row['type'][]) {
    const longest = { menu: 0, submenu: 0, buttons: 0 };
    for (const value of contextValues(type)) {
      const { buttons = [], menu = [] } = Object.groupBy(
        entriesFor('view/item/context', value),
        ({ group }) => (group.startsWith('inline') ? 'buttons' : 'menu'),
      );
      const top = menu.map(nameOf);
      const more = top.includes('more') ? entriesFor('kubesets.more', value).map(nameOf) : [];
      assert.ok(
        top.length <= 10 && more.length <= 14 && buttons.length <= 1,
        `${top.join()} > ${more.join()}`,
      );
      const names = value
        .replace('remedy:', '')
        .split(' ')
        .filter((name) => name in commands);
      assert.deepEqual(new Set([...top, ...more].filter((name) => name !== 'more')), new Set(names));
      for (const name of [...buttons.map(nameOf), 'portForward'].filter((name) => names.includes(name)))
        assert.ok(top.includes(name), `${name} in ${value}`);
      if (names.includes('showDetails')) assert.equal(top[0], 'showDetails');
      for (const name of names) offered.add(name);
      longest.menu = Math.max(longest.menu, top.length);
      longest.submenu = Math.max(longest.submenu, more.length);
      longest.buttons = Math.max(longest.buttons, buttons.length);
    }
    t.diagnostic(`${type}: ${JSON.stringify(longest)}`);
  }
  // Fails if `variants` lacks the rows of a command.
  for (const [name, { rows, remedy }] of commandEntries(commands))
    assert.equal(offered.has(name), Boolean(rows ?? remedy), name);
});

test("a row's button is its remedy, or else Port Forward", () => {
  const buttons = (row: Row, cause?: object): readonly string[] =>
    entriesFor('view/item/context', computeContextValue(commands, row, {}, cause as Cause))
      .filter(({ group }) => group.startsWith('inline'))
      .map(nameOf);
  const row = { type: 'ordinal', state: 'ready', pod: {} } as Row;
  assert.deepEqual(buttons(row), ['portForward']);
  assert.deepEqual(buttons(row, { command: 'showPreviousLog' }), ['showPreviousLog']);
  assert.deepEqual(buttons(withClaims), ['portForward']);
  assert.deepEqual(buttons(withClaims, { command: 'rollBack', fix: {} }), ['fixInEditor']);
});

test("a node that can't be listed offers no commands", () => {
  assert.deepEqual(contextValues('unlistedNode'), ['']);
});
