import { serviceExample, setExample } from './examples.ts';

interface Parts {
  readonly image?: string;
  readonly spec?: string;
  readonly pod?: string;
  /** Additional lines of the container, before the mounts. */
  readonly container?: string;
  readonly mount?: string;
  /** The lines of the claim's spec. */
  readonly claim?: string;
  /** Additional claim templates, indented as in the file. */
  readonly templates?: string;
}

const usual = `accessModes:
- ReadWriteOnce
resources:
  requests:
    storage: 1Gi`;

/**
 * Returns an example StatefulSet with a Service and a claim template named `data`. By default, it has no
 * findings.
 */
export function claimExample(parts: Parts = {}): string {
  const {
    image,
    spec = '',
    pod,
    container = '',
    mount = 'mountPath: /data',
    claim = usual,
    templates = '',
  } = parts;
  const set = setExample('StatefulSet', {
    ...(image === undefined ? {} : { image }),
    spec: `serviceName: web${spec === '' ? '' : `\n${spec}`}`,
    ...(pod === undefined ? {} : { pod }),
    container: `${container === '' ? '' : `${container}\n`}volumeMounts:\n- name: data\n${mount.replace(/^/gm, '  ')}`,
  });
  return `${serviceExample('web')}---
${set}  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
${claim.replace(/^/gm, '      ')}
${templates}`;
}
