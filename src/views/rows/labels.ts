import { isSameJson } from '../../base/json.ts';
import { memo } from '../../base/memo.ts';
import { claimBase, parsePodName, podName } from '../../domain/names.ts';
import { type Member, memberLabel } from '../../state/members/member.ts';
import type { Pod, SetObject } from '../../state/objects/objects.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import { shortNames, shortNodeNames } from '../text/shortNames.ts';
import { isSetRow, type NodePodRow, type Row, type SetRow } from './rows.ts';

// The default sidebar shows about 25 characters of a row. Those of pods and nodes leave room for the state.
const WORKLOAD_WIDTH = 25;
const POD_WIDTH = 22;
const POD_ON_NODE_WIDTH = 27;
const NODE_WIDTH = 20;
/** The room for a ready count such as `3/3`. */
const COUNT_WIDTH = 4;
/** A name gets this much room, even behind a long prefix. It is enough for any word and an ordinal. */
const MIN_WIDTH = 16;
/** Stands for the five random characters at the end of the name of a DaemonSet's pod. */
const RANDOM_SUFFIX = '00000';

type View = Pick<StoreView, 'nodes' | 'sets' | 'nodesWithPods' | 'podsOn' | 'podNames' | 'retainedClaims'>;
type ShortForms = ReadonlyMap<string, string>;

interface NodeForms {
  readonly objects: View['nodes'];
  readonly names: readonly string[];
  readonly shortForms: ShortForms;
}

/**
 * Computes labels that tell an object from all others of its kind in a cluster, whichever rows are shown.
 * Pods and claims are named after their sets, so the work depends on the number of sets, and not of pods.
 */
export class Labels {
  readonly #view: View;
  #isShortening = true;
  #setIds: readonly string[] = [];
  #sets: readonly SetObject[] = [];
  #setsByName = new Map<string, SetObject[]>();
  #setsByNamespace = new Map<string, SetObject[]>();
  #retainedClaims: readonly string[] = [];
  readonly #shortForms = new Map<string, ShortForms>();
  readonly #nodeForms = new Map<string, NodeForms>();
  /** A row that stays the same object isn't serialized again. */
  readonly #labeledRows = new WeakMap<Row, Row>();

  constructor(view: View) {
    this.#view = view;
  }

  /** Reads the names of the sets again. Returns true if the label of any row may have changed. */
  update(isShortening: boolean): boolean {
    const sets = this.#view.sets();
    const setIds = sets.map(({ meta }) => meta.uid).sort();
    const retainedClaims = this.#view.retainedClaims().map(({ meta }) => meta.name);
    const before = [this.#isShortening, this.#setIds, this.#retainedClaims];
    if (isSameJson(before, [isShortening, setIds, retainedClaims.sort()])) return false;
    this.#isShortening = isShortening;
    this.#setIds = setIds;
    this.#retainedClaims = retainedClaims;
    this.#sets = sets;
    this.#setsByName = Map.groupBy(sets, setName);
    this.#setsByNamespace = Map.groupBy(sets, ({ meta }) => meta.namespace);
    this.#shortForms.clear();
    return true;
  }

  /** Gives rows their `shortName`. */
  addTo<R extends Row>(rows: readonly R[]): readonly R[] {
    const hasNodes = rows.some(({ type }) => ['node', 'unlistedNode', 'nodeMember'].includes(type));
    const nodes = hasNodes ? this.#shortNodeNames(this.#room(NODE_WIDTH)) : new Map<string, string>();
    return rows.map((row) => {
      const name = nameOf(row);
      if (name === undefined) return row;
      const shortName = hasNodes ? (nodes.get(name) ?? name) : this.#labelOf(row, name);
      return shortName === name ? row : this.#withShortName(row, shortName);
    });
  }

  /** Shortens the name of a set among the sets of its namespace. */
  ofSet(namespace: string, name: string, width: number): string {
    return this.#forms('sets', this.#room(width), setName, namespace).get(name) ?? name;
  }

  /** Shortens the name of a member among the sets of its namespace. */
  ofMember(namespace: string, member: Member, width: number): string {
    const name = memberLabel(member);
    if (name.length <= this.#room(width)) return name;
    if (member.type === 'pod') return this.#podWithoutSet(namespace, name, width);
    if (member.type === 'ordinal') return withOrdinal(name, this.#podForms(width, namespace));
    // The node comes first, because it says which pod is meant.
    const node = this.#shortNodeNames(MIN_WIDTH, namespace).get(member.node) ?? member.node;
    return `${node}: ${this.ofSet(namespace, member.set, MIN_WIDTH)}`;
  }

  /** A label keeps the last word, so only pods with the same one can be mistaken for each other. */
  #podWithoutSet(namespace: string, name: string, width: number): string {
    const end = name.slice(name.lastIndexOf('-') + 1);
    const similar = this.#view.podNames(namespace).filter((other) => other.endsWith(`-${end}`));
    return shortNames([name, ...similar], this.#room(width)).get(name) ?? name;
  }

  #labelOf(row: Row, name: string): string {
    if (isSetRow(row)) return this.#setRow(row);
    if (row.type === 'nodePod') return this.#nodePod(row);
    if (row.type === 'ordinal') return withOrdinal(name, this.#podForms(POD_WIDTH));
    if (row.type === 'claim') return this.#claim(name);
    return this.#namespace(name, WORKLOAD_WIDTH);
  }

  #setRow({ set: { kind, namespace, name }, incident }: SetRow): string {
    const namesakes = this.#setsByName.get(name) ?? [];
    const hasTwin = namesakes.some((other) => other.meta.namespace === namespace && other.kind !== kind);
    const isAmbiguous = incident && this.#hasNamesake(name, namespace);
    const place = isAmbiguous ? this.#prefix(namespace, name, WORKLOAD_WIDTH) : '';
    const prefix = hasTwin ? `${place}${kind}/` : place;
    // Except below an incident, the parent row is the namespace.
    const scope = incident && !isAmbiguous ? undefined : namespace;
    const room = this.#room(WORKLOAD_WIDTH - prefix.length);
    return prefix + (this.#forms('set rows', room, setName, scope, COUNT_WIDTH).get(name) ?? name);
  }

  #nodePod({ member, pod: { ref } }: NodePodRow): string {
    const isAmbiguous = member.type === 'pod' || this.#hasNamesake(member.set, ref.namespace);
    const prefix = isAmbiguous ? this.#prefix(ref.namespace, ref.name, POD_ON_NODE_WIDTH) : '';
    if (member.type === 'pod') return prefix + member.name;
    const forms = this.#podForms(POD_ON_NODE_WIDTH - prefix.length, isAmbiguous ? ref.namespace : undefined);
    return (
      prefix +
      (member.type === 'node' ? withSuffix(ref.name, member.set, forms) : withOrdinal(ref.name, forms))
    );
  }

  #hasNamesake(set: string, namespace: string): boolean {
    return this.#setsByName.get(set)?.some(({ meta }) => meta.namespace !== namespace) ?? false;
  }

  /** The namespace gets the part of `width` that the name doesn't need. */
  #prefix(namespace: string, name: string, width: number): string {
    return `${this.#namespace(namespace, width - 1 - Math.min(name.length, MIN_WIDTH))}/`;
  }

