import * as vscode from 'vscode';
import { toErrorData, UserError } from '../../base/errors.ts';
import { showError } from '../../host/errors.ts';
import { notify, withProgress, withStatus } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import { askText, pick } from '../../host/quickInput.ts';
import { listNames } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { Permission } from '../../kube/api/types.ts';
import { parseQuantity } from '../../manifests/schema/formats/quantity.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import {
  checkClaims,
  confirmChange,
  confirmName,
  type Change,
  type ClaimCheck,
  type ConfirmDeps,
} from '../plan/confirm.ui.ts';
import type { KubectlCommand } from '../plan/kubectl.ui.ts';
import { setPermission } from '../plan/protocol.ts';
import { type GrowPlan, type VolumeTemplate, volumeRequests } from './protocol.ts';
import type { Replacement, Replacements } from './replacements.ui.ts';

export interface ReplaceDeps extends ConfirmDeps {
  readonly replacements: Replacements;
  readonly log: vscode.LogOutputChannel;
}

/**
 * *Grow Volumes*: grows the existing claims of a StatefulSet, then re-creates the set with the new size. Its pods keep running.
 * After an interruption, the user can run the command again to continue.
 */
export async function growVolumes(deps: ReplaceDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Grow Volumes'), 'StatefulSet');
  const template = await pickTemplate(deps, set);
  const text = await askText({
    title: vscode.l10n.t('Grow Volumes of {0}', set.name),
    prompt: vscode.l10n.t('New size of each volume. Currently: {0}', template.size),
    value: template.size,
    problemOf: (value) => sizeProblem(value.trim(), template.size),
  });
  const size = text.trim();
  const wanted = { set, template: template.name, size };
  const plan = await worker.request(volumeRequests.planGrow, wanted);
  if (plan.claims.length === 0 && !plan.replaces) {
    void notify('information', vscode.l10n.t('The volumes of {0} are already {1}.', set.name, size));
    return;
  }
  const claims = await checkClaims(deps, set, [set]);
  await confirmChange(deps, {
    ...question(set, { template, size, plan }, claims),
    claims,
    action: vscode.l10n.t('Grow'),
    kubectl: growCommands(set, { template, size, plan }),
    run: (dryRun) => (dryRun ? tryGrowth(deps, wanted) : grow(deps, wanted, plan)),
  });
}

/** Accepts the current size, because some claims may still be smaller. */
function sizeProblem(size: string, current: string): string | undefined {
  const wanted = parseQuantity(size);
  if (!wanted) return vscode.l10n.t('Enter a size such as 20Gi.');
  return wanted < (parseQuantity(current) ?? 0n)
    ? vscode.l10n.t("Volumes can't shrink. Enter at least {0}.", current)
    : undefined;
}

interface Wanted {
  readonly set: SetRef;
  readonly template: string;
  readonly size: string;
}

/** Validates the new sizes on the server without changing anything. Planning already does this for the claims. */
async function tryGrowth({ worker }: { worker: WorkerClient }, wanted: Wanted): Promise<void> {
  const { replaces, manifest } = await worker.request(volumeRequests.planGrow, wanted);
  if (replaces) await worker.request(volumeRequests.replaceSet, { set: wanted.set, manifest, dryRun: true });
}

async function grow(deps: ReplaceDeps, wanted: Wanted, { claims, replaces }: GrowPlan): Promise<void> {
  const { worker } = deps;
  const { set, size } = wanted;
  await withProgress(vscode.l10n.t('Growing volumes of {0}', set.name), async (report, token) => {
    for (const claim of claims) {
      report(claim.name, 100 / (claims.length + 1));
      await worker.request(volumeRequests.growClaim, { set, claim, size }, token).catch((error: unknown) => {
        if (toErrorData(error).code === 'cancelled') {
          void notify(
            'information',
            vscode.l10n.t(
              'Stopped growing the volumes of {0}. To finish, run Grow Volumes again and enter {1}.',
              set.name,
              size,
            ),
          );
        }
        throw error;
      });
    }
    if (!replaces) return;
    report(vscode.l10n.t('re-creating StatefulSet {0}', set.name));
    // Another client may have changed the set while the volumes were growing.
    const { manifest } = await worker.request(volumeRequests.planGrow, wanted);
    await replaceSet(deps, { set, manifest });
  });
}

