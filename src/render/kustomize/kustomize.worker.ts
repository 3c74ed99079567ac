import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as l10n from '@vscode/l10n';
import { UserError, withRemedy } from '../../base/errors.ts';
import { findCommand } from '../../kube/auth/execPlugin.ts';
import type { Env } from '../../kube/auth/types.ts';
import type { KustomizationRequest, RenderedKustomization } from '../protocol.ts';
import { run } from '../run.worker.ts';
import { kustomizeReferences } from './kustomizeReferences.worker.ts';

/** The time limit of a build, in ms. */
const TIMEOUT = 120_000;

/**
 * Builds the kustomization in a folder with `kustomize`, or else with `kubectl`. If it has remote references
 * that aren't in `approved`, builds nothing, and returns all of them. The errors of Kustomize are part of the
 * result, and so is a symbolic link that leaves the workspace.
 * @throws UserError if both programs are missing, or if a reference could run a command
 */
export async function kustomize(
  { folder, workspace, approved }: KustomizationRequest,
  env: Env,
  signal?: AbortSignal,
): Promise<RenderedKustomization> {
  const { remote, uncertainty, refusal, ...found } = await kustomizeReferences(folder, workspace);
  const result = { uri: pathToFileURL(join(folder, '/')).href, ...found };
  for (const reference of remote) assertHarmless(reference);
  if (refusal) return { ...result, text: '', remote: [], error: withRemedy(refusal) };
  if (uncertainty !== undefined)
    return { ...result, text: '', remote: [], uncertainty, error: `${uncertainty}. ${buildYourself()}` };
  if (!remote.every((reference) => approved.includes(reference))) return { ...result, text: '', remote };
  const [own, kubectl] = await Promise.all([findCommand('kustomize', env), findCommand('kubectl', env)]);
  const command = own ?? kubectl;
  if (command === undefined) {
    throw new UserError({
      code: 'not-found',
      message: l10n.t('Neither kustomize nor kubectl was found.'),
      remedy: l10n.t('Install one of them to build kustomizations.'),
    });
  }
  const options = {
    env: { ...env, ...restrictions(remote) },
    timeout: TIMEOUT,
    signal,
    isOffline: remote.length === 0,
  };
  const output = await run(command, [own ? 'build' : 'kustomize', folder], options);
  const { error } = output;
  if (error === undefined || output.wasStopped) return { ...result, ...output, remote: [] };
  const wasBlocked = /transport '\w+' not allowed|127\.0\.0\.1:0/.test(error);
  return { ...result, text: '', remote: [], error: wasBlocked ? `${error} ${buildYourself()}` : error };
}

function buildYourself(): string {
  return l10n.t('If you trust it, build it with "kubectl kustomize", and open the result.');
}

/** Kustomize passes `ref` to `git fetch`, where `--upload-pack=…` runs a command, here or over SSH. */
function assertHarmless(reference: string): void {
  const query = new URLSearchParams(reference.slice(reference.indexOf('?') + 1));
  if ([...query.getAll('ref'), ...query.getAll('version')].some((ref) => ref.startsWith('-'))) {
    throw new UserError({
      code: 'forbidden',
      message: l10n.t('The kustomization has a Git reference that can run a command: {0}', reference),
      remedy: l10n.t("Remove it, and don't build this kustomization with other tools."),
    });
  }
  if (/^(?:git::)?file:/i.test(reference)) {
    const message = l10n.t("Kube Sets doesn't load Git repositories from file URLs: {0}", reference);
    throw new UserError({ code: 'forbidden', message, remedy: buildYourself() });
  }
}

/**
 * Returns variables that keep Git from fetching more than `remote` needs. This also covers the references
 * inside a fetched repository, and those that weren't recognized.
 */
function restrictions(remote: readonly string[]): Env {
  if (remote.length === 0) return { GIT_ALLOW_PROTOCOL: 'none' };
  const needsSsh = remote.some((reference) => !/^(?:git::)?(?:https?:|github\.com)/i.test(reference));
  return { GIT_ALLOW_PROTOCOL: needsSsh ? 'http:https:ssh' : 'http:https' };
}
