import { isSameJson } from '../../base/json.ts';
import type { Node } from '../../state/objects/objects.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import { shortNames } from '../text/shortNames.ts';
import { isSetRow, type Row } from './rows.ts';

// The default sidebar shows about 25 characters of a row. Those of pods and nodes leave room for the state.
const WORKLOAD_WIDTH = 25;
const POD_WIDTH = 20;
/** A forward's label starts with its port. */
const FORWARD_WIDTH = 16;

/** Gives the rows of one list their `shortName`, so that they differ in the width of the sidebar. */
export class Labels {
  #nodeNames: readonly string[] = [];
  #shortNodeNames: ReadonlyMap<string, string> = new Map();
  /** A row that stays the same object isn't serialized again. */
  readonly #labeledRows = new WeakMap<Row, Row>();

  /** With `view`, a label doesn't depend on which nodes or sets share a state or an incident. */
  addTo<R extends Row>(rows: readonly R[], view?: Pick<StoreView, 'nodes' | 'sets'>): readonly R[] {
    const names = uniqueNames(rows);
    const [first] = names.keys();
    if (!first) return rows;
    const nodes = first.type === 'node' || first.type === 'nodeMember' ? view?.nodes : undefined;
    const otherSets = view && 'incident' in first ? view.sets().map(({ meta }) => meta.name) : [];
    const shortForms = nodes
      ? this.#shortenNodes(nodes)
      : shortNames([...names.values(), ...otherSets], widthOf(first));
    return rows.map((row) => {
      const name = names.get(row) ?? '';
      const shortName = shortForms.get(name) ?? name;
      return shortName === (nameOf(row) ?? '') ? row : this.#withShortName(row, shortName);
    });
  }

  #shortenNodes(nodes: readonly Node[]): ReadonlyMap<string, string> {
    const names = nodes.map(({ meta }) => meta.name);
    if (!isSameJson(names, this.#nodeNames)) this.#shortNodeNames = shortNames(names, POD_WIDTH);
    this.#nodeNames = names;
    return this.#shortNodeNames;
  }

  #withShortName<R extends Row>(row: R, shortName: string): R {
    if (this.#labeledRows.get(row)?.shortName !== shortName)
      this.#labeledRows.set(row, { ...row, shortName });
    return this.#labeledRows.get(row) as R;
  }
}

/** Returns the name of each row that has one. Namesakes get a prefix. */
function uniqueNames(rows: readonly Row[]): ReadonlyMap<Row, string> {
  const names = new Map<Row, string>();
  for (const [name, namesakes] of Map.groupBy(rows, nameOf)) {
    if (name === undefined) continue;
    for (const row of namesakes)
      names.set(row, namesakes.length > 1 ? prefixOf(row, namesakes) + name : name);
  }
  return names;
}

function nameOf(row: Row): string | undefined {
  switch (row.type) {
    case 'namespace':
    case 'ordinal':
    case 'claim':
    case 'node':
      return row.name;
    case 'statefulset':
    case 'daemonset':
      return row.set.name;
    case 'nodeMember':
      return row.node;
    case 'nodePod':
      return row.pod.ref.name;
    case 'forward':
    case 'forwardSet':
      return row.differsBy?.includes('namespace') ? `${row.namespace}/${row.member}` : row.member;
    default:
      return undefined;
  }
}

function prefixOf(row: Row, namesakes: readonly Row[]): string {
  if (row.type === 'nodePod') return `${row.pod.ref.namespace}/`;
  if (!isSetRow(row)) return '';
  const namespace = row.incident ? `${row.set.namespace}/` : '';
  return namesakes.some(({ type }) => type !== row.type) ? `${namespace}${row.set.kind}/` : namespace;
}

function widthOf(row: Row): number {
  if (row.type === 'namespace' || isSetRow(row)) return WORKLOAD_WIDTH;
  return row.type === 'forward' || row.type === 'forwardSet' ? FORWARD_WIDTH : POD_WIDTH;
}
