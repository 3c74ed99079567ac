import type { NodeSelectorTerm, PlacementSpec, Warning } from './objects.ts';

export interface VolumeFacts {
  readonly name: string;
  readonly claim: string;
  /** The nodes that can reach the volume. Undefined if all can. */
  readonly terms?: readonly NodeSelectorTerm[] | undefined;
  /** Another node than the pod's, to which the volume is attached. */
  readonly attachedTo?: string | undefined;
}

/** What was read on demand about a pod that isn't ready. A field is missing if the pod's stage doesn't need it, or if it can't be read. */
export interface Findings {
  /** The pod's Normal events, which show its progress. */
  readonly progress?: readonly Warning[] | undefined;
  /** Where the pod may run. */
  readonly placement?: PlacementSpec;
  readonly schedulerName?: string | undefined;
  readonly gates?: readonly string[] | undefined;
  readonly volumes?: readonly VolumeFacts[];
  /** The provisioners of unbound claims, by the name of the claim. `hasAnswered` is true if the provisioner has reported an event. */
  readonly provisioners?: Readonly<Record<string, { readonly name: string; readonly hasAnswered: boolean }>>;
  /** The workload that has one of the pod's host ports. */
  readonly portUser?: { readonly port: number; readonly name: string } | undefined;
  /** The line of a container's output that explains its last exit. `run` is the restart count during the run that has ended. */
  readonly log?: { readonly container: string; readonly run: number; readonly text: string } | undefined;
  /** How long (ms) each init container took in a ready pod of the same set. */
  readonly usualInit?: Readonly<Record<string, number>>;
}

/** An ordinal or node whose pod is still missing after some seconds. */
export interface Vacancy {
  /** The name of the pod. For a DaemonSet, that of the node. */
  readonly member: string;
  /** The generation of the set at that time. */
  readonly generation: number;
  /** The labels of a pod with this name that the set doesn't own, if there is one. */
  readonly otherPod?: string | undefined;
}
