import type { TextRange } from '../../base/text.ts';
import { kindNamed } from '../schema/kinds.ts';
import type { MapEntry, MapNode, ScalarNode } from '../yaml/nodes.ts';
import type { KubeObject } from '../yaml/parse.ts';
import type { ManifestFile } from './file.ts';

/** The kind of an object, or of something inside one. A `volume` can come from a claim template. */
export type NameKind =
  'SecretKey' | 'ConfigMapKey' | 'volume' | 'container' | 'port' | 'labelKey' | 'labelValue' | (string & {});

export interface PodSelection {
  /** The labels that every selected pod has. */
  readonly pairs: ReadonlyMap<string, string>;
  readonly matches: (labels: ReadonlyMap<string, string>) => boolean;
  /** The namespaces that the selector applies to. `own` is the namespace of the selector's object. */
  readonly namespaces: readonly string[] | 'own' | 'all';
  /** If present, the selector applies only to the pods of this object. */
  readonly own?: KubeObject;
}

/** A name in the text of an object. */
export interface Mention {
  readonly kind: NameKind;
  readonly name: string;
  readonly role: 'definition' | 'reference';
  readonly object: KubeObject;
  /**
   * The range of the name. It excludes quotes, unless the name contains escapes or line breaks. For an alias,
   * this is the name's range at the anchor.
   */
  readonly range: TextRange;
  /** The range of `*anchor`. */
  readonly alias?: TextRange;
  /** The scalar that contains the name, or the map entry if the name is a key. */
  readonly written: ScalarNode | MapEntry;
  /** True if the name is only part of the scalar. */
  readonly part?: true;
  /** The written namespace of the named object. For a key or label, that of its object. */
  readonly namespace: string | undefined;
  /** Where the reference names `namespace` itself. Otherwise, a kustomization can replace that. */
  readonly qualifiedBy?: 'field' | 'host' | undefined;
  /** The pod spec that contains the volume, container or port. */
  readonly pod?: MapNode;
  /** For a key, the name of its Secret or ConfigMap. For the value of a label, the label's key. */
  readonly of?: string;
  /** For a reference to a label or port, the pods that may define it match one of these selectors. */
  readonly selecting?: readonly PodSelection[];
  /** For a possible host name, the condition under which it counts as one. */
  readonly host?: HostCondition;
}

/** A string counts as a host name only if this Service or StatefulSet exists. */
export type HostCondition =
  | { readonly set: string; readonly service: string }
  | { readonly port: number | undefined }
  /** In `db.shop`, the second label can also be a domain. So the Service must be known to be there. */
  | { readonly service: string; readonly namespace: string };

export interface Occurrence extends Mention {
  readonly file: ManifestFile;
}

export function isClusterWide(kind: NameKind): boolean {
  return kindNamed(kind)?.namespaced === false;
}

/** Returns a lookup key for a name. Mentions with the same key can still refer to different things. */
export function keyOf({ kind, name, of = '' }: Pick<Mention, 'kind' | 'name' | 'of'>): string {
  return `${kind}\n${of}\n${name}`;
}

/** Returns where a mention appears in the text: at its alias, if it has one. */
export function placeOf({ alias, range }: Pick<Mention, 'alias' | 'range'>): TextRange {
  return alias ?? range;
}
