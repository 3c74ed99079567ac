import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findVolumeMismatch } from '../../../../src/state/causes/volumeMismatches.ts';

const common = { storageClassName: 'manual', accessModes: ['ReadWriteOnce'] };

function volume(name: string, spec: object = {}, phase = 'Available', metadata: object = {}) {
  const base = { ...common, capacity: { storage: '1Gi' }, persistentVolumeReclaimPolicy: 'Retain' };
  return { metadata: { name, ...metadata }, spec: { ...base, ...spec }, status: { phase } };
}

const of = (name: string, uid = 'old') => ({ claimRef: { namespace: 'shop', name, uid } });
const provisioned = { annotations: { 'pv.kubernetes.io/provisioned-by': 'disk.example' } };

function explain(volumes: readonly object[], spec: object = {}) {
  const metadata = { namespace: 'shop', name: 'data-db-0', uid: 'new' };
  const found = findVolumeMismatch(
    { metadata, spec: { ...common, resources: { requests: { storage: '1Gi' } }, ...spec } },
    volumes,
  );
  return found && [found.volume, ...Object.values(found.obstacle)].join(' ');
}

test("a claim's own Released volume comes first, whatever its class", () => {
  const own = volume('own', { ...of('data-db-0'), storageClassName: 'fast' }, 'Released', provisioned);
  const others = [
    volume('small', { capacity: { storage: '1Mi' } }),
    volume('other', of('data-db-1'), 'Released'),
  ];
  assert.equal(explain([...others, own]), 'own released shop/data-db-0');
  assert.equal(explain(others), 'small field capacity 1Mi 1Gi');
  assert.equal(explain(others.slice(1)), 'other released shop/data-db-1');
});

test("a claim without a class isn't offered the volumes of others", () => {
  const other = volume('other', { ...of('uploads'), storageClassName: undefined }, 'Released');
  assert.equal(explain([other], { storageClassName: undefined }), undefined);
  assert.equal(explain([other], { storageClassName: '' }), 'other released shop/uploads');
});

test('names the field in which an unused volume differs', () => {
  assert.equal(
    explain([volume('a', { accessModes: ['ReadOnlyMany'] })]),
    'a field accessModes ReadOnlyMany ReadWriteOnce',
  );
  assert.equal(explain([volume('a', { volumeMode: 'Block' })]), 'a field volumeMode Block Filesystem');
  assert.equal(
    explain([volume('a', { storageClassName: 'x' })], { volumeName: 'a' }),
    'a field storageClassName x manual',
  );
  assert.equal(
    explain([volume('a', of('uploads'), 'Bound'), volume('b')], { volumeName: 'a' }),
    'a taken shop/uploads',
  );
});

test("blames no volume if one fits, or if they are another claim's business", () => {
  const unrelated = [
    [volume('small', { capacity: { storage: '1Mi' } }), volume('fits')],
    [volume('reserved', { claimRef: { namespace: 'shop', name: 'data-db-0' }, storageClassName: 'x' })],
    [volume('bound', of('uploads'), 'Bound')],
    [volume('provisioned', of('uploads'), 'Released', provisioned)],
    [volume('going', { ...of('data-db-0'), persistentVolumeReclaimPolicy: 'Delete' }, 'Released')],
    [volume('other-class', { storageClassName: 'x', capacity: { storage: '1Mi' } })],
  ];
  assert.deepEqual(
    unrelated.flatMap((volumes) => explain(volumes) ?? []),
    [],
  );
});
