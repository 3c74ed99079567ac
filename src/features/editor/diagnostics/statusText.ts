import * as l10n from '@vscode/l10n';
import type { Finding } from '../../../manifests/lint/rule.ts';

/** The state of a document's check. `none`: the document isn't a manifest. */
export type LintState =
  | 'none'
  | 'template'
  | 'values'
  | 'other-kinds'
  | 'too-large'
  | 'off'
  | 'kluctl'
  | 'failed'
  | 'waiting'
  | 'checked';

type Counted = readonly Pick<Finding, 'severity'>[];

export interface Status {
  /** The status text. If undefined, the previous text is kept. */
  readonly text?: string;
  readonly detail?: string;
  readonly severity: 'information' | 'warning' | 'error';
  readonly opens: 'problems' | 'settings' | 'log' | 'values';
}

export interface CheckResult {
  readonly state: Exclude<LintState, 'none'>;
  readonly findings: readonly Finding[];
  readonly unfinished: boolean;
  /** The parts of the file that aren't checked. */
  readonly omissions: readonly string[];
  /** The size limit in characters. */
  readonly largestManifest: number;
  /** The target version of Kubernetes: `1.34`. */
  readonly version: string;
}

export function describeCheck(result: CheckResult): Status {
  const { state, findings, unfinished, omissions, largestManifest, version } = result;
  switch (state) {
    case 'waiting':
      return { severity: 'information', opens: 'problems' };
    case 'checked':
      if (unfinished)
        return checkedStatus(findings, l10n.t('Fix All ran out of time. Run it again to fix the rest'));
      return checkedStatus(findings, [l10n.t('Kubernetes {0}', version), ...omissions].join('. '));
    case 'other-kinds':
      return uncheckedStatus(omissions[0] ?? l10n.t('Save the file in a trusted workspace to check it'));
    case 'template':
      return uncheckedStatus(l10n.t('Only the templates of charts are checked, on save'));
    case 'kluctl':
      return uncheckedStatus(l10n.t('Only Kluctl can render the files of a Kluctl project'));
    case 'values':
      return { ...uncheckedStatus(l10n.t('These values need their chart')), opens: 'values' };
    case 'too-large':
      return uncheckedStatus(
        l10n.t("Files with more than {0} characters aren't checked", largestManifest.toLocaleString('en')),
      );
    case 'off':
      return {
        ...uncheckedStatus(l10n.t('The settings turn off the linter for this file')),
        opens: 'settings',
      };
    case 'failed':
      return { ...uncheckedStatus(l10n.t("Couldn't load the linter")), severity: 'error', opens: 'log' };
  }
}

export function checkedStatus(findings: Counted, detail: string): Status {
  return {
    text: l10n.t('Kube Sets: {0}', findingCounts(findings)),
    detail,
    severity: worst(findings),
    opens: 'problems',
  };
}

export function uncheckedStatus(detail: string): Status {
  return { text: l10n.t('Kube Sets: not checked'), detail, severity: 'information', opens: 'problems' };
}

function worst(findings: Counted): Status['severity'] {
  if (findings.some(({ severity }) => severity === 'error')) return 'error';
  return findings.some(({ severity }) => severity === 'warning') ? 'warning' : 'information';
}

/** Formats the numbers of findings: `2 errors, 1 warning`. Like the Problems view, leaves out hints. */
export function findingCounts(findings: Counted): string {
  const count = (severity: Finding['severity']): number =>
    findings.filter((finding) => finding.severity === severity).length;
  const [errors, warnings, notes] = [count('error'), count('warning'), count('info')];
  const parts: string[] = [];
  if (errors > 0) parts.push(errors === 1 ? l10n.t('1 error') : l10n.t('{0} errors', errors));
  if (warnings > 0) parts.push(warnings === 1 ? l10n.t('1 warning') : l10n.t('{0} warnings', warnings));
  if (notes > 0) parts.push(notes === 1 ? l10n.t('1 note') : l10n.t('{0} notes', notes));
  return parts.join(', ') || l10n.t('no findings');
}
