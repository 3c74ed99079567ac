// The other end of ../bridge.ts. Runs the functions that the driver sends.
const { connect } = require('node:net');
const { runInThisContext } = require('node:vm');
const vscode = require('vscode');
const { createMessageConnection } = require('vscode-jsonrpc/node');

exports.activate = () => {
  const socket = connect(process.env.KUBESETS_BRIDGE);
  const connection = createMessageConnection(socket, socket);
  connection.onRequest('run', async ({ source, args }) => {
    // VS Code answers in order, so afterwards, all earlier keystrokes and clicks have arrived here.
    await vscode.commands.executeCommand('noop');
    return { result: await runInThisContext(`(${source})`)(vscode, ...args) };
  });
  connection.listen();
};
