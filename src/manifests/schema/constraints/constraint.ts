import type { JsonValue, YamlNode } from '../../yaml/nodes.ts';
import type { NumberRange } from '../ranges.ts';
import type { Typed } from '../typed.ts';
import type { Version, Versioned } from '../versions.ts';

/** The values to match against a field. An empty string also matches a missing field. */
export type FieldValues = readonly (string | number | boolean)[];

interface Base extends Versioned {
  /** The Kubernetes type, as in the API reference: `Toleration`. */
  readonly type: string;
  /** Limits the constraint to parts for which this returns true. */
  readonly when?: (part: Typed) => boolean;
  /** Other fields that the constraint reads. It doesn't apply if one of them is a placeholder. */
  readonly inputs?: readonly string[];
  /** True if the constraint applies only to complete objects, not to patches. */
  readonly whole?: true;
  /** The end of the path in the API server's error, if it differs from the field's own path. */
  readonly path?: string;
}

/** Exactly one of the fields must be set. With `optional`, all of them can be omitted. */
export interface OneOf extends Base {
  readonly oneOf: readonly string[];
  readonly optional?: true;
  /** True if several of the fields can be set together. */
  readonly several?: true;
  /**
   * Where the API server reports the error. The default is the part that contains the fields.
   * - `second`: if several fields are set, the error is reported at the second one.
   * - `fields`: the same as `second`. In addition, if no field is set, the error is reported at the first
   *   field in `oneOf`.
   */
  readonly reports?: 'second' | 'fields';
}

/**
 * Conditions on other fields, keyed by field path. `true` matches any value, and a list matches any value in
 * the list. A path can start with the type of an enclosing part: `PodSpec.hostNetwork`.
 */
export type Others = Readonly<Record<string, true | FieldValues>>;

/**
 * If `field` is set, the fields in `requires` must be set, too. Without `field`, the constraint applies to
 * every part of the type. For a field that is always required, use `requiredFields` instead.
 */
export interface Requires extends Base {
  readonly field?: string;
  /** Limits the constraint to these values of the field. */
  readonly is?: FieldValues;
  readonly requires: Others;
  /** Returns the value that a quick fix gives to the missing field. */
  readonly fix?: (part: Typed) => JsonValue | undefined;
  /** If present, the API server reports the error at `field`, not at the missing field. */
  readonly reports?: 'field';
}

/** `field` can't be combined with the fields in `forbids`. */
export interface Forbids extends Base {
  readonly field: string;
  readonly is?: FieldValues;
  readonly forbids: Others;
  /** True if an empty string or list also counts as set. */
  readonly empty?: true;
  /** If present, the API server reports the error at the part that contains the field. */
  readonly reports?: 'part';
}

/** Parts of this type must not set the fields in `notAllowed`. */
export interface NotAllowed extends Base {
  readonly notAllowed: readonly string[];
}

/**
 * The items of a list must have unique values in the `uniqueBy` fields. If `uniqueBy` is empty, the items
 * themselves must be unique. Multiple lists are checked as if they were one list. Empty strings, 0 and false
 * can repeat.
 */
export interface Unique extends Base {
  readonly list: string | readonly string[];
  /** Limits the constraint to some of the items. */
  readonly items?: (item: YamlNode, part: Typed) => boolean;
  readonly uniqueBy: readonly string[];
  /** If present, the API server reports a duplicate at the first `uniqueBy` field, not at the item itself. */
  readonly reports?: 'field';
  /** The field's maximum length. If present, the first quick fix renames the duplicate. */
  readonly rename?: number;
}

/** Values must have a certain format. A value can be a string, a number, a quantity, or a list of these. */
export interface Format extends Base {
  /** The paths of the fields. A path can end with the key of a map: `annotations.example.org/queue`. */
  readonly fields: readonly string[];
  /** Returns a clause that says what is wrong with a value. `part` is the map that contains the field. */
  readonly format: (text: string, part: Typed) => string | undefined;
  /** If true, the fields are maps, and `format` checks their keys. */
  readonly keys?: true;
  /** Returns the first version that rejects the value. Returns undefined if all versions reject it. */
  readonly rejectedSince?: (text: string) => Version | undefined;
  /** True if an empty string is invalid. By default, an empty string counts as missing. */
  readonly empty?: true;
  /** Suggests replacements for an invalid value. Names and keys get suggestions by default. */
  readonly nearest?:
    readonly string[] | ((text: string, part: Typed) => string | number | readonly string[] | undefined);
}

export interface MaxItems extends Base {
  readonly list: string;
  readonly maxItems: number;
  /** The maximum length of all items together, joined by spaces. */
  readonly maxCharacters?: number;
}

/** A number must not exceed `atMost`: a constant, or the path of another field (see `Others`). */
export interface AtMost extends Base {
  readonly field: string;
  readonly atMost: number | string;
}

/** A number must be in a range if a condition is met. Ranges without a condition are in `ranges`. */
export interface InRange extends Base {
  readonly field: string;
  readonly range: NumberRange;
}

/** A condition that the API server enforces on the fields of one type. */
export type Constraint =
  OneOf | Requires | Forbids | NotAllowed | Unique | Format | MaxItems | AtMost | InRange;
