import { copyFile, mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { devNull, tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as l10n from '@vscode/l10n';
import { UserError, withRemedy } from '../../base/errors.ts';
import { decodeText } from '../../base/text.ts';
import { findCommand } from '../../kube/auth/execPlugin.ts';
import type { Env } from '../../kube/auth/types.ts';
import { kinds } from '../../manifests/schema/kinds.ts';
import { filesOfChart } from '../files.worker.ts';
import { Boundary, ifReadable } from '../links.worker.ts';
import { withMarkers } from './markers.ts';
import type { ChartRequest, RenderedChart, SourceFile } from '../protocol.ts';
import { run } from '../run.worker.ts';
import { findRemoteSchema } from './schemas.worker.ts';

/** The time limit of one run of Helm, in ms. */
const TIMEOUT = 30_000;
/** Helm rejects larger files, so `.helmignore` must exclude them. */
const MAX_FILE_BYTES = 5 << 20;

/** The paths of the sources within a chart, including those of its unpacked dependencies. */
const SOURCE = /^(?:charts\/[^/]+\/)*(?:Chart\.yaml|values\.yaml|templates\/.*)$/;

/** Folders such as `.terraform` can be large, and have no templates. */
const FOREIGN = /(?:^|\/)\.[^/]*\/|(?<!(?:^|\/)charts\/)\bnode_modules\//;

/**
 * Renders a chart with the user's `helm`, without plugins, downloads or access to a cluster. Helm's errors are part of the result,
 * and so is a symbolic link that leaves the workspace.
 * @throws UserError if Helm is missing or a file can't be read or written
 */
export async function renderChart(
  request: ChartRequest,
  { env, signal, timeout = TIMEOUT }: { env: Env; signal?: AbortSignal; timeout?: number },
): Promise<RenderedChart> {
  const helm = await findCommand('helm', env);
  if (helm === undefined) {
    throw new UserError({
      code: 'not-found',
      message: l10n.t("Helm isn't installed."),
      remedy: l10n.t('To check charts, install it and add it to PATH: https://helm.sh/docs/intro/install'),
    });
  }
  const isolated = { ...env, KUBECONFIG: devNull, HELM_NO_PLUGINS: '1', HELM_DEBUG: 'false' };
  try {
    return await render(request, (args, plugins) =>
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
  helm: (args: readonly string[], plugins: string) => ReturnType<typeof run>,
): Promise<RenderedChart> {
  const { folder, values } = request;
  const result = {
    type: 'chart',
    uri: pathToFileURL(join(folder, '/')).href,
    values: values.map((file) => pathToFileURL(file).href),
  } as const;
  const loaded = await loadedFiles(request);
  if ('refusal' in loaded)
    return { ...result, sources: [loaded.chart], text: '', marked: '', error: loaded.refusal };
  const pathOf = (file: string): string => relative(folder, file).replaceAll('\\', '/');
  const files = loaded.filter((file) => !FOREIGN.test(pathOf(file)));
  const isSource = (file: string): boolean => SOURCE.test(pathOf(file));
  const sources = new Map<string, SourceFile>();
  for (const file of [...files.filter(isSource), ...values]) {
    const text = await ifReadable(readFile(file).then(decodeText));
    if (text !== undefined) sources.set(file, { uri: pathToFileURL(file).href, text });
  }
  const remoteSchema = await findRemoteSchema(loaded).then((file) => file && pathOf(file));
  const temporary = await mkdtemp(join(tmpdir(), 'kubesets-chart-'));
  try {
    const flags = [...flagsOf(request), ...(remoteSchema === undefined ? [] : ['--skip-schema-validation'])];
    const template = (chart: string, ...more: string[]) =>
      helm(['template', ...flags, ...more, chart], join(temporary, 'plugins'));
    const copy = join(temporary, 'chart');
    await copyWithMarkers(folder, copy, files, sources);
    const [output, marked] = await Promise.all([template(folder), template(copy, '--debug')]);
    // Helm's line numbers in this error refer to its output, which it prints only with --debug.
    const { text } = output.error?.includes('YAML parse error') ? await template(folder, '--debug') : output;
    return { ...output, ...result, sources: [...sources.values()], text, marked: marked.text, remoteSchema };
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

/** Returns the files that Helm may load from the chart. If Helm must not run, returns the reason, and `Chart.yaml` to show it on. */
async function loadedFiles({
  folder,
  values,
  workspace,
}: ChartRequest): Promise<readonly string[] | { readonly refusal: string; readonly chart: SourceFile }> {
  const file = join(folder, 'Chart.yaml');
  let text = '';
  try {
    const boundary = await Boundary.around(folder, workspace);
    const real = await boundary.resolve(file);
    if (real !== undefined && (await stat(real)).isFile()) text = decodeText(await readFile(real));
    for (const one of values) await boundary.resolve(one);
    return await filesOfChart(folder, boundary);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { refusal: withRemedy(error), chart: { uri: pathToFileURL(file).href, text } };
  }
}

function flagsOf({ values, release, version }: ChartRequest): readonly string[] {
  return [
    `--kube-version=${version}`,
    // Without a cluster, Helm knows API versions, but not their kinds. Charts then fall back to removed versions.
    ...kinds.map(({ apiVersion, kind }) => `--api-versions=${apiVersion}/${kind}`),
    `--namespace=${release?.namespace ?? 'default'}`,
    // Not --is-upgrade: without `lookup`, charts then fail because they can't read their current passwords.
    ...(release ? [`--name-template={{ ${JSON.stringify(release.name)} }}`] : []),
    // Helm reads this flag as CSV.
    ...values.map((file) => `--values="${file.replaceAll('"', '""')}"`),
  ];
}

async function copyWithMarkers(
  folder: string,
  copy: string,
  files: readonly string[],
  sources: ReadonlyMap<string, SourceFile>,
): Promise<void> {
  const indexes = new Map([...sources.keys()].map((file, index) => [file, index]));
  for (const file of files) {
    const path = relative(folder, file);
    const size = (await ifReadable(stat(file)))?.size;
    if (size === undefined || size > MAX_FILE_BYTES) continue;
    const target = join(copy, path);
    await mkdir(dirname(target), { recursive: true });
    const source = /(?:^|[\\/])templates[\\/]/.test(path) ? sources.get(file) : undefined;
    if (source) await writeFile(target, withMarkers(source.text, indexes.get(file) ?? 0));
    else await copyFile(file, target);
  }
}
