import * as l10n from '@vscode/l10n';
import { namesText } from '../plans/model/changeText.ts';
import type { Step } from '../plans/steps/table.worker.ts';
import type { Operation } from './operation.ts';

/** Writes beyond the kubectl equivalent of an operation. The dialog names them in its title and button. */
export interface Extra {
  readonly type: keyof typeof texts;
  /** The names of the objects of its steps. */
  readonly names: readonly string[];
}

/** The words that each extra adds to the question, and the label of the button with it. */
const texts = {
  retainVolumes: (_names, action) => [l10n.t('retain the volumes'), l10n.t('Retain and {0}', action)],
  takeOverFields: (names, action) => [
    l10n.t('take over fields of {0}', names),
    l10n.t('Take Over and {0}', action),
  ],
  detachClaims: (names, action) => [
    l10n.t('detach the claims of {0}', names),
    l10n.t('Detach Claims and {0}', action),
  ],
  createNamespaces: (names, action) => [
    l10n.t('create namespace {0}', names),
    l10n.t('{0} and Create Namespace', action),
  ],
  recreateSets: (names, action) => [
    l10n.t('re-create StatefulSet {0}', names),
    l10n.t('{0} and Re-create {1}', action, names),
  ],
  restorePolicy: (_names, action) => [
    l10n.t('restore its retention policy'),
    l10n.t('{0} and Restore Policy', action),
  ],
  deleteClaims: (names, action) => [l10n.t('delete {0}', names), l10n.t('{0} and Delete Claims', action)],
  replacePods: (names, action) => [
    l10n.t('replace {0}', names),
    l10n.t('{0} and Replace {1}', action, names),
  ],
} satisfies Record<string, (names: string, action: string) => [string, string]>;

const MAX_NAMES = 3;

export function extrasOf(operation: Operation, steps: readonly Step[]): readonly Extra[] {
  return [...Map.groupBy(steps, (step) => extraType(operation, step))].flatMap(([type, group]) =>
    type ? { type, names: group.map(({ object }) => object.name).sort() } : [],
  );
}

/** Returns undefined for a step that the user has asked for. */
function extraType(operation: Operation, step: Step): Extra['type'] | undefined {
  const unless = (...types: readonly Operation['type'][]) => !types.includes(operation.type) || undefined;
  const { kind, name } = step.object;
  switch (step.type) {
    case 'deletePod':
    case 'replacePod':
      return unless('deletePods', 'unblock', 'drill', 'replaceVolume') && 'replacePods';
    case 'deleteClaim':
      return unless('replaceVolume') && 'deleteClaims';
    case 'recreateSet':
      return unless('resume') && 'recreateSets';
    case 'retainClaims':
      return 'detachClaims';
    case 'patch':
      if (kind === 'PersistentVolume') return 'retainVolumes';
      return operation.type === 'discard' ? 'restorePolicy' : undefined;
    case 'apply':
      if (kind === 'Namespace' && operation.type === 'apply' && operation.addedNamespaces?.includes(name))
        return 'createNamespaces';
      return step.force ? 'takeOverFields' : undefined;
    default:
      return undefined;
  }
}

/** Returns a question such as `Apply 1 object to prod, and replace db-0?` */
export function questionWith(extras: readonly Extra[], question: string): string {
  return extras.reduce((text, { type, names }) => {
    const [words] = texts[type](namesText(names, MAX_NAMES), '');
    return l10n.t('{0}, and {1}?', text.replace(/\?$/, ''), words);
  }, question);
}

/** Returns a label such as `Apply and Replace db-0`. */
export function actionWith(extras: readonly Extra[], action: string): string {
  return extras.reduce(
    (label, { type, names }) => texts[type](namesText(names, MAX_NAMES), label)[1],
    action,
  );
}
