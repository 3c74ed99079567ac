import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { ESLint, type Linter } from 'eslint';
import { root } from '../../dev/lib/paths.ts';

// Uses the project's configuration, so that these tests also fail if the rule is turned off.
const eslint = new ESLint({
  cwd: root,
  overrideConfig: { languageOptions: { parserOptions: { projectService: false } } } satisfies Linter.Config,
  ruleFilter: ({ ruleId }) => ruleId === 'local/network',
});

async function findings(file: string, code: string): Promise<readonly (string | null)[]> {
  const results = await eslint.lintText(code, { filePath: join(root, 'src', file) });
  return results.flatMap(({ messages }) => messages.map(({ ruleId }) => ruleId));
}

describe('only the dialer opens connections, and only port forwards listen on ports', () => {
  const modules = ['net', 'tls', 'http', 'https', 'http2', 'dgram', 'dns', 'dns/promises'];
  const rejected = [
    ...[...modules, ...modules.map((name) => `node:${name}`), 'undici', 'ws', 'socks'].map(
      (name) => `import * as all from '${name}';`,
    ),
    "import net from 'node:net';",
    "import { isIP, connect as isOpen } from 'node:net';",
    "import Client from 'undici/lib/dispatcher/client.js';",
    "import { KubeConfig } from '@kubernetes/client-node';",
    "import { createRequire } from 'node:module';",
    "export { connect } from 'node:tls';",
    "export * from 'node:tls';",
    "await import('node:https');",
    'await import(`node:${name}`);',
    "require('net');",
    "process.getBuiltinModule('net');",
    'await fetch(url);',
    'const { fetch: get } = globalThis;',
    'window.fetch(url);',
    'new WebSocket(url);',
    'vscode.env.createTelemetryLogger(sender);',
  ];
  for (const code of rejected) {
    test(`rejects ${code}`, async () => {
      for (const file of ['worker.ts', 'extension.ts', 'kube/client.ts'])
        assert.deepEqual(await findings(file, code), ['local/network'], file);
    });
  }

  test('allows types, checks of addresses, and local names', async () => {
    const code = `import { isIP, type Socket } from 'node:net';
      import type { WebSocket } from 'ws';
      export const load = (fetch: () => WebSocket) => fetch();`;
    assert.deepEqual(await findings('worker.ts', code), []);
  });

  test('limits an exception to its file and name', async () => {
    const listener = 'features/forward/listener.worker.ts';
    const [listen, connect] = [
      "import { createServer } from 'node:net';",
      "import { connect } from 'node:net';",
    ];
    assert.deepEqual(await findings(listener, listen), []);
    assert.deepEqual(await findings(listener, "import { Socket } from 'node:net';"), ['local/network']);
    assert.deepEqual(await findings('worker.ts', listen), ['local/network']);
    assert.deepEqual(await findings('kube/http/dialer.ts', connect), []);
  });
});
