import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ErrorData } from '../../../../../src/base/errors.ts';
import { serverFindings } from '../../../../../src/features/editor/diagnostics/serverFindings.ts';
import { parse } from '../../../../../src/manifests/yaml/parse.ts';
import type { ApplyOutcome } from '../../../../../src/plans/model/applyOutcome.ts';

const service = `apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  ports:
    - port: 0
`;
const set = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  replicas: -1
  template:
    spec:
      containers:
        - name: db
          image: x
          env:
            - name: A
            - name: A
`;
const text = `${service}---\n${set}`;

function shown(manifest: string, ...outcomes: readonly ApplyOutcome[]): readonly string[] {
  return serverFindings(parse(manifest), outcomes).map(
    ({ range, severity, message }) => `${severity} ${manifest.slice(range.start, range.end)}: ${message}`,
  );
}

function failed(...causes: readonly { field: string; message: string }[]): ApplyOutcome {
  return { type: 'failed', error: { code: 'invalid', message: 'refused' }, causes };
}

const fine: ApplyOutcome = { type: 'created', warnings: [] };

describe('serverFindings', () => {
  it('shows each cause at its field', () => {
    assert.deepEqual(
      shown(
        text,
        failed({ field: 'spec.ports[0].port', message: 'Invalid value: 0' }),
        failed(
          { field: 'spec.replicas', message: 'must not be negative' },
          { field: 'spec.selector', message: 'required' },
        ),
      ),
      ['error 0: Invalid value: 0', 'error -1: must not be negative', 'error spec: required'],
    );
  });

  it('shows an error without a field at the line with the kind', () => {
    assert.deepEqual(shown(text, fine, failed()), ['error StatefulSet: refused']);
  });

  it("shows no errors that can end without an edit, but a policy's denial", () => {
    const count = (error: ErrorData): number => shown(service, { type: 'failed', error, causes: [] }).length;
    for (const error of [
      { code: 'invalid', reason: 'Terminating', message: 'Service db is being deleted.' },
      {
        code: 'forbidden',
        message: 'unable to create new content in namespace shop because it is being terminated',
      },
      { code: 'forbidden', message: 'services "db" is forbidden: exceeded quota: small' },
      { code: 'forbidden', message: 'No permission to create services in namespace shop (user ada).' },
      { code: 'not-found', message: 'namespaces "shop" not found' },
      { code: 'server', message: 'Server error 500: failed calling webhook "check.example"' },
    ] as const)
      assert.equal(count(error), 0, error.message);
    for (const message of [
      'admission webhook "check.example" denied the request: no team label',
      "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: no team label",
      'pods "db" is forbidden: violates PodSecurity "restricted:latest"',
    ])
      assert.equal(count({ code: 'forbidden', message }), 1, message);
  });

  it('shows no findings for applied and deferred objects', () => {
    assert.deepEqual(shown(text, { type: 'deferred' }, fine), []);
    assert.deepEqual(shown(text, fine, { type: 'unchanged', warnings: [] }), []);
  });

  it('shows a warning at the field that is named at the start of the message', () => {
    const warnings = [
      'spec.template.spec.containers[0].env[1]: hides previous definition of "A"',
      'unknown: x',
    ];
    assert.deepEqual(shown(text, fine, { type: 'configured', warnings }), [
      `warning name: ${warnings[0]}`,
      `warning StatefulSet: ${warnings[1]}`,
    ]);
  });

  it('treats the items of a List as separate objects', () => {
    const list = `apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
  - apiVersion: v1
    kind: Secret
`;
    assert.deepEqual(shown(list, fine, failed()), ['error Secret: refused']);
    assert.deepEqual(shown('', failed()), []);
  });
});
