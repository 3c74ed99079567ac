import * as vscode from 'vscode';
import { askText, pick } from '../../host/quickInput.ts';
import type { PortFacts } from '../../state/objects/objects.ts';

/** The ports of a port forward. If the local port is in use, the next free one is used. */
export interface Ports {
  readonly remotePort: number | string;
  readonly localPort: number;
}

/** Returns the only TCP port, or asks for one. The port `advertised` to local clients comes first. */
export async function askPorts(
  declared: readonly PortFacts[],
  title: string,
  advertised?: number,
): Promise<Ports> {
  const tcp = declared.filter(({ protocol, port }) => protocol === 'TCP' && port !== advertised);
  const item = (port: number, description: string) => ({ label: String(port), description, port });
  const items = [
    ...(advertised === undefined ? [] : [item(advertised, vscode.l10n.t('for clients on this computer'))]),
    ...tcp.map(({ port, name, container }) => item(port, [name, container].filter(Boolean).join(' · '))),
  ];
  const [only, ...others] = items;
  if (only && others.length === 0) return portsFor(only.port, declared);
  if (only) {
    const other = { label: vscode.l10n.t('Other port…'), port: undefined };
    const placeHolder = vscode.l10n.t('Select a port');
    const { port } = await pick([...items, other], { title, placeHolder });
    if (port !== undefined) return portsFor(port, declared);
  }
  return typePorts(title);
}

/** Returns the remote port and a default for the local port. */
export function portsFor(remotePort: number | string, declared: readonly PortFacts[]): Ports {
  const number =
    typeof remotePort === 'number' ? remotePort : declared.find(({ name }) => name === remotePort)?.port;
  // Ports below 1024 require privileges on most machines.
  return { remotePort, localPort: number === undefined ? 0 : number < 1024 ? number + 8000 : number };
}

/** Asks for the ports in the notation of `kubectl port-forward`. */
export async function typePorts(title: string, current?: Ports): Promise<Ports> {
  const text = await askText({
    title,
    prompt: vscode.l10n.t("Enter the pod's port, such as 80. To also set the local port, enter 8080:80."),
    ...(current ? { value: `${current.localPort}:${current.remotePort}` } : {}),
    validate: (value) =>
      parsePorts(value) ? undefined : vscode.l10n.t('Enter numbers from 1 to 65535, such as 80 or 8080:80.'),
  });
  return parsePorts(text) as Ports;
}

function parsePorts(text: string): Ports | undefined {
  const match = /^\s*(?:(\d{1,5}):)?(\d{1,5})\s*$/.exec(text);
  if (!match) return undefined;
  const ports = match.slice(1).filter(Boolean).map(Number);
  if (ports.some((port) => port < 1 || port > 65_535)) return undefined;
  const [first = 0, second] = ports;
  return second === undefined ? portsFor(first, []) : { remotePort: second, localPort: first };
}
