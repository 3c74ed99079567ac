import * as l10n from '@vscode/l10n';
import { mapAt } from '../../yaml/nodes.ts';
import { labelKeyFault } from '../formats/labels.ts';
import { asPort, labelFault, portFault } from '../formats/names.ts';
import { given, integerIn, lengthIn, textIn } from '../given.ts';
import { port } from '../ranges.ts';
import { isExposed, serviceOf, type ServiceParts } from '../service.ts';
import { within, type Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// ValidateService in pkg/apis/core/validation/validation.go in k8s.io/kubernetes.

const service = (part: Typed): ServiceParts => serviceOf((within(part, 'ServiceSpec') ?? part).node);
const isLoadBalancer = (part: Typed): boolean => service(part).type === 'LoadBalancer';
const hasNodePort = ({ node }: Typed): boolean => integerIn(node, 'nodePort', 0) !== 0;
const hasHealthPort = ({ node }: Typed): boolean => integerIn(node, 'healthCheckNodePort', 0) !== 0;

export const serviceConstraints: readonly Constraint[] = [
  { type: 'Service', requires: { 'spec.ports': true }, when: ({ node }) => !given(node, 'spec') },
  {
    type: 'ServiceSpec',
    requires: { ports: true },
    when: (part) => !service(part).headless && service(part).type !== 'ExternalName',
  },
  { type: 'ServicePort', requires: { name: true }, when: (part) => service(part).ports.length > 1 },
  { type: 'ServicePort', fields: ['name'], format: labelFault },
  { type: 'ServiceSpec', list: 'ports', uniqueBy: ['name'], rename: 63 },
  { type: 'ServiceSpec', list: 'ports', uniqueBy: ['port', 'protocol'] },
  { type: 'ServiceSpec', list: 'ports', uniqueBy: ['nodePort', 'protocol'], reports: 'field' },
  { type: 'ServicePort', fields: ['targetPort'], format: portFault, nearest: asPort },
  { type: 'ServicePort', field: 'targetPort', range: { ...port, orZero: true } },
  // ValidateNetworkPolicyPort in pkg/apis/networking/validation/validation.go.
  { type: 'NetworkPolicyPort', fields: ['port'], format: portFault, nearest: asPort, empty: true },
  { type: 'NetworkPolicyPort', field: 'port', range: port },
  { type: 'ServicePort', fields: ['appProtocol'], format: labelKeyFault, empty: true },
  {
    type: 'ServiceSpec',
    fields: ['loadBalancerClass'],
    format: labelKeyFault,
    empty: true,
    when: isLoadBalancer,
  },
  {
    type: 'ServicePort',
    field: 'nodePort',
    requires: { 'ServiceSpec.type': ['NodePort', 'LoadBalancer'] },
    reports: 'field',
    when: (part) => hasNodePort(part) && service(part).type === 'ClusterIP' && !service(part).headless,
  },
  {
    type: 'ServicePort',
    field: 'nodePort',
    forbids: { 'ServiceSpec.clusterIP': ['None'] },
    when: (part) => hasNodePort(part) && service(part).type === 'ClusterIP',
  },
  ...['loadBalancerClass', 'loadBalancerSourceRanges', 'allocateLoadBalancerNodePorts'].map(
    (field): Constraint => ({
      type: 'ServiceSpec',
      field,
      forbids: { type: ['ClusterIP', 'NodePort', 'ExternalName'] },
    }),
  ),
  {
    type: 'ServiceSpec',
    field: 'healthCheckNodePort',
    forbids: { type: ['ClusterIP', 'NodePort', 'ExternalName'] },
    when: hasHealthPort,
  },
  {
    type: 'ServiceSpec',
    field: 'healthCheckNodePort',
    requires: { externalTrafficPolicy: ['Local'] },
    reports: 'field',
    when: (part) => isLoadBalancer(part) && hasHealthPort(part),
  },
  {
    type: 'ServiceSpec',
    field: 'externalTrafficPolicy',
    forbids: { type: ['ClusterIP', 'ExternalName'] },
    when: (part) => !isExposed(service(part)),
  },
  ...['clusterIP', 'clusterIPs', 'ipFamilies', 'ipFamilyPolicy'].map((field): Constraint => ({
    type: 'ServiceSpec',
    field,
    forbids: { type: ['ExternalName'] },
  })),
  {
    type: 'ObjectMeta',
    fields: ['annotations.service.beta.kubernetes.io/load-balancer-source-ranges'],
    format: () => l10n.t('it requires {0}', 'type: LoadBalancer'),
    empty: true,
    when: ({ owner }) => {
      const spec = owner?.type === 'Service' ? mapAt(owner.node, 'spec') : undefined;
      if (!spec || lengthIn(spec, 'loadBalancerSourceRanges') !== 0) return false;
      return !['LoadBalancer', ''].includes(serviceOf(spec).type);
    },
  },
  {
    type: 'ClientIPConfig',
    field: 'timeoutSeconds',
    range: { min: 1, max: 86400 },
    when: (part) => textIn(within(part, 'ServiceSpec')?.node, 'sessionAffinity') === 'ClientIP',
  },
];
