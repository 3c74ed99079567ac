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

/** The input of `helm template`. Paths are absolute. */
export interface ChartRequest {
  readonly folder: string;
  /** The folders that symbolic links must not leave. */
  readonly workspace: readonly string[];
  /** The values files in addition to the chart's own. Later ones take precedence. */
  readonly values: readonly string[];
  readonly release?: Release | undefined;
  /** The version of Kubernetes, such as `1.34`. */
  readonly version: string;
}

export interface KustomizationRequest extends Pick<ChartRequest, 'folder' | 'workspace'> {
  /** The URLs and Git repositories that may be downloaded. */
  readonly approved: readonly string[];
}

interface Output {
  /** The URI of the folder, with a slash at the end. */
  readonly uri: string;
  readonly sources: readonly SourceFile[];
  /** The objects as YAML. Empty after an error, unless the error is that this text is invalid. */
  readonly text: string;
  /** The program's error message. */
  readonly error?: string;
}

export interface RenderedChart extends Output {
  readonly type: 'chart';
  /** The URIs of the request's values files. */
  readonly values: readonly string[];
  /** The output of a copy of the chart whose lines end with [markers](./markers.ts). Empty if that copy can't be rendered. */
  readonly marked: string;
  /** The path within the chart of a schema or archive that may refer to another document. If there is one, no schema was applied. */
  readonly remoteSchema?: string | undefined;
}

export interface RenderedKustomization extends Output {
  readonly type: 'kustomization';
  /** The URLs and Git repositories that the user must approve first. If there are any, nothing was built. */
  readonly remote: readonly string[];
  /** Why its downloads can't be determined. If so, nothing was built. */
  readonly doubt?: string;
}

export type Rendered = RenderedChart | RenderedKustomization;

export const renderRequests = {
  /** Renders a chart with the user's `helm`. */
  chart: request<ChartRequest, RenderedChart>('render/chart'),
  /** Builds the kustomization in a folder with the user's `kustomize` or `kubectl`. */
  kustomization: request<KustomizationRequest, RenderedKustomization>('render/kustomization'),
};
