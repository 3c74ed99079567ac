import type { TextEdit, TextRange } from '../../base/text.ts';

/** The kind of a completion, which determines its icon. */
export type CompletionKind = 'field' | 'enum' | 'reference' | 'value' | 'object';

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

/** Escapes text for a snippet. */
export function literal(text: string): string {
  return text.replace(/[\\$}]/g, '\\$&');
}
