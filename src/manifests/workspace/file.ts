import type { Manifest } from '../yaml/parse.ts';

export interface ManifestFile {
  readonly uri: string;
  readonly manifest: Manifest;
}
