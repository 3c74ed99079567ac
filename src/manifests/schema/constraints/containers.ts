import * as l10n from '@vscode/l10n';
import { stringAt } from '../../yaml/nodes.ts';
import {
  cpuDivisorFault,
  fileFieldFault,
  fileFields,
  resourceFieldFault,
  resourceFields,
  sizeDivisorFault,
  variableFieldFault,
  variableFields,
} from '../formats/downwardApi.ts';
import {
  asName,
  configKeyFault,
  envNameFault,
  headerNameFault,
  labelFault,
  portNameFault,
  prefixFault,
  subdomainFault,
} from '../formats/names.ts';
import { pathFault } from '../formats/paths.ts';
import { given, integerIn, isTrue, textIn } from '../given.ts';
import { isInPod, type Typed, within } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of containers, including variables, ports and probes: pkg/apis/core/validation/validation.go in
// k8s.io/kubernetes.

/** Selects the probes and hooks that the API server validates: those of containers and sidecars. */
const runs = (part: Typed): boolean => {
  const container = within(part, 'Container');
  if (!container) return false;
  return container.field === 'containers' || stringAt(container.node, 'restartPolicy') === 'Always';
};
const isInitContainer = (part: Typed): boolean => within(part, 'Container')?.field === 'initContainers';
const isInFile = ({ owner }: Typed): boolean => owner?.type === 'DownwardAPIVolumeFile';
const isKnownResource = ({ node }: Typed): boolean =>
  resourceFieldFault(textIn(node, 'resource') ?? '') === undefined;
const isCpu = ({ node }: Typed): boolean => textIn(node, 'resource')?.endsWith('.cpu') ?? false;

