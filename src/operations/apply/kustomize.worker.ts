import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { findCommand } from '../../kube/auth/execPlugin.ts';
import type { Env } from '../../kube/auth/types.ts';

/**
 * Builds the kustomization in a folder with `kustomize`, or else with `kubectl`.
 * @throws UserError if both are missing, or if the build fails
 */
export async function kustomize(folder: string, env: Env, signal?: AbortSignal): Promise<string> {
  const [own, kubectl] = await Promise.all([findCommand('kustomize', env), findCommand('kubectl', env)]);
  const command = own ?? kubectl;
  if (command === undefined) {
    throw new UserError({
      code: 'not-found',
      message: l10n.t('Neither kustomize nor kubectl was found.'),
      remedy: l10n.t('Install one of them to apply kustomizations.'),
    });
  }
  try {
    const options = { env: { ...env }, maxBuffer: 1 << 26, ...(signal ? { signal } : {}) };
    const { stdout } = await promisify(execFile)(command, [own ? 'build' : 'kustomize', folder], options);
    return stdout;
  } catch (error) {
    const { stderr = '', message } = error as Error & { readonly stderr?: string };
    throw new UserError({
      code: 'invalid',
      message: l10n.t("The kustomization can't be built: {0}", stderr.trim() || message),
    });
  }
}
