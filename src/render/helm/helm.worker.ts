import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError, withRemedy } from '../../base/errors.ts';
import { findCommand } from '../../kube/auth/execPlugin.ts';
import type { Env } from '../../kube/auth/types.ts';
import { kinds } from '../../manifests/schema/kinds.ts';
import { scalarAt, toJs } from '../../manifests/yaml/nodes.ts';
import { pathFrom, readTextFile } from '../files.worker.ts';
import { Boundary } from '../links.worker.ts';
import type { SourceFile } from '../protocol.ts';
import { run } from '../run.worker.ts';
import { ChartContents, type FindDependency } from './chartContents.worker.ts';
import { withMarkers } from './markers.ts';
import type { ChartRequest, InlineValues, RenderedChart } from './renderedChart.ts';
import { findRemoteSchema } from './schemas.worker.ts';

/** The time limit of one run of Helm, in ms. */
const TIMEOUT = 30_000;

/** By default, Helm spends up to a quarter of its time on garbage. Near the limit, it collects more often. */
const FEWER_COLLECTIONS = { GOGC: '400', GOMEMLIMIT: '512MiB' };

interface Options {
  readonly env: Env;
  readonly findDependency: FindDependency;
  readonly signal?: AbortSignal | undefined;
  readonly timeout?: number;
}

/** @throws UserError (`not-found`) */
export async function findHelm(env: Env): Promise<string> {
  const helm = await findCommand('helm', env);
  if (helm !== undefined) return helm;
  throw new UserError({
    code: 'not-found',
    message: l10n.t("Helm isn't installed."),
    remedy: l10n.t('To check charts, install it and add it to PATH: https://helm.sh/docs/intro/install'),
  });
}

/**
 * Renders a chart with the user's `helm`, without plugins, downloads or access to a cluster. Helm's errors
 * are part of the result, and so is a symbolic link that leaves the workspace.
 * @throws UserError if Helm is missing or a file can't be read or written
 */
export async function renderChart(
  request: ChartRequest,
  { env, findDependency, signal, timeout = TIMEOUT }: Options,
): Promise<RenderedChart> {
  const helm = await findHelm(env);
  const isolated = {
    ...FEWER_COLLECTIONS,
    ...env,
    KUBECONFIG: devNull,
    HELM_NO_PLUGINS: '1',
    HELM_DEBUG: 'false',
  };
  const contents = new ChartContents(request.folder, request.workspace, findDependency);
  try {
    return await render(request, contents, (args, plugins) =>
      run(helm, args, { env: { ...isolated, HELM_PLUGINS: plugins }, timeout, signal, isOffline: true }),
    );
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new UserError({
      code: 'invalid',
      message: l10n.t("The chart can't be rendered: {0}", error.message),
      remedy: l10n.t('Check the permissions of the file, and the free space in {0}.', tmpdir()),
    });
  }
}

