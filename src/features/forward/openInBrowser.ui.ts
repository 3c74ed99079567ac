import * as vscode from 'vscode';
import { ownAddress } from './copyForwardAddress.ui.ts';
import { selectedSingleForwards } from './stopForward.ui.ts';

/** *Open in Browser* opens a forward's local port. In a remote window, VS Code tunnels it. */
export async function openInBrowser(_: object, ...args: readonly unknown[]): Promise<void> {
  const [row] = selectedSingleForwards(args);
  if (row?.type !== 'forward' || !row.scheme) return;
  // Browsers block the addresses that stand for all interfaces.
  const address = ['0.0.0.0', '::'].includes(row.address) ? `localhost:${row.localPort}` : ownAddress(row);
  await vscode.env.openExternal(vscode.Uri.parse(`${row.scheme}://${address}`));
}
