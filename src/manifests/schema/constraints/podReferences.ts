import * as l10n from '@vscode/l10n';
import { mapsAt, stringAt, type MapNode, type YamlNode } from '../../yaml/nodes.ts';
import { given, textIn } from '../given.ts';
import { within, type Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Names that refer to other parts of the same pod.

/** Returns whether a volume is replaced by a claim template with the same name. */
export function isReplaced(volume: YamlNode, spec: Typed): boolean {
  const name = stringAt(volume, 'name');
  return mapsAt(within(spec, 'StatefulSetSpec')?.node, 'volumeClaimTemplates').some(
    ({ map }) => stringAt(map, 'metadata', 'name') === name,
  );
}

function volumesOf(part: Typed): readonly MapNode[] {
  const spec = within(part, 'PodSpec');
  if (!spec) return [];
  return mapsAt(spec.node, 'volumes').flatMap(({ map }) => (isReplaced(map, spec) ? [] : [map]));
}

/** A volume without a source is also an `emptyDir`. */
const emptyDirsOf = (part: Typed): readonly string[] =>
  volumesOf(part)
    .filter(
      (volume) =>
        given(volume, 'emptyDir') ||
        [...volume.byKey.keys()].every((key) => key === 'name' || !given(volume, key)),
    )
    .map((volume) => textIn(volume, 'name') ?? '');

const canBeDevice = (volume: MapNode): boolean =>
  given(volume, 'persistentVolumeClaim') !== undefined || given(volume, 'ephemeral') !== undefined;

const claimsOf = (part: Typed): readonly string[] =>
  mapsAt(within(part, 'PodSpec')?.node, 'resourceClaims').map(({ map }) => textIn(map, 'name') ?? '');

/** Returns a check that rejects a value if an item in the container's `volumeDevices` already uses it for `field`. */
const notOfDevice =
  (field: string) =>
  (text: string, { owner }: Typed): string | undefined =>
    mapsAt(owner?.node, 'volumeDevices').some(({ map }) => textIn(map, field) === text)
      ? l10n.t("it's also in volumeDevices")
      : undefined;

/** Rejects a duplicate use of a resource claim. A container can use either the whole claim once, or each request in the claim once. */
function repeatedClaimFault(name: string, { node, owner }: Typed): string | undefined {
  const claims = mapsAt(owner?.node, 'claims').map(({ map }) => map);
  const requests = claims
    .slice(0, claims.indexOf(node))
    .flatMap((claim) => (textIn(claim, 'name') === name ? [textIn(claim, 'request')] : []));
  const own = textIn(node, 'request');
  return requests.length > 0 && (own === '' || requests.includes('') || requests.includes(own))
    ? l10n.t('the container already uses this claim')
    : undefined;
}

export const podReferenceConstraints: readonly Constraint[] = [
  {
    type: 'FileKeySelector',
    fields: ['volumeName'],
    format: (name, part) =>
      emptyDirsOf(part).includes(name) ? undefined : l10n.t('no emptyDir volume has this name'),
    nearest: (_, part) => emptyDirsOf(part),
    whole: true,
  },

  // Block devices
  { type: 'VolumeMount', fields: ['name'], format: notOfDevice('name') },
  { type: 'VolumeMount', fields: ['mountPath'], format: notOfDevice('devicePath') },
  {
    type: 'VolumeDevice',
    fields: ['name'],
    format: (name, part) => {
      const volume = volumesOf(part).find((one) => textIn(one, 'name') === name);
      return !volume || canBeDevice(volume)
        ? undefined
        : l10n.t('only a persistentVolumeClaim or an ephemeral volume can be used as a block device');
    },
  },
  { type: 'Container', list: 'volumeDevices', uniqueBy: ['name'] },

  // Resource claims
  { type: 'PodResourceClaim', oneOf: ['resourceClaimName', 'resourceClaimTemplateName'] },
  { type: 'PodSpec', list: 'resourceClaims', uniqueBy: ['name'] },
  {
    type: 'ResourceClaim',
    fields: ['name'],
    format: (name, part) =>
      claimsOf(part).includes(name) ? undefined : l10n.t('it must match a name in resourceClaims'),
    nearest: (_, part) => claimsOf(part),
    when: (claim) => within(claim, 'Container') !== undefined,
    whole: true,
  },
  { type: 'ResourceClaim', fields: ['name'], format: repeatedClaimFault },
];
