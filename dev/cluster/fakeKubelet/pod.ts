import type { V1PodSpec, V1PodStatus } from '@kubernetes/client-node';
import type { Json } from '../../../src/kube/api/types.ts';

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: Json<V1PodSpec>;
  readonly status: Json<V1PodStatus>;
}

export function podPath({ namespace, name }: Pick<Pod['metadata'], 'namespace' | 'name'>): string {
  return `/api/v1/namespaces/${namespace}/pods/${name}`;
}
