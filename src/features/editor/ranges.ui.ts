import * as vscode from 'vscode';
import { memo } from '../../base/memo.ts';
import { LineMap, type TextEdit, type TextRange } from '../../base/text.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import type { Manifest } from '../../manifests/yaml/parse.ts';

export function toRange(document: vscode.TextDocument, { start, end }: TextRange): vscode.Range {
  return new vscode.Range(document.positionAt(start), document.positionAt(end));
}

export function toTextEdit(document: vscode.TextDocument, { range, text }: TextEdit): vscode.TextEdit {
  return vscode.TextEdit.replace(toRange(document, range), text);
}

const lineMaps = new WeakMap<Manifest, LineMap>();

/** Converts a range in a file that may not be open. */
export function toLocation({ uri, manifest }: ManifestFile, range: TextRange): vscode.Location {
  const lines = memo(lineMaps, manifest, () => new LineMap(manifest.text));
  const [start, end] = [lines.positionAt(range.start), lines.positionAt(range.end)];
  const positions = new vscode.Range(start.line, start.character, end.line, end.character);
  return new vscode.Location(vscode.Uri.parse(uri), positions);
}
