import * as l10n from '@vscode/l10n';
import { dump } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import type { RawObject } from '../../kube/api/list.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { explainChange } from '../plan/explainChange.worker.ts';
import { ownedBy, patchSet, readSet, type ConfirmedSet } from '../plan/sets.worker.ts';
import type { Revision } from './protocol.ts';

interface RawRevision extends RawObject {
  readonly revision: number;
  /** The patch that restores the revision. It replaces the whole pod template. */
  readonly data: { readonly spec: { readonly template: Template } };
}

interface Template {
  readonly spec?: { readonly containers?: readonly { readonly image?: string }[] };
}

/** Lists a set's revisions, newest first. The newest revision is the current one. */
export async function listRevisions(
  client: Api,
  set: SetRef,
  signal?: AbortSignal,
): Promise<readonly Revision[]> {
  const [revisions, pods] = await Promise.all([
    ownedBy(client, set, 'apis/apps/v1', 'controllerrevisions', signal),
    ownedBy(client, set, 'api/v1', 'pods', signal),
  ]);
  return (revisions as readonly RawRevision[])
    .toSorted((a, b) => b.revision - a.revision)
    .map(({ metadata, revision, data }, i, sorted) => {
      const before = sorted[i + 1]?.data;
      const name = metadata?.name ?? '';
      // StatefulSet pods are labeled with the revision's full name. DaemonSet pods are labeled with only the hash.
      const labels = [name, name.slice(set.name.length + 1)];
      const { $patch: _, ...template } = data.spec.template as Template & { readonly $patch?: string };
      return {
        name,
        number: revision,
        created: Date.parse(String(metadata?.['creationTimestamp'])),
        images: (template.spec?.containers ?? []).flatMap(({ image }) => image ?? []),
        changes: before ? explainChange({ ...before }, { ...data }) : [],
        pods: pods.filter((pod) => labels.includes(revisionOf(pod))).map((pod) => pod.metadata?.name ?? ''),
        template: dump(template, { lineWidth: -1, noRefs: true }),
      };
    });
}

/**
 * Rolls a set back from one revision to another, as `kubectl rollout undo` does.
 * @throws UserError (`conflict`) if `from` isn't the current revision, or if the set was replaced
 */
export async function rollBack(
  client: Api,
  set: ConfirmedSet,
  { from, to }: { readonly from: string; readonly to: string },
  signal?: AbortSignal,
): Promise<void> {
  await readSet(client, set, signal);
  const revisions = await ownedBy(client, set, 'apis/apps/v1', 'controllerrevisions', signal);
  const revision = revisions.find(({ metadata }) => metadata?.name === to) as RawRevision | undefined;
  if (!revision) {
    throw new UserError({
      code: 'not-found',
      message: l10n.t('Revision {0} no longer exists.', to),
      remedy: l10n.t('Old revisions are deleted. To keep more, increase revisionHistoryLimit.'),
    });
  }
  const [current] = (revisions as readonly RawRevision[]).toSorted((a, b) => b.revision - a.revision);
  if (current?.metadata?.name !== from) {
    throw new UserError({
      code: 'conflict',
      message: l10n.t('{0} was changed in the meantime. Nothing was rolled back.', set.name),
      remedy: l10n.t('Compare the revisions again.'),
    });
  }
  await patchSet(client, set, revision.data, 'application/strategic-merge-patch+json', signal);
}

function revisionOf(pod: RawObject): string {
  const labels = (pod.metadata?.['labels'] ?? {}) as Readonly<Record<string, string>>;
  return labels['controller-revision-hash'] ?? '';
}