  #namespace(name: string, width: number): string {
    const room = this.#isShortening ? width : Infinity;
    return this.#forms('namespaces', room, ({ meta }) => meta.namespace).get(name) ?? name;
  }

  #podForms(width: number, scope?: string): ShortForms {
    const firstPod = ({ kind, meta }: SetObject): string =>
      kind === 'StatefulSet' ? podName(meta.name, 0) : `${meta.name}-${RANDOM_SUFFIX}`;
    return this.#forms('pods', this.#room(width), firstPod, scope);
  }

  #claim(name: string): string {
    const forms = memo(this.#shortForms, 'claims', () => {
      const bases = this.#sets.flatMap((set) =>
        set.kind === 'StatefulSet'
          ? set.claimTemplates.map(({ name }) => claimBase(name, set.meta.name))
          : [],
      );
      const retainedBases = this.#retainedClaims.flatMap((claim) => parsePodName(claim)?.parent ?? []);
      const names = [...bases, ...retainedBases].map((base) => podName(base, 0));
      return shortNames(names, this.#room(POD_WIDTH));
    });
    return withOrdinal(name, forms);
  }

  /** Shortens one name for each set, or for each set in the namespace `scope`. */
  #forms(
    kind: string,
    room: number,
    nameOf: (set: SetObject) => string,
    scope?: string,
    spare = 0,
  ): ShortForms {
    return memo(this.#shortForms, `${kind} ${room} ${scope ?? ''}`, () =>
      shortNames(this.#setsIn(scope).map(nameOf), room, { spare }),
    );
  }

  #setsIn(scope: string | undefined): readonly SetObject[] {
    return scope === undefined ? this.#sets : (this.#setsByNamespace.get(scope) ?? []);
  }

  #room(width: number): number {
    return this.#isShortening ? Math.max(MIN_WIDTH, width) : Infinity;
  }

  #shortNodeNames(room: number, scope?: string): ShortForms {
    const key = `${room} ${scope ?? ''}`;
    const objects = this.#view.nodes;
    const known = this.#nodeForms.get(key);
    if (objects && objects === known?.objects) return known.shortForms;
    const names = objects?.map(({ meta }) => meta.name) ?? this.#nodesOfPods(scope);
    const hasSameNames = known && isSameJson(names, known.names);
    const shortForms = hasSameNames ? known.shortForms : shortNodeNames(names, room);
    this.#nodeForms.set(key, { objects, names, shortForms });
    return shortForms;
  }

  /** A user who can't list nodes sees those that have pods. */
  #nodesOfPods(scope: string | undefined): readonly string[] {
    const isInScope = ({ meta }: Pod): boolean => scope === undefined || meta.namespace === scope;
    return this.#view.nodesWithPods().filter((node) => this.#view.podsOn(node).some(isInScope));
  }

  #withShortName<R extends Row>(row: R, shortName: string): R {
    if (this.#labeledRows.get(row)?.shortName !== shortName)
      this.#labeledRows.set(row, { ...row, shortName });
    return this.#labeledRows.get(row) as R;
  }
}

function setName({ meta }: SetObject): string {
  return meta.name;
}

/** Shortens a name like that with ordinal 0. The name of an object without a known set stays whole. */
function withOrdinal(name: string, forms: ShortForms): string {
  const parts = parsePodName(name);
  const label = parts && forms.get(podName(parts.parent, 0));
  return parts && label !== undefined ? `${label.slice(0, -1)}${parts.ordinal}` : name;
}

/** Shortens the name of a DaemonSet's pod. */
function withSuffix(name: string, set: string, forms: ShortForms): string {
  const label = forms.get(`${set}-${RANDOM_SUFFIX}`);
  const { length } = RANDOM_SUFFIX;
  return label === undefined ? name : label.slice(0, -length) + name.slice(-length);
}

function nameOf(row: Row): string | undefined {
  switch (row.type) {
    case 'namespace':
    case 'ordinal':
    case 'claim':
    case 'node':
    case 'unlistedNode':
      return row.name;
    case 'statefulset':
    case 'daemonset':
      return row.set.name;
    case 'nodeMember':
      return row.node;
    case 'nodePod':
      return row.pod.ref.name;
    default:
      return undefined;
  }
}
