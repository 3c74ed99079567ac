import * as vscode from 'vscode';
import { renderedScheme } from '../host/contributions.ts';
import { documentUri, parseDocumentUri } from '../host/documentUri.ts';

/** What an output is made from: a chart with its values, a kustomization, or a single file. */
export interface OutputSource {
  readonly type: 'chart' | 'kustomization' | 'file';
  /** The folder or file. */
  readonly uri: vscode.Uri;
  readonly values: readonly vscode.Uri[];
  /** True if the values are a file that the user has opened, but hasn't chosen for the chart. */
  readonly isExtra?: true;
}

/** Returns the URI of the document with the output. Choosing other values doesn't change it. */
export function outputUri({ type, uri, values, isExtra }: OutputSource): vscode.Uri {
  const extra = isExtra ? values.map(String) : [];
  const name = [uri, ...(isExtra ? values : [])].map(({ path }) => path.split('/').at(-1)).join(' + ');
  return documentUri(
    renderedScheme,
    `/${vscode.l10n.t('{0} (rendered)', name)}.yaml`,
    JSON.stringify([type, String(uri), ...extra]),
  );
}

/** Reverses {@link outputUri}, without the user's choices. */
export function parseOutputUri(output: vscode.Uri): OutputSource {
  const { query } = parseDocumentUri(output);
  const [type, uri, ...values] = JSON.parse(query) as [OutputSource['type'], string, ...string[]];
  return { type, uri: vscode.Uri.parse(uri), values: values.map((value) => vscode.Uri.parse(value)) };
}
