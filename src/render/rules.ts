import type { Rule } from '../manifests/lint/rule.ts';

// The rules that only charts and kustomizations have.

type RenderRule = Omit<Rule, 'check' | 'kinds'>;

export const renderFailed: RenderRule = { code: 'render-failed', severity: 'error', basis: 'runtime' };
export const upgradeFails: RenderRule = { code: 'upgrade-fails', severity: 'error', basis: 'api' };
export const upgradeData: RenderRule = { code: 'upgrade-data', severity: 'warning', basis: 'runtime' };
export const versionImmutable: RenderRule = {
  code: 'version-immutable',
  severity: 'warning',
  basis: 'runtime',
};
export const valueMisspelled: RenderRule = {
  code: 'value-misspelled',
  severity: 'warning',
  basis: 'runtime',
};

export const renderRules = [renderFailed, upgradeFails, upgradeData, versionImmutable, valueMisspelled];
