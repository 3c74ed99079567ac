import { fileURLToPath } from 'node:url';
import { hasCode } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';
import type { Env } from '../../kube/auth/types.ts';
import { type Naming, renamed, UNCHANGED } from '../../manifests/workspace/repository/naming.ts';
import { nodeAt, stepsWithin } from '../../manifests/yaml/locate.ts';
import { type KubeObject, parse } from '../../manifests/yaml/parse.ts';
import { type Proposal, proposeIn, valueAt } from '../../manifests/yaml/proposal.ts';
import { type Applied, BuildOutput } from '../buildOutput.ts';
import { foldersAround } from '../files.worker.ts';
import { ChartCache } from '../helm/chartCache.worker.ts';
import type { ChartOutput } from '../helm/chartOutput.ts';
import { objectsOf } from '../output.ts';
import { Renderer } from '../renderer.worker.ts';
import { Repositories, Repository } from '../repository.worker.ts';
import type { SourceLocation } from '../trace.ts';
import { buildCandidates, type Candidate, chartCandidates } from './candidates.worker.ts';
import { countDifferences } from './differences.ts';
import { placeInBuild } from './placeInBuild.ts';
import { type LayerProposal, placeInChart } from './placeInChart.worker.ts';
import type { SetSource, SourceEdit, SourceSearch } from './setSource.ts';

/** Each candidate runs Helm or Kustomize. */
const MAX_CANDIDATES = 24;

/** A rendered object with the kind, name and selector of the live set. */
interface Match {
  readonly candidate: Candidate;
  readonly object: KubeObject;
  readonly differences: number;
  place(proposal: Proposal): SourceEdit | Promise<SourceEdit | undefined>;
}

/**
 * Finds the files in the workspace from which a live set may come, the most similar one first. An exact match
 * doesn't rule out the others, because the true source can have changes that aren't deployed yet.
 * Changes no file, and downloads nothing.
 * @throws UserError if a file can't be read, or `cancelled`
 */
export async function findSources(
  search: SourceSearch,
  env: Env,
  signal: AbortSignal,
): Promise<readonly SetSource[]> {
  const { workspace } = search;
  const repositories = new Repositories(search.openFiles);
  const cache = new ChartCache(env, { mayDownload: false });
  const finder = new SourceFinder(search, new Renderer({ ...search, env, repositories, cache, signal }));
  const rootOf = async (folder: string): Promise<Repository> => {
    const repository = await repositories.around(folder, workspace);
    // The user has opened this folder, even if a repository around it ignores it.
    const isIgnored = await repository.ignores(folder, true);
    return isIgnored ? new Repository(folder, false, true, search.openFiles) : repository;
  };
  const roots = new Set(await Promise.all(workspace.map(rootOf)));
  const candidates = async (candidatesIn: typeof buildCandidates) =>
    (await Promise.all([...roots].map((repository) => candidatesIn(repository, search)))).flat();
  const { releases = [], sets = [] } = Object.groupBy(await candidates(buildCandidates), ({ named }) =>
    named && named.object.kind !== search.live.kind ? 'releases' : 'sets',
  );
  // A release that Flux or Argo CD declares has more values than its chart alone.
  const declared = await finder.sourcesAmong(releases);
  const charts = declared.length > 0 ? [] : await finder.sourcesAmong(await candidates(chartCandidates));
  const sources = [...declared, ...charts, ...(await finder.sourcesAmong(sets))];
  sources.sort((a, b) => (a.differences ?? 0) - (b.differences ?? 0));
  return distinct([...sources, ...finder.unconfirmed], ({ uri }) => uri);
}

/** The build that declares a release. */
interface Declaration {
  readonly output: BuildOutput;
  readonly applied: Applied;
}

class SourceFinder {
  /** The candidates with the right name whose output is unknown. */
  readonly unconfirmed: SetSource[] = [];
  readonly #search: SourceSearch;
  readonly #renderer: Renderer;

  constructor(search: SourceSearch, renderer: Renderer) {
    this.#search = search;
    this.#renderer = renderer;
  }

