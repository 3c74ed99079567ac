import type * as vscode from 'vscode';
import type { FluxStep } from '../manifests/workspace/repository/deployments.ts';
import type { Where } from '../state/protocol.ts';
import type { Deployed } from './fileUse.ui.ts';

/** The files that `kubectl apply -f` reads from a folder. */
export const MANIFEST_FILE = /\.(?:ya?ml|json)$/i;

/** What a command reads from its objects. Deleting needs only their kinds, namespaces and names. */
export type Needs = 'values' | 'names';

interface Applied {
  /** The namespace into which Flux or Argo CD moves all objects, whichever they have. */
  readonly forcedNamespace?: string | undefined;
  /** The namespace of its objects without one, if that isn't the target's. */
  readonly defaultNamespace?: string | undefined;
  /** The steps that Flux runs after the build. */
  readonly fluxSteps?: readonly FluxStep[] | undefined;
}

/** A manifest that is applied as it is written. */
export interface FileSource extends Applied {
  readonly type: 'file';
  readonly uri: vscode.Uri;
  /** True for the files of a selected folder. As with kubectl, these may be empty. */
  readonly isInFolder?: boolean;
  /** The document of an untitled file. Once it is closed, VS Code gives its URI to the next one. */
  readonly untitled?: vscode.TextDocument;
}

/** A kustomization that is built. */
export interface OverlaySource extends Applied {
  readonly type: 'overlay';
  /** The folder. */
  readonly uri: vscode.Uri;
}

export type Source = FileSource | OverlaySource;

/** A file that the user has selected, with the deployment for which it stands. */
export interface Origin {
  readonly file: vscode.Uri;
  readonly deployed: Deployed | undefined;
}

/** What a command acts on. It has no contents: a command reads the sources when it runs. */
export interface Target {
  readonly sources: readonly Source[];
  readonly origins: readonly Origin[];
  readonly where: Where;
  /** True if the user has neither selected the sources nor has them in front. */
  readonly isIndirect: boolean;
}
