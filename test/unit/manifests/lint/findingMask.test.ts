import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FindingMask, withoutOwnValues } from '../../../../src/manifests/lint/findingMask.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';

const encoded = btoa('Planted-80');
const secret = parse(`apiVersion: v1\nkind: Secret\nmetadata: {name: db}\ndata:\n  pin: ${encoded}\n`);

test("masks the decoded value of a Secret in another file's messages and excerpts", () => {
  const mask = new FindingMask();
  mask.learn(secret);
  const other = parse('args: [Planted-80]');
  const range = { start: 0, end: 4 };
  const finding = { range, path: 'args', message: 'Invalid argument "Planted-80".' };
  assert.equal(mask.finding(finding, other).message, 'Invalid argument "***".');
  assert.equal(mask.excerpt(other, { start: 0, end: other.text.length }, finding, []).text, 'args: [***]');
  assert.equal(mask.text('Helm rejects Planted-80'), 'Helm rejects ***');
});

test('masks the decoded value in a finding about the encoded one', () => {
  const start = secret.text.indexOf(encoded);
  const range = { start, end: start + encoded.length };
  const finding = { range, path: 'data.pin', message: 'Decodes to "Planted-80".' };
  assert.equal(withoutOwnValues(finding, secret).message, 'Decodes to "***".');
});

/** Returns the excerpt of the last line. */
function excerptOf(text: string, isInValues: boolean): string {
  const range = { start: text.lastIndexOf('\n') + 1, end: text.length };
  return new FindingMask().excerpt(parse(`${text}\n`), range, { range, isInValues }, []).text;
}

test("an excerpt of a chart's values has only keys and punctuation", () => {
  for (const [text, expected] of [
    ['a:', 'a:'],
    ['a: {}', 'a: {}'],
    ['a: ""', 'a: ""'],
    ['"a b": x]', '"a b": ***'],
    ['a: &x !!str y', 'a: ***'],
    ['a: &x y\nb: *x', 'b: ***'],
    ['a:\n- b: x', '- b: ***'],
    ['a: [{b: x}, {c: y}]', 'a: [{b: ***}, {c: ***}]'],
    ['a: {b:x}', 'a: {***}'],
    ['{"a":"x","b":1}', '{"a":***,"b":***}'],
    ['a: |\n  x: y', '***'],
    ['a: "x\n  y: z", b', '  y: ***'],
    ['a: {b: "x\n  y: z", c: x}', '***, c: ***}'],
    ['a: 1\n# x: y', '***'],
    ['a: {{ x }} y', 'a: {{ ***'],
  ] as const)
    assert.equal(excerptOf(text, true), expected, text);
});

test('an excerpt of a release hides its values, but not its other fields', () => {
  const release = 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n';
  assert.equal(excerptOf(`${release}  values:\n    a: x\n    a: y`, false), '    a: ***');
  assert.equal(excerptOf(`${release}  values: {a: x}\n  interval: 5m`, false), '  interval: 5m');
});

const kafka = (password: string, host: string): string => `apiVersion: v1
kind: Pod
metadata: {name: kafka-headless}
spec:
  containers:
    - args:
        - start --password ${password} --peer ${host}
`;

test('keeps a host that shares a part with a password in the same script', () => {
  const host = 'kafka-0.kafka-hedless.shop.svc.cluster.local';
  for (const password of ['kafka-Planted-1', 'Planted-cluster', 'headless-Planted']) {
    const manifest = parse(kafka(password, host));
    const start = manifest.text.indexOf(host);
    const message = `Unknown host "${host}". Did you mean "${host.replace('hed', 'head')}"?`;
    const finding = { range: { start, end: start + host.length }, path: 'args[0]', message };
    assert.equal(new FindingMask().finding(finding, manifest).message, message);
    const quoting = { ...finding, message: `After "${password}" or "Planted".` };
    assert.equal(new FindingMask().finding(quoting, manifest).message, 'After "***" or "***".');
  }
});

test("keeps the names and paths in a program's error, but no other part of a Secret's value", () => {
  const mask = new FindingMask();
  mask.learn(parse('kind: Secret\nstringData: {a: production-Planted-7, b: kafka-headless-Planted}'));
  mask.learn(parse(kafka('a', 'b')));
  mask.learnPath('/shop/production/kustomization.yaml');
  const masked = (message: string): string =>
    mask.finding({ range: { start: 0, end: 1 }, path: '', message }, parse('a')).message;
  const names = "'/shop/production' has no kafka-0.kafka-headless.";
  assert.equal(masked(names), names);
  assert.equal(masked('production-Planted-7, production-P… or kafka-headless-Pl'), '***, *** or ***');
});
