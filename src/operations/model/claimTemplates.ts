import { parseOrdinal } from '../../domain/names.ts';
import type { SetItem } from './item.ts';

export function claimTemplatesOf({ raw }: SetItem): readonly string[] {
  return (raw.spec?.volumeClaimTemplates ?? []).flatMap(({ metadata }) => metadata?.name ?? []);
}

/** Returns whether a claim is named `<template>-<set>-<ordinal>`, for any ordinal. */
export function isTemplateClaim(claim: string, set: SetItem, templates = claimTemplatesOf(set)): boolean {
  return templates.some((template) => parseOrdinal(`${template}-${set.name}`, claim) !== undefined);
}
