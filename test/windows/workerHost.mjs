import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';
import { StreamMessageReader, StreamMessageWriter } from 'vscode-jsonrpc/node';

// Runs in Windows Node.js. Starts the worker thread like the extension does, and relays its messages to the
// test.

const [script, port] = process.argv.slice(2);
const thread = new Worker(script, { execArgv: [] });
const socket = connect(Number(port), '127.0.0.1');
const writer = new StreamMessageWriter(socket);
new StreamMessageReader(socket).listen((message) => thread.postMessage(message));
thread.on('message', (message) => writer.write(message));
thread.once('exit', (code) => process.exit(code));
socket.once('close', () => process.exit());
