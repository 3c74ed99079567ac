import * as vscode from 'vscode';
import type { Finding } from '../../manifests/lint/rule.ts';
import type { Manifest } from '../../manifests/yaml/parse.ts';
import { toRange } from './ranges.ui.ts';

/** Red Hat's YAML extension gets a schema from Microsoft's extension, a comment, or its settings. */
export function hasRedHatSchema(document: vscode.TextDocument, text = document.getText()): boolean {
  const isActive = (id: string): boolean => vscode.extensions.getExtension(id)?.isActive === true;
  if (document.languageId !== 'yaml' || !isActive('redhat.vscode-yaml')) return false;
  if (isActive('ms-kubernetes-tools.vscode-kubernetes-tools')) return true;
  if (/# *yaml-language-server: *\$schema=(?!none\b)/.test(text)) return true;
  const schemas = vscode.workspace
    .getConfiguration('yaml', document)
    .get<Record<string, string | string[]>>('schemas', {});
  const globs = Object.entries(schemas).flatMap(([schema, files]) =>
    /kubernetes|k8s/i.test(schema) ? files : [],
  );
  return globs.some(
    (glob) => vscode.languages.match({ pattern: `**/${glob.replace(/^\.?\//, '')}` }, document) > 0,
  );
}

/** Returns the errors of Red Hat's parser. Its schema and style checks have another source or code. */
export function redHatErrors({ uri }: vscode.TextDocument): readonly vscode.Diagnostic[] {
  const parsed = vscode.languages
    .getDiagnostics(uri)
    .filter(({ source, code }) => source === 'YAML' && !code);
  return parsed.filter(({ severity }) => severity === vscode.DiagnosticSeverity.Error);
}

export function isSameMistake(
  document: vscode.TextDocument,
  manifest: Manifest,
  finding: Finding,
  { message, range }: vscode.Diagnostic,
): boolean {
  if (message === 'Map keys must be unique')
    return finding.code === 'duplicate-key' && range.contains(document.positionAt(finding.range.start));
  const broken = manifest.documents[finding.document];
  if (finding.code !== 'yaml-syntax' || !broken?.error || message.startsWith('Unresolved tag')) return false;
  // The parsers often stop at different lines. For an open quote, Red Hat's goes on to the end of the file.
  if (message.startsWith('Missing closing') && /quot/.test(broken.error.reason)) return true;
  return toRange(document, broken.range).contains(range.start);
}
