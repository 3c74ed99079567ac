import * as l10n from '@vscode/l10n';
import type { Permission } from '../../kube/api/types.ts';
import { isSetKind, setKinds } from '../../state/objects/refs.ts';
import { groupOf, types } from '../model/item.ts';
import type { StepObject } from '../model/refs.ts';
import { definitionOf, REPLACEABLE } from '../model/savedSet.ts';
import { RETAIN } from '../prediction/simulate.worker.ts';
import { objectLabel } from '../model/changeText.ts';
import type { KubectlCommand, Step, StepOf } from './protocol.ts';

// What a step needs, and how to say it. prediction/simulate.ts has what it causes, and run.worker.ts how it runs.

/** Omits the name for pods and claims, because a change can affect thousands of them. */
export function permissionOn(object: StepObject, verb: string, subresource?: string): Permission {
  const { resource, namespace, name } = object;
  const isNamed = verb !== 'create' && ![types.Pod, types.Claim].some((type) => type.resource === resource);
  return { verb, group: groupOf(object), resource, subresource, namespace, name: isNamed ? name : undefined };
}

export function stepPermissions(step: Step): readonly Permission[] {
  const { object } = step;
  switch (step.type) {
    case 'patch':
      return [permissionOn(object, 'patch', step.subresource)];
    case 'releaseFields':
    case 'growClaim':
    case 'apply':
      return [permissionOn(object, 'patch')];
    case 'deletePod':
    case 'replacePod':
    case 'delete':
    case 'deleteClaim':
      return [permissionOn(object, 'delete')];
    case 'evictPod':
      return [permissionOn(object, 'create', 'eviction')];
    case 'addDebugContainer':
      // The container can't be removed, and is useless without a shell in it.
      return [permissionOn(object, 'patch', 'ephemeralcontainers'), permissionOn(object, 'create', 'exec')];
    case 'retainClaims':
      return [
        permissionOn(object, 'patch'),
        ...['list', 'patch'].map((verb) => permissionOn({ ...object, ...types.Claim }, verb)),
      ];
    case 'recreateSet':
      return ['create', 'patch', 'delete'].map((verb) => permissionOn(object, verb));
  }
}

export function permissionText({ verb, resource, subresource, namespace }: Permission): string {
  const what = subresource === undefined ? resource : `${resource}/${subresource}`;
  return namespace === undefined
    ? `${verb} ${what}`
    : l10n.t('{0} {1} in namespace {2}', verb, what, namespace);
}

/** Returns whether a step can take long, because it waits for controllers. */
export function isSlow({ type }: Step): boolean {
  return ['replacePod', 'delete', 'growClaim', 'recreateSet'].includes(type);
}

export function stepText(step: Step): string {
  const label = objectLabel(step.object);
  switch (step.type) {
    case 'patch':
      return l10n.t('Patch {0}', label);
    case 'releaseFields':
      return l10n.t('Give up the changed fields of {0}, so that the next apply has no conflict', label);
    case 'deletePod':
      return step.force ? l10n.t('Force delete {0}', label) : l10n.t('Delete {0}', label);
    case 'evictPod':
      return l10n.t('Evict {0}', label);
    case 'addDebugContainer':
      return l10n.t('Add a debug container to {0}', label);
    case 'replacePod':
      return l10n.t('Delete {0} and wait for its successor', label);
    case 'delete':
      return step.orphan ? l10n.t('Delete {0} without its pods', label) : l10n.t('Delete {0}', label);
    case 'deleteClaim':
      return l10n.t('Delete {0}', label);
    case 'retainClaims':
      return l10n.t('Detach the volume claims from {0}', label);
    case 'growClaim':
      return l10n.t('Grow {0} to {1}', label, step.size);
    case 'recreateSet':
      return l10n.t('Re-create {0} without its pods', label);
    case 'apply':
      return l10n.t('Apply {0}', label);
  }
}

/** Returns undefined if kubectl can't do the same safely. Steps that one command covers together have no commands of their own. */
export function stepCommands(step: Step): readonly KubectlCommand[] | undefined {
  const { namespace } = step.object;
  return commandsOf(step, kubectlPath(step.object))?.map((args) =>
    namespace === undefined ? args : ['-n', namespace, ...args],
  );
}

