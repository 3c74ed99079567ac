import type { Manifest } from '../yaml/parse.ts';
import type { Checkout } from './repository/checkout.ts';

export interface ManifestFile {
  readonly uri: string;
  readonly manifest: Manifest;
  /** Tells where the paths of Flux and Argo CD start. Only their files need it. */
  readonly checkout?: Checkout | undefined;
}
