import * as l10n from '@vscode/l10n';
import { type Manager, managerText } from '../../state/objects/managers.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import type { ObjectRef } from '../model/refs.ts';
import { defineRisk, type Names, type Objects, sentences, type Wording } from './riskType.ts';

/** The state of a resource whose operator may not react. `mark` is a field, label or annotation. */
export type OperatorState =
  { readonly type: 'gone' | 'terminating' | 'unknown' } | { readonly type: 'paused'; readonly mark: string };

/** The rule "ownership", or a case of the rule "policy". */
export interface KnownRule {
  readonly rule: 'ownership' | 'whenDeleted' | 'whenScaled' | 'uncheckedAutoscaler' | 'scaleDown';
  /** The resource or manager that can act, such as `Database shop`. */
  readonly actor?: string;
  /** The name of the set that has the policy. */
  readonly set?: string;
}

export interface ClaimValues {
  readonly objects: readonly ObjectRef[];
  readonly areVolumesRetained: boolean;
  readonly canRetain?: boolean;
  /** False if some claims or volumes are unknown, so that they can't be retained. */
  readonly areVolumesKnown: boolean;
}

export interface Managed {
  /** `kubectl` stands for its server-side apply, which conflicts with a change just as Helm's does. */
  readonly manager: Manager | { readonly type: 'kubectl' };
  readonly action: 'delete' | 'recreate' | 'update' | 'replacePods';
}

interface ManagedValues extends Managed {
  readonly state?: OperatorState | undefined;
  /** True if Helm could do this rollback instead. */
  readonly isHelmRollback?: boolean;
}

export const managerRiskTypes = {
  'claims-at-risk': defineRisk<ClaimValues & KnownRule>({
    meaning:
      '[Somebody else](plan-reference.md#claims-at-risk) may delete volume claims because of the change',
    level: 'data',
    losesData: ({ areVolumesRetained }) => !areVolumesRetained,
    headline: ({ areVolumesRetained }) =>
      areVolumesRetained ? l10n.t('Volume claims may be deleted.') : l10n.t('Volume data may be lost.'),
    message: (risk) =>
      sentences(
        ruleText(risk),
        risk.objects.length > 0 &&
          l10n.t('These volume claims may be deleted: {0}.', objectsText(risk.objects)),
        volumesText(risk),
      ),
    outcome: ({ areVolumesRetained }) => (areVolumesRetained ? { kind: 'warning' } : {}),
  }),
  'unknown-controller': defineRisk<ClaimValues & { actors: Names; isDangerous: boolean }>({
    meaning: 'The controller of a custom resource or finalizer reacts in an unknown way',
    level: ({ isDangerous }) => (isDangerous ? 'data' : 'other'),
    losesData: ({ isDangerous, areVolumesRetained }) => isDangerous && !areVolumesRetained,
    headline: ({ actors, isDangerous }) => (isDangerous ? unknownText(actors) : undefined),
    message: (risk) => sentences(unknownText(risk.actors), unknownEffectText(risk)),
    outcome: (risk) =>
      risk.isDangerous ? { kind: 'warning', reason: unknownEffectText(risk) } : { kind: 'unchecked' },
  }),
  managed: defineRisk<ManagedValues & Partial<Objects>>({
    meaning: 'A [manager](plans.md#managers) may undo the change, or fail because of it',
    level: ({ manager, action }) =>
      action === 'replacePods' && manager.type !== 'operator' ? 'detail' : 'other',
    losesData: false,
    message: (risk) => sentences(managedText(risk), helmAdvice(risk)),
    outcome: managedOutcome,
  }),
};

function ruleText({ rule, actor = '', set = '' }: KnownRule): string {
  return {
    ownership: l10n.t('The controller of {0} may delete the objects that belong to it.', actor),
    whenDeleted: l10n.t('{0} may delete and re-create {1}, which has whenDeleted: Delete.', actor, set),
    whenScaled: l10n.t('{0} may scale {1} down, which has whenScaled: Delete.', actor, set),
    uncheckedAutoscaler: l10n.t(
      "Couldn't check whether an autoscaler scales {0} down, which has whenScaled: Delete.",
      set,
    ),
    scaleDown: l10n.t('{0} has whenScaled: Delete and a stalled scale-down, which may now continue.', set),
  }[rule];
}

function unknownText(actors: Names): string {
  return actors.length === 1
    ? l10n.t("Kube Sets can't predict what the controller of {0} does.", namesText(actors))
    : l10n.t("Kube Sets can't predict what the controllers of {0} do.", namesText(actors, 2));
}

function unknownEffectText(risk: ClaimValues): string {
  if (risk.objects.length === 0) return '';
  return sentences(
    l10n.t('The effect on these volume claims is unknown: {0}.', objectsText(risk.objects)),
    volumesText(risk),
  );
}

function volumesText({ areVolumesRetained, areVolumesKnown }: ClaimValues): string | undefined {
  if (areVolumesRetained) return l10n.t('Their data stays in PersistentVolumes (reclaim policy Retain).');
  return areVolumesKnown ? undefined : l10n.t("Can't check or retain all volumes.");
}

export function managerName(manager: Managed['manager']): string {
  return manager.type === 'kubectl' ? 'kubectl apply --server-side' : managerText(manager);
}

function helmAdvice({ isHelmRollback }: ManagedValues): string | undefined {
  return isHelmRollback
    ? l10n.t('To roll back the whole release instead, use helm history and helm rollback.')
    : undefined;
}

function managedOutcome(risk: ManagedValues): Wording {
  const { manager, action, state } = risk;
  const name = managerName(manager);
  if (action === 'replacePods' && manager.type !== 'operator') return {};
  const isPlain = !state && manager.type !== 'operator' && action !== 'recreate';
  return {
    kind: 'managed',
    names: [name],
    reason: isPlain ? sentences(l10n.t('{0} may undo this.', name), helmAdvice(risk)) : undefined,
  };
}

function managedText({ manager, action, state }: ManagedValues): string {
  const name = managerName(manager);
  if (action === 'replacePods')
    return sentences(
      l10n.t('Managed by {0}.', name),
      manager.type === 'operator' && l10n.t('Its operator may replace pods at the same time.'),
    );
  if (state?.type === 'gone') return l10n.t('Managed by {0}, which no longer exists.', name);
  if (state?.type === 'terminating') return l10n.t('Managed by {0}, which is being deleted.', name);
  if (state?.type === 'paused')
    return l10n.t(
      'Managed by {0}. Its operator is paused ({1}), and may undo this change later.',
      name,
      state.mark,
    );
  if (manager.type === 'operator') return l10n.t('Managed by {0}. Its operator may undo this change.', name);
  if (action === 'delete') return l10n.t('Managed by {0}. Redeploying it may undo this deletion.', name);
  if (action === 'recreate')
    return l10n.t(
      'Managed by {0}. Redeploying it may fail or undo this change, unless its source has it, too.',
      name,
    );
  return l10n.t('Managed by {0}. Redeploying it may undo this change or need --force-conflicts.', name);
}
