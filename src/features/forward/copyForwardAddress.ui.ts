import * as vscode from 'vscode';
import { singleForwardsOf } from './stopForward.ui.ts';

export async function copyForwardAddress(_: object, ...args: readonly unknown[]): Promise<void> {
  const forwards = singleForwardsOf(args);
  if (forwards.length === 0) return;
  const addresses = await Promise.all(
    forwards.map(({ address, localPort }) => reachableAddress(address, localPort)),
  );
  await vscode.env.clipboard.writeText(addresses.join('\n'));
}

/**
 * Returns the address at which programs on the user's computer can reach a forward.
 * In a remote window, VS Code creates a tunnel with a different port or URL. The user can close the tunnel, so don't cache the result.
 */
export async function reachableAddress(host: string, port: number): Promise<string> {
  const shown =
    host === '127.0.0.1' || host === '::1' ? 'localhost' : host.includes(':') ? `[${host}]` : host;
  if (vscode.env.remoteName === undefined) return `${shown}:${port}`;
  const uri = await vscode.env.asExternalUri(vscode.Uri.parse(`http://localhost:${port}`));
  if (!/^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/.test(uri.authority)) return uri.toString(true);
  // An address without a path is a tunnel that works for any protocol.
  // An address with a path is an HTTP proxy, which means that VS Code runs in a browser on this computer.
  // In that case, use the forward's own port.
  return uri.path === '' || uri.path === '/' ? uri.authority : `${shown}:${port}`;
}
