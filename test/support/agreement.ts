import { after, before } from 'node:test';
import { applyEdits } from '../../src/base/text.ts';
import { lint } from '../../src/manifests/lint/lint.ts';
import type { Finding } from '../../src/manifests/lint/rule.ts';
import { removeKey } from '../../src/manifests/yaml/edits.ts';
import { mapAt } from '../../src/manifests/yaml/nodes.ts';
import { parse } from '../../src/manifests/yaml/parse.ts';
import type { Version } from '../../src/manifests/schema/versions.ts';
import { sharedCluster, testNamespace, type Cluster, type TestNamespace } from '../../dev/cluster/cluster.ts';
import { Judge } from './judge.ts';
import { Mutator, type Mutant } from './mutants.ts';
import { seeded } from './random.ts';

/** A document on which the linter and the API server differ. */
export interface Difference {
  readonly text: string;
  readonly what: string;
  readonly server: string;
  readonly linter: readonly string[];
}

/** Counts how often the linter and the API server agree. */
export class Agreement {
  accepted = 0;
  rejected = 0;
  found = 0;
  /**
   * The number of documents where the linter reports an error and the server's error names a field.
   * `located` counts how often the linter reports the same field.
   */
  named = 0;
  located = 0;
  readonly falseAlarms: Difference[] = [];
  readonly missed: Difference[] = [];
  readonly elsewhere: Difference[] = [];

  /**
   * Compares the linter's and the server's results for one document. Skips documents that this cluster can't
   * validate.
   */
  async add(judge: Judge, text: string, what: string): Promise<void> {
    const verdict = await judge.verdict(text);
    if (!verdict) return;
    const errors = apiErrors(text, await judge.version());
    const linter = errors.map(({ code, path, message }) => `${code} ${path}: ${message}`);
    const difference = { text, what, server: verdict.message, linter };
    if (verdict.accepted) {
      // The dry run may have accepted an invalid document, because it doesn't check storage, IP addresses and
      // ports.
      const really = errors.length > 0 ? await judge.verdict(text, true) : verdict;
      if (!really?.accepted) return;
      this.accepted++;
      if (errors.length > 0) this.falseAlarms.push(difference);
      return;
    }
    // The server rejects duplicate keys. The linter only warns about them, because kubectl sends only the
    // last one.
    if (errors.length === 0 && /already set in map/.test(verdict.message)) return;
    this.rejected++;
    if (errors.length === 0) {
      this.missed.push(difference);
      return;
    }
    this.found++;
    if (verdict.fields.length === 0) return;
    this.named++;
    const wanted = verdict.fields.map(plain);
    if (errors.some(({ path }) => wanted.some((field) => isAt(plain(path), field)))) this.located++;
    else this.elsewhere.push(difference);
  }

  /** The fraction of rejected documents that the linter also flags, or 1 if none were rejected. */
  get recall(): number {
    return this.rejected === 0 ? 1 : this.found / this.rejected;
  }

  get location(): number {
    return this.named === 0 ? 1 : this.located / this.named;
  }

  toString(): string {
    const percent = (value: number): string => `${(100 * value).toFixed(1)} %`;
    return [
      `${this.accepted} accepted, ${this.falseAlarms.length} of them with an error from the linter`,
      `${this.rejected} rejected, ${this.found} of them found (${percent(this.recall)})`,
      `${this.located} of ${this.named} on the same field as the server (${percent(this.location)})`,
    ].join('; ');
  }
}

/** Creates a judge with its own namespace before the file's tests start. Returns a getter for the judge. */
export function judgeOf(namespaceName: string): () => Judge {
  let cluster: Cluster | undefined;
  let namespace: TestNamespace | undefined;
  let judge: Judge | undefined;
  before(async () => {
    cluster = await sharedCluster();
    namespace = await testNamespace(cluster, namespaceName);
    judge = new Judge(cluster.kubeconfig, namespace.name);
  });
  after(async () => {
    judge?.close();
    await namespace?.remove();
    await cluster?.stop();
  });
  return () => {
    if (!judge) throw new Error('The judge is only available while tests run');
    return judge;
  };
}

/** Returns the first differences, for the message of a failed test. */
export function shown(differences: readonly Difference[]): string {
  return differences
    .slice(0, 20)
    .map(
      ({ what, server, linter, text }) =>
        `\n${what}\n  server: ${server.slice(0, 300)}\n  linter: ${linter.join('; ').slice(0, 300)}\n${text}`,
    )
    .join('');
}

function apiErrors(text: string, version: Version): readonly Finding[] {
  return lint({ uri: 'file:///manifest.yaml', manifest: parse(text) }, [], { version }).filter(
    ({ basis, severity }) => basis === 'api' && severity === 'error',
  );
}

/**
 * Normalizes a field path from the server or the linter. The server may omit or shift indices, include the
 * names of embedded Go structs, and put keys in brackets.
 */
function plain(path: string): string {
  return path
    .replace(/\[\d+\]/g, '')
    .replace(
      /\.(?:VolumeSource|ProbeHandler|LifecycleHandler|LocalObjectReference|EnvFromSource)(?=\.|$)/g,
      '',
    )
    .replace(/\[([^\]]*)\]/g, '.$1')
    .replace(/^\./, '')
    .replace('spec.clusterIPs', 'spec.clusterIP');
}

/** Returns whether two paths are equal or one is nested in the other, such as `labels` and `labels.app`. */
function isAt(path: string, field: string): boolean {
  return path === field || path.startsWith(`${field}.`) || (field.startsWith(`${path}.`) && path !== '');
}

/**
 * Yields `count` manifests, each of which is a document from `bases` with one random change. The documents in
 * `bases` must be valid.
 */
export function* mutants(bases: readonly string[], seed: number, count: number): Generator<Mutant> {
  const random = seeded(seed);
  const mutator = new Mutator(random, bases);
  for (let drawn = 0, tries = 0; drawn < count && tries < count * 20; tries++) {
    const mutant = mutator.mutate(bases[Math.floor(random() * bases.length)] ?? '');
    if (!mutant) continue;
    drawn++;
    yield mutant;
  }
}

/** Splits a file into documents. Removes their namespaces, because the judge uses its own namespace. */
export function documentsOf(file: string): readonly string[] {
  return parse(file).documents.flatMap(({ range }) => {
    const text = file.slice(range.start, range.end);
    const metadata = mapAt(parse(text).documents[0]?.root, 'metadata');
    return [
      metadata?.byKey.has('namespace') ? applyEdits(text, removeKey(text, metadata, 'namespace')) : text,
    ];
  });
}
