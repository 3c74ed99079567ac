import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { after, describe, it } from 'mocha';
import * as vscode from 'vscode';
import type { ForwardRow } from '../../../src/views/rows/rows.ts';
import { target } from './target.ts';

/** Sends data to a local port, and returns as many bytes of the response, or fewer if the connection ends. */
async function exchange(port: number, data: Buffer): Promise<Buffer> {
  const socket = connect(port, '127.0.0.1');
  socket.write(data);
  let received = Buffer.alloc(0);
  for await (const chunk of socket) {
    received = Buffer.concat([received, chunk as Buffer]);
    if (received.length >= data.length) break;
  }
  return received;
}

describe(`the package in ${process.versions['electron'] ? 'Electron' : 'Node.js'}`, () => {
  after(() => vscode.commands.executeCommand('kubesets.stopAllForwards'));

  it('connects over TLS, and passes data through a port forward', async () => {
    const forward = await vscode.commands.executeCommand<ForwardRow | undefined>('kubesets.portForward', {
      manifest: target,
    });
    assert.ok(forward?.localPort, "The port forward didn't start.");
    const data = randomBytes(1024 * 1024);
    const received = await exchange(forward.localPort, data);
    assert.equal(received.length, data.length);
    assert.ok(received.equals(data), 'The data has changed.');
  }).timeout(120_000);
});
