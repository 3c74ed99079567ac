import { stringAt } from '../../yaml/nodes.ts';
import { fieldsOf } from '../fields.ts';
import { addressFault, strictSince } from '../formats/address.ts';
import { hostnameOverrideFault, labelFault, searchDomainFault, subdomainFault } from '../formats/names.ts';
import { negativeFault } from '../formats/quantity.ts';
import { ipcSysctlFault, networkSysctlFault, sysctlFault } from '../formats/sysctls.ts';
import { isTrue, textIn } from '../given.ts';
import { within, type Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';
import { isReplaced } from './podReferences.ts';

// Validation of pods: pkg/apis/core/validation/validation.go in k8s.io/kubernetes.

const podHas =
  (field: string) =>
  (part: Typed): boolean =>
    isTrue(within(part, 'PodSpec')?.node, field);

export const podConstraints: readonly Constraint[] = [
  // Containers
  { type: 'PodSpec', list: ['containers', 'initContainers'], uniqueBy: ['name'], rename: 63 },
  { type: 'PodSpec', notAllowed: ['ephemeralContainers'] },

  // Host namespaces
  ...['hostNetwork', 'hostPID', 'hostIPC'].map((field): Constraint => ({
    type: 'PodSpec',
    field,
    is: [true],
    forbids: { hostUsers: [false] },
  })),
  { type: 'PodSpec', field: 'shareProcessNamespace', is: [true], forbids: { hostPID: [true] } },
  {
    type: 'PodSpec',
    field: 'hostnameOverride',
    forbids: { hostNetwork: [true], setHostnameAsFQDN: [true] },
  },

  // Names and DNS
  {
    type: 'PodSpec',
    fields: ['hostname', 'subdomain'],
    format: labelFault,
    // The StatefulSet controller overwrites both fields.
    when: (spec) => !within(spec, 'StatefulSetSpec'),
  },
  { type: 'PodSpec', fields: ['hostnameOverride'], format: hostnameOverrideFault, empty: true },
  { type: 'HostAlias', requires: { ip: true } },
  { type: 'HostAlias', fields: ['ip'], format: addressFault, rejectedSince: strictSince, empty: true },
  { type: 'HostAlias', fields: ['hostnames'], format: subdomainFault, empty: true },
  { type: 'PodSpec', field: 'dnsPolicy', is: ['None'], requires: { dnsConfig: true } },
  {
    type: 'PodDNSConfig',
    requires: { nameservers: true },
    when: ({ owner }) => stringAt(owner?.node, 'dnsPolicy') === 'None',
  },
  { type: 'PodDNSConfig', list: 'nameservers', maxItems: 3 },
  { type: 'PodDNSConfig', list: 'searches', maxItems: 32, maxCharacters: 2048 },
  {
    type: 'PodDNSConfig',
    fields: ['nameservers'],
    format: addressFault,
    rejectedSince: strictSince,
    empty: true,
  },
  { type: 'PodDNSConfig', fields: ['searches'], format: searchDomainFault, empty: true },
  { type: 'PodDNSConfigOption', requires: { name: true }, reports: 'field' },

  // References
  {
    type: 'PodSpec',
    fields: ['serviceAccountName', 'priorityClassName', 'nodeName'],
    format: subdomainFault,
  },
  {
    type: 'PodSpec',
    fields: ['serviceAccount'],
    format: subdomainFault,
    // `serviceAccount` is the old name of `serviceAccountName`, which takes precedence.
    when: ({ node }) => textIn(node, 'serviceAccountName') === '',
  },
  { type: 'PodSpec', fields: ['runtimeClassName'], format: subdomainFault, empty: true },
  { type: 'PodResourceClaim', fields: ['name'], format: labelFault },
  {
    type: 'PodResourceClaim',
    fields: ['resourceClaimName', 'resourceClaimTemplateName'],
    format: subdomainFault,
    empty: true,
  },
  { type: 'ResourceClaim', fields: ['request'], format: labelFault },
  { type: 'StatefulSetSpec', fields: ['serviceName'], format: labelFault },

  // Sysctls
  { type: 'Sysctl', fields: ['name'], format: sysctlFault },
  { type: 'PodSecurityContext', list: 'sysctls', uniqueBy: ['name'] },
  { type: 'Sysctl', fields: ['name'], format: networkSysctlFault, when: podHas('hostNetwork') },
  { type: 'Sysctl', fields: ['name'], format: ipcSysctlFault, when: podHas('hostIPC') },

  // Resources
  { type: 'ResourceRequirements', fields: ['limits', 'requests'], format: negativeFault },
  { type: 'PodSpec', fields: ['overhead'], format: negativeFault },
  { type: 'EmptyDirVolumeSource', fields: ['sizeLimit'], format: negativeFault },

  // Volumes
  {
    type: 'PodSpec',
    list: 'volumes',
    uniqueBy: ['name'],
    rename: 63,
    items: (volume, spec) => !isReplaced(volume, spec),
  },
  {
    type: 'ObjectMeta',
    notAllowed: [...(fieldsOf('ObjectMeta')?.keys() ?? [])].filter(
      (field) => !['labels', 'annotations'].includes(field),
    ),
    when: ({ owner }) => owner?.type === 'PersistentVolumeClaimTemplate',
  },
];
