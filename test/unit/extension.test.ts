import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { ExtensionContext } from 'vscode';
import type * as Extension from '../../src/extension.ts';
import type * as Worker from '../../src/host/workerClient.ts';
import { stateRequests } from '../../src/state/protocol.ts';
import { FakeMemento } from '../support/fakeMemento.ts';

/**
 * A fake for any value. Its properties, return values and instances are the fake itself. Iterating over it
 * yields nothing.
 */
const anything: unknown = new Proxy(function () {}, {
  get: (_, key) => (key === 'then' ? undefined : key === Symbol.toPrimitive ? () => '' : anything),
  set: (target, key, value, receiver) => receiver === anything || Reflect.set(target, key, value, receiver),
  apply: () => anything,
  construct: () => anything as object,
});

// Loads the whole extension with a fake VS Code API. The suffix `?fake` marks the modules that get it.
const src = join(import.meta.dirname, '../../src');
const texts = readdirSync(src, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => readFileSync(join(src, file), 'utf8'));
const names = new Set(
  texts.flatMap((text) => [...text.matchAll(/\bvscode\.(\w+)/g)].map(([, name]) => name)),
);
const anythingWith = (values: object): unknown => Object.assign(Object.create(anything as object), values);
const warnings: string[] = [];
Object.assign(globalThis, {
  fakes: {
    anything,
    workspace: anythingWith({ isTrusted: false }),
    window: anythingWith({
      createOutputChannel: () => anythingWith({ warn: (text: string) => warnings.push(text) }),
    }),
    // Don't load translations, because other tests in this process would use them, too.
    l10n: anythingWith({ bundle: undefined }),
    // Some editors have no API for language models.
    lm: undefined,
  },
});
const source = [...names]
  .map((name) => `export const ${name} = '${name}' in fakes ? fakes.${name} : fakes.anything;`)
  .join('\n');
registerHooks({
  resolve(specifier, from, next) {
    if (!from.parentURL?.endsWith('?fake')) return next(specifier, from);
    if (specifier === 'vscode') {
      return { url: `data:text/javascript,${encodeURIComponent(source)}`, shortCircuit: true };
    }
    const found = next(specifier, from);
    return specifier.startsWith('.') ? { ...found, url: `${found.url}?fake` } : found;
  },
});
const url = `${pathToFileURL(join(src, 'extension.ts')).href}?fake`;
const { activate } = (await import(url)) as typeof Extension;

const context = (stored: Record<string, unknown> = {}): ExtensionContext =>
  ({
    extension: { id: 'fake.extension' },
    subscriptions: [],
    workspaceState: new FakeMemento(stored),
    globalState: new FakeMemento(stored),
  }) as unknown as ExtensionContext;

test('exports nothing to other extensions', async () => {
  assert.equal(await activate(context()), undefined);
});

test('activates with damaged stored values, and reports them in the log', async () => {
  for (const value of [null, 7, 'text', {}, [null], [[1, 2]]]) {
    for (const key of ['forwards', 'unclosedVolumes', 'replacements']) {
      await activate(context({ [key]: value }));
      assert.match(warnings.splice(0).join(), new RegExp(`"${key}" is damaged`));
    }
  }
});

test('starts no worker in Restricted Mode, even on request', async () => {
  const { WorkerClient } = (await import(new URL('host/workerClient.ts?fake', url).href)) as typeof Worker;
  const activated = context();
  await activate(activated);
  const worker = activated.subscriptions.find((part) => part instanceof WorkerClient);
  assert.ok(worker);
  for (const request of [
    stateRequests.where,
    stateRequests.contexts,
    stateRequests.refresh,
    stateRequests.sets,
  ]) {
    await assert.rejects(worker.request(request as typeof stateRequests.where), { code: 'untrusted' });
  }
  await assert.rejects(worker.show('sets', true), { code: 'untrusted' });
  assert.equal(worker.running, false);
});
