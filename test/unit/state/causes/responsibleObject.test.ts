import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';
import { findResponsibleObject } from '../../../../src/state/causes/responsibleObject.ts';

function commandFor(message: string, context = 'prod'): string | undefined {
  const cause = lookUpCause({ type: 'event', reason: 'FailedCreate', message });
  return findResponsibleObject(cause, { context, namespace: 'shop' })?.kubectl;
}

const quota = (name: string): string => `exceeded quota: ${name}, requested: pods=1, used: pods=1`;

test('offers the strictest Pod Security level that allows the pod', () => {
  const violates = (what: string) => commandFor(`violates PodSecurity "restricted:latest": ${what}`);
  const label = 'kubectl label --overwrite namespace shop pod-security.kubernetes.io/enforce';
  assert.equal(violates('runAsNonRoot != true'), `${label}=baseline --context prod`);
  const adds = (names: string) =>
    violates(
      `unrestricted capabilities (container "a" must not include ${names} in securityContext.capabilities.add)`,
    );
  assert.equal(adds('"CHOWN"'), `${label}=baseline --context prod`);
  assert.equal(adds('"CHOWN", "NET_RAW"'), `${label}=privileged --context prod`);
  assert.equal(violates('host namespaces (hostPID=true)'), `${label}=privileged --context prod`);
});

test('offers no command with a name that a shell or kubectl would interpret', () => {
  assert.equal(commandFor(quota('q'), 'my prod'), 'kubectl edit resourcequota q -n shop --context "my prod"');
  for (const name of ['$(id)', 'a;id', 'a`id`', 'a"b', 'a%PATH%', 'a\nid', '--all']) {
    assert.equal(commandFor(quota('q'), name), undefined);
    assert.equal(
      commandFor(`ValidatingAdmissionPolicy '${name}' with binding 'b' denied request: no`),
      undefined,
    );
  }
});