/** Re-creates a StatefulSet, but not its pods. Stores the definition until the set exists again. */
export async function replaceSet(deps: ReplaceDeps, replacement: Replacement): Promise<void> {
  const { worker, replacements } = deps;
  const isResumed = replacements.unfinished.some(({ set }) => set.uid === replacement.set.uid);
  await replacements.add(replacement);
  try {
    await withStatus(vscode.l10n.t('Re-creating StatefulSet {0}…', replacement.set.name), () =>
      worker.request(volumeRequests.replaceSet, replacement),
    );
  } catch (error) {
    if (mayBeMissing(error, isResumed)) resumeReplacements(deps);
    else await replacements.remove(replacement);
    throw error;
  }
  await replacements.remove(replacement);
}

function mayBeMissing(error: unknown, isResumed: boolean): boolean {
  if (!(error instanceof UserError) || error.code === 'cancelled' || error.code === 'bug') return true;
  // An earlier attempt may have deleted the set.
  if (isResumed) return error.reason !== 'SetChanged';
  return ['SetMissing', 'SetUnfinished', 'WorkerStopped'].includes(error.reason ?? '');
}

/** Offers to complete replacements that were interrupted, for example because the window was closed. */
export function resumeReplacements(deps: ReplaceDeps): void {
  for (const replacement of deps.replacements.unfinished) {
    resume(deps, replacement).catch((error: unknown) => void showError(error, deps.log));
  }
}

async function resume(deps: ReplaceDeps, replacement: Replacement): Promise<void> {
  const { name, namespace, context } = replacement.set;
  const again = vscode.l10n.t('Resume');
  const discard = vscode.l10n.t('Discard');
  const answer = await notify(
    'warning',
    vscode.l10n.t(
      "Interrupted while re-creating StatefulSet {0} in {1} ({2}). Until you resume, its pods won't be replaced if they are deleted.",
      name,
      namespace,
      context,
    ),
    again,
    discard,
  );
  if (answer === discard) await deps.replacements.remove(replacement);
  if (answer !== again) return;
  const message = vscode.l10n.t('Re-create StatefulSet {0}? Its pods keep running.', name);
  try {
    await confirmName(deps, { message, detail: [], actions: [], name, target: replacement.set });
  } catch (error) {
    resumeReplacements(deps);
    throw error;
  }
  await replaceSet(deps, replacement);
}

async function pickTemplate({ worker }: { worker: WorkerClient }, set: SetRef): Promise<VolumeTemplate> {
  const templates = await worker.request(volumeRequests.volumeTemplates, { set });
  const [only, ...more] = templates;
  if (!only) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('StatefulSet {0} has no volumeClaimTemplates.', set.name),
    });
  }
  if (more.length === 0) return only;
  const choices = templates.map((template) => ({
    label: template.name,
    description: template.size,
    template,
  }));
  const title = vscode.l10n.t('Grow Volumes of {0}', set.name);
  return (await pick(choices, { title, placeHolder: vscode.l10n.t('Select a volume claim template') }))
    .template;
}

interface Growth {
  readonly template: VolumeTemplate;
  readonly size: string;
  readonly plan: GrowPlan;
}

