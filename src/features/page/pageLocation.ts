import { memberLabel, secondPodId } from '../../state/members/member.ts';
import { clusterRef } from '../../state/objects/refs.ts';
import { isSetRow, type NodeMemberRow, type NodePodRow, type Row } from '../../views/rows/rows.ts';
import type { PageQuery } from './page.ts';

/** A page and its selected member. Without a subject, it is the map of all nodes. */
export type PageLocation = Pick<PageQuery, 'subject' | 'selected'>;

/** Returns the page that shows a row. A pod whose set is unknown is shown on the page of its node. */
export function toPageLocation(row: Row): PageLocation | undefined {
  if (isSetRow(row)) return { subject: row.set };
  switch (row.type) {
    case 'ordinal':
      return { subject: row.set, selected: row.name };
    case 'nodeMember':
      return { subject: row.set, selected: lineOnNode(row, row.node) };
    case 'nodePod': {
      const { set, member, pod } = row;
      if (set)
        return {
          subject: set,
          selected: member.type === 'node' ? lineOnNode(row, member.node) : memberLabel(member),
        };
      const subject = { kind: 'Node', ...clusterRef(pod.ref), name: pod.node ?? '' } as const;
      return { subject, selected: `${pod.ref.namespace}/${pod.ref.name}` };
    }
    case 'node':
      return { subject: { kind: 'Node', ...clusterRef(row), name: row.name } };
    default:
      return undefined;
  }
}

function lineOnNode({ pod, second }: NodeMemberRow | NodePodRow, node: string): string {
  return pod && second ? secondPodId(node, pod.ref.name) : node;
}
