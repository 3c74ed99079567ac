import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { ensureMongo, hasMongo } from '../../../dev/cluster/mongo.ts';
import { freePorts } from '../../../dev/cluster/processes.ts';
import { formatJsonLine } from '../../../src/base/jsonLine.ts';

const skip = !(await hasMongo(console.error)) && 'MongoDB is required';

test('formats every line that mongod writes, with all its fields', { skip }, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-mongo-'));
  t.after(() => rm(folder, { recursive: true }));
  const [port = 0] = await freePorts(1);
  const args = ['--dbpath', folder, '--port', String(port), '--nounixsocket', '-v'];
  const mongod = spawn(await ensureMongo(console.error), args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines: string[] = [];
  for await (const line of createInterface(mongod.stdout)) {
    lines.push(line);
    if (line.includes('Waiting for connections')) mongod.kill();
  }

  const shown = lines.map(formatJsonLine);
  for (const [i, line] of lines.entries()) {
    const {
      t: time,
      s: _,
      msg,
      ...rest
    } = JSON.parse(line) as { t: { $date: string }; s: string; msg: string };
    const text = shown[i] ?? '';
    const [, date, message = ''] = /^(\S+) (?:INFO |WARN |ERROR|DEBUG\d) (.*)$/.exec(text) ?? [];
    assert.equal(date, time.$date, text);
    assert.ok(message.startsWith(`${msg.replaceAll('\n', '\\n')}  c=`), text);
    for (const key of Object.keys(rest)) assert.ok(text.includes(` ${key}=`), text);
    assert.ok(text.includes(/"attr":(.*?)(?:,"tags":\[[^\]]*\])?\}$/.exec(line)?.[1] ?? ''), text);
  }
  assert.match(
    shown.join('\n'),
    new RegExp(`^\\S+ INFO  Waiting for connections  c=NETWORK .*"port":${port}`, 'm'),
  );
  assert.match(shown.join('\n'), /^\S+ WARN {2}Access control is not enabled/m);
  t.diagnostic(`${lines.length} lines`);
});
