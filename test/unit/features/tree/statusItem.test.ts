import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../../src/base/emitter.ts';
import { fake } from '../../../support/fakeVscode.ts';
import type { ConnectionState } from '../../../../src/state/protocol.ts';

const { StatusItem } = await import('../../../../src/features/tree/statusItem.ui.ts');

test('shows the context, and offers to refresh after the kubeconfig has changed', () => {
  const changed = new Emitter<ConnectionState>();
  const item = new StatusItem({
    on: (_, listener) => changed.event(listener as () => void),
    onDidDie: new Emitter<never>().event,
  });
  const state = {
    context: 'kind',
    namespace: 'shop',
    namespaces: ['shop'] as readonly string[],
    watch: { type: 'live' },
  } as ConnectionState;
  const shown = (more: Partial<ConnectionState>): readonly string[] => {
    changed.fire({ ...state, ...more });
    return [fake.statusItem.text, fake.statusItem.command];
  };
  assert.deepEqual(shown({}), ['$(server-environment) kind · shop', 'kubesets.selectContext']);
  assert.equal(
    shown({ namespaces: undefined })[0],
    '$(server-environment) kind · all namespaces (default: shop)',
  );
  assert.equal(
    shown({ namespaces: undefined, namespace: 'default' })[0],
    '$(server-environment) kind · all namespaces',
  );
  assert.deepEqual(shown({ isOutdated: true }), [
    '$(refresh) kind · shop (kubeconfig changed)',
    'kubesets.refresh',
  ]);
  assert.deepEqual(shown({ readOnly: true }), ['$(lock) kind · shop (read-only)', 'kubesets.selectContext']);
  const watch = { type: 'retrying', at: 0, why: { code: 'unreachable', message: 'Refused.' } } as const;
  assert.deepEqual(shown({ watch, isOutdated: true, isProtected: true }), [
    '$(refresh) kind · shop (disconnected) (kubeconfig changed) (protected)',
    'kubesets.refresh',
  ]);
  const [text] = shown({ context: 'gke_acme_us_prod', contextLabel: 'prod' });
  assert.equal(text, '$(server-environment) prod · shop');
  assert.match(fake.statusItem.tooltip, /^Context gke_acme_us_prod$/m);
  item.dispose();
});

test('says in its icon, text, tooltip and accessibility label when the rows are not current', () => {
  const changed = new Emitter<ConnectionState>();
  const item = new StatusItem({
    on: (_, listener) => changed.event(listener as () => void),
    onDidDie: new Emitter<never>().event,
  });
  const why = { code: 'unreachable', message: 'Lost connection to $(bug).' } as const;
  const cases: readonly (readonly [ConnectionState['watch'], string, string])[] = [
    [{ type: 'retrying', at: 0, why }, 'debug-disconnect', 'disconnected'],
    [
      { type: 'retrying', at: 0, why: { ...why, reason: 'SignInRequired' } },
      'debug-disconnect',
      'sign-in required',
    ],
    [{ type: 'denied', what: why }, 'circle-slash', 'no permission'],
    [{ type: 'live', polled: why }, 'server-environment', 'not live'],
    [{ type: 'connecting' }, 'sync~spin', 'connecting'],
  ];
  const state = { context: 'kind', namespaces: ['shop'] as readonly string[] } as ConnectionState;
  for (const [watch, icon, note] of cases) {
    changed.fire({ ...state, watch });
    assert.equal(fake.statusItem.text, `$(${icon}) kind · shop (${note})`);
    assert.equal(fake.statusItem.accessibilityInformation.label, `Kubernetes context kind · shop, ${note}`);
    assert.equal(/^Lost connection to /m.test(fake.statusItem.tooltip), watch.type !== 'connecting');
    assert.doesNotMatch(fake.statusItem.tooltip, / \$\(bug\)/);
  }
  changed.fire({ ...state, watch: { type: 'live' } });
  assert.equal(fake.statusItem.text, '$(server-environment) kind · shop');
  assert.equal(fake.statusItem.tooltip, 'Context kind\nKube Sets: Select Context');
  item.dispose();
});
