import * as l10n from '@vscode/l10n';
import { ifForbidden } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import { shortened } from '../../base/shortened.ts';
import { listAll } from '../../kube/api/list.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject } from '../../kube/api/typedClients.ts';
import type { RawObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { unlistedRevisions } from '../../operations/rollout/planRollout.worker.ts';
import { revisionChanges } from '../../operations/rollout/revisionChanges.worker.ts';
import { revisionParts } from '../../operations/rollout/revisionText.ts';
import { createItem, type SetItem, types } from '../../plans/model/item.ts';
import { findRevisions, type Revision } from '../../plans/simulation/revisions.ts';
import { selectorText } from '../../state/evidence/reads.ts';
import { literalCredentials } from '../../state/objects/credentials.ts';
import type { SetObject, TemplateWrite } from '../../state/objects/objects.ts';
import { lastWrite } from '../../state/objects/trim.ts';

/** The texts about a revision. They have no credentials that plans would hide. */
export interface RevisionText extends Pick<Revision, 'number' | 'at'> {
  readonly lines: readonly string[];
}

export interface SetChanges {
  /** The newest first. */
  readonly revisions: readonly RevisionText[];
  readonly write: TemplateWrite | undefined;
  /** Why there are no revisions. */
  readonly denial?: string;
}

const MAX_FIELDS = 8;

/** Reads the revisions of a set, and who has last written its spec. @throws UserError */
export async function readRevisions(
  client: Client,
  { kind, meta }: SetObject,
  signal: AbortSignal,
): Promise<SetChanges> {
  const type = types[kind];
  const raw = await getObject(client, apiPath(type.apiVersion, type.resource, meta), signal);
  if (raw?.metadata?.uid !== meta.uid) return { revisions: [], write: undefined };
  const set = createItem(type, raw) as SetItem;
  const write = lastWrite(raw.metadata, 'spec');
  const list = await listAll({
    client,
    path: apiPath('apps/v1', types.Revision.resource, { namespace: meta.namespace }),
    query: { labelSelector: selectorText(set.raw.spec?.selector?.matchLabels as Record<string, string>) },
    trim: (item) => createItem(types.Revision, item as RawObject),
    signal,
  }).catch(ifForbidden(undefined));
  if (!list) return { revisions: [], write, denial: unlistedRevisions(set) };
  return { revisions: describeRevisions(findRevisions(set, list.objects), kind), write };
}

/** Describes revisions, which come the newest first. */
export function describeRevisions(all: readonly Revision[], kind: string): readonly RevisionText[] {
  const credentials = all.flatMap(({ template }) => literalCredentials(template.spec));
  return all.map((revision, i) => {
    const { number, at, changeCause = '' } = revision;
    const earlier = all[i + 1];
    // A revision inherits the annotations of its set, so an old cause stays until somebody replaces it.
    const isOwnCause = earlier ? changeCause !== (earlier.changeCause ?? '') : number === 1;
    const cause = isOwnCause ? maskCredentials(changeCause, credentials) : '';
    const lines = [...changeLines(revision, earlier, kind), cause && l10n.t('Change cause: {0}', cause)];
    return { number, at, lines: lines.filter(Boolean).map((line) => shortened(line)) };
  });
}

function changeLines({ number, template }: Revision, earlier: Revision | undefined, kind: string) {
  if (!earlier) {
    const images = (template.spec?.containers ?? []).map(({ name, image }) => `${name}: image ${image}`);
    return [number === 1 ? '' : l10n.t('The oldest revision that is kept:'), ...images];
  }
  const changes = revisionChanges(earlier.template, template, kind);
  // A rollback gives a revision a new number, so that its first place in the history is lost.
  const base = earlier.number === number - 1 ? '' : l10n.t('Compared with revision {0}:', earlier.number);
  return [base, ...revisionParts(changes, MAX_FIELDS)];
}
