import * as l10n from '@vscode/l10n';
import { sentence } from '../../../base/text.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import { readQuantity } from '../../../manifests/schema/formats/quantity.ts';
import { type ImmutableChange, immutableChanges } from '../../../manifests/schema/immutable.ts';
import { labelsIn, selects } from '../../../manifests/workspace/workloads.ts';
import { findFieldRange } from '../../../manifests/yaml/locate.ts';
import {
  at,
  mapAt,
  mapsAt,
  type PathStep,
  stringAt,
  tokenOf,
  type YamlNode,
} from '../../../manifests/yaml/nodes.ts';
import { type KubeObject, parse } from '../../../manifests/yaml/parse.ts';
import type { ChartOutput } from '../../../render/helm/chartOutput.ts';
import { upgradeData, upgradeFails } from '../../../render/rules.ts';
import { isSetKind } from '../../../state/objects/refs.ts';
import type { UpgradeRemedy, UpgradeResult } from './protocol.ts';

/** The fields that the server adds to claim templates. */
const SET_BY_SERVER = new Set<PathStep>(['apiVersion', 'kind', 'status', 'creationTimestamp']);

export interface UpgradeFinding extends Finding {
  readonly remedy?: UpgradeRemedy;
}

/** The server's ways to say that a field can't be changed. */
export const IMMUTABLE = /immutable|may not change|cannot change|updates to statefulset spec/;

/** Template code whose result in an upgrade differs from that in `helm template`. */
const UNPREDICTABLE = /\.Release\.(?:Revision|IsInstall|IsUpgrade)|\b(?:lookup|rand[A-Z]\w*|uuidv4|now)\b/;

/**
 * Returns the objects whose upgrade can be checked. We neither read nor send Secrets, and Helm re-creates
 * hooks. The immutable fields of sets don't depend on chance or on the revision, but the names of Jobs and
 * the data of ConfigMaps often do.
 */
export function upgradedObjects(output: ChartOutput): readonly KubeObject[] {
  const isPredictable = (object: KubeObject): boolean => {
    if (object.kind === 'Job' && /-1(?:-|$)/.test(object.name ?? '')) return false;
    const template = output.files.get(output.templateOf(object).uri)?.manifest.text ?? '';
    return isSetKind(object.kind) || !UNPREDICTABLE.test(template);
  };
  return output.objects
    .filter(({ kind, name }) => kind !== 'Secret' && name !== undefined)
    .filter((object) => !at(object.node, 'metadata', 'annotations', 'helm.sh/hook') && isPredictable(object));
}

/**
 * Returns the reasons why an upgrade of an object would fail. The server doesn't say which field of a
 * StatefulSet is immutable, so that comes from a comparison with the live object. The comparison also works
 * for users who may only read.
 */
export function upgradeFindings(
  object: KubeObject,
  { live, refusals }: UpgradeResult,
): readonly UpgradeFinding[] {
  const before = live === undefined ? undefined : parse(live).documents[0]?.objects[0];
  const changes = (before ? immutableChanges(before, object) : [])
    .filter(({ path }) => path[1] !== 'volumeClaimTemplates' || !path.some((step) => SET_BY_SERVER.has(step)))
    // The server adds defaults to other kinds, such as the selector of a Job.
    .filter((change) => isSetKind(object.kind) || (hasValue(change.before) && hasValue(change.after)))
    // Trust a successful dry run. But without server-side apply, it keeps the fields that the chart has
    // dropped.
    .filter(({ after, path }) => refusals?.length !== 0 || (!after && path.length <= 3));
  const base = { ...upgradeFails, document: object.document.index };
  return [
    ...changes.map((change) => ({
      ...base,
      range: tokenOf(change.after ?? change.within),
      path: change.field,
      ...explain(object, change, before !== undefined && canAdopt(object, before)),
    })),
    ...(refusals ?? [])
      .filter(({ message }) => changes.length === 0 || !IMMUTABLE.test(message))
      .map(({ field, message }) => ({
        ...base,
        range: findFieldRange(object, field),
        path: field,
        message: message.startsWith('conflict with ')
          ? l10n.t(
              'The upgrade will fail: {0}. Use the live value, or upgrade with --force-conflicts.',
              message,
            )
          : l10n.t(
              'The upgrade of {0} {1} will fail: {2}',
              object.kind,
              object.name ?? '',
              sentence([field, message].filter(Boolean).join(': ')),
            ),
      })),
  ];
}

export function dataFindings(
  object: KubeObject,
  { warnings = [] }: UpgradeResult,
): readonly UpgradeFinding[] {
  const base = { ...upgradeData, document: object.document.index };
  return warnings.map(({ field, message }) => ({
    ...base,
    range: findFieldRange(object, field),
    path: field,
    message,
  }));
}

/** Returns whether a new set would adopt the live pods and their data. Pods can't get new volumes. */
function canAdopt({ kind, node }: KubeObject, live: KubeObject): boolean {
  const podLabels = labelsIn(mapAt(live.node, 'spec', 'template', 'metadata', 'labels'));
  if (!isSetKind(kind) || !selects(mapAt(node, 'spec', 'selector'), podLabels)) return false;
  const claimNames = (set: YamlNode): string =>
    mapsAt(set, 'spec', 'volumeClaimTemplates')
      .map(({ map }) => stringAt(map, 'metadata', 'name'))
      .join();
  return claimNames(node) === claimNames(live.node);
}

function hasValue(node: YamlNode | undefined): boolean {
  return node?.type === 'scalar' && node.value !== null && node.value !== '';
}

function explain(
  object: KubeObject,
  change: ImmutableChange,
  adoptsPods: boolean,
): Pick<UpgradeFinding, 'message' | 'remedy'> {
  const { path, before, after } = change;
  const field = String(path.findLast((step) => typeof step === 'string'));
  const set = `${object.kind} ${object.name ?? ''}`;
  const problem =
    before?.type === 'scalar'
      ? l10n.t('The upgrade will fail: {0} has {1} "{2}", which can\'t be changed.', set, field, before.text)
      : l10n.t("The upgrade will fail: {0} of {1} can't be changed.", field, set);
  const template = stringAt(object.node, ...path.slice(0, 3), 'metadata', 'name');
  if (
    field === 'storage' &&
    template !== undefined &&
    before?.type === 'scalar' &&
    after?.type === 'scalar'
  ) {
    return (readQuantity(after) ?? 0n) > (readQuantity(before) ?? 0n)
      ? {
          message: `${problem} ${l10n.t('Run More Actions > Grow Volumes first.')}`,
          remedy: { growth: { template, size: after.text } },
        }
      : { message: `${problem} ${l10n.t("Volumes can't shrink.")}` };
  }
  // The existing claims would keep their old `spec`.
  const changesClaims = path[1] === 'volumeClaimTemplates' && path[3] === 'spec';
  if (adoptsPods && !changesClaims)
    return {
      message: `${problem} ${l10n.t('Restore it, or run Delete Without Pods first.')}`,
      remedy: { keepsPods: true },
    };
  return { message: `${problem} ${l10n.t('Restore it, or re-create the {0}.', object.kind)}` };
}
