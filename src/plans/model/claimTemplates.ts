import { parseOrdinal, claimBase } from '../../domain/names.ts';
import { claimTemplateNames } from '../../state/needs/claims.ts';
import type { SetItem } from './item.ts';

export function claimTemplatesOf({ raw }: SetItem): readonly string[] {
  return claimTemplateNames(raw.spec);
}

/** Returns whether a claim is named `<template>-<set>-<ordinal>`, for any ordinal. */
export function isTemplateClaim(claim: string, set: SetItem, templates = claimTemplatesOf(set)): boolean {
  return templates.some((template) => parseOrdinal(claimBase(template, set.name), claim) !== undefined);
}
