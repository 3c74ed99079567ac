import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggedRejection } from '../../../../src/kube/http/rejections.ts';
import { type ApiError, fromStatus } from '../../../../src/kube/http/serverErrors.ts';
import { withoutAdmissionMessage } from '../../../../src/plans/steps/helpers/secretValues.worker.ts';

const long = 'a: b '.repeat(20);

function rejection(causes: { field: string; message: string }[], message = 'whole'): ApiError {
  return fromStatus({ code: 422, message, details: { kind: 'Job', name: 'setup', causes } }, 'server');
}

for (const [title, message, expected] of [
  ['keeps a short value', 'Invalid value: -1: must be positive', 'Invalid value: -1: must be positive'],
  ['drops JSON', `Invalid value: {"a":["${long}\\"}: "]}: field is immutable`, 'field is immutable'],
  ['drops a Go value', `Invalid value: core.Spec{A:"${long}", B:(*int)(nil)}: too late: no`, 'too late: no'],
  [
    'drops a value that looks like a credential',
    `Invalid value: core.Spec{A:"${long}", AutomountServiceAccountToken:(*bool)(nil)}: field is immutable`,
    'field is immutable',
  ],
  [
    'keeps the message of a rule that has no value',
    'Invalid value: exactly one of storage.ephemeral or storage.persistent must be set',
    'Invalid value: exactly one of storage.ephemeral or storage.persistent must be set',
  ],
  ['keeps the type of an error without a reason', `Duplicate value: "${long}"`, 'Duplicate value'],
  ['drops a diff', 'Forbidden: spec is immutable\n  core.Spec{\n- a\n+ b', 'Forbidden: spec is immutable'],
] as const) {
  test(`the reason of a rejection ${title}`, () => {
    assert.equal(
      rejection([{ field: 'spec', message }]).message,
      `Job "setup" is invalid: spec: ${expected}`,
    );
  });
}

test('a rule for a whole custom resource has no field, and its note counts as none', () => {
  const { message } = rejection([
    { field: '<nil>', message: 'Invalid value: name is too long' },
    { field: '<nil>', message: 'Invalid value: null: some validation rules were not checked because…' },
  ]);
  assert.equal(message, 'Job "setup" is invalid: Invalid value: name is too long');
});

test("a patch that can't be decoded isn't quoted", () => {
  const causes = [{ field: 'patch', message: `Invalid value: "${long}": unknown field "spec.replica"` }];
  assert.equal(
    fromStatus({ code: 422, details: { causes } }, 'server').message,
    'unknown field "spec.replica"',
  );
});

test("a webhook's reason is on the first line", () => {
  const message =
    'admission webhook "policy" denied the request: \n\nrequire-team:\n  team: a label is missing\n';
  assert.equal(
    fromStatus({ code: 400, message }, 'server').message,
    'admission webhook "policy" denied the request: require-team: team: a label is missing',
  );
});

test("a webhook's causes don't quote a Secret that wasn't read", () => {
  const causes = [{ field: 'data.key', message: 'Invalid value: "hunter2": in use' }];
  const error = withoutAdmissionMessage(
    rejection(causes, 'admission webhook "policy" denied the request: …'),
  );
  assert.equal((error as ApiError).message, 'admission webhook "policy" denied the request');
});

test("the log has no values of a Secret, or of the variables in a pod's diff", () => {
  const message = 'got hunter1\n  Name:  "DB",\n- \tValue: "hunter2",\n+ \t"Value": "hunter3",';
  assert.equal(
    loggedRejection({ message }, ['hunter1']),
    'got ***\n  Name:  "DB",\n- \tValue: "***",\n+ \t"Value": "***",',
  );
});
