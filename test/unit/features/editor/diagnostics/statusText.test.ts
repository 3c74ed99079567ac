import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describeCheck,
  type CheckResult,
} from '../../../../../src/features/editor/diagnostics/statusText.ts';
import type { Finding, Severity } from '../../../../../src/manifests/lint/rule.ts';

const words = (
  state: CheckResult['state'],
  severities: readonly Severity[] = [],
  unfinished = false,
): string => {
  const findings = severities.map((severity): Finding => ({
    severity,
    code: 'x',
    basis: 'api',
    range: { start: 0, end: 0 },
    path: '',
    message: 'x',
    document: 0,
  }));
  const status = describeCheck({
    state,
    findings,
    unfinished,
    omissions: [],
    largestManifest: 2_000_000,
    version: '1.34',
  });
  return [status.text ?? '', status.detail ?? '', status.severity, status.opens].join(' | ');
};

test('shows why a manifest is not checked', () => {
  const not = 'Kube Sets: not checked';
  assert.equal(
    words('too-large'),
    `${not} | Files with more than 2,000,000 characters aren't checked | information | problems`,
  );
  assert.equal(
    words('off'),
    `${not} | The settings turn off the linter for this file | information | settings`,
  );
  assert.equal(words('failed'), `${not} | Couldn't load the linter | error | log`);
});

test('returns no text during a check, so that the previous text remains', () => {
  assert.equal(words('waiting'), ' |  | information | problems');
});

test('shows the number of findings, and the highest severity', () => {
  assert.equal(words('checked'), 'Kube Sets: no findings | Kubernetes 1.34 | information | problems');
  assert.equal(
    words('checked', ['hint', 'info']),
    'Kube Sets: 1 note | Kubernetes 1.34 | information | problems',
  );
  assert.equal(
    words('checked', ['info', 'warning']),
    'Kube Sets: 1 warning, 1 note | Kubernetes 1.34 | warning | problems',
  );
  assert.equal(
    words('checked', ['warning', 'error'], true),
    'Kube Sets: 1 error, 1 warning | Fix All ran out of time. Run it again to fix the rest | error | problems',
  );
});
