import type { Disposable } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import type * as code from './lintCode.ts';

export type LintCode = typeof code;

export interface LintLoaderDeps {
  readonly log: { error(message: string): void };
  readonly load: () => Promise<LintCode>;
}

/** Loads the linter's code when the first manifest is opened. The code is too large to load at startup. */
export class LintLoader implements Disposable {
  readonly #deps: LintLoaderDeps;
  readonly #changed = new Emitter<void>();
  #loading: Promise<LintCode | undefined> | undefined;
  #code: LintCode | undefined;
  #failed = false;

  /** Fires when loading succeeds or fails. */
  readonly onDidChange = this.#changed.event;

  constructor(deps: LintLoaderDeps) {
    this.#deps = deps;
  }

  get code(): LintCode | undefined {
    return this.#code;
  }

  /** Whether loading has failed. In that case, nothing is checked until the window is reloaded. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Loads the code once. If loading fails, logs an error and returns undefined. */
  load(): Promise<LintCode | undefined> {
    return (this.#loading ??= pendingWork.track(this.#load()));
  }

  async #load(): Promise<LintCode | undefined> {
    try {
      this.#code = await this.#deps.load();
    } catch (error) {
      this.#failed = true;
      const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#deps.log.error(`Couldn't load the linter. Reload the window to check manifests. ${why}`);
    }
    this.#changed.fire();
    return this.#code;
  }

  dispose(): void {
    this.#changed.dispose();
  }
}

/** Returns whether a file contains Kubernetes objects, possibly incomplete ones. */
export function looksLikeManifest({ documents, text }: Manifest): boolean {
  if (documents.some(({ objects }) => objects.length > 0)) return true;
  return /^["']?(?:apiVersion|kind)["']?[ \t]*:/im.test(text);
}
