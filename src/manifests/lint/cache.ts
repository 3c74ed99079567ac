import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import type { Version } from '../schema/versions.ts';
import type { ManifestFile } from '../workspace/file.ts';
import { type ManifestDocument, movedRange } from '../yaml/parse.ts';
import type { ObjectContext } from './context.ts';
import type { LintProblem, Related, Rule } from './rule.ts';

/** The maximum number of problems that a rule reports for one object. */
const maxProblems = 100;

function runRule(rule: Rule, context: ObjectContext): readonly LintProblem[] {
  const problems: LintProblem[] = [];
  for (const problem of rule.check(context)) if (problems.push(problem) === maxProblems) break;
  return problems;
}

const noFixes = (): never[] => [];

/** A problem's fixes would keep the whole file alive. The cache only needs to know that there are some. */
function withoutContext(problem: LintProblem): LintProblem {
  return problem.fixes ? { ...problem, fixes: noFixes } : problem;
}

interface CachedObject {
  /** The problems by rule index. Undefined if the rule hasn't run, or reads outside the document. */
  readonly problems: (readonly LintProblem[] | undefined)[];
  /** The indexes of rules that found problems, were off, or must run again. */
  relevant?: readonly number[];
}

interface CachedDocument {
  /** The document's offset when it was first checked. All cached ranges are based on this offset. */
  readonly start: number;
  readonly uri: string;
  readonly objects: Map<number, CachedObject>;
}

/** Caches the problems of one file. After a keystroke, only the changed document is checked again. */
export class LintCache {
  /** The cached documents, keyed by their text. */
  #documents = new Map<string, CachedDocument[]>();
  #version: Version | undefined;
  #isPatch = false;

  /**
   * Starts checking a version of the file. Returns a function that looks up the cache of a document. Call it
   * in file order. A document stays in the cache only if this run requests it.
   */
  startRun({ manifest, uri }: ManifestFile, version: Version, isPatch: boolean) {
    const previous = version === this.#version && isPatch === this.#isPatch ? this.#documents : undefined;
    this.#documents = new Map();
    this.#version = version;
    this.#isPatch = isPatch;
    return ({ range: { start, end } }: ManifestDocument): DocumentCache => {
      const text = manifest.text.slice(start, end);
      const cached = previous?.get(text)?.shift() ?? { start, uri, objects: new Map<number, CachedObject>() };
      addTo(this.#documents, text, cached);
      return new DocumentCache(cached, start - cached.start);
    };
  }
}

class DocumentCache {
  readonly #cached: CachedDocument;
  /** The number of characters by which the document has moved. */
  readonly #shift: number;

  constructor(cached: CachedDocument, shift: number) {
    this.#cached = cached;
    this.#shift = shift;
  }

  /** Reports the problems of the object at `index`. Reruns only the rules whose results may differ. */
  check(
    rules: readonly Rule[],
    index: number,
    context: ObjectContext,
    isOff: (rule: Rule) => boolean,
    report: (rule: Rule, problem: LintProblem) => void,
  ): void {
    const cached = memo(this.#cached.objects, index, () => ({ problems: [] }));
    const check = (rule: Rule | undefined, n: number): void => {
      if (!rule || isOff(rule)) return;
      for (const problem of this.#problems(rule, n, context, cached)) report(rule, problem);
    };
    if (cached.relevant) return cached.relevant.forEach((n) => check(rules[n], n));
    rules.forEach(check);
    cached.relevant = [...rules.keys()].filter((n) => cached.problems[n]?.length !== 0);
  }

  #problems(rule: Rule, n: number, context: ObjectContext, cached: CachedObject): readonly LintProblem[] {
    const found = cached.problems[n];
    if (found) {
      // Cached fixes might not match the current text, so run the rule again when fixes are requested.
      let current: readonly LintProblem[] | undefined;
      const currentProblems = (): readonly LintProblem[] => (current ??= runRule(rule, context));
      return found.map((problem, i) => this.#moved(problem, () => currentProblems()[i]?.fixes?.() ?? []));
    }
    context.usedOutside = false;
    const problems = runRule(rule, context);
    // Ranges in the cache are based on the document's original offset, so don't cache the problems of a
    // document that has moved.
    if (!context.usedOutside && this.#shift === 0) cached.problems[n] = problems.map(withoutContext);
    return problems;
  }

  #moved(problem: LintProblem, currentFixes: NonNullable<LintProblem['fixes']>): LintProblem {
    const { range, related, fixes, ...rest } = problem;
    return {
      ...rest,
      range: movedRange(range, this.#shift),
      ...(related ? { related: related.map((link) => this.#relatedMoved(link)) } : {}),
      ...(fixes ? { fixes: currentFixes } : {}),
    };
  }

  #relatedMoved(related: Related): Related {
    return related.uri === this.#cached.uri
      ? { ...related, range: movedRange(related.range, this.#shift) }
      : related;
  }
}
