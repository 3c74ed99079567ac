import type { TextEdit, TextRange } from '../../base/text.ts';
import type { Typed } from '../schema/typed.ts';
import type { UnavailableField } from '../schema/versionLimits.ts';
import type { Version, Versioned } from '../schema/versions.ts';
import type { ManifestFile } from '../workspace/file.ts';
import type { Located, Scope } from '../workspace/scope.ts';
import {
  mapAt,
  type MapEntry,
  type MapNode,
  pathOf,
  scalarAt,
  tokenOf,
  type YamlNode,
} from '../yaml/nodes.ts';
import type { SetView } from '../yaml/objects.ts';
import type { KubeObject, ManifestDocument } from '../yaml/parse.ts';
import type { Caution } from './cautions.ts';
import type { ClusterFacts } from './facts.ts';

export type Severity = 'error' | 'warning' | 'info' | 'hint';
/** A value of the setting `kubesets.lint.severity`. */
export type SeveritySetting = Severity | 'off';

/**
 * The reason for a rule. `api` means that the API server rejects the object, `runtime` that the object won't
 * work as intended, and `policy` that the rule is only a recommendation.
 */
export type Basis = 'api' | 'runtime' | 'policy';

/**
 * Edits to a finding's file that resolve it without causing new findings.
 *
 * If a set with the finding can be running and have data, it must work at least as well after the fix.
 * Otherwise, its caution or the dialog of _Apply Manifest_ must name the price.
 * If a fix would guess a fact that the manifests don't have, offer none, and give the advice in the message.
 */
export interface Fix {
  /** Names the change, because it can also be the next step of a cause. Menus show `fixLabel`. */
  readonly title: string;
  /** The price. There is none if the pod can't be running, or if the server would reject the update. */
  readonly caution?: Caution | undefined;
  readonly edits: readonly TextEdit[];
  /**
   * Whether _Fix all_ applies this fix. The author can have meant nothing else, and the fix invents no value
   * and changes no policy or immutable field.
   */
  readonly safe?: boolean;
}

export interface Related {
  readonly uri: string;
  readonly range: TextRange;
  readonly message: string;
}

/** A problem located at a single token. It is reported only for the affected Kubernetes versions. */
export interface LintProblem extends Versioned {
  readonly range: TextRange;
  /** The path of the field from the document's root, in the API server's format. */
  readonly path: string;
  /** The message, which states the problem first and then the fix or consequence. */
  readonly message: string;
  readonly severity?: Severity;
  readonly related?: readonly Related[];
  readonly tags?: readonly ('unnecessary' | 'deprecated')[];
  /** Fields or paths that this problem depends on, in addition to those of its rule in `ruleInputs`. */
  readonly inputs?: readonly string[];
  /** The most likely fix comes first. */
  readonly fixes?: () => readonly Fix[];
}

export interface Finding extends LintProblem {
  readonly code: string;
  readonly severity: Severity;
  readonly basis: Basis;
  readonly document: number;
}

export interface RuleContext {
  /** Hides the other documents: rules must read them through `scope`, so that the cache notices. */
  readonly file: Pick<ManifestFile, 'uri'>;
  /** The text of the whole file, for edits. */
  readonly text: string;
  readonly document: ManifestDocument;
  readonly object: KubeObject;
  /** The object as a StatefulSet or DaemonSet. Undefined for other kinds and for partial objects. */
  readonly set: SetView | undefined;
  /** Whether the object is incomplete, as in a kustomize patch. Its missing fields may be set elsewhere. */
  readonly partial: boolean;
  /** Returns all parts of the object that have the given type, such as `Container`, in source order. */
  readonly typed: (type: string) => readonly Typed[];
  /** The parts that the API server validates. Excludes volumes that a claim template replaces. */
  readonly parts: readonly Typed[];
  /** The other objects in this file and related files. */
  readonly scope: Scope;
  readonly version: Version;
  /** The fields that the object sets but the target version doesn't support. */
  readonly unavailableFields: readonly UnavailableField[];
  readonly facts: ClusterFacts | undefined;
  /** The previous version of the object, if known. */
  readonly before: KubeObject | undefined;
  /** Computes a value only once for all rules. Pass a constant: it is the key. */
  shared<T>(compute: (context: RuleContext) => T): T;
}

/** A check for one kind of problem. The linter uses every rule exported from `rules/`. */
export interface Rule {
  /** A stable ID used in settings, ignore comments and links. */
  readonly code: string;
  readonly severity: Severity;
  readonly basis: Basis;
  /** The kinds that the rule checks, or `any` for all known kinds. */
  readonly kinds: readonly string[] | 'any';
  check(context: RuleContext): Iterable<LintProblem>;
}

export type RuleInfo = Pick<Rule, 'code' | 'severity' | 'basis'>;

/** Creates a rule about something that the API server rejects, which is always an error. */
export function apiRule(code: string, kinds: Rule['kinds'], check: Rule['check']): Rule {
  return { code, severity: 'error', basis: 'api', kinds, check };
}

type ProblemDetails = Partial<Omit<LintProblem, 'message'>>;

export function problemAt(node: YamlNode, message: string, more: ProblemDetails = {}): LintProblem {
  return { range: tokenOf(node), path: pathOf(node), message, ...more };
}

export function problemAtKey(
  map: MapNode,
  entry: MapEntry,
  message: string,
  more: ProblemDetails = {},
): LintProblem {
  return { range: entry.keyRange, path: pathOf(map, entry.key), message, ...more };
}

/** Returns the path of a field, which may be missing, for {@link LintProblem.inputs}. */
export function inputAt(map: MapNode, field: string): string {
  return [pathOf(map), field].filter(Boolean).join('.');
}

export function relatedAt({ uri }: RuleContext['file'], node: YamlNode, message: string): Related {
  return { uri, range: tokenOf(node), message };
}

/** Points to the name of an object, or to the object itself if it has no name. */
export function relatedObject({ object, file }: Located, message: string): Related {
  return relatedAt(file, scalarAt(object.node, 'metadata', 'name') ?? object.node, message);
}

/** Reports a missing field. The problem is shown at the innermost existing map on the field's path. */
export function problemWithout(
  map: MapNode,
  field: string,
  message: string,
  more: ProblemDetails = {},
): LintProblem {
  let place = map;
  for (const key of field.split('.')) place = mapAt(place, key) ?? place;
  return problemAt(place, message, { path: inputAt(map, field), ...more });
}

/** Returns whether an object is a kustomize patch. Incomplete objects always count as patches. */
export function isPatch({ scope, partial }: Pick<RuleContext, 'scope' | 'partial'>): boolean {
  return partial || scope.isPatch;
}

/** Turns an error into a warning if there is an uncertainty: a sentence about why it may not apply. */
export function withUncertainty<T extends Pick<Finding, 'severity' | 'message'>>(
  finding: T,
  uncertainty: string | undefined,
): T {
  if (uncertainty === undefined || finding.severity !== 'error') return finding;
  return { ...finding, severity: 'warning', message: `${finding.message} ${uncertainty}` };
}