/** The signals of Linux, apart from the real-time ones, without `SIG`. */
const SIGNALS = `ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT
  STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/);
/** From SIGRTMIN to SIGRTMIN+15, and from SIGRTMAX-14 to SIGRTMAX. */
const REAL_TIME_SIGNAL = /^SIGRT(?:MIN(?:\+(?:[1-9]|1[0-5]))?|MAX(?:-(?:[1-9]|1[0-4]))?)$/;

function signalFault(signal: string, lifecycle: Typed): string | undefined {
  if (textIn(given(within(lifecycle, 'PodSpec')?.node, 'os'), 'name') === 'windows')
    return ['SIGTERM', 'SIGKILL'].includes(signal)
      ? undefined
      : l10n.t('Windows has only SIGTERM and SIGKILL');
  const isKnown = SIGNALS.some((name) => signal === `SIG${name}`) || REAL_TIME_SIGNAL.test(signal);
  return isKnown ? undefined : l10n.t('it must be the name of a signal, such as SIGINT');
}

/** Returns whether `lifecycle` has only a stop signal, which API servers without that feature drop. */
const isStopSignal = ({ node }: Typed): boolean => {
  const lifecycle = given(node, 'lifecycle');
  const fields = lifecycle?.type === 'map' ? [...lifecycle.byKey.keys()] : [];
  return (
    given(lifecycle, 'stopSignal') !== undefined &&
    fields.every((field) => field === 'stopSignal' || !given(lifecycle, field))
  );
};

/** Suggests a replacement for an invalid port name or a quoted port number. */
const asPort = (text: string): string | number | undefined =>
  /^[0-9]{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65535
    ? Number(text)
    : asName(text, portNameFault);

export const containerConstraints: readonly Constraint[] = [
  { type: 'Container', fields: ['name'], format: labelFault },
  { type: 'EphemeralContainer', fields: ['name'], format: labelFault },
  {
    type: 'Container',
    fields: ['image'],
    format: (image) => (image === image.trim() ? undefined : l10n.t('remove the spaces around it')),
    nearest: (image) => image.trim(),
    when: isInPod,
  },
  { type: 'Container', field: 'restartPolicyRules', requires: { restartPolicy: true } },
  { type: 'Container', list: 'restartPolicyRules', maxItems: 20 },
  { type: 'ContainerRestartRule', requires: { exitCodes: true } },
  { type: 'ContainerRestartRuleOnExitCodes', list: 'values', maxItems: 255 },
  { type: 'Container', list: 'resizePolicy', uniqueBy: ['resourceName'] },
  {
    type: 'ContainerResizePolicy',
    field: 'restartPolicy',
    is: ['RestartContainer'],
    forbids: { 'PodSpec.restartPolicy': ['Never'] },
  },
  {
    type: 'ContainerResizePolicy',
    field: 'restartPolicy',
    is: ['RestartContainer'],
    requires: { 'Container.restartPolicy': ['Always'] },
    when: isInitContainer,
    reports: 'field',
    since: 36,
  },
  {
    type: 'Container',
    notAllowed: ['restartPolicy'],
    when: ({ field }) => field === 'containers',
    until: 33,
  },

  // Environment variables
  { type: 'EnvVar', fields: ['name'], format: envNameFault },
  { type: 'EnvVar', oneOf: ['value', 'valueFrom'], optional: true, reports: 'second' },
  {
    type: 'EnvVarSource',
    oneOf: ['fieldRef', 'resourceFieldRef', 'configMapKeyRef', 'secretKeyRef', 'fileKeyRef'],
  },
  { type: 'EnvFromSource', oneOf: ['configMapRef', 'secretRef'] },
  { type: 'EnvFromSource', fields: ['prefix'], format: envNameFault },
  ...['SecretEnvSource', 'ConfigMapEnvSource'].map((type): Constraint => ({
    type,
    fields: ['name'],
    format: prefixFault,
  })),
  ...['SecretKeySelector', 'ConfigMapKeySelector'].flatMap((type): readonly Constraint[] => [
    { type, fields: ['name'], format: subdomainFault },
    { type, fields: ['key'], format: configKeyFault },
  ]),
  { type: 'FileKeySelector', fields: ['volumeName'], format: labelFault },
  { type: 'FileKeySelector', fields: ['path'], format: pathFault },
  { type: 'FileKeySelector', fields: ['key'], format: envNameFault },

  // Downward API references to pod fields and container resources
  {
    type: 'ObjectFieldSelector',
    fields: ['fieldPath'],
    format: variableFieldFault,
    nearest: variableFields,
    when: (selector) => !isInFile(selector),
  },
  {
    type: 'ObjectFieldSelector',
    fields: ['fieldPath'],
    format: fileFieldFault,
    nearest: fileFields,
    when: isInFile,
  },
  {
    type: 'ObjectFieldSelector',
    field: 'fieldPath',
    requires: { apiVersion: ['v1', ''] },
    reports: 'field',
  },
  {
    type: 'ResourceFieldSelector',
    fields: ['resource'],
    format: resourceFieldFault,
    nearest: resourceFields,
  },
  { type: 'ResourceFieldSelector', requires: { containerName: true }, when: isInFile },
  { type: 'ResourceFieldSelector', fields: ['divisor'], format: cpuDivisorFault, when: isCpu },
  {
    type: 'ResourceFieldSelector',
    fields: ['divisor'],
    format: sizeDivisorFault,
    when: (selector) => isKnownResource(selector) && !isCpu(selector),
  },

  // Ports
  { type: 'ContainerPort', fields: ['name'], format: portNameFault },
  {
    type: 'Container',
    list: 'ports',
    uniqueBy: ['name'],
    rename: 15,
    items: (port) => portNameFault(textIn(port, 'name') ?? '') === undefined,
  },
  {
    type: 'ContainerPort',
    fields: ['hostPort'],
    format: (port, { node }) =>
      ['0', String(integerIn(node, 'containerPort', 0) ?? port)].includes(port)
        ? undefined
        : l10n.t('with {0}, it must be equal to containerPort', 'hostNetwork: true'),
    nearest: (_, { node }) => integerIn(node, 'containerPort', 0) || undefined,
    when: ({ owner }) => owner?.field === 'containers' && isTrue(owner.owner?.node, 'hostNetwork'),
  },

  // Probes and hooks
  ...['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'].map((field): Constraint => ({
    type: 'Container',
    field,
    requires: { restartPolicy: ['Always'] },
    reports: 'field',
    inputs: ['initContainers.restartPolicy'],
    when: (container) => isInitContainer(container) && !(field === 'lifecycle' && isStopSignal(container)),
  })),
  {
    type: 'Container',
    field: 'lifecycle',
    requires: { restartPolicy: ['Always'] },
    reports: 'field',
    inputs: ['initContainers.restartPolicy'],
    when: (container) => isInitContainer(container) && isStopSignal(container),
    since: 38,
  },
  { type: 'Probe', oneOf: ['exec', 'httpGet', 'tcpSocket', 'grpc'], reports: 'second', when: runs },
  {
    type: 'LifecycleHandler',
    oneOf: ['exec', 'httpGet', 'tcpSocket', 'sleep'],
    reports: 'second',
    when: runs,
  },
  ...['HTTPGetAction', 'TCPSocketAction'].map((type): Constraint => ({
    type,
    fields: ['port'],
    format: portNameFault,
    nearest: asPort,
    empty: true,
  })),
  { type: 'HTTPGetAction', field: 'protocol', is: ['HTTP2'], forbids: { scheme: ['HTTPS'] } },
  { type: 'HTTPGetAction', field: 'host', forbids: { protocol: ['HTTP2'] } },
  { type: 'Lifecycle', field: 'stopSignal', requires: { 'PodSpec.os.name': true }, reports: 'field' },
  {
    type: 'Lifecycle',
    fields: ['stopSignal'],
    format: signalFault,
    empty: true,
    inputs: ['PodSpec.os.name'],
  },
  { type: 'HTTPHeader', fields: ['name'], format: headerNameFault },
  {
    type: 'Probe',
    notAllowed: ['terminationGracePeriodSeconds'],
    when: ({ field }) => field === 'readinessProbe',
  },
  {
    type: 'Probe',
    field: 'successThreshold',
    atMost: 1,
    when: (probe) => probe.field !== 'readinessProbe' && runs(probe),
  },
  { type: 'SleepAction', field: 'seconds', atMost: 'PodSpec.terminationGracePeriodSeconds', when: runs },
];
