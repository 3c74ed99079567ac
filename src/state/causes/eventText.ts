import * as l10n from '@vscode/l10n';
import type { Reason } from '../rows/rows.ts';

const ADMISSION_ERRORS: readonly TextPattern[] = [
  [
    /exceeded quota: [\w.-]+, requested: ([^ ]+), used: /,
    (used) => l10n.t('Quota exceeded: {0}', names(used)),
  ],
  [/failed quota: [^:]+: must specify ([^ ;]+)/, (field) => l10n.t('Quota requires {0} to be set', field)],
  [/no PriorityClass with name (\S+) was found/, (name) => l10n.t('PriorityClass "{0}" not found', name)],
  [/serviceaccount "([^"]+)" not found/, (name) => l10n.t('ServiceAccount "{0}" not found', name)],
  [/RuntimeClass "([^"]+)" not found/, (name) => l10n.t('RuntimeClass "{0}" not found', name)],
  [
    /violates PodSecurity "([\w-]+)(?::[^" ]*)?": (.+)/s,
    (level, why) => l10n.t('PodSecurity {0}: {1}', level, why),
  ],
  [/failed calling webhook "([^"]+)"/, (name) => l10n.t('Webhook failed: {0}', name)],
  [/admission webhook "[^"]+" denied the request: (.+)/s, (why) => l10n.t('Denied by webhook: {0}', why)],
  [
    /ValidatingAdmissionPolicy '[^']+' with binding '[^']+' denied request: (.+)/s,
    (why) => l10n.t('Denied by policy: {0}', why),
  ],
];

/** Kubelet errors about objects that a volume or container refers to. */
export const MISSING_OBJECTS: readonly TextPattern[] = [
  [/secret "([^"]+)" not found/, (name) => l10n.t('Secret "{0}" not found', name)],
  [/configmap "([^"]+)" not found/, (name) => l10n.t('ConfigMap "{0}" not found', name)],
  [
    /couldn't find key (\S+) in (Secret|ConfigMap) [^/\s]*\/(\S+)/,
    (key, kind, name) => l10n.t('Key "{0}" not in {1} "{2}"', key, kind, name),
  ],
  [
    /references non-existent (secret|config) key: (\S+)/,
    (kind, key) => l10n.t('Key "{0}" not in {1}', key, kind === 'secret' ? 'Secret' : 'ConfigMap'),
  ],
];

const VOLUME_ERRORS: readonly TextPattern[] = [
  ...MISSING_OBJECTS,
  [/^Multi-Attach error/, () => l10n.t('Volume is attached to another node')],
  [/ desc = (.+)/s, (why) => why],
  [/^MountVolume\.\S+ failed for volume "[^"]+" ?: (.+)/s, (why) => why],
];

const PROBE_ERRORS: readonly TextPattern[] = [
  [
    /^(\S+ probe) failed: HTTP probe failed with statuscode: (\d+)/,
    (probe, code) => l10n.t('{0} failed: HTTP {1}', probe, code),
  ],
  [/^(\S+ probe) failed: .*: ([^:]+)$/, (probe, why) => l10n.t('{0} failed: {1}', probe, why)],
];

const CLAIM_ERRORS: readonly TextPattern[] = [
  [
    /storageclass\.storage\.k8s\.io "([^"]+)" not found/,
    (name) => l10n.t('Storage class "{0}" not found', name),
  ],
  [/ desc = (.+)/s, (why) => l10n.t("Can't create volume: {0}", why)],
];

/** Extracts the cause from a Warning event, for example `Quota exceeded: pods`. */
export function eventText({ reason, message }: Extract<Reason, { code: 'event' }>): string {
  if (reason === 'FailedCreate') return firstText(ADMISSION_ERRORS, message) ?? rejectionText(message);
  return firstText(reason === 'Unhealthy' ? PROBE_ERRORS : VOLUME_ERRORS, message) ?? message;
}

export function claimFailureText(message: string): string {
  return firstText(CLAIM_ERRORS, message) ?? message;
}

function rejectionText(message: string): string {
  const error = message.split(/ failed error: |^Error creating: /).at(-1) ?? message;
  return error.split(/^[^"]*"[^"]*" is (?:forbidden|invalid): /).at(-1) ?? error;
}

/** `pods=1,limits.cpu=2` → `pods, limits.cpu` */
function names(amounts = ''): string {
  return amounts
    .split(',')
    .map((amount) => amount.split('=', 1)[0])
    .join(', ');
}

/** Replaces a message that matches `pattern`. `text` receives the groups of the match. */
export type TextPattern = readonly [pattern: RegExp, text: (...groups: readonly string[]) => string];

export function firstText(patterns: readonly TextPattern[], message: string): string | undefined {
  for (const [pattern, text] of patterns) {
    const match = pattern.exec(message);
    if (match) return text(...match.slice(1).map((group: string | undefined) => group ?? ''));
  }
  return undefined;
}