  async sourcesAmong(candidates: readonly Candidate[]): Promise<readonly SetSource[]> {
    const matches: Match[] = [];
    for (const candidate of this.#mostLikely(candidates)) {
      const output = await this.#render(candidate);
      const found = output ? this.#matchesIn(output, candidate) : [];
      matches.push(...found.filter((match) => !addsNothing(match, matches)));
      // The names in a release can depend on values that only the cluster has.
      const isUnknown =
        !output || output.skippedSources.length > 0 || candidate.named?.object.kind === 'HelmRelease';
      if (isUnknown && found.length === 0) this.unconfirmed.push(...this.#byName(candidate));
    }
    const sources: SetSource[] = [];
    for (const match of matches) sources.push(...(await this.#sourceOf(match)));
    return sources;
  }

  /** Only open folders are trusted. Paths often name the set, its namespace or its cluster. */
  #mostLikely(candidates: readonly Candidate[]): readonly Candidate[] {
    const { workspace, live, context } = this.#search;
    const words = `${context}-${live.metadata?.namespace}-${live.metadata?.name}`.split('-');
    const isOpen = (path: string): boolean =>
      foldersAround(path).some((folder) => workspace.includes(folder));
    const likeness = ({ inputs }: Candidate): number =>
      words.filter((word) => inputs.join().includes(word)).length;
    return distinct(candidates, ({ inputs }) => inputs.join())
      .filter(({ inputs }) => inputs.every(isOpen))
      .sort((a, b) => Number(a.isGuess ?? false) - Number(b.isGuess ?? false) || likeness(b) - likeness(a))
      .slice(0, MAX_CANDIDATES);
  }

  /** Returns undefined if the program or the chart is missing, or if the files aren't safe to build. */
  async #render(candidate: Candidate): Promise<BuildOutput | ChartOutput | undefined> {
    try {
      const output = await candidate.render(this.#renderer);
      return 'reason' in output ? undefined : output;
    } catch (error) {
      if (hasCode(error, 'not-found', 'forbidden')) return undefined;
      throw error;
    }
  }

  #byName({ type, named }: Candidate): readonly SetSource[] {
    if (!named) return [];
    const { file, object } = named;
    const { text } = file.manifest;
    const { live, proposal } = this.#search;
    const path = object.kind === live.kind ? (proposal?.path ?? []) : ['spec', 'values'];
    return [{ type, uri: file.uri, text, ...proposeIn(text, object.node, { path }) }];
  }

  #matchesIn(output: BuildOutput | ChartOutput, candidate: Candidate): readonly Match[] {
    const { live } = this.#search;
    const matches = (
      objects: readonly KubeObject[],
      place: (object: KubeObject, proposal: Proposal) => ReturnType<Match['place']>,
      namings: readonly Naming[] = [],
    ) =>
      objects
        .filter((object) => isSameSet(object, namings, live))
        .map((object) => ({
          candidate,
          object,
          differences: countDifferences(valueAt(object.node, ['spec']), live['spec']),
          place: (proposal: Proposal) => place(object, proposal),
        }));
    if (!(output instanceof BuildOutput))
      return matches(output.objects, (object, proposal) => this.#inChart(output, object, proposal));
    return output.build.applied.flatMap((applied) => [
      ...matches(
        objectsOf(applied.file.manifest),
        (object, proposal) => placeInBuild(output, applied, object, proposal),
        candidate.namings,
      ),
      ...applied.charts.flatMap((chart) =>
        matches(chart.objects, (object, proposal) =>
          this.#inChart(chart, object, proposal, { output, applied }),
        ),
      ),
    ]);
  }

  async #inChart(
    chart: ChartOutput,
    object: KubeObject,
    proposal: Proposal,
    declared?: Declaration,
  ): Promise<SourceEdit | undefined> {
    const found = (await placeInChart(this.#renderer, chart, object, proposal)) ?? chart.use?.at;
    if (!found) return undefined;
    const { uri } = 'layer' in found ? found.layer : found;
    if (uri === declared?.applied.file.uri && !declared.output.build.sources.has(uri))
      return inDeclaration(declared, found);
    const text = (declared?.output ?? chart).files.get(uri)?.manifest.text ?? '';
    return 'layer' in found
      ? { uri, text, ...proposeIn(text, found.layer.root, found) }
      : { text, edits: [], ...found };
  }

  async #sourceOf(match: Match): Promise<readonly SetSource[]> {
    const { live, proposal = { path: [] } } = this.#search;
    const { path } = proposal;
    const liveRoot = parse(JSON.stringify(live)).documents[0]?.root;
    const written = path.length > 0 ? valueAt(match.object.node, path) : undefined;
    const hasOtherValue =
      written !== undefined && countDifferences(written, liveRoot && valueAt(liveRoot, path)) > 0;
    const edit = await match.place(hasOtherValue ? { path } : proposal);
    const { type, inputs } = match.candidate;
    if (!edit) return [];
    const isInBase =
      type === 'kustomization' && !foldersAround(fileURLToPath(edit.uri)).includes(inputs[0] ?? '');
    return [{ ...edit, type, differences: match.differences, hasOtherValue, isInBase }];
  }
}

/** Returns whether guessed values files don't change the set. They are then probably unrelated. */
function addsNothing({ candidate, object }: Match, earlier: readonly Match[]): boolean {
  const alone = earlier.find((match) => match.candidate.inputs.join() === candidate.inputs[0]);
  return candidate.isGuess === true && alone !== undefined && isSameJson(alone.object.toJs(), object.toJs());
}

/** Inline values are part of a build's output, so they are traced once more. */
function inDeclaration(
  { output, applied }: Declaration,
  found: LayerProposal | SourceLocation,
): SourceEdit | undefined {
  const { range } = 'layer' in found ? found.layer.root : found;
  const { object, node } = nodeAt(applied.file.manifest, range.start) ?? {};
  if (!object || !node) return undefined;
  // Values within a string have no path in the object.
  const proposal =
    'layer' in found && found.layer.root.parent
      ? { ...found, path: [...stepsWithin(object, found.layer.root), ...found.path] }
      : { path: stepsWithin(object, node) };
  return placeInBuild(output, applied, object, proposal);
}

/** The selector is immutable, so a source with another one can't update the set. */
function isSameSet(
  { kind, name = '', namespace, node }: KubeObject,
  namings: readonly Naming[],
  live: RawObject,
): boolean {
  const { metadata = {}, spec } = live as RawObject & { readonly spec?: { readonly selector?: unknown } };
  const mayBeLive = (naming: Naming): boolean => {
    const sent = renamed({ name, namespace: naming.isCertain ? namespace : undefined }, naming);
    return sent.name === metadata.name && (sent.namespace ?? metadata.namespace) === metadata.namespace;
  };
  if (kind !== live.kind || !(namings.length > 0 ? namings : [UNCHANGED]).some(mayBeLive)) return false;
  return isSameJson(valueAt(node, ['spec', 'selector']), spec?.selector);
}

/** Keeps the first value for each key. */
function distinct<T>(values: readonly T[], keyOf: (value: T) => string): T[] {
  return [...Map.groupBy(values, keyOf).values()].flatMap((same) => same.slice(0, 1));
}
