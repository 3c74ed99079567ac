import { toYaml } from '../../../src/manifests/yaml/scalars.ts';
import { merged } from '../../../src/plans/model/mergePatch.ts';

// Every field of the `spec` of a Kustomization in Flux's kustomize-controller 1.10.4 and of an Application in
// Argo CD 3.6.7, from their CustomResourceDefinitions. A field's result also holds for those inside it,
// unless they are listed.

/** With `deleted`, only _Delete Manifest Objects_ works, because the names are known. */
type Result = 'applied' | 'deleted' | 'refused';
type Fields = Readonly<Record<string, readonly [value: unknown, result: Result]>>;

const reference = { kind: 'Secret', name: 'a' };
const labels = { a: 'b' };
const patches = [{ target: { name: 'a' }, patch: '[{op: add, path: /spec/replicas, value: 5}]' }];

const flux: Fields = {
  buildMetadata: [['originAnnotations'], 'deleted'],
  commonMetadata: [{ labels }, 'deleted'],
  components: [['../part'], 'refused'],
  'decryption.provider': ['sops', 'applied'],
  'decryption.secretRef': [reference, 'applied'],
  'decryption.serviceAccountName': ['a', 'applied'],
  deletionPolicy: ['Orphan', 'applied'],
  dependsOn: [[reference], 'applied'],
  force: [true, 'applied'],
  healthCheckExprs: [[{ current: 'true' }], 'applied'],
  healthChecks: [[reference], 'applied'],
  ignore: [[{ paths: ['/spec/replicas'] }], 'deleted'],
  ignoreMissingComponents: [true, 'applied'],
  images: [[{ name: 'postgres', newTag: '17' }], 'deleted'],
  interval: ['5m', 'applied'],
  kubeConfig: [{ secretRef: reference }, 'applied'],
  namePrefix: ['prod-', 'refused'],
  nameSuffix: ['-prod', 'refused'],
  patches: [patches, 'deleted'],
  path: ['./db/', 'applied'],
  'postBuild.substitute': [labels, 'applied'],
  'postBuild.substituteFrom': [[reference], 'applied'],
  'postBuild.substituteStrategy': ['Always', 'applied'],
  prune: [true, 'applied'],
  retryInterval: ['1m', 'applied'],
  serviceAccountName: ['a', 'applied'],
  sourceRef: [{ kind: 'GitRepository', name: 'a' }, 'applied'],
  suspend: [true, 'applied'],
  targetNamespace: ['shop', 'applied'],
  timeout: ['1m', 'applied'],
  wait: [true, 'applied'],
  // These don't exist yet.
  futureField: [true, 'refused'],
  'postBuild.futureField': [true, 'refused'],
};

const argo: Fields = {
  'destination.name': ['in-cluster', 'applied'],
  'destination.namespace': ['shop', 'applied'],
  'destination.server': ['https://kubernetes.default.svc', 'applied'],
  ignoreDifferences: [[{ kind: 'StatefulSet', jsonPointers: ['/spec/replicas'] }], 'applied'],
  info: [[{ name: 'a', value: 'b' }], 'applied'],
  project: ['default', 'applied'],
  revisionHistoryLimit: [3, 'applied'],
  'source.chart': ['db', 'refused'],
  'source.directory.disableExtensionFilter': [true, 'applied'],
  'source.directory.exclude': ['b.yaml', 'applied'],
  'source.directory.include': ['*.yaml', 'applied'],
  'source.directory.jsonnet': [{ libs: ['vendor'] }, 'applied'],
  'source.directory.recurse': [true, 'applied'],
  'source.helm': [{ releaseName: 'a' }, 'refused'],
  'source.kustomize.apiVersions': [['v1'], 'deleted'],
  'source.kustomize.commonAnnotations': [labels, 'deleted'],
  'source.kustomize.commonAnnotationsEnvsubst': [true, 'applied'],
  'source.kustomize.commonLabels': [labels, 'deleted'],
  'source.kustomize.components': [['../part'], 'refused'],
  'source.kustomize.forceCommonAnnotations': [true, 'applied'],
  'source.kustomize.forceCommonLabels': [true, 'applied'],
  'source.kustomize.ignoreMissingComponents': [true, 'applied'],
  'source.kustomize.images': [['postgres:17'], 'deleted'],
  'source.kustomize.kubeVersion': ['1.34', 'deleted'],
  'source.kustomize.labelIncludeTemplates': [true, 'applied'],
  'source.kustomize.labelWithoutSelector': [true, 'applied'],
  'source.kustomize.namePrefix': ['prod-', 'refused'],
  'source.kustomize.nameSuffix': ['-prod', 'refused'],
  'source.kustomize.namespace': ['shop', 'applied'],
  'source.kustomize.patches': [[{ ...patches[0], options: { allowNameChange: true } }], 'refused'],
  'source.kustomize.replicas': [[{ name: 'a', count: 5 }], 'deleted'],
  'source.kustomize.version': ['v3', 'deleted'],
  'source.name': ['a', 'applied'],
  'source.path': ['db', 'applied'],
  'source.plugin': [{}, 'refused'],
  'source.ref': ['a', 'applied'],
  'source.repoURL': ['https://example.com/fleet', 'applied'],
  'source.tagPrefix': ['db/', 'applied'],
  'source.targetRevision': ['main', 'applied'],
  sourceHydrator: [{ drySource: { path: 'db' } }, 'refused'],
  sources: [[{ path: 'db' }, { chart: 'other', helm: { releaseName: 'a' } }], 'applied'],
  'syncPolicy.automated': [{ prune: true }, 'applied'],
  'syncPolicy.managedNamespaceMetadata': [{ labels }, 'applied'],
  'syncPolicy.retry': [{ limit: 1 }, 'applied'],
  'syncPolicy.syncOptions': [['CreateNamespace=true'], 'applied'],
  // These don't exist yet.
  futureField: [true, 'refused'],
  'source.kustomize.futureField': [true, 'refused'],
};

function rows(tool: string, object: object, fields: Fields) {
  return Object.entries(fields).map(([path, [value, result]]) => {
    const field = `spec.${path}`;
    const change = field.split('.').reduceRight((inner, key) => ({ [key]: inner }), value);
    return { tool, field, result, text: toYaml(merged(object, change)) };
  });
}

export const gitOpsFields = [
  ...rows(
    'Flux',
    {
      apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
      kind: 'Kustomization',
      spec: { path: 'db', targetNamespace: 'shop', images: [] },
    },
    flux,
  ),
  ...rows(
    'Argo CD',
    {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      spec: { source: { path: 'db' }, destination: { namespace: 'shop' } },
    },
    argo,
  ),
];
