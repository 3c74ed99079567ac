import { homedir } from 'node:os';
import { join, normalize } from 'node:path';
import * as l10n from '@vscode/l10n';
import { YAMLException, loadAll } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import { findCommand } from './execPlugin.ts';
import type { Env } from './types.ts';

interface Deps {
  readonly env: Env;
  readonly readFile: (path: string) => Promise<string>;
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
export async function assertPluginAllowed(path: string, { env, readFile }: Deps): Promise<void> {
  if (env['KUBERC'] === 'off' || env['KUBECTL_KUBERC'] === 'false') return;
  const file = env['KUBERC'] || join(env['HOME'] || homedir(), '.kube', 'kuberc');
  const preference = await read(file, readFile, !env['KUBERC']);
  const policy = preference?.credentialPluginPolicy ?? '';
  const allowlist = preference?.credentialPluginAllowlist ?? undefined;
  if (policy === 'Allowlist') {
    for (const command of commandsOf(allowlist, file)) {
      if ((await findCommand(command, env)) === path) return;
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
  readFile: Deps['readFile'],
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
function commandsOf(allowlist: unknown, file: string): readonly string[] {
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
