import * as l10n from '@vscode/l10n';
import type { Finding } from '../../../manifests/lint/rule.ts';

/** The state of a document's check. `none`: the document isn't a manifest. */
export type LintState = 'none' | 'too-large' | 'off' | 'failed' | 'waiting' | 'checked';

export interface Status {
  /** The status text. If undefined, the previous text is kept. */
  readonly text?: string;
  readonly detail?: string;
  readonly severity: 'information' | 'warning' | 'error';
  readonly opens: 'problems' | 'settings' | 'log';
}

export interface CheckResult {
  readonly state: Exclude<LintState, 'none'>;
  readonly findings: readonly Finding[];
  readonly unfinished: boolean;
  /** The size limit in characters. */
  readonly largestManifest: number;
  /** The target version of Kubernetes: `1.34`. */
  readonly version: string;
}

export function statusOf({ state, findings, unfinished, largestManifest, version }: CheckResult): Status {
  const unchecked = { text: l10n.t('Kube Sets: not checked'), severity: 'information' } as const;
  switch (state) {
    case 'waiting':
      return { severity: 'information', opens: 'problems' };
    case 'checked':
      return {
        text: l10n.t('Kube Sets: {0}', findingCounts(findings)),
        detail: unfinished
          ? l10n.t('Fix All ran out of time. Run it again to fix the rest')
          : l10n.t('Kubernetes {0}', version),
        severity: worst(findings),
        opens: 'problems',
      };
    case 'too-large':
      return {
        ...unchecked,
        detail: l10n.t(
          "Files with more than {0} characters aren't checked",
          largestManifest.toLocaleString('en'),
        ),
        opens: 'problems',
      };
    case 'off':
      return {
        ...unchecked,
        detail: l10n.t('The linter is turned off in the settings'),
        opens: 'settings',
      };
    case 'failed':
      return {
        ...unchecked,
        detail: l10n.t("Couldn't load the linter"),
        severity: 'error',
        opens: 'log',
      };
  }
}

function worst(findings: readonly Finding[]): Status['severity'] {
  if (findings.some(({ severity }) => severity === 'error')) return 'error';
  return findings.some(({ severity }) => severity === 'warning') ? 'warning' : 'information';
}

/** Formats the numbers of findings: `2 errors, 1 warning`. Like the Problems view, leaves out hints. */
export function findingCounts(findings: readonly Finding[]): string {
  const count = (severity: Finding['severity']): number =>
    findings.filter((finding) => finding.severity === severity).length;
  const parts = [errors(count('error')), warnings(count('warning')), infos(count('info'))];
  return parts.filter((part) => part !== '').join(', ') || l10n.t('no findings');
}

function errors(n: number): string {
  if (n === 0) return '';
  return n === 1 ? l10n.t('1 error') : l10n.t('{0} errors', n);
}

function warnings(n: number): string {
  if (n === 0) return '';
  return n === 1 ? l10n.t('1 warning') : l10n.t('{0} warnings', n);
}

function infos(n: number): string {
  if (n === 0) return '';
  return n === 1 ? l10n.t('1 note') : l10n.t('{0} notes', n);
}
