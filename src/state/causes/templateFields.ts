// The fields of a pod template that a cause depends on.
import { anyOf } from '../../base/patterns.ts';
import type { Values } from './causeType.ts';
import { images } from './stages/images.ts';
import { placement } from './stages/placement.ts';
import { scheduling } from './stages/scheduling.ts';
import type { CauseCode } from './table.ts';

/** The fields that decide which nodes a pod may use. */
const NODES = anyOf(
  /^(?:nodeName|nodeSelector|affinity|tolerations|topologySpreadConstraints)\b/,
  /^(?:priority|preemptionPolicy|schedul|runtimeClassName|hostNetwork|volumes)/,
);
const PORTS = /\]\.ports\b/;
const LABELS = /^metadata\.labels/;
const RESOURCES = /\bresource(?:s|Claims)\b/;
const IMAGES = /\]\.image\b|imagePull|^serviceAccount/;
const REFERENCES = /^(?:volumes|runtimeClassName)|\.(?:volumeMounts|envFrom|secretKeyRef|configMapKeyRef)\b/;

type FieldTest = (field: string) => boolean;

function matching(...patterns: readonly RegExp[]): FieldTest {
  return (field) => patterns.some((pattern) => pattern.test(field));
}

/**
 * Returns a test for the fields that can remove a cause, as `changedFields` names them. Returns undefined if
 * any field can, as after a crash.
 */
export function fieldsOfCause(code: CauseCode, { resource }: Values): FieldTest | undefined {
  switch (code) {
    case 'insufficient-resources':
      return (field) => NODES.test(field) || (RESOURCES.test(field) && field.endsWith(`.${resource}`));
    case 'unschedulable':
    case 'several-obstacles':
      return matching(NODES, PORTS, LABELS, RESOURCES);
    // Another node can have another platform, the image itself, or room for it.
    case 'image-platform':
    case 'image-not-on-node':
    case 'node-disk-full':
      return matching(IMAGES, NODES);
    case 'object-missing':
    case 'key-missing':
    case 'item-missing':
      return matching(REFERENCES);
    default:
      if (code.startsWith('host-port')) return matching(NODES, PORTS);
      if (/affinity|topology/.test(code)) return matching(NODES, LABELS);
      if (code in scheduling || code in placement) return matching(NODES);
      return code in images ? matching(IMAGES) : undefined;
  }
}
