import { mapAt, type MapNode } from '../yaml/nodes.ts';
import { setOf } from '../yaml/objects.ts';
import type { KubeObject } from '../yaml/parse.ts';
import type { LocatedSet, Scope } from './scope.ts';

export interface ClaimTemplate extends LocatedSet {
  readonly name: string;
  readonly spec: MapNode | undefined;
}

/** Finds the claim template for a claim with the name `<template>-<set>-<ordinal>`. */
export function templateOfClaim(
  scope: Scope,
  { name = '', namespace }: Pick<KubeObject, 'name' | 'namespace'>,
): ClaimTemplate | undefined {
  const [, stem = ''] = /^(.*)-\d+$/.exec(name) ?? [];
  // Both names can contain dashes.
  for (let dash = stem.indexOf('-'); dash > 0; dash = stem.indexOf('-', dash + 1)) {
    const template = stem.slice(0, dash);
    for (const { object, file } of scope.named('StatefulSet', namespace, stem.slice(dash + 1))) {
      const set = setOf(object);
      const found = set?.claimTemplates.find((one) => one.name === template);
      if (set && found) return { set, file, name: template, spec: mapAt(found.node, 'spec') };
    }
  }
  return undefined;
}
