import * as vscode from 'vscode';
import { pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { expandGroups, selectedSingleForwards } from './stopForward.ui.ts';

interface Listening {
  readonly address: string;
  readonly localPort: number;
}

export async function copyForwardAddress(
  { worker }: { worker: WorkerClient },
  ...args: readonly unknown[]
): Promise<void> {
  const forwards = selectedSingleForwards(await expandGroups(worker, args));
  if (forwards.length === 0) return;
  const addresses = await chooseAddresses(forwards, { allowsUrls: true });
  await vscode.env.clipboard.writeText(addresses.join('\n'));
}

/** Returns `host:port` for programs on the extension's machine, such as a remote window's terminals. */
export function ownAddress({ address, localPort }: Listening): string {
  if (address === '127.0.0.1' || address === '::1') return `localhost:${localPort}`;
  return `${address.includes(':') ? `[${address}]` : address}:${localPort}`;
}

/**
 * Returns an address for each forward. In a remote window, asks where the client runs if that makes a
 * difference. With `allowsUrls`, an address can be a URL that works only in a browser.
 * @throws `cancelled`
 */
export async function chooseAddresses(
  forwards: readonly Listening[],
  { allowsUrls }: { readonly allowsUrls: boolean },
): Promise<readonly string[]> {
  const own = forwards.map(ownAddress);
  if (vscode.env.remoteName === undefined) return own;
  const tunneled = await Promise.all(forwards.map(tunnelAddress));
  if (tunneled.join() === own.join()) return own;
  const choice = (label: string, addresses: readonly string[]) => ({
    label,
    description: addresses.join(', '),
    addresses,
  });
  const choices = [choice(vscode.l10n.t("On the remote machine, such as in this window's terminal"), own)];
  if (!tunneled.some((address) => address.includes('/')))
    choices.unshift(choice(vscode.l10n.t('On this computer'), tunneled));
  else if (allowsUrls) choices.unshift(choice(vscode.l10n.t('In a browser'), tunneled));
  return (await pick(choices, { placeHolder: vscode.l10n.t('Where does the client run?') })).addresses;
}

/**
 * Returns the address at which programs on the user's computer can reach a forward of a remote window.
 * VS Code creates a tunnel, which may have a different port or a URL. The user can close the tunnel, so don't
 * cache the result.
 */
async function tunnelAddress(forward: Listening): Promise<string> {
  const uri = await vscode.env.asExternalUri(vscode.Uri.parse(`http://localhost:${forward.localPort}`));
  const loopback = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::(\d+))?$/.exec(uri.authority);
  if (!loopback) return uri.toString(true);
  // An address without a path is a tunnel that works for any protocol.
  // An address with a path is an HTTP proxy, which means that VS Code runs in a browser on this computer.
  // In that case, use the forward's own port.
  return uri.path === '' || uri.path === '/' ? `localhost:${loopback[1] ?? 80}` : ownAddress(forward);
}
