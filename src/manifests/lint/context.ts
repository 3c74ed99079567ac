import { memo } from '../../base/memo.ts';
import type { TextRange } from '../../base/text.ts';
import { given } from '../schema/given.ts';
import { groupByType, resolveTypes, type Typed } from '../schema/typed.ts';
import { type UnavailableField, unavailableFields, validatedParts } from '../schema/versionLimits.ts';
import { newestVersion, type Version } from '../schema/versions.ts';
import type { ManifestFile } from '../workspace/file.ts';
import type { Scope } from '../workspace/scope.ts';
import { setOf, type SetView } from '../yaml/objects.ts';
import type { KubeObject, Manifest, ManifestDocument } from '../yaml/parse.ts';
import type { ClusterFacts } from './facts.ts';
import { isHidden } from './pods.ts';
import type { RuleContext } from './rule.ts';

/** Information from outside the manifests. */
export interface Environment {
  readonly facts?: ClusterFacts | undefined;
  /** The previously applied version of the file, such as the last commit. Used to find invalid updates. */
  readonly before?: Manifest;
  /** The target version of Kubernetes. Without one, see `forVersion`. */
  readonly version?: Version;
  /** True for the output of Helm or Kustomize, whose objects are complete. */
  readonly isRendered?: boolean;
  /** True for the output of Helm, in which `{{ }}` is a mistake and not a placeholder. */
  readonly isChartOutput?: boolean;
}

const none: readonly Typed[] = [];

/** The context of one object. It records whether a rule depends on anything outside the object's document. */
export class ObjectContext implements RuleContext {
  /** True once a rule has read other documents or the cluster. Callers reset it before each rule. */
  usedOutside = false;
  readonly object: KubeObject;
  readonly document: ManifestDocument;
  readonly set: SetView | undefined;
  readonly partial: boolean;
  readonly file: ManifestFile;
  readonly text: string;
  readonly version: Version;
  readonly unavailableFields: readonly UnavailableField[];
  readonly parts: readonly Typed[];
  readonly typed: RuleContext['typed'];
  readonly #scope: Scope;
  readonly #shared = new Map<object, { readonly value: unknown; readonly usedOutside: boolean }>();
  readonly #options: Environment;

  constructor(object: KubeObject, file: ManifestFile, scope: Scope, options: Environment) {
    const set = setOf(object);
    this.object = object;
    this.document = object.document;
    this.partial =
      scope.repository.listsAsPatch(file.uri) ||
      (!options.isRendered && (set?.partial ?? isPartialWorkload(object)));
    this.set = this.partial ? undefined : set;
    this.file = file;
    this.text = file.manifest.text;
    this.version = options.version ?? newestVersion;
    const written = resolveTypes(object);
    this.unavailableFields = unavailableFields(written, this.version);
    const parts =
      this.unavailableFields.length === 0 ? written : validatedParts(written, this.unavailableFields);
    const hasHidden = parts.byType.get('Volume')?.some(isHidden);
    const { all, byType } = hasHidden ? groupByType(parts.all.filter((part) => !isHidden(part))) : parts;
    this.parts = all;
    this.typed = (type) => byType.get(type) ?? none;
    this.#scope = scope;
    this.#options = options;
  }

  /**
   * Returns whether a range is inside an unsupported field. If the target version lacks a field, the linter
   * reports that field but not the problems inside it.
   */
  isUnsupported({ start }: TextRange): boolean {
    return this.unavailableFields.some(({ owner, field, versionLimit }) => {
      const range = 'gate' in versionLimit ? undefined : owner.node.byKey.get(field)?.value.range;
      return range !== undefined && range.start <= start && start < range.end;
    });
  }

  shared<T>(compute: (context: RuleContext) => T): T {
    const wasOutside = this.usedOutside;
    const { value, usedOutside } = memo(this.#shared, compute, () => {
      this.usedOutside = false;
      return { value: compute(this), usedOutside: this.usedOutside };
    });
    this.usedOutside = wasOutside || usedOutside;
    return value as T;
  }

  get scope(): Scope {
    this.usedOutside = true;
    return this.#scope;
  }

  get facts(): ClusterFacts | undefined {
    this.usedOutside = true;
    return this.#options.facts;
  }

  get before(): KubeObject | undefined {
    this.usedOutside = true;
    return this.#options.before && sameObject(this.#options.before, this.object);
  }
}

/** Returns whether a Deployment, ReplicaSet, Job or CronJob is incomplete, as in a patch. */
function isPartialWorkload(object: KubeObject): boolean {
  if (!/^(?:Deployment|ReplicaSet|Job|CronJob)$/.test(object.kind)) return false;
  const { byType } = resolveTypes(object);
  const selects = [...(byType.get('DeploymentSpec') ?? []), ...(byType.get('ReplicaSetSpec') ?? [])];
  return (
    !(byType.get('Container') ?? []).some(({ node }) => given(node, 'image')) &&
    !selects.some(({ node }) => given(node, 'selector'))
  );
}

const objectsByName = new WeakMap<Manifest, ReadonlyMap<string, readonly KubeObject[]>>();

const fullName = ({ kind, namespace, name }: KubeObject): string => JSON.stringify([kind, namespace, name]);

/** Returns the object with the same kind, namespace and name from another version of the file. */
function sameObject(manifest: Manifest, object: KubeObject): KubeObject | undefined {
  if (object.name === undefined || manifest.templated) return undefined;
  const byName = memo(objectsByName, manifest, () => {
    const objects = manifest.documents.flatMap((document) => (document.error ? [] : document.objects));
    return Map.groupBy(objects, fullName);
  });
  return byName.get(fullName(object))?.[0];
}