function question(
  set: SetRef,
  { template, size, plan }: Growth,
  { areKept }: ClaimCheck,
): Pick<Change, 'message' | 'detail' | 'name' | 'target' | 'namespace' | 'needs'> {
  const { claims, managers, replaces } = plan;
  const names = claims.map(({ name }) => name);
  const recreation = areKept
    ? vscode.l10n.t('The StatefulSet will be re-created with the new size. Its pods and claims are kept.')
    : vscode.l10n.t('The StatefulSet will be re-created with the new size.');
  return {
    message: vscode.l10n.t(
      'Grow the volumes of StatefulSet {0} from {1} to {2}?',
      set.name,
      template.size,
      size,
    ),
    detail: [
      [
        ...(names.length > 0 ? [vscode.l10n.t('These claims will grow: {0}.', listNames(names))] : []),
        ...(replaces ? [recreation] : []),
      ],
      vscode.l10n.t("Pods keep running. You can't reduce the size later."),
      ...(managers.length > 0
        ? [
            vscode.l10n.t(
              '{0} manages this StatefulSet. Also change the size in {0}. Otherwise, the next update from {0} will fail.',
              managers.join(', '),
            ),
          ]
        : [vscode.l10n.t('Also change the size to {0} in your manifest.', size)]),
    ],
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: [
      { verb: 'patch', resource: 'persistentvolumeclaims', namespace: set.namespace },
      ...(replaces ? replacePermissions(set) : []),
    ],
  };
}

export function replacePermissions(set: SetRef): readonly Permission[] {
  // The `create` permission can't be restricted to a resource name.
  const { name: _name, ...create } = setPermission(set, 'create');
  return [create, setPermission(set, 'patch'), setPermission(set, 'delete')];
}

interface Definition {
  readonly metadata: { readonly generation: number };
  readonly spec: {
    readonly replicas: number;
    readonly ordinals?: { readonly start?: number };
    readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string };
    readonly volumeClaimTemplates: readonly { readonly metadata: { name: string } }[];
  };
}

function growCommands(set: SetRef, { template, size, plan }: Growth): readonly KubectlCommand[] {
  const { claims, manifest, capacity } = plan;
  const patch = `spec: {resources: {requests: {storage: ${size}}}}`;
  const { spec } = JSON.parse(manifest) as Definition;
  const index = spec.volumeClaimTemplates.findIndex(({ metadata }) => metadata.name === template.name);
  const path = `/spec/volumeClaimTemplates/${index}/spec/resources/requests/storage`;
  const grown = ['--type=json', '-p', `[{op: replace, path: ${path}, value: ${size}}]`];
  // A claim may not report its new size until a pod uses it.
  const used = claims.filter(({ name }) => {
    const offset = Number(name.split('-').at(-1)) - (spec.ordinals?.start ?? 0);
    return offset >= 0 && offset < spec.replicas;
  });
  const until = [`--for=jsonpath={.status.capacity.storage}=${capacity}`, '--timeout=10m'];
  return [
    ...claims.map(({ name }) => ['-n', set.namespace, 'patch', `pvc/${name}`, '-p', patch]),
    ...used.map(({ name }) => ['-n', set.namespace, 'wait', `pvc/${name}`, ...until]),
    ...(plan.replaces ? replaceCommands({ set, manifest }, grown, `${set.name}-${size}.yaml`) : []),
  ];
}

/** Returns commands that re-create a set with a patch applied. They first save the set to `file`, in case re-creating it fails. */
export function replaceCommands(
  { set, manifest }: Replacement,
  patch: readonly string[],
  file: string,
): readonly KubectlCommand[] {
  const { metadata, spec } = JSON.parse(manifest) as Definition;
  const object = `statefulset/${set.name}`;
  const policy = 'spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}}';
  const retain = [
    ['patch', object, '-p', policy],
    ['wait', object, `--for=jsonpath={.status.observedGeneration}=${metadata.generation + 1}`],
  ];
  return [
    ['patch', object, ...patch, '--dry-run=client', '-o', 'yaml', { to: file }],
    ...(spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete' ? retain : []),
    ['replace', '--force', '--cascade=orphan', '-f', file],
  ].map((args) => ['-n', set.namespace, ...args]);
}
