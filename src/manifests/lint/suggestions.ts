import { mapAt, mapsAt, stringAt, type Json, type MapNode } from '../yaml/nodes.ts';
import { imageOf } from '../yaml/objects.ts';
import { groupOfResource } from '../schema/apiGroups.ts';
import { asName, labelFault } from '../schema/formats/names.ts';
import { given, integerIn, textsIn } from '../schema/given.ts';
import type { Typed } from '../schema/typed.ts';
import { labelsIn } from '../workspace/selectors.ts';
import { freeName, textsUnder } from './fixes.ts';
import type { RuleContext } from './rule.ts';

export type Suggest = (part: Typed, context: RuleContext) => Json | undefined;

/** Suggested values for missing fields, by `Type.field`. They are derived from the rest of the manifest. */
export const suggestions: Readonly<Record<string, Suggest>> = {
  'Container.name': ({ node }) => {
    const image = stringAt(node, 'image') ?? '';
    const name = image === '' ? '' : (imageOf(image).repository.split('/').at(-1) ?? '');
    return (labelFault(name) === undefined ? name : asName(name, labelFault)) || undefined;
  },
  'LabelSelectorRequirement.operator': ({ node }) => (given(node, 'values') ? 'In' : 'Exists'),
  'PolicyRule.apiGroups': ({ node }) => {
    const resources = textsIn(node, 'resources').map(({ value }) => value.split('/')[0] ?? '');
    const [group, ...others] = new Set(resources.map((resource) => groupOfResource.get(resource)));
    return group === undefined || others.length > 0 ? undefined : [group];
  },
  'ServicePort.name': ({ node, owner }) => {
    const taken = textsUnder(
      mapsAt(owner?.node, 'ports').map(({ map }) => map),
      'name',
    );
    const name = portName(node);
    return taken.has(name) ? freeName(name, taken) : name;
  },
  'ServiceSpec.ports': ({ node }, context) => {
    const ports = portsOfPods(context, node);
    return ports.length > 0 ? ports : undefined;
  },
  'Subject.namespace': ({ node }, { scope, facts }) => {
    const name = stringAt(node, 'name');
    const accounts = name === undefined ? [] : scope.anywhere('ServiceAccount', name);
    const namespace = accounts.length === 1 ? accounts[0]?.object.namespace : undefined;
    return namespace ?? facts?.namespace ?? 'default';
  },
};

const usualNames: Readonly<Record<number, string>> = {
  80: 'http',
  8080: 'http',
  443: 'https',
  8443: 'https',
  9090: 'metrics',
  9100: 'metrics',
  5432: 'postgresql',
  3306: 'mysql',
  6379: 'redis',
  27017: 'mongodb',
  2181: 'client',
  9092: 'kafka',
};

/** Suggests a name for a Service port. Uses the target port's name if there is one, and otherwise derives a name from the port number. */
function portName(port: MapNode): string {
  const target = stringAt(port, 'targetPort');
  if (target !== undefined && /^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(target)) return target;
  const number = integerIn(port, 'port', 0) ?? 0;
  return usualNames[number] ?? `port-${number}`;
}

function portsOfPods({ scope, object }: RuleContext, service: MapNode): { name: string; port: number }[] {
  const wanted = labelsIn(mapAt(service, 'selector'));
  if (wanted.size === 0) return [];
  const found = new Map<number, string>();
  const selected = scope.labelled(wanted);
  for (const kind of ['StatefulSet', 'DaemonSet', 'Deployment']) {
    for (const { object: other, workload } of selected) {
      if (other.kind !== kind || other.namespace !== object.namespace) continue;
      for (const { map } of mapsAt(workload.podSpec, 'containers')) {
        for (const { map: port } of mapsAt(map, 'ports')) {
          const number = integerIn(port, 'containerPort', 0);
          if (!number || found.has(number)) continue;
          found.set(number, stringAt(port, 'name') ?? `port-${number}`);
        }
      }
    }
  }
  return [...found].map(([port, name]) => ({ name, port }));
}
