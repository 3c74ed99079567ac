import { mapAt, scalarAt, seqAt, stringAt, type MapNode } from '../../yaml/nodes.ts';
import type { ContainerView, SetView } from '../../yaml/objects.ts';
import { imageFacts, type ImageFacts } from '../../../systems/images.ts';

export interface Database {
  readonly container: ContainerView;
  readonly facts: ImageFacts;
}

export function* databasesOf(set: SetView): Generator<Database> {
  for (const container of set.containers) {
    const facts = container.init ? undefined : imageFacts(container.image);
    if (facts) yield { container, facts };
  }
}

export function* writableMounts({
  mounts,
}: ContainerView): Generator<{ readonly name: string; readonly node: MapNode }> {
  for (const { name, node } of mounts) {
    if (typeof name?.value !== 'string' || scalarAt(node, 'readOnly')?.value === true) continue;
    yield { name: name.value, node };
  }
}

export function accessModesOf(claim: MapNode | undefined): readonly string[] {
  const spec = mapAt(claim, 'spec');
  return (seqAt(spec, 'accessModes')?.items ?? []).flatMap((_, i) => stringAt(spec, 'accessModes', i) ?? []);
}
