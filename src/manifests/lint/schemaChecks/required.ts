import * as l10n from '@vscode/l10n';
import { parseImageReference } from '../../../systems/imageReference.ts';
import { groupOfResource } from '../../schema/apiGroups.ts';
import { asName, labelFault } from '../../schema/formats/names.ts';
import { given, integerIn, textsIn } from '../../schema/given.ts';
import type { Typed } from '../../schema/typed.ts';
import { labelsIn } from '../../workspace/workloads.ts';
import { putIn } from '../../yaml/edits.ts';
import {
  at,
  type JsonValue,
  mapAt,
  type MapNode,
  mapsAt,
  stringAt,
  type YamlNode,
} from '../../yaml/nodes.ts';
import { fixIfPossible, freeName, textsUnder, withKey } from '../fixes.ts';
import {
  type Fix,
  inputAt,
  isPatch,
  type LintProblem,
  problemAt,
  problemWithout,
  type RuleContext,
} from '../rule.ts';
import { isMisspelled } from './misplaced.ts';

/** Reports missing and empty fields, except in patches. */
export function* missingRequired(
  context: RuleContext,
  part: Typed,
  fields: readonly string[],
  suggest?: Suggest,
): Generator<LintProblem> {
  const { node } = part;
  for (const field of fields) {
    const path = field.split('.');
    const value = given(node, ...path);
    if ((value && !isEmpty(value)) || isMisspelled(context.object, node, field) || isPatch(context)) continue;
    const fixes = () => suggested(context, part, field, suggest ?? suggestions[`${part.type}.${field}`]);
    const message = value ? l10n.t("{0} can't be empty.", field) : l10n.t('{0} is required.', field);
    const written = at(node, ...path);
    yield written
      ? problemAt(written, message, { fixes })
      : problemWithout(node, field, message, { fixes, inputs: [inputAt(node, field)] });
  }
}

function isEmpty(value: YamlNode): boolean {
  if (value.type === 'scalar') return value.value === '';
  return value.type === 'seq' ? value.items.length === 0 : value.byKey.size === 0;
}

function suggested(context: RuleContext, part: Typed, field: string, suggest?: Suggest): readonly Fix[] {
  const value = suggest?.(part, context);
  if (value === undefined) return [];
  const { text } = context;
  const path = field.split('.');
  const fix = withKey(text, part.node, path.at(-1) ?? '', value);
  const edits = path.length === 1 ? fix.edits : putIn(text, part.node, path, value);
  return fixIfPossible(fix.title, edits);
}

type Suggest = (part: Typed, context: RuleContext) => JsonValue | undefined;

/** Suggested values for missing fields, by `Type.field`. They are derived from the rest of the manifest. */
const suggestions: Readonly<Record<string, Suggest>> = {
  'Container.name': ({ node }) => {
    const image = stringAt(node, 'image') ?? '';
    const name = image === '' ? '' : (parseImageReference(image).repository.split('/').at(-1) ?? '');
    return (labelFault(name) === undefined ? name : asName(name, labelFault)) || undefined;
  },
  'LabelSelectorRequirement.operator': ({ node }) => (given(node, 'values') ? 'In' : 'Exists'),
  'PolicyRule.apiGroups': ({ node }) => {
    const resources = textsIn(node, 'resources').map(({ value }) => value.split('/')[0] ?? '');
    const [group, ...others] = new Set(resources.map((resource) => groupOfResource.get(resource)));
    return group === undefined || others.length > 0 ? undefined : [group];
  },
  'ServicePort.name': ({ node, owner }) => {
    const ports = mapsAt(owner?.node, 'ports').map(({ map }) => map);
    return freeName(portName(node), textsUnder(ports, 'name'));
  },
  'ServiceSpec.ports': ({ node }, context) => {
    const ports = portsOfPods(context, node);
    return ports.length > 0 ? ports : undefined;
  },
  'Subject.namespace': ({ node }, { scope, facts }) => {
    const name = stringAt(node, 'name');
    const accounts = name === undefined ? [] : scope.anywhere('ServiceAccount', name);
    // A guess could give the role to another account with this name.
    if (accounts.length !== 1) return undefined;
    return accounts[0]?.object.namespace ?? facts?.namespace ?? 'default';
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

/** Suggests a name for a Service port, based on the target port's name or else on the number. */
function portName(port: MapNode): string {
  const target = stringAt(port, 'targetPort');
  if (target !== undefined && /^[a-z]([-a-z0-9]*[a-z0-9])?$/.test(target)) return target;
  const number = integerIn(port, 'port', 0) ?? 0;
  return usualNames[number] ?? `port-${number}`;
}

function portsOfPods({ scope, object }: RuleContext, service: MapNode): { name: string; port: number }[] {
  const found = new Map<number, string>();
  const selected = scope.labelled(labelsIn(mapAt(service, 'selector')));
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
