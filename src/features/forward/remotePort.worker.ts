import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { PortFacts } from '../../state/objects/objects.ts';

/**
 * Resolves a pod's port to a number. A port name is looked up among the containers' TCP ports.
 * @throws UserError (`no-such-member`) with the available ports
 */
export function resolvePort(remotePort: number | string, pod: string, ports: readonly PortFacts[]): number {
  if (typeof remotePort === 'number') return remotePort;
  const tcp = ports.filter((port) => port.protocol === 'TCP');
  const found = tcp.find((port) => port.name === remotePort);
  if (found) return found.port;
  const known = tcp.map((port) => (port.name === undefined ? `${port.port}` : `${port.name} (${port.port})`));
  throw new UserError({
    code: 'no-such-member',
    message: l10n.t('{0} has no port named {1}', pod, remotePort),
    remedy:
      known.length === 0
        ? l10n.t("Its containers don't list any ports. Use a port number.")
        : l10n.t('Available ports: {0}.', known.join(', ')),
  });
}
