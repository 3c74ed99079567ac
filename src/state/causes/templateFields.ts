// The fields of a pod template that a cause depends on.
import { anyOf } from '../../base/patterns.ts';
import { images } from './stages/images.ts';
import { placement } from './stages/placement.ts';
import { scheduling } from './stages/scheduling.ts';
import type { CauseCode } from './table.ts';

/** The fields that the scheduler's filters read, apart from labels. */
const PLACEMENT = anyOf(
  /^(?:nodeName|nodeSelector|affinity|tolerations|topologySpreadConstraints)\b/,
  /^(?:priority|preemptionPolicy|schedul|runtimeClassName|overhead|hostNetwork|volumes)/,
  /\bresource(?:s|Claims)\b|\]\.ports\b/,
);
const IMAGES = /\]\.image\b|imagePull|^serviceAccount/;
const REFERENCES = /^(?:volumes|runtimeClassName)|\]\.(?:volumeMounts|envFrom|valueFrom)\b/;

/** Returns the fields that can remove a cause, as `changedFields` names them, or undefined if any can. */
export function fieldsOfCause(code: CauseCode): RegExp | undefined {
  if (/affinity|topology|unschedulable|several-obstacles/.test(code))
    return anyOf(PLACEMENT, /^metadata\.labels/);
  if (code in scheduling || code in placement) return PLACEMENT;
  // Another node can have another platform, the image itself, or room for it.
  if (['image-platform', 'image-not-on-node', 'node-disk-full'].includes(code))
    return anyOf(IMAGES, PLACEMENT);
  if (code in images) return IMAGES;
  return ['object-missing', 'key-missing', 'item-missing'].includes(code) ? REFERENCES : undefined;
}
