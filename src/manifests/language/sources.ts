import type { TextEdit, TextRange } from '../../base/text.ts';
import type { ManifestFile } from '../workspace/file.ts';
import type { Scope } from '../workspace/scope.ts';
import type { MapNode } from '../yaml/nodes.ts';
import type { KubeObject } from '../yaml/parse.ts';

/** Names in a connected cluster. The methods return undefined if the names aren't available. */
export interface ClusterNameLookup {
  names(kind: string, namespace: string | undefined): Promise<readonly string[] | undefined>;
  /** Returns the keys of a Secret or ConfigMap, never values. */
  keys(
    kind: 'Secret' | 'ConfigMap',
    namespace: string | undefined,
    name: string,
  ): Promise<readonly string[] | undefined>;
  nodeLabels(): Promise<ReadonlyMap<string, readonly string[]> | undefined>;
}

export interface Sources {
  readonly file: ManifestFile;
  readonly scope: Scope;
  readonly cluster?: ClusterNameLookup | undefined;
}

/** The object being edited. It may be only partly parsed. */
export interface EditedObject {
  readonly object: KubeObject | undefined;
  readonly node: MapNode | undefined;
  readonly namespace: string | undefined;
}

export interface SuggestedValue {
  readonly value: string;
  readonly from?: string | undefined;
}

export function distinct(values: Iterable<SuggestedValue>): readonly SuggestedValue[] {
  const found = new Map<string, SuggestedValue>();
  for (const item of values) if (item.value !== '' && !found.has(item.value)) found.set(item.value, item);
  return [...found.values()];
}

export function fileName(uri: string): string {
  return decodeURIComponent(uri.slice(uri.lastIndexOf('/') + 1));
}

export type CompletionKind = 'field' | 'enum' | 'reference' | 'value' | 'object' | 'part';

export interface Completion {
  readonly label: string;
  readonly kind: CompletionKind;
  readonly detail?: string;
  /** The field whose documentation is shown, written as `Type.field`. */
  readonly docs?: string;
  /** The inserted text in snippet syntax, with its final indentation. */
  readonly snippet: string;
  readonly range: TextRange;
  /** The text that the editor matches against the text in `range`. Defaults to the label. */
  readonly filter?: string;
  readonly sort: string;
  /** Whether to show suggestions again after the insertion. */
  readonly again?: boolean;
  readonly also?: readonly TextEdit[];
}

export function literal(text: string): string {
  return text.replace(/[\\$}]/g, '\\$&');
}
