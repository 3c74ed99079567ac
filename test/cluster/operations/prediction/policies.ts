import type { Policy } from './scenarios.ts';
import type { AdmissionRequest, Verdict } from './webhook.ts';

// What the webhook does in a world.

const MIRROR = 'mirror.example.com/';

/** Returns a text such as `UPDATE set`. */
function writeOf({ operation, kind: { kind } }: AdmissionRequest): string {
  const targets: Record<string, string> = { Pod: 'pod', PersistentVolumeClaim: 'claim', Scale: 'scale' };
  return `${operation} ${targets[kind] ?? 'set'}`;
}

/**
 * Like most real policies, these let the controllers and the kubelet finish their work. They do apply to new
 * pods and claims.
 */
function isExempt(request: AdmissionRequest): boolean {
  const { operation, userInfo, oldObject } = request;
  if (operation === 'CREATE') return false;
  const endsPod = writeOf(request) === 'DELETE pod' && oldObject?.metadata.deletionTimestamp !== undefined;
  return endsPod || userInfo.username.startsWith('system:');
}

export function verdictOf(policy: Policy | undefined, request: AdmissionRequest): Verdict {
  if (!policy || isExempt(request)) return { type: 'allow', patch: [] };
  if (policy.type === 'mutate') return { type: 'allow', patch: mutation(policy, request) };
  return policy.write === writeOf(request) ? { type: policy.type } : { type: 'allow', patch: [] };
}

function mutation({ field }: Policy & { type: 'mutate' }, request: AdmissionRequest): readonly object[] {
  const write = writeOf(request);
  const writesSet = write === 'CREATE set' || write === 'UPDATE set';
  const setTo = (path: string, value: unknown) => [{ op: 'add', path, value }];
  switch (field) {
    case 'image': {
      const image = request.object?.spec?.template?.spec?.containers?.[0]?.image ?? '';
      const isDue = writesSet && !image.startsWith(MIRROR);
      return isDue ? setTo('/spec/template/spec/containers/0/image', MIRROR + image) : [];
    }
    case 'whenScaled':
      return writesSet && request.kind.kind === 'StatefulSet'
        ? setTo('/spec/persistentVolumeClaimRetentionPolicy/whenScaled', 'Delete')
        : [];
    case 'sidecar': {
      const sidecar = { name: 'proxy', image: 'proxy:1', resources: { requests: { cpu: '10m' } } };
      return write === 'CREATE pod' ? setTo('/spec/containers/-', sidecar) : [];
    }
    case 'size':
      return write === 'CREATE claim' ? setTo('/spec/resources/requests/storage', '2Mi') : [];
  }
}
