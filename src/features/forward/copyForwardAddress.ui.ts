import * as vscode from 'vscode';
import { reachableAddress, singleForwardsOf } from './stopForward.ui.ts';

export async function copyForwardAddress(_: object, ...args: readonly unknown[]): Promise<void> {
  const forwards = singleForwardsOf(args);
  if (forwards.length === 0) return;
  const addresses = await Promise.all(
    forwards.map(({ address, localPort }) => reachableAddress(address, localPort)),
  );
  await vscode.env.clipboard.writeText(addresses.join('\n'));
}
