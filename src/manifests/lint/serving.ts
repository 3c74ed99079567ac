import { at, mapsAt, stringAt, type MapNode } from '../yaml/nodes.ts';
import type { ContainerView, SetView } from '../yaml/objects.ts';

/** Returns the main container: the pod's only container, or else the first one that has ports. Ignores init containers. */
export function mainContainers({ containers }: SetView): readonly ContainerView[] {
  const main = containers.filter(({ init }) => !init);
  const [only] = main;
  if (only && main.length === 1) return [only];
  return main.filter(({ ports }) => ports.length > 0).slice(0, 1);
}

export function probesOf(container: MapNode): readonly { readonly name: string; readonly node: MapNode }[] {
  return ['startupProbe', 'readinessProbe', 'livenessProbe'].flatMap((name) => {
    const node = at(container, name);
    return node?.kind === 'map' ? [{ name, node }] : [];
  });
}

/** Returns the name or number of the first TCP port, for use in a probe. */
export function portOf({ node }: ContainerView): string | number | undefined {
  for (const { map } of mapsAt(node, 'ports')) {
    const protocol = stringAt(map, 'protocol');
    if (protocol !== undefined && protocol !== 'TCP') continue;
    const name = stringAt(map, 'name');
    const number = at(map, 'containerPort');
    if (name !== undefined) return name;
    if (number?.kind === 'scalar' && typeof number.value === 'number') return number.value;
  }
  return undefined;
}
