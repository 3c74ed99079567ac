import { homedir } from 'node:os';
import { join, normalize } from 'node:path';
import * as l10n from '@vscode/l10n';
import { loadAll, YAMLException } from 'js-yaml';
import { cancelled, logText, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { Backoff, type Clock } from '../../base/timers.ts';
import { kubeFolder } from './environment.ts';
import { type ExecCredential, findPlugin, runExecPlugin, SIGN_IN } from './execPlugin.ts';
import type { ClusterEntry, Env, ExecEntry } from './types.ts';

export interface CredentialsDeps {
  readonly clock: Clock;
  readonly env: Env;
  readonly log: Log;
  readonly readFile: (path: string) => Promise<string>;
  /** Returns whether the API server responds. If not, a plugin has probably failed for that reason. */
  readonly isReachable: () => Promise<boolean>;
  /** Gets the command when a plugin starts, and undefined when it ends. It may ask the user to sign in. */
  onPlugin?(command: string | undefined): void;
  /** Receives what a running plugin writes to standard error, without secrets. */
  readonly onPluginOutput?: (text: string) => void;
}

/** The plugin's time limit in ms. It allows for a browser login with two-factor authentication. */
const TIMEOUT = 180_000;
/** Credentials are renewed this many ms before they expire. */
const RENEW_BEFORE_MS = 30_000;
/** A plugin that fails this late probably waited for the user. A retry would open another login page. */
const INTERACTIVE_AFTER_MS = 10_000;
/** A plugin that fails this soon (ms) hasn't waited for a person, not even for Cancel. */
const UNATTENDED_WITHIN_MS = 3_000;
/** What plugins print when they open a login page, or ask the user to. */
const PROMPT =
  /\b(?:browser|visit|device code|enter the code|(?:open(?:ing)?|navigate to|go to) (?:the |https?:))/i;
/** The delay (ms) before a failed plugin that may have prompted runs again. */
const RERUN_DELAY = 5 * 60_000;
/** The delays (ms) for other plugins. They succeed once the user has signed in elsewhere. */
const SHORT_RERUN_DELAYS = [4_000, 20_000] as const;
/** The server counts as available at the start of a run if it responds within this time (ms). */
const REACHABLE_WITHIN_MS = 5_000;
/** Each slow failure may have left a login page open, even if the network was gone when it ended. */
const MAX_SLOW_FAILURES = 3;
/** If the server rejects a new credential within this time (ms), renewing it again won't help. */
const MIN_CREDENTIAL_AGE_MS = 60_000;

export type PluginSource = Pick<
  PluginCredential,
  'current' | 'reject' | 'allow' | 'restart' | 'dispose' | 'cached'
>;

interface CachedCredential {
  readonly credential: ExecCredential;
  readonly at: number;
  /** Whether this credential replaces one that the server rejected. */
  readonly replacement: boolean;
}

interface Failure {
  readonly error: Error;
  /** The time before which the plugin doesn't run again. */
  readonly until: number;
  /** Whether the server was out of reach, too. Its return ends the pause. */
  readonly wasOffline: boolean;
}

/**
 * Gets a credential from an exec plugin, and caches it until it expires or is rejected. Concurrent callers
 * share one run. A plugin may open a login page each time it runs, so the pause after a failure depends on
 * how likely that was: seconds, minutes, or until the user's next action ({@link allow}). A failure without a
 * network says nothing about that, and lasts only until the server responds again.
 */
export class PluginCredential {
  readonly #entry: ExecEntry;
  readonly #cluster: ClusterEntry;
  readonly #deps: CredentialsDeps;
  readonly #abort = new AbortController();
  /** Ends the current run in favor of a new one. */
  #restart = new AbortController();
  #kept: CachedCredential | undefined;
  #running: Promise<ExecCredential> | undefined;
  #failed: Failure | undefined;
  readonly #backoff = new Backoff(...SHORT_RERUN_DELAYS);
  #slowFailures = 0;
  #replacing = false;
  #rejectedUntil = -Infinity;

  constructor(entry: ExecEntry, cluster: ClusterEntry, deps: CredentialsDeps) {
    this.#entry = entry;
    this.#cluster = cluster;
    this.#deps = deps;
  }

  /** Returns the credential, and runs the plugin if necessary. `ca` is the cluster's CA as PEM. */
  current(ca: string | undefined): Promise<ExecCredential> {
    if (this.#kept && this.#isGood(this.#kept)) return Promise.resolve(this.#kept.credential);
    this.#running ??= this.#renew(ca).finally(() => (this.#running = undefined));
    return this.#running;
  }

  /** Returns a source that has the cached credential while it is valid, and never runs the plugin. */
  cached(): PluginSource {
    const current = (): Promise<ExecCredential> => {
      if (this.#kept && this.#isGood(this.#kept)) return Promise.resolve(this.#kept.credential);
      const message = l10n.t('Sign-in required.');
      const remedy = l10n.t('The user must open the Sets view or run Kube Sets: Refresh.');
      return Promise.reject(new UserError({ code: 'credentials', reason: SIGN_IN, message, remedy }));
    };
    return { current, reject() {}, allow() {}, restart() {}, dispose() {}, cached: () => this.cached() };
  }

  /** Discards a rejected credential. The plugin runs again, unless that was already a replacement. */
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

  /** Lets the plugin run again, whatever its last result. Call this after a request by the user. */
  allow(): void {
    this.#failed = undefined;
    this.#slowFailures = 0;
    this.#rejectedUntil = -Infinity;
    if (this.#kept) this.#kept = { ...this.#kept, replacement: false };
  }

  /** Ends a running plugin, and runs it again. Waiting callers get the result of the new run. */
  restart(): void {
    this.#restart.abort(cancelled());
  }

  dispose(): void {
    this.#abort.abort(cancelled());
  }

  async #renew(ca: string | undefined): Promise<ExecCredential> {
    const { clock, isReachable, log } = this.#deps;
    const failed = this.#failed;
    const isPaused = failed !== undefined && clock.now() < failed.until;
    if (isPaused && !(failed.wasOffline && (await isReachable()))) throw failed.error;

    // The plugin runs even without the server, because some open the tunnel to it.
    const started = clock.now();
    const wasReachable =
      isPaused || isReachable().then((is) => is && clock.now() - started < REACHABLE_WITHIN_MS);
    this.#restart = new AbortController();
    try {
      return await this.#run(ca, AbortSignal.any([this.#abort.signal, this.#restart.signal]));
    } catch (error) {
      if (this.#restart.signal.aborted) return this.#renew(ca);
      const until = clock.now() + this.#delayAfter(error, clock.now() - started);
      if (clock.now() - started >= INTERACTIVE_AFTER_MS) this.#slowFailures++;
      const mayNeedNetwork =
        error instanceof UserError &&
        error.reason === SIGN_IN &&
        !PROMPT.test(error.message) &&
        this.#slowFailures <= MAX_SLOW_FAILURES;
      const wasOffline = mayNeedNetwork && !((await wasReachable) && (await isReachable()));
      if (wasOffline) log('warn', logText(error));
      const reported = wasOffline ? offline(this.#cluster.server) : (error as Error);
      this.#failed = { error: reported, until, wasOffline };
      throw reported;
    }
  }

  async #run(ca: string | undefined, signal: AbortSignal): Promise<ExecCredential> {
    const { clock, env, log } = this.#deps;
    const { command } = this.#entry;
    log('debug', 'Running the credential plugin');
    this.#deps.onPlugin?.(command);
    try {
      const check = (path: string): Promise<void> => assertPluginAllowed(path, this.#deps);
      const deps = { env, timeout: TIMEOUT, ca, check, onOutput: this.#deps.onPluginOutput };
      const credential = await runExecPlugin(this.#entry, this.#cluster, deps, signal);
      this.#kept = { credential, at: clock.now(), replacement: this.#replacing };
      this.#replacing = false;
      this.#failed = undefined;
      this.#slowFailures = 0;
      this.#backoff.reset();
      return credential;
    } finally {
      this.#deps.onPlugin?.(undefined);
    }
  }

  /**
   * Treats every credential as valid for at least five seconds.
   * Otherwise, a short-lived credential would make every request run the plugin.
   */
  #isGood({ credential, at }: CachedCredential): boolean {
    const { clock } = this.#deps;
    const { expires = Infinity } = credential;
    return clock.date() < expires - RENEW_BEFORE_MS || clock.now() < at + 5_000;
  }

  #delayAfter(error: unknown, ran: number): number {
    if (!(error instanceof UserError) || error.reason !== SIGN_IN) return this.#backoff.next();
    if (ran >= INTERACTIVE_AFTER_MS) return Infinity;
    const isUnattended = ran < UNATTENDED_WITHIN_MS && !PROMPT.test(error.message);
    return isUnattended || this.#entry.interactiveMode === 'Never' ? this.#backoff.next() : RERUN_DELAY;
  }
}

/** Replaces a plugin's error, which often advises a login. That wouldn't help without a network. */
function offline(server: string): UserError {
  return new UserError({
    code: 'credentials',
    reason: 'Offline',
    message: l10n.t("Can't reach {0}.", server),
    remedy: l10n.t(
      'Check your network, VPN or proxy. The credential plugin failed, too: its error is in the log.',
    ),
  });
}

interface Preference {
  readonly kind?: unknown;
  readonly credentialPluginPolicy?: unknown;
  readonly credentialPluginAllowlist?: unknown;
}

/**
 * Checks the credential plugin at `path` against the policy in the user's kuberc, as kubectl does.
 * An invalid kuberc blocks all plugins, whereas kubectl only prints a warning.
 * Rules: https://kubernetes.io/docs/reference/kubectl/kuberc/
 * @throws UserError if the plugin isn't allowed to run
 */
async function assertPluginAllowed(path: string, { env, readFile }: CredentialsDeps): Promise<void> {
  if (env['KUBERC'] === 'off' || env['KUBECTL_KUBERC'] === 'false') return;
  const file = env['KUBERC'] || join(await kubeFolder(env, homedir()), 'kuberc');
  const preference = await read(file, readFile, !env['KUBERC']);
  const policy = preference?.credentialPluginPolicy ?? '';
  const allowlist = preference?.credentialPluginAllowlist ?? undefined;
  if (policy === 'Allowlist') {
    for (const command of parseAllowlist(allowlist, file)) {
      if ((await findPlugin(command, env)) === path) return;
    }
    throw denied(path, file);
  }
  if (allowlist !== undefined) {
    throw misconfigured(
      file,
      l10n.t('credentialPluginAllowlist requires credentialPluginPolicy "Allowlist"'),
    );
  }
  if (policy === 'DenyAll') throw denied(path, file);
  if (policy !== '' && policy !== 'AllowAll') {
    throw misconfigured(file, l10n.t('credentialPluginPolicy must be AllowAll, DenyAll or Allowlist'));
  }
}

async function read(
  file: string,
  readFile: CredentialsDeps['readFile'],
  optional: boolean,
): Promise<Preference | undefined> {
  let text: string;
  try {
    text = await readFile(file);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown error';
    if (optional && code === 'ENOENT') return undefined;
    throw misconfigured(file, l10n.t("it can't be read ({0})", code));
  }
  try {
    const documents = (loadAll(text) as (Preference | null)[]).filter((document) => document !== null);
    const preference = documents.find((document) => document.kind === 'Preference');
    if (preference || documents.length === 0) return preference;
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
  }
  throw misconfigured(file, l10n.t('it has no valid object of kind Preference'));
}

/** Returns the allowed commands. The field `command` was formerly called `name`. */
function parseAllowlist(allowlist: unknown, file: string): readonly string[] {
  const entries = Array.isArray(allowlist) ? (allowlist as readonly unknown[]) : [];
  const commands = entries.map((entry) => {
    const { command, name } = (entry ?? {}) as { readonly command?: unknown; readonly name?: unknown };
    return command !== undefined && name !== undefined && command !== name ? undefined : (command ?? name);
  });
  const valid = commands.filter(
    (command): command is string =>
      typeof command === 'string' && command !== '' && normalize(command) === command,
  );
  if (valid.length > 0 && valid.length === commands.length) return valid;
  throw misconfigured(
    file,
    l10n.t('each entry of credentialPluginAllowlist must have a command: a name or an absolute path'),
  );
}

function denied(path: string, file: string): UserError {
  return new UserError({
    code: 'credentials',
    message: l10n.t("Credential plugin {0} isn't allowed by {1}.", path, file),
    redactedMessage: l10n.t("The credential plugin (exec.command) isn't allowed by {0}.", file),
    remedy: l10n.t('If you trust it, add it to credentialPluginAllowlist in that file, then refresh.'),
  });
}

function misconfigured(file: string, why: string): UserError {
  return new UserError({
    code: 'credentials',
    message: l10n.t('Credential plugins are disabled because {0} is invalid: {1}.', file, why),
    remedy: l10n.t('Correct the file, then refresh.'),
  });
}
