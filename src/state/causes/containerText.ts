import * as l10n from '@vscode/l10n';
import type { Reason } from '../rows/rows.ts';
import { MISSING_OBJECTS } from './eventText.ts';
import { firstText, type TextPattern } from './textPatterns.ts';

type ContainerReason = Extract<Reason, { code: 'container' }>;

/** Errors about registries and image names. */
const PULL_ERRORS: readonly TextPattern[] = [
  [/toomanyrequests|rate limit/i, () => l10n.t('Registry rate limit reached')],
  [
    /unauthorized|authentication required|denied|forbidden/i,
    (image) => l10n.t('No access to image {0}', image),
  ],
  [
    /no such host|connection refused|timeout|unreachable|deadline exceeded/i,
    (image) => l10n.t('Registry unreachable: {0}', image),
  ],
  [/invalid reference|parse image/i, (image) => l10n.t('Invalid image name: {0}', image)],
  [/not found|manifest unknown/i, (image) => l10n.t('Image not found: {0}', image)],
  [/not present with pull policy/i, (image) => l10n.t('Image not on the node: {0}', image)],
];

/** Errors from the kubelet and the container runtime. */
const START_ERRORS: readonly TextPattern[] = [
  ...MISSING_OBJECTS,
  [/exec: "([^"]+)": [^"]*permission denied/, (command) => l10n.t('Command not executable: {0}', command)],
  [/exec: "([^"]+)": /, (command) => l10n.t('Command not found: {0}', command)],
];

/** For example `OOMKilled (limit 64Mi)`, `Image not found: web:2` or `no such table (exit code 1)`. */
export function containerText(reason: ContainerReason): string {
  const text = /image/i.test(reason.reason) ? pullText(reason) : (startText(reason) ?? endText(reason));
  return reason.init ? l10n.t('{0} (init container {1})', text, reason.name) : text;
}

function pullText({ reason, message = '' }: ContainerReason): string {
  const image = /"([^"]+)"/.exec(message)?.[1] ?? '';
  const found = PULL_ERRORS.find(([pattern]) => pattern.test(message.replace(image, '')));
  if (found) return found[1](image);
  return image ? l10n.t("Can't pull image {0}", image) : reason;
}

function startText({ message, ended }: ContainerReason): string | undefined {
  return firstText(START_ERRORS, ended?.message ?? message ?? '');
}

function endText({ name, reason, message, ended, memoryLimit }: ContainerReason): string {
  if (!ended && reason === 'NotReady') return l10n.t('Container {0} is not ready', name);
  if (!ended) return message ? `${reason}: ${message}` : reason;
  if (ended.reason === 'OOMKilled') {
    return memoryLimit ? l10n.t('OOMKilled (limit {0})', memoryLimit) : ended.reason;
  }
  const line = errorLine(ended.message ?? '');
  return line ? l10n.t('{0} (exit code {1})', line, ended.exitCode) : l10n.t('Exit code {0}', ended.exitCode);
}

/** Returns the first line that mentions an error. If there is none, returns the last line. Removes prefixes such as `FATAL:`. */
function errorLine(output: string): string | undefined {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const line = lines.find((text) => /error|fatal|panic|exception|fail/i.test(text)) ?? lines.at(-1);
  return line?.trim().replace(/^(?:fatal|error|panic): */i, '');
}
