import { apiPath } from '../../kube/api/paths.ts';
import type { Message } from '../../kube/api/protobuf.ts';
import type { Claim, DaemonSet, Node, Pod, StatefulSet, Warning } from '../objects/objects.ts';
import {
  trimClaim,
  trimDaemonSet,
  trimNode,
  trimPod,
  trimStatefulSet,
  trimWarning,
} from '../objects/trim.ts';
import { CLAIM, NODE, POD } from './protobufMessages.ts';

export type WatchedObject = StatefulSet | DaemonSet | Pod | Claim | Node | Warning;

export type ResourceName =
  | 'statefulsets'
  | 'daemonsets'
  | 'pods'
  | 'persistentvolumeclaims'
  | 'nodes'
  | 'statefulsetWarnings'
  | 'daemonsetWarnings'
  | 'claimWarnings';

interface Resource {
  /** The plural name in the API. Also shown if the resource can't be listed. */
  readonly plural: string;
  readonly apiVersion: string;
  readonly namespaced: boolean;
  readonly query: Readonly<Record<string, string>>;
  /** True if the views need this resource to show anything at all. */
  readonly essential: boolean;
  /** The protobuf fields that `trim` needs. Defined for resources that can have thousands of objects. */
  readonly protobuf?: Message;
  readonly trim: (raw: unknown) => WatchedObject;
}

const warnings = (kind: string): Resource => ({
  plural: 'events',
  apiVersion: 'v1',
  namespaced: true,
  query: { fieldSelector: `type=Warning,involvedObject.kind=${kind}` },
  essential: false,
  trim: trimWarning,
});

/** The label that selects the watched pods. StatefulSets and DaemonSets add it to their pods. */
export const SET_POD_LABEL = 'controller-revision-hash';

export const resources: Readonly<Record<ResourceName, Resource>> = {
  statefulsets: {
    plural: 'statefulsets',
    apiVersion: 'apps/v1',
    namespaced: true,
    query: {},
    essential: true,
    trim: trimStatefulSet,
  },
  daemonsets: {
    plural: 'daemonsets',
    apiVersion: 'apps/v1',
    namespaced: true,
    query: {},
    essential: true,
    trim: trimDaemonSet,
  },
  pods: {
    plural: 'pods',
    apiVersion: 'v1',
    namespaced: true,
    query: { labelSelector: SET_POD_LABEL },
    essential: true,
    trim: trimPod,
    protobuf: POD,
  },
  persistentvolumeclaims: {
    plural: 'persistentvolumeclaims',
    apiVersion: 'v1',
    namespaced: true,
    query: {},
    essential: false,
    trim: trimClaim,
    protobuf: CLAIM,
  },
  nodes: {
    plural: 'nodes',
    apiVersion: 'v1',
    namespaced: false,
    query: {},
    essential: false,
    trim: trimNode,
    protobuf: NODE,
  },
  statefulsetWarnings: warnings('StatefulSet'),
  daemonsetWarnings: warnings('DaemonSet'),
  claimWarnings: warnings('PersistentVolumeClaim'),
};

export const resourceNames = Object.keys(resources) as readonly ResourceName[];

/** Returns the path of a collection, in all namespaces if `namespace` is undefined. */
export function pathOf(name: ResourceName, namespace: string | undefined): string {
  const { apiVersion, plural, namespaced } = resources[name];
  return apiPath(apiVersion, plural, namespaced ? { namespace } : {});
}
