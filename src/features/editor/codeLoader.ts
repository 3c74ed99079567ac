import { DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import type * as code from './manifestCode.ts';

export type ManifestCode = typeof code;

export interface CodeLoaderDeps {
  readonly log: { error(message: string): void };
  readonly load: () => Promise<ManifestCode>;
}

/** Loads `manifestCode.ts` when the first manifest is opened. The code is too large to load at startup. */
export class CodeLoader extends DisposableStore {
  readonly #deps: CodeLoaderDeps;
  readonly #changed = this.add(new Emitter<void>());
  #loading: Promise<ManifestCode | undefined> | undefined;
  #code: ManifestCode | undefined;
  #failed = false;

  /** Fires when loading succeeds or fails. */
  readonly onDidChange = this.#changed.event;

  constructor(deps: CodeLoaderDeps) {
    super();
    this.#deps = deps;
  }

  get code(): ManifestCode | undefined {
    return this.#code;
  }

  /** True if loading has failed. Nothing is then checked or completed until the window is reloaded. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Loads the code once. If loading fails, logs an error and returns undefined. */
  load(): Promise<ManifestCode | undefined> {
    return (this.#loading ??= pendingWork.track(this.#load()));
  }

  async #load(): Promise<ManifestCode | undefined> {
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
}
