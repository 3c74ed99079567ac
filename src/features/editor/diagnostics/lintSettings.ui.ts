import * as vscode from 'vscode';
import type { SeveritySetting } from '../../../manifests/lint/rule.ts';
import { newestVersion, parseVersion, type Version } from '../../../manifests/schema/versions.ts';

export interface LintSettings {
  readonly enabled: boolean;
  /** Severities by rule code. Other rules have their default severity. */
  readonly severities: Readonly<Record<string, SeveritySetting>>;
}

export const lintSection = 'kubesets.lint';
export const versionKey = 'kubesets.kubernetesVersion';

/** Returns the version in the setting `kubesets.kubernetesVersion`, or the newest known one. */
export function versionSetting(uri: vscode.Uri): Version {
  const version = vscode.workspace.getConfiguration(undefined, uri).get<string>(versionKey, '');
  return parseVersion(version) ?? newestVersion;
}

/** Returns the settings for a document. They can differ between the folders of a workspace. */
export function lintSettings(uri: vscode.Uri): LintSettings {
  const section = vscode.workspace.getConfiguration(lintSection, uri);
  return {
    enabled: section.get<boolean>('enabled', true),
    severities: section.get<Record<string, SeveritySetting>>('severity', {}),
  };
}
