import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { fakeWindow, uriOf } from '../../targets/fakeWindow.ts';
import { fileOf } from '../lint/support.ts';

const set = (name: string, image = ''): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: a${image}}]
`;
const listed = {
  'app/kustomization.yaml': 'resources: [web.yaml]',
  'app/web.yaml': set('web', ', image: a:1'),
};

for (const [path, name, isPatch] of [
  ['app/new.yaml', 'new', false],
  ['elsewhere/web.yaml', 'web', false],
  ['app/other.yaml', 'web', true],
  ['app/patches/web.yaml', 'web', true],
] as const) {
  test(`for the linter and Apply, ${path} with the name ${name} is ${isPatch ? 'a' : 'no'} patch`, async () => {
    const others = Object.entries(listed).map(([one, text]) => fileOf(text, `file:///${one}`));
    const needsImage = lint(fileOf(set(name), `file:///${path}`), others).some(
      ({ code }) => code === 'field-required',
    );
    const { type } = await fakeWindow({ ...listed, [path]: set(name) }).overlays.useOf(uriOf(path) as never);
    assert.deepEqual([needsImage, type], isPatch ? [false, 'strayPatch'] : [true, 'plain']);
  });
}
