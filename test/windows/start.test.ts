import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { build } from 'esbuild';
import { root } from '../../dev/lib/paths.ts';
import { folderWith, nodeExe, runNode, windowsPath } from './wine.ts';

test('npm start passes whole paths to `code`, which is a batch file', async () => {
  const folder = await folderWith({
    'code.cmd': `@"${windowsPath(nodeExe)}" "%~dp0record.cjs" %*\r\n`,
    'record.cjs': `require('fs').writeFileSync(__dirname + '/arguments', JSON.stringify(process.argv.slice(2)));`,
  });
  const clone = 'C:\\Users\\Jürgen Test\\R&D';
  const args = [`--extensionDevelopmentPath=${clone}`, `${clone}\\tutorial`];
  const outfile = join(folder, 'start.cjs');
  const contents = `require('./dev/lib/child.ts').runChild('code', ${JSON.stringify(args)});`;
  await build({ stdin: { contents, resolveDir: root }, outfile, bundle: true, platform: 'node' });
  const { code, stderr } = await runNode(outfile, [], { env: { PATH: windowsPath(folder) } });
  assert.equal(code, 0, stderr);
  assert.deepEqual(JSON.parse(await readFile(join(folder, 'arguments'), 'utf8')), args);
});
