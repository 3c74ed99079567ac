import type { Rule } from '../manifests/lint/rule.ts';

// The rules that only charts and kustomizations have.

export const renderFailed: Omit<Rule, 'check' | 'kinds'> = {
  code: 'render-failed',
  severity: 'error',
  basis: 'runtime',
};

export const upgradeFails: typeof renderFailed = {
  code: 'upgrade-fails',
  severity: 'error',
  basis: 'api',
};

export const versionImmutable: typeof renderFailed = {
  code: 'version-immutable',
  severity: 'warning',
  basis: 'runtime',
};

export const valueMisspelled: typeof renderFailed = {
  code: 'value-misspelled',
  severity: 'warning',
  basis: 'runtime',
};

export const renderRules = [renderFailed, upgradeFails, versionImmutable, valueMisspelled];
