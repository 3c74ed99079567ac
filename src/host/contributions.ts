import type * as vscode from 'vscode';
import type texts from '../../package.nls.json';
import type { SetKind } from '../state/objects/refs.ts';

// The IDs declared in package.json. A test checks that the two files match.

type NameIn<Key> = Key extends `command.${infer Name}` ? Name : never;

/** The names of the commands that have a title in package.nls.json. */
export type CommandName = NameIn<keyof typeof texts>;

export type CommandId = `kubesets.${CommandName}`;

/** An internal command for tests. It waits until no work is pending, and returns and starts nothing. */
export const whenIdleCommand = '_kubesets.whenIdle';

/** The start of all our URI schemes. No document with one of them is a manifest. */
export const schemePrefix = 'kubesets-';

/** The URI scheme for documents in a diff view. These documents are read-only and aren't linted. */
export const diffScheme = 'kubesets-diff';

/** The URI scheme for the tabs of *Show Plan*. */
export const planScheme = 'kubesets-plan';

/** The language of plans. It colors lines by their first symbol, and wraps long ones. */
export const planLanguage = 'kubesets-plan';

/** The URI scheme for live objects. These documents are read-only and aren't linted. */
export const yamlScheme = 'kubesets-yaml';

/** The URI scheme for a live set that is being edited. Saving such a document applies its changes. */
export const editScheme = 'kubesets-edit';

/** The language of live edits. It is YAML without Auto Save, which VS Code turns off only by language. */
export const editLanguage = 'kubesets-live';

/** The URI scheme for the output of charts and kustomizations. Its findings appear in their sources. */
export const renderedScheme = 'kubesets-rendered';

export const logScheme = 'kubesets-log';

/** The URI scheme for volumes. It avoids "file", which remote windows replace in `when` clauses. */
export const filesScheme = 'kubesets-volume';

export const ruleScheme = 'kubesets-rule';

export const installScheme = 'kubesets-install';

/** The view of Browse Files. Unlike the others, it has no rows from the worker. */
export const filesViewId = 'kubesets.files';

export const viewIds = {
  sets: 'kubesets.sets',
  nodes: 'kubesets.nodes',
  forwards: 'kubesets.forwards',
} as const;

/** The welcome views that an empty tree can show. The value is `none` if the tree has rows or a message. */
export const problems = ['none', 'untrusted', 'noKubeconfig', 'noContext', 'forbidden', 'empty'] as const;

export type ViewProblem = (typeof problems)[number];

/** The argument of a command that runs from a manifest. The set might not exist in the cluster. */
export interface ManifestSelection {
  readonly manifest: {
    readonly kind: SetKind;
    readonly namespace: string | undefined;
    readonly name: string;
    readonly port?: number | string;
  };
  /** If set, `manifest` is as written in this file. Commands get what an overlay makes of it instead. */
  readonly file?: vscode.Uri;
  /** A claim template that is larger than in the cluster, with its size. */
  readonly growth?: { readonly template: string; readonly size: string };
  /** True if *Delete Workload* should leave the pods for the set's successor. */
  readonly keepsPods?: true;
}

export function isManifestSelection(value: unknown): value is ManifestSelection {
  return typeof value === 'object' && value !== null && 'manifest' in value;
}
