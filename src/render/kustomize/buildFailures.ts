import * as l10n from '@vscode/l10n';
import { LineMap } from '../../base/text.ts';
import { shortPath } from '../../manifests/lint/sources.ts';
import { syntaxProblems } from '../../manifests/lint/syntax.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import { hasPlaceholder } from '../../manifests/yaml/placeholders.ts';
import type { RenderFailure } from '../output.ts';
import type { RenderedKustomization, SourceFile } from '../protocol.ts';
import type { Sources } from '../trace.ts';
import { kustomizeFailure, missingPath, placeOf } from './kustomizeErrors.ts';
import { topOf } from './traceKustomization.ts';

/** Why a kustomization wasn't built although it may be valid. */
interface SkipReason {
  /** Completes "because …". */
  readonly reason: string;
  /** The URL or file. */
  readonly subject?: string;
}

/** Checks whether a kustomization needs a download, or a flag to run programs or read other files. */
export function whyNotBuilt(built: RenderedKustomization): SkipReason | undefined {
  const { error = '', remote, uncertainty, sources } = built;
  if (uncertainty !== undefined) return { reason: uncertainty };
  if (remote.length > 0) return { reason: l10n.t('it needs a download'), subject: remote[0] };
  if (error.includes('must specify --enable-helm'))
    return { reason: l10n.t('it has "helmCharts", which are checked separately') };
  if (error.includes('external plugins disabled')) return { reason: l10n.t('it would run a plugin') };
  const isTemplate = ({ uri, text }: SourceFile): boolean =>
    error.includes(uri.split('/').at(-1) ?? '') && parse(text).templated;
  if (hasPlaceholder(missingPath(error) ?? '') || sources.some(isTemplate))
    return { reason: l10n.t('it has templates of another tool') };
  const file = /security; file '([^']*)' is not in or below/.exec(error)?.[1];
  return file === undefined
    ? undefined
    : { reason: l10n.t('it reads a file outside its folder'), subject: file };
}

/** Returns why a kustomization has no output, if so. */
export function buildFailures(built: RenderedKustomization, files: Sources): readonly RenderFailure[] {
  if (built.error === undefined && built.remote.length === 0) return [];
  const skipReason = whyNotBuilt(built);
  const { error = '', wasStopped, unreadable = '' } = built;
  if (!skipReason) return [{ ...failureOf(built, files), severity: wasStopped ? 'warning' : 'error' }];
  const file = files.get(unreadable);
  const reason = [skipReason.reason, skipReason.subject].filter(Boolean).join(': ');
  const subject = error.includes('--enable-helm') ? 'helmCharts' : skipReason.subject;
  const message = l10n.t("The built result isn't checked, because {0}.", reason);
  const { uri, range } = file
    ? topOf([file])
    : (subject && placeOf(files, subject)) || kustomizeFailure(files, error);
  return [{ uri, range, message, severity: 'hint' }];
}

/** Returns the error of a build with its file and line, for a notification or in place of the output. */
export function errorText(built: RenderedKustomization, files: Sources): string | undefined {
  if (built.error === undefined) return undefined;
  const { uri, range, message } = failureOf(built, files);
  const file = files.get(uri);
  if (!file) return message;
  const { line } = new LineMap(file.manifest.text).positionAt(range.start);
  // An error without a known line is on the first one.
  return `${shortPath(uri, built.uri)}${line === 0 ? '' : `:${line + 1}`}: ${message}`;
}

function failureOf({ error = '', unreadable = '' }: RenderedKustomization, files: Sources): RenderFailure {
  const file = files.get(unreadable);
  return (file && syntaxFailure(file)) ?? kustomizeFailure(files, error);
}

function syntaxFailure({ uri, manifest }: ManifestFile): RenderFailure | undefined {
  const [problem] = manifest.documents.flatMap((document) => [...syntaxProblems(document, manifest.text)]);
  return problem && { uri, range: problem.range, message: problem.message };
}
