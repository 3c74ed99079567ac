/** The parts of `web-12` (parent `web`) or `data-web-12` (parent `data-web`). */
export interface PodNameParts {
  readonly parent: string;
  readonly ordinal: number;
}

// The controller parses ordinals as int32 (pkg/controller/statefulset/stateful_set_utils.go).
const ORDINAL = /^(.+)-(\d{1,10})$/;

export function parsePodName(name: string): PodNameParts | undefined {
  const match = ORDINAL.exec(name);
  if (!match) return undefined;
  const ordinal = Number(match[2]);
  return ordinal > 2_147_483_647 ? undefined : { parent: match[1] as string, ordinal };
}

/** Returns the ordinal of pod `name`, or undefined if its name doesn't belong to the StatefulSet. */
export function parseOrdinal(set: string, name: string): number | undefined {
  const parts = parsePodName(name);
  return parts?.parent === set ? parts.ordinal : undefined;
}

export function podName(set: string, ordinal: number): string {
  return `${set}-${ordinal}`;
}

/** Returns the name of a claim without its ordinal: `data-web` for template `data` of set `web`. */
export function claimBase(template: string, set: string): string {
  return `${template}-${set}`;
}

export function claimName(template: string, set: string, ordinal: number): string {
  return `${template}-${set}-${ordinal}`;
}

const collator = new Intl.Collator('en', { numeric: true });

/** Sorts `node-2` before `node-10`. Unlike the collator, tells `node-02` from `node-2`. */
export function compareNames(a: string, b: string): number {
  if (a === b) return 0;
  return collator.compare(a, b) || (a < b ? -1 : 1);
}

export const ZONE = 'topology.kubernetes.io/zone';

/** Starts the names of the temporary Jobs of Browse Files, and of their pods. */
export const HELPER_PREFIX = 'kubesets-files-';
/** The temporary pods of Back Up and Restore. */
export const COPY_PREFIX = `${HELPER_PREFIX}copy-`;

export function isHelperName(name: string): boolean {
  return name.startsWith(HELPER_PREFIX);
}

/** The taint that Kubernetes gives a cordoned node. */
export const CORDON_TAINT = 'node.kubernetes.io/unschedulable';
