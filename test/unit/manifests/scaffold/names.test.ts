import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { nameScalar, validateName } from '../../../../src/manifests/scaffold/template.ts';

describe('validateName', () => {
  it('accepts valid names', () => {
    assert.equal(validateName('StatefulSet', 'mongodb'), undefined);
    assert.equal(validateName('Namespace', '7'), undefined);
    assert.equal(validateName('StatefulSet', 'a'.repeat(52)), undefined);
    assert.equal(validateName('DaemonSet', 'a'.repeat(63)), undefined);
  });

  it('explains what is wrong', () => {
    assert.match(validateName('Namespace', '') ?? '', /^Enter a name/);
    assert.match(validateName('Namespace', 'Mongo') ?? '', /lowercase/);
    assert.match(validateName('Namespace', 'mongo_db') ?? '', /"_"/);
    assert.match(validateName('Namespace', 'mongo.db') ?? '', /"\."/);
    assert.match(validateName('Namespace', 'mongo-') ?? '', /start and end/);
    assert.match(validateName('Namespace', '-') ?? '', /start and end/);
    assert.match(validateName('Namespace', 'a'.repeat(64)) ?? '', /63/);
    assert.match(validateName('StatefulSet', 'a'.repeat(53)) ?? '', /52 .*hash/);
    assert.match(validateName('Service', '1st') ?? '', /letter/);
  });
});

describe('nameScalar', () => {
  it("quotes names that YAML 1.1 wouldn't read as strings", () => {
    for (const name of ['123', '1e3', '0x1f', '2026-11-23', 'on', 'y', 'null', 'true']) {
      assert.equal(nameScalar(name), `"${name}"`);
    }
    for (const name of ['mongodb', 'one', 'nullable', 'a-1']) assert.equal(nameScalar(name), name);
  });
});
