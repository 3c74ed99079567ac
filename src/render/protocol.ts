import type { OverlaySet } from '../manifests/workspace/repository/sets.ts';
import { request } from '../rpc/messages.ts';

/** A file that a chart or kustomization is made of. */
export interface SourceFile {
  readonly uri: string;
  readonly text: string;
}

export interface Release {
  readonly name: string;
  readonly namespace: string;
}

/** A chart that must be downloaded. */
export interface RemoteChart {
  /** An HTTP or OCI URL, or the name of a repository that the user has added to Helm. */
  readonly repository: string;
  readonly name: string;
  /** A version or range. Empty for the newest one. */
  readonly version: string;
}

/** A chart or kustomization that wasn't checked, or not completely. */
export interface SkippedSource {
  /** The name of the object that declares the release. */
  readonly owner?: string | undefined;
  /** The name of the chart. Absent for a kustomization. */
  readonly chart?: string;
  /** Completes "not checked: …". The same cause always has the same text. */
  readonly reason: string;
  /** The chart whose download would allow the check. */
  readonly download?: RemoteChart | undefined;
}

export interface OverlayRequest {
  /** An absolute path. */
  readonly folder: string;
  /** The folders that symbolic links must not leave. */
  readonly workspace: readonly string[];
}

export interface KustomizationRequest extends OverlayRequest {
  /** The URLs and Git repositories that may be downloaded. */
  readonly approved: readonly string[];
}

/** The result of Helm or Kustomize. */
export interface Rendered {
  /** The URI of the folder, with a slash at the end. */
  readonly uri: string;
  readonly sources: readonly SourceFile[];
  /** The objects as YAML. Empty after an error, unless the error is that this text is invalid. */
  readonly text: string;
  /** Why the program has failed, or didn't run. */
  readonly error?: string;
  /** True if the error is one of our limits, so the files may be valid. */
  readonly wasStopped?: true;
}

export interface RenderedKustomization extends Rendered {
  /** The URLs and Git repositories that the user must approve first. If there are any, nothing was built. */
  readonly remote: readonly string[];
  /** The URIs of all local files that the build reads, including those of generators. */
  readonly files: readonly string[];
  /** Why nothing was built although it may be valid, as when its downloads can't be determined. */
  readonly uncertainty?: string;
  /** The URI of the file whose YAML has prevented the build. */
  readonly unreadable?: string | undefined;
}

export const renderRequests = {
  /** Builds the kustomization in a folder with the user's `kustomize` or `kubectl`. */
  kustomization: request<KustomizationRequest, RenderedKustomization>('render/kustomization'),
  /** Returns the sets of the kustomization in a folder. Never downloads anything. */
  overlaySets: request<OverlayRequest, readonly OverlaySet[]>('render/overlaySets'),
};
