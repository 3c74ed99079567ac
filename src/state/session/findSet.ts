import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { compareNames } from '../objects/names.ts';
import type { SetObject } from '../objects/objects.ts';
import { setRef, type SetRef } from '../objects/refs.ts';
import { setKinds, setResources } from '../objects/setKinds.ts';
import type { NamedSet } from '../protocol.ts';
import type { Session } from './session.ts';

/**
 * Returns all sets in the visible namespaces, sorted by name.
 * @throws UserError if listing failed and no sets are known
 */
export function allSets(session: Session): readonly SetRef[] {
  const sets = session.store.sets(session.namespaces).map((set) => setRef(set, session.store));
  const failure = setResources.map((name) => session.failure(name)).find(Boolean);
  if (sets.length === 0 && failure) throw new UserError(failure);
  return sets.sort(
    (a, b) =>
      compareNames(a.namespace, b.namespace) || compareNames(a.name, b.name) || compareNames(b.kind, a.kind),
  );
}

/**
 * Returns the set that a manifest or row refers to. `defaultNamespace` applies to manifests without a namespace.
 * @throws UserError if the set isn't found, with the reason
 */
export function findSet(session: Session, wanted: NamedSet, defaultNamespace: string): SetObject {
  const { context } = session.target;
  const namespace = wanted.namespace ?? defaultNamespace;
  const set = session.store.setNamed(wanted.kind, namespace, wanted.name);
  if (set) return set;
  const shown = session.namespaces;
  if (shown && !shown.includes(namespace)) {
    throw new UserError({
      code: 'no-such-member',
      message: l10n.t("Namespace {0} isn't selected.", namespace),
      remedy: l10n.t('To add it, run Select Namespaces.'),
    });
  }
  const failure = session.failure(setKinds[wanted.kind].resource, namespace);
  if (failure) throw new UserError(failure);
  throw new UserError({
    code: 'no-such-member',
    message: l10n.t(
      '{0} {1} not found in namespace {2} of context {3}.',
      wanted.kind,
      wanted.name,
      namespace,
      context.name,
    ),
    remedy: l10n.t('Apply the manifest first (Kube Sets: Apply Manifest), or select another context.'),
  });
}
