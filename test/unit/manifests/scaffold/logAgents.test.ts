// Asserts facts about the images of the log agents, which the tests can't run.
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { describe, it } from 'node:test';
import { mapsAt, stringAt, type MapNode } from '../../../../src/manifests/yaml/nodes.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import type { Answers } from '../../../../src/manifests/scaffold/system.ts';

function textOf(id: string, answers: Answers): string {
  const system = catalogue().find((one) => one.id === id);
  assert.ok(system);
  return scaffold(system, answers, (count) => new Uint8Array(count)).text;
}

function containerOf(text: string): MapNode {
  const [container] = parse(text)
    .documents.flatMap(({ objects }) => objects)
    .flatMap(({ node }) => mapsAt(node, 'spec', 'template', 'spec', 'containers'));
  assert.ok(container);
  return container.map;
}

function variable(text: string, name: string): string | undefined {
  const found = mapsAt(containerOf(text), 'env').find(({ map }) => stringAt(map, 'name') === name);
  return stringAt(found?.map, 'value');
}

describe('log agent scaffolds', () => {
  it('fluentd: stores all position files in a writable volume', () => {
    const text = textOf('fluentd', {});
    const writable = mapsAt(containerOf(text), 'volumeMounts')
      .filter(({ map }) => !map.byKey.has('readOnly'))
      .map(({ map }) => stringAt(map, 'mountPath'));
    for (const name of ['FLUENT_POS_DIR', 'FLUENT_POS_EXTRA_DIR']) {
      assert.ok(writable.includes(posix.join('/var/log', variable(text, name) ?? '')), name);
    }
  });

  const excludes: Readonly<Record<string, (text: string, file: string) => boolean>> = {
    fluentd: (text, file) =>
      posix.matchesGlob(file, variable(text, 'FLUENT_CONTAINER_TAIL_EXCLUDE_PATH') ?? ''),
    'fluent-bit': (text, file) => posix.matchesGlob(file, /^ {10}exclude_path: (.*)$/m.exec(text)?.[1] ?? ''),
    filebeat: (text, file) =>
      new RegExp(/^ {8}prospector\.scanner\.exclude_files: \['(.*)'\]$/m.exec(text)?.[1] ?? '^$').test(file),
  };
  const logFile = (pod: string, namespace: string, container: string): string =>
    `/var/log/containers/${pod}_${namespace}_${container}-${'0f'.repeat(32)}.log`;

  for (const [id, isExcluded] of Object.entries(excludes)) {
    it(`${id}: skips only its own log, for any name and namespace`, () => {
      for (const [name, namespace, pod] of [
        [id, 'logging', `${id}-x7k2p`],
        ['shop', 'default', 'shop-x7k2p'],
        ['1', '2', '1-x7k2p'],
        // The API server shortens the prefix of a generated name to 58 characters.
        ['a'.repeat(57), 'logging', `${'a'.repeat(57)}-x7k2p`],
        ['a'.repeat(58), 'logging', `${'a'.repeat(58)}x7k2p`],
        ['a'.repeat(63), 'b'.repeat(63), `${'a'.repeat(58)}x7k2p`],
      ] as const) {
        const text = textOf(id, { name, namespace });
        const container = stringAt(containerOf(text), 'name') ?? '';
        assert.ok(isExcluded(text, logFile(pod, namespace, container)), pod);
        for (const other of [
          logFile(pod, `${namespace}-2`, container),
          logFile(`other-${pod}`, namespace, container),
          logFile(`${name}-db-0`, namespace, 'mongodb'),
        ]) {
          assert.ok(!isExcluded(text, other), other);
        }
      }
    });
  }
});
