import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { objectLabel } from '../plan/changeText.ts';
import type { AffectedPods } from '../plan/protocol.ts';
import type { OpenManifest } from './manifestDocument.ui.ts';
import type { ApplyOutcome } from './protocol.ts';

export interface FindingsDeps {
  /** Shows the server's errors in the document, unless it was edited after the request. */
  showServerFindings(open: Required<Omit<OpenManifest, 'folder'>>, outcomes: readonly ApplyOutcome[]): void;
}

/** Shows the server's errors in the manifests. `outcomes` has one entry per object, in the order of the manifests. */
export function showFindings(
  deps: FindingsDeps,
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

/** Throws a UserError for the first object that the server rejected. Pass `conflict` to include conflicts with other tools. */
export function throwIfFailed(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
  also?: 'conflict',
): void {
  const failed = objects.flatMap((object, i) => {
    const outcome = outcomes[i];
    return outcome && (outcome.is === 'failed' || (outcome.is === 'conflict' && also))
      ? [{ object, error: outcome.error }]
      : [];
  });
  const [first, ...rest] = failed;
  if (!first) return;
  const more = rest.length > 0 ? l10n.t(' ({0} more in the Problems view.)', rest.length) : '';
  throw new UserError({
    ...first.error,
    message: `${objectLabel(first.object)}: ${first.error.message}${more}`,
  });
}

/** The server treats *Scale* as another field manager, because it uses a subresource. */
export function isScaleConflict({ message }: { readonly message: string }): boolean {
  return message.includes('"kube-sets" with subresource "scale"');
}

/** Lists each object with conflicts, followed by the fields that other tools manage. */
export function conflictLines(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
): readonly string[] {
  return objects.flatMap((object, i) => {
    const outcome = outcomes[i];
    return outcome?.is === 'conflict'
      ? [
          objectLabel(object),
          ...outcome.causes.map(
            (cause) =>
              `  ${cause.field}: ${isScaleConflict(cause) ? l10n.t('changed with Scale') : cause.message}`,
          ),
        ]
      : [];
  });
}

/** Returns the pods that applying deletes or may re-create. `outcomes` has the result of the dry run for each object. */
export function affectedPods(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
  defaultNamespace: string,
): readonly AffectedPods[] {
  return objects.flatMap(({ kind, name, namespace = defaultNamespace }, i) => {
    const outcome = outcomes[i];
    if ((kind !== 'StatefulSet' && kind !== 'DaemonSet') || outcome?.is !== 'configured') return [];
    const set = { kind, namespace, name } as const;
    return (outcome.changes ?? []).flatMap((change) => {
      if (change.is === 'replicas')
        return change.removed.map(({ lowest, highest }) => ({ ...set, lowest, highest }));
      // A lower partition or another strategy can resume a rollout.
      return change.is === 'rollout' || change.path.startsWith('spec.updateStrategy') ? [set] : [];
    });
  });
}
