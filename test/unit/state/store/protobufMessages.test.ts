import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CORDON_TAINT } from '../../../../src/domain/names.ts';
import type { Message } from '../../../../src/kube/api/protobuf.ts';
import { REPAIR_LABEL } from '../../../../src/state/objects/repair.ts';
import { resources } from '../../../../src/state/store/resources.ts';
import { seeded } from '../../../support/random.ts';

// Trims random objects that have only the fields of a protobuf message, and records which fields are read.

type Field = Message[number];

/** The strings that decide whether other fields are read. */
const DECISIVE: Readonly<Record<string, readonly string[]>> = {
  type: ['Ready', 'PodScheduled'],
  status: ['True', 'False'],
  key: ['metadata.name', CORDON_TAINT],
  operator: ['In'],
  restartPolicy: ['Always', 'Never'],
};

/** Returns the fields of a message, including those of inlined messages. */
function fieldsOf(message: Message): readonly Field[] {
  return Object.values(message).flatMap((field) =>
    field[0] === '' ? fieldsOf(field[1] as Message) : [field],
  );
}

/** Returns the paths of a message's fields, at any depth. */
function pathsOf(message: Message, path: string): readonly (readonly [Field, string])[] {
  return fieldsOf(message).flatMap((field) => {
    const [name, type] = field;
    return [
      [field, `${path}.${name}`],
      ...(typeof type === 'object' ? pathsOf(type, `${path}.${name}`) : []),
    ];
  });
}

const random = seeded(1);
const read = new Set<Field>();
const undecoded = new Set<string>();

function sample(message: Message, path: string): object {
  const fields = fieldsOf(message);
  const values = fields
    .filter(() => random() < 0.8)
    .map((field) => [field[0], field[2] ? [valueOf(field, path)] : valueOf(field, path)]);
  return new Proxy(Object.fromEntries(values) as Record<string, unknown>, {
    get(target, key: string) {
      const field = fields.find(([name]) => name === key);
      if (field) read.add(field);
      else undecoded.add(`${path}.${key}`);
      return target[key];
    },
  });
}

function valueOf([name, type]: Field, path: string): unknown {
  if (typeof type === 'object') return sample(type, `${path}.${name}`);
  if (name === 'labels') return { [REPAIR_LABEL]: '1' };
  if (type === 'strings' || type === 'quantities') return { cpu: '1' };
  if (type === 'number' || type === 'time' || type === 'boolean')
    return type !== 'boolean' ? 1 : random() < 0.5;
  const strings = DECISIVE[name] ?? ['a'];
  return strings[Math.floor(random() * strings.length)];
}

test('protobuf lists decode exactly the fields that the store reads', () => {
  const decoded = Object.entries(resources).flatMap(([name, resource]) => {
    if (!resource.protobuf) return [];
    for (let round = 0; round < 500; round++) resource.trim(sample(resource.protobuf, name));
    return pathsOf(resource.protobuf, name);
  });
  assert.ok(decoded.length > 0);
  const unread = decoded.filter(([field]) => !read.has(field)).map(([, path]) => path);
  assert.deepEqual({ undecoded: [...undecoded], unread }, { undecoded: [], unread: [] });
});
