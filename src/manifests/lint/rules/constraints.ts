import {
  atMost,
  checkOf,
  forbids,
  maxItems,
  notAllowed,
  oneOf,
  requires,
  unique,
} from '../schemaChecks/constraints.ts';
import { format } from '../schemaChecks/formats.ts';
import { apiRule, type Rule } from '../rule.ts';

// One rule for each form of constraint in schema/constraints.

const rule = (code: string, check: Rule['check']): Rule => apiRule(code, 'any', check);

export const oneOfFields = rule('one-of-fields', checkOf('oneOf', oneOf));
export const requiredWithField = rule('required-with-field', checkOf('requires', requires));
export const conflictingFields = rule('conflicting-fields', checkOf('forbids', forbids));
export const fieldNotAllowed = rule('field-not-allowed', checkOf('notAllowed', notAllowed));
export const duplicateItem = rule('duplicate-item', checkOf('uniqueBy', unique));
export const invalidFormat = rule('invalid-format', checkOf('format', format));
export const tooManyItems = rule('too-many-items', checkOf('maxItems', maxItems));
export const numberTooLarge = rule('number-too-large', checkOf('atMost', atMost));
