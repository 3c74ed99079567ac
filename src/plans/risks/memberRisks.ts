import * as l10n from '@vscode/l10n';
import { kafkaVariables } from '../../systems/kafka.ts';
import { isVoter, listMismatchText, membershipOf, type Membership } from '../../systems/members.ts';
import { firstValue, type Server } from '../../systems/server.ts';
import type { Risk } from '../model/consequences.ts';
import type { AnySet } from '../model/item.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

/** Finds the StatefulSets whose system doesn't follow a new number of replicas. */
export function* memberRisks({ model, rollouts }: Outcome): Iterable<Risk> {
  for (const { set } of rollouts) {
    const before: AnySet | undefined = model.state.items.get(set.uid)?.raw;
    if (!before || set.kind !== 'StatefulSet' || set.isTerminating) continue;
    const [from, to] = [before.spec?.replicas ?? 1, set.raw.spec?.replicas ?? 1];
    const membership = to > 0 && to !== from && membershipOf(set.raw);
    const text = membership && scalingText(membership, from, to);
    if (!text) continue;
    const code = membership.type === 'separate' ? 'separate-servers' : 'members';
    yield { code, level: 'availability', message: `${set.name}: ${text}` };
  }
}

function scalingText(membership: Membership, from: number, to: number): string | undefined {
  const { server } = membership;
  switch (membership.type) {
    case 'separate':
      // A set that already has several pods probably has such a script.
      if (to < Math.max(from, 2) || (from > 1 && !membership.isCertain)) return undefined;
      return membership.isCertain
        ? l10n.t(
            "The pods will be {0} separate {1} servers that don't share their data. A Service can send clients to any of them.",
            to,
            server.facts.title,
          )
        : l10n.t(
            "Unless a script or file sets up replication, the pods will be {0} separate {1} servers that don't share their data.",
            to,
            server.facts.title,
          );
    case 'listed':
      return to === membership.count ? undefined : listMismatchText(membership, to);
    default:
      if (to < from) return removalText(server);
      return membership.joinsManually && from > 0
        ? l10n.t('New pods don\'t become members until you add them with "{0}".', addCommand(server))
        : undefined;
  }
}

/** Returns the command that adds a member to a replica set, a quorum of controllers or a Redis Cluster. */
function addCommand({ facts: { system } }: Server): string {
  if (system === 'mongodb') return 'rs.add()';
  return system === 'kafka' ? 'kafka-metadata-quorum add-controller' : 'redis-cli --cluster add-node';
}

function removalText(server: Server): string {
  const { system } = server.facts;
  const keeps = (command: string): string =>
    l10n.t('Removed pods keep their share of the data. First move it with "{0}".', command);
  if (system === 'cassandra') return keeps('nodetool decommission');
  if (system !== 'kafka' && system !== 'mongodb') return keeps('redis-cli --cluster reshard');
  const hasPartitions =
    system === 'kafka' && firstValue(server.env, kafkaVariables('process.roles')) !== 'controller';
  return [
    hasPartitions && keeps('kafka-reassign-partitions'),
    isVoter(server) &&
      l10n.t(
        'Removed pods count as failed members. First remove them with "{0}".',
        system === 'kafka' ? 'kafka-metadata-quorum remove-controller' : 'rs.remove()',
      ),
  ]
    .filter(Boolean)
    .join(' ');
}
