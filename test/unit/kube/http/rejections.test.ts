import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortReason } from '../../../../src/kube/http/rejections.ts';

const long = 'a: b '.repeat(20);

for (const [title, message, expected] of [
  ['keeps a short value', 'Invalid value: -1: must be positive', 'Invalid value: -1: must be positive'],
  ['drops JSON', `Invalid value: {"a":["${long}\\"}: "]}: field is immutable`, 'field is immutable'],
  ['drops a Go value', `Invalid value: core.Spec{A:"${long}", B:(*int)(nil)}: too late: no`, 'too late: no'],
  ['keeps the type of an error without a reason', `Duplicate value: "${long}"`, 'Duplicate value'],
  ['drops a diff', 'Forbidden: spec is immutable\n  core.Spec{\n- a\n+ b', 'Forbidden: spec is immutable'],
] as const)
  test(`the reason of a rejection ${title}`, () => assert.equal(shortReason(message), expected));