async function render(
  request: ChartRequest,
  contents: ChartContents,
  helm: (args: readonly string[], plugins: string) => ReturnType<typeof run>,
): Promise<RenderedChart> {
  const { folder, values } = request;
  const chart = await load(request, contents);
  if (chart.error !== undefined) return chart;
  const schema = await findRemoteSchema(contents.loaded);
  const inChart = [...contents.files].find(([, file]) => file === schema)?.[0];
  const remoteSchema = schema && (inChart ?? pathFrom(folder, schema));
  const temporary = await mkdtemp(join(tmpdir(), 'kubesets-chart-'));
  try {
    const flags = [...templateFlags(request)];
    if (request.skipsSchema || schema !== undefined) flags.push('--skip-schema-validation');
    for (const [i, layer] of values.entries())
      flags.push(await valuesFlag(layer, join(temporary, `values-${i}.json`)));
    const template = (path: string, ...more: string[]) =>
      helm(['template', ...flags, ...more, path], join(temporary, 'plugins'));
    const complete = contents.isComplete ? folder : await copy(contents, join(temporary, 'chart'), new Map());
    const runs = [
      template(complete),
      copy(contents, join(temporary, 'marked'), markedTemplates(contents)).then((path) =>
        template(path, '--debug'),
      ),
    ] as const;
    // Neither may still use the folder when it is removed.
    await Promise.allSettled(runs);
    const [output, marked] = await Promise.all(runs);
    // Helm's line numbers in this error refer to its output, which it prints only with --debug.
    const { text } = output.error?.includes('YAML parse error')
      ? await template(complete, '--debug')
      : output;
    return { ...chart, ...output, text, marked: marked.text, remoteSchema };
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

/** Returns the chart without output. If Helm must not run, it has an error and only `Chart.yaml`. */
async function load(request: ChartRequest, contents: ChartContents): Promise<RenderedChart> {
  const { folder, values, workspace } = request;
  const empty = {
    request,
    uri: pathToFileURL(join(folder, '/')).href,
    values: values.map((layer) => (typeof layer === 'string' ? pathToFileURL(layer).href : layer)),
    text: '',
    marked: '',
  };
  const metadata = join(folder, 'Chart.yaml');
  let own = { uri: pathToFileURL(metadata).href, text: '' };
  try {
    const boundary = await Boundary.around(folder, workspace);
    const read = async (file: string): Promise<SourceFile> => {
      await boundary.resolve(file);
      return { uri: pathToFileURL(file).href, text: (await readTextFile(file)) ?? '' };
    };
    own = await read(metadata);
    const files = await Promise.all(values.filter((layer) => typeof layer === 'string').map(read));
    await contents.read();
    const { sources, foreign, otherTemplates } = contents;
    const borrowed = contents.loaded
      .map((file) => pathToFileURL(file).href)
      .filter((uri) => !uri.startsWith(empty.uri));
    return { ...empty, sources: [...sources.values(), ...files], foreign, borrowed, otherTemplates };
  } catch (error) {
    if (!(error instanceof UserError) || hasCode(error, 'cancelled')) throw error;
    return { ...empty, sources: [own], foreign: [], borrowed: [], error: withRemedy(error) };
  }
}

function templateFlags({ release, version }: ChartRequest): readonly string[] {
  return [
    `--kube-version=${version}`,
    // Without a cluster, Helm knows API versions, but not their kinds. Charts then fall back to removed
    // versions.
    ...kinds.map(({ apiVersion, kind }) => `--api-versions=${apiVersion}/${kind}`),
    `--namespace=${release?.namespace ?? 'default'}`,
    // Not --is-upgrade: without `lookup`, charts then fail because they can't read their current passwords.
    ...(release ? [`--name-template={{ ${JSON.stringify(release.name)} }}`] : []),
  ];
}

/** Returns the flag that passes values to Helm. Inline values are written to `temporary`. */
async function valuesFlag(values: string | InlineValues, temporary: string): Promise<string> {
  // Helm reads this flag as CSV.
  if (typeof values === 'string') return `--values="${values.replaceAll('"', '""')}"`;
  const { root, parameter } = values;
  if (!parameter) {
    await writeFile(temporary, JSON.stringify(toJs(root)));
    return valuesFlag(temporary, temporary);
  }
  // Argo CD escapes commas, except in a list (`cleanSetParameters` in util/helm).
  const text = scalarAt(root)?.text ?? '';
  const value = text.startsWith('{') && text.endsWith('}') ? text : text.replace(/(?<!\\),/g, '\\,');
  return `${parameter.isString ? '--set-string' : '--set'}=${parameter.name}=${value}`.replaceAll('\0', '');
}

function markedTemplates({ sources, files }: ChartContents): ReadonlyMap<string, string> {
  const marked = new Map<string, string>();
  for (const [index, [path, { text }]] of [...sources].entries())
    if (files.has(path) && /(?:^|\/)templates\//.test(path)) marked.set(path, withMarkers(text, index));
  return marked;
}

/** Copies a chart to a folder, with some texts replaced. Returns the folder. */
async function copy(
  { files, stubs }: ChartContents,
  folder: string,
  replaced: ReadonlyMap<string, string>,
): Promise<string> {
  const folders = [...files.keys(), ...stubs.keys()].map((path) => dirname(join(folder, path)));
  for (const path of new Set(folders)) await mkdir(path, { recursive: true });
  for (const [path, text] of [...stubs, ...replaced]) await writeFile(join(folder, path), text);
  for (const [path, file] of files) if (!replaced.has(path)) await copyFile(file, join(folder, path));
  return folder;
}
