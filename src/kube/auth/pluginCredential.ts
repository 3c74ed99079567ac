import { UserError, cancelled } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import { runExecPlugin, SIGN_IN, type ExecCredential } from './execPlugin.ts';
import { assertPluginAllowed } from './pluginPolicy.ts';
import type { ClusterEntry, Env, ExecEntry } from './types.ts';

export interface CredentialsDeps {
  readonly clock: Clock;
  readonly env: Env;
  readonly log: Log;
  readFile(path: string): Promise<string>;
  /** Called with the command when a plugin starts, and with undefined when it has ended. The plugin may ask the user to sign in. */
  onPlugin?(command: string | undefined): void;
}

/** The plugin's time limit in ms. It allows for a browser login with two-factor authentication. */
const TIMEOUT = 180_000;
/** Credentials are renewed this many ms before they expire. */
const RENEW_BEFORE_MS = 30_000;
/** If a plugin runs this long (ms) and then fails, it was probably waiting for the user. A retry would only open another login page. */
const INTERACTIVE_AFTER_MS = 10_000;
/** The delay before a failed plugin runs again. The short delay applies to plugins that never prompt the user. */
const RERUN_DELAY = 5 * 60_000;
const SHORT_RERUN_DELAY = 5_000;
/** If the server rejects a new credential within this time (ms), renewing it again won't help. */
const MIN_CREDENTIAL_AGE_MS = 60_000;

interface Kept {
  readonly credential: ExecCredential;
  readonly at: number;
  /** Whether this credential replaces one that the server rejected. */
  readonly replacement: boolean;
}

/**
 * Gets a credential from an exec plugin, and caches it until it expires or is rejected. Concurrent callers share one run.
 * A plugin may open a login page each time it runs, so a failed plugin isn't retried for a few minutes.
 * If the plugin seemed to be waiting for the user, it isn't retried until the user's next action ({@link allow}).
 */
export class PluginCredential {
  readonly #entry: ExecEntry;
  readonly #cluster: ClusterEntry;
  readonly #deps: CredentialsDeps;
  readonly #abort = new AbortController();
  #kept: Kept | undefined;
  #running: Promise<ExecCredential> | undefined;
  #failed: { readonly error: Error; readonly until: number } | undefined;
  #replacing = false;
  #rejectedUntil = -Infinity;

  constructor(entry: ExecEntry, cluster: ClusterEntry, deps: CredentialsDeps) {
    this.#entry = entry;
    this.#cluster = cluster;
    this.#deps = deps;
  }

  /** Returns the credential, and runs the plugin if necessary. `ca` is the cluster's certificate authority as PEM. */
  current(ca: string | undefined): Promise<ExecCredential> {
    const now = this.#deps.clock.now();
    if (this.#kept && this.#isGood(this.#kept)) return Promise.resolve(this.#kept.credential);
    if (this.#failed && now < this.#failed.until) return Promise.reject(this.#failed.error);
    this.#running ??= this.#run(ca).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Discards a credential that the server rejected. The plugin runs again unless the credential was already a replacement. */
  reject(): void {
    const now = this.#deps.clock.now();
    if (now < this.#rejectedUntil) return;
    if (this.#kept?.replacement && now - this.#kept.at < MIN_CREDENTIAL_AGE_MS) {
      this.#rejectedUntil = now + RERUN_DELAY;
      return;
    }
    this.#kept = undefined;
    this.#replacing = true;
  }

  /** Lets the plugin run again regardless of its last result. Call this when the user has requested something. */
  allow(): void {
    this.#failed = undefined;
    this.#rejectedUntil = -Infinity;
    if (this.#kept) this.#kept = { ...this.#kept, replacement: false };
  }

  dispose(): void {
    this.#abort.abort(cancelled());
  }

  async #run(ca: string | undefined): Promise<ExecCredential> {
    const { clock, env, log } = this.#deps;
    const started = clock.now();
    const { command } = this.#entry;
    log('debug', `Running the credential plugin ${command}`);
    this.#deps.onPlugin?.(command);
    try {
      const check = (path: string): Promise<void> => assertPluginAllowed(path, this.#deps);
      const deps = { env, timeout: TIMEOUT, ca, check };
      const credential = await runExecPlugin(this.#entry, this.#cluster, deps, this.#abort.signal);
      this.#kept = { credential, at: clock.now(), replacement: this.#replacing };
      this.#replacing = false;
      this.#failed = undefined;
      return credential;
    } catch (error) {
      const now = clock.now();
      this.#failed = { error: error as Error, until: now + this.#delayAfter(error, now - started) };
      throw error;
    } finally {
      this.#deps.onPlugin?.(undefined);
    }
  }

  /**
   * Treats every credential as valid for at least five seconds.
   * Otherwise, a short-lived credential would make every request run the plugin.
   */
  #isGood({ credential, at }: Kept): boolean {
    const { clock } = this.#deps;
    const { expires = Infinity } = credential;
    return clock.date() < expires - RENEW_BEFORE_MS || clock.now() < at + 5_000;
  }

  #delayAfter(error: unknown, ran: number): number {
    const mayAsk = error instanceof UserError && error.reason === SIGN_IN;
    if (!mayAsk) return SHORT_RERUN_DELAY;
    if (ran >= INTERACTIVE_AFTER_MS) return Infinity;
    return this.#entry.interactiveMode === 'Never' ? SHORT_RERUN_DELAY : RERUN_DELAY;
  }
}