/** For example `statefulset/db`, or `widgets.example.com/one` for a custom resource. */
export function kubectlPath(object: StepObject): string {
  const group = groupOf(object);
  return `${group === '' || group === 'apps' ? object.kind.toLowerCase() : `${object.resource}.${group}`}/${object.name}`;
}

function commandsOf(step: Step, path: string): readonly KubectlCommand[] | undefined {
  switch (step.type) {
    case 'patch':
      return [
        step.kubectl ?? [
          'patch',
          path,
          '--type=merge',
          '-p',
          specPatch((step.patch as { spec: object }).spec),
        ],
      ];
    case 'releaseFields':
    case 'evictPod':
    case 'apply':
      return [];
    case 'deletePod':
      return [['delete', path, ...(step.force ? ['--force', '--grace-period=0'] : [])]];
    case 'replacePod': {
      const { set, pods } = step;
      const field = isSetKind(set.kind) ? setKinds[set.kind].readyField : '';
      const wait = ['wait', `--for=jsonpath={.status.${field}}=${pods}`, kubectlPath(set), '--timeout=-1s'];
      return [wait, ['delete', path]];
    }
    case 'delete': {
      // Foreground deletion makes kubectl wait until the pods are gone, too.
      const cascade = groupOf(step.object) === 'apps' ? ['--cascade=foreground'] : [];
      return [['delete', path, ...(step.orphan ? ['--cascade=orphan'] : cascade), '--ignore-not-found']];
    }
    case 'deleteClaim':
      return [['delete', path, '--wait=false']];
    case 'retainClaims':
      // The controller detaches only the claims of ready pods, and kubectl can't wait for it.
      return undefined;
    case 'addDebugContainer':
      // kubectl debug needs a file for volume mounts.
      return undefined;
    case 'growClaim': {
      const patch = ['patch', path, '-p', specPatch({ resources: { requests: { storage: step.size } } })];
      // A claim may not report its new size until a pod uses it.
      const wait = ['wait', path, `--for=jsonpath={.status.capacity.storage}=${step.size}`, '--timeout=10m'];
      return step.isMounted ? [patch, wait] : [patch];
    }
    case 'recreateSet':
      return recreationCommands(step, path);
  }
}

/**
 * Saves the set to a file, in case re-creating it fails. The first commands fail unless the set is still the planned one, so that pasting
 * the commands again doesn't overwrite the file.
 */
function recreationCommands(
  { object, saved, isResumed }: StepOf<'recreateSet'>,
  path: string,
): readonly KubectlCommand[] | undefined {
  if (isResumed || saved.heldTemplate || saved.hasNewTemplate) return undefined;
  const { uid = '', generation = 0 } = object;
  const { spec = {} } = definitionOf(saved);
  const file = `${object.name}-${uid.slice(0, 8)}.yaml`;
  const waitFor = (field: string, value: string | number) => [
    'wait',
    path,
    `--for=jsonpath={${field}}=${value}`,
  ];
  const changes = specPatch(Object.fromEntries(REPLACEABLE.map((field) => [field, spec[field] ?? null])));
  const retain = [
    ['patch', path, '-p', specPatch({ persistentVolumeClaimRetentionPolicy: RETAIN })],
    waitFor('.status.observedGeneration', generation + 1),
  ];
  return [
    [...waitFor('.metadata.uid', uid), '--timeout=0'],
    [...waitFor('.metadata.generation', generation), '--timeout=0'],
    ['patch', path, '--type=merge', '-p', changes, '--dry-run=client', '-o', 'yaml', { to: file }],
    ...(spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete' ? retain : []),
    ['replace', '--force', '--cascade=orphan', '-f', file],
  ];
}

/** Formats a patch for `spec`. Avoids double quotes if possible, because cmd.exe and Windows PowerShell don't preserve them. */
export function specPatch(spec: object): string {
  const json = JSON.stringify(spec);
  return /['\\]|[^ -~]/.test(json) ? `{"spec":${json}}` : `spec: ${json.replaceAll('"', "'")}`;
}
