import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { notify, withStatus } from '../../host/notify.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import type { ApplyOutcome } from '../../plans/model/applyOutcome.ts';
import { shortName } from '../../state/objects/refs.ts';
import { findTarget, sourcesText, type TargetDeps } from '../../targets/findTarget.ui.ts';
import type { Target } from '../../targets/target.ui.ts';
import type { DiffDocuments, Difference } from './diffDocuments.ui.ts';
import { type OpenManifest, openManifests } from './manifestDocument.ui.ts';
import { applyRequests, type Comparison, type ManifestDiff } from './protocol.ts';

export interface DiffDeps {
  readonly worker: WorkerClient;
  readonly differences: DiffDocuments;
  /** Shows the server's errors in the document, unless it was edited after the request. */
  showServerFindings(
    open: Required<Pick<OpenManifest, 'document' | 'manifest'>>,
    outcomes: readonly ApplyOutcome[],
  ): void;
}

/** Shows the server's errors in the manifests. `outcomes` has one entry per object, in order. */
export function showFindings(
  deps: DiffDeps,
  manifests: readonly OpenManifest[],
  outcomes: readonly ApplyOutcome[],
): void {
  let at = 0;
  for (const manifest of manifests) {
    const own = outcomes.slice(at, (at += manifest.objects.length));
    const { document } = manifest;
    if (document) deps.showServerFindings({ ...manifest, document }, own);
  }
}

/** *Diff Manifest with Cluster* shows the objects before and after the plan of *Apply Manifest*. */
export async function diffManifest(deps: DiffDeps & TargetDeps, ...args: readonly unknown[]): Promise<void> {
  const title = vscode.l10n.t('Diff Manifest with Cluster');
  const target = await findTarget(deps, args, { title, changes: false });
  const manifests = await openManifests(target, deps.worker);
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const { comparisons, refusal, remarks } = await showDiff(deps, target, objects);
  showFindings(
    deps,
    manifests,
    comparisons.map(({ outcome }) => outcome),
  );
  // Report failures after the other objects are shown.
  if (refusal) throw new UserError(refusal);
  if (remarks.length > 0) void notify('information', remarks.join(' '));
  else if (!comparisons.some(differs)) void notify('information', unchangedText(target));
}

export function unchangedText(target: Target): string {
  const [sources, context] = [sourcesText(target), shortName(target.where)];
  return sources === undefined
    ? vscode.l10n.t('Applying would change nothing in {0}.', context)
    : vscode.l10n.t('Applying {0} would change nothing in {1}.', sources, context);
}

/** Opens the objects that would change, if there are any. */
export async function showDiff(
  { worker, differences }: DiffDeps,
  target: Target,
  objects: readonly ManifestObject[],
): Promise<ManifestDiff> {
  const { where } = target;
  const diff = await withStatus(vscode.l10n.t('Comparing with {0}…', shortName(where)), () =>
    worker.request(applyRequests.diff, { objects, where }),
  );
  const changed = objects.flatMap((object, i) => {
    const comparison = diff.comparisons[i];
    return comparison && differs(comparison) ? [{ object, comparison }] : [];
  });
  if (changed.length > 0) await differences.show(diffTitle(target, changed), changed, target);
  return diff;
}

function differs({ live, after }: Comparison): boolean {
  return after !== undefined && after !== live;
}

/** The tab can outlast the selection of its context, so it names the context. */
function diffTitle(target: Target, changed: readonly Difference[]): string {
  const only = changed.length === 1 ? changed[0]?.object.name : undefined;
  const what = sourcesText(target) ?? only ?? vscode.l10n.t('{0} objects', changed.length);
  return vscode.l10n.t('{0} (live) ↔ {1} (after apply)', shortName(target.where), what);
}
