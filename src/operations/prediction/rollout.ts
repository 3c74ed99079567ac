import { memo } from '../../base/memo.ts';
import { parseOrdinal } from '../../domain/names.ts';
import { volumesOfOrdinal } from '../../state/needs/claims.ts';
import { claimTemplatesOf } from '../model/claimTemplates.ts';
import {
  controllerOf,
  isPod,
  nameKey,
  revisionOf,
  types,
  type Item,
  type PodItem,
  type SetItem,
} from '../model/item.ts';
import type { Model } from '../model/model.ts';
import {
  belongsTo,
  NEW_REVISION,
  revisionsOf,
  templateChanges,
  type Revision,
  type Template,
} from './revisions.ts';

/** What the controllers of both kinds of set keep track of: pods and revisions. */
export class Rollout {
  readonly model: Model;
  readonly set: SetItem & Item;
  readonly revisions: readonly Revision[];
  /** The pods before the change. */
  readonly initialPods: readonly PodItem[];
  /** The label of the latest revision before the change. */
  readonly initial: string;
  /** The label of the revision that all pods of a StatefulSet had before its update began. */
  current: string;
  readonly #labels = new Map<Template, string>();

  /** `before` is the set as it was read. */
  constructor(model: Model, set: SetItem & Item, before: SetItem) {
    this.model = model;
    this.set = set;
    this.revisions = revisionsOf(before, model.state.items.values());
    if (!set.isTerminating) this.#adoptPods();
    this.initialPods = this.pods;
    const { spec: { template = {} } = {}, status = {} } = before.raw;
    this.initial = this.#reportedRevision(before) ?? this.#find(template);
    this.#labels.set(template, this.initial);
    this.current = status.currentRevision ?? this.update;
    for (const pod of this.pods) model.follow(pod);
  }

  get pods(): readonly PodItem[] {
    return this.model.dependentsOf(this.set).filter(isPod);
  }

  get template(): Template {
    return this.set.raw.spec?.template ?? {};
  }

  /** The label of the revision that has the current template. */
  get update(): string {
    return memo(this.#labels, this.template, () => this.#find(this.template));
  }

  /** Returns the template of a revision, or undefined if it couldn't be read. */
  templateOf(label: string): Template | undefined {
    const known = [...this.#labels].find(([, one]) => one === label)?.[0];
    return known ?? this.revisions.find((one) => one.label === label)?.template;
  }

  /** Returns whether a pod isn't ready, or not yet for `minReadySeconds`. Some updates replace all such pods at once. */
  isUnproven({ isReady, readySince }: PodItem): boolean {
    const seconds = this.set.raw.spec?.minReadySeconds ?? 0;
    return !isReady || (seconds > 0 && readySince + seconds * 1000 > this.model.state.date);
  }

  /** Identifies the ordinal or node of a pod. */
  memberOf({ name, node }: Pick<PodItem, 'name' | 'node'>): string {
    return `${nameKey(this.set)}/${this.set.kind === 'StatefulSet' ? name : node}`;
  }

  /** Creates the pod of a StatefulSet's ordinal or of a DaemonSet's node. */
  createPod(position: number | string, label: string): PodItem {
    const { set, model } = this;
    const node = typeof position === 'string' ? position : undefined;
    // The server adds a random suffix to the name of a DaemonSet's pod.
    const name = node === undefined ? `${set.name}-${position}` : `${set.name}-*`;
    const { metadata, spec } = this.templateOf(label) ?? this.template;
    const volumes = volumesOfOrdinal(set.name, Number(position), claimTemplatesOf(set), spec);
    const labels = { ...metadata?.labels, 'controller-revision-hash': label };
    const pod = {
      metadata: { namespace: set.namespace, name, labels, ownerReferences: [{ ...set, controller: true }] },
      spec: { ...spec, volumes, nodeName: node },
    };
    const revision = this.revisions.find((one) => one.label === label)?.name ?? label;
    const created = model.create(types.Pod, pod, {
      member: this.memberOf({ name, node }),
      revision,
    }) as PodItem;
    created.isScheduled = false;
    return created;
  }

  #adoptPods(): void {
    const { set, model } = this;
    for (const pod of [...model.items.values()].filter(isPod)) {
      if (pod.isTerminating || controllerOf(pod) || !belongsTo(set, pod)) continue;
      if (set.kind === 'DaemonSet' || parseOrdinal(set.name, pod.name) !== undefined)
        model.setOwners(pod, [...pod.owners, { uid: set.uid, kind: set.kind, controller: true }]);
    }
  }

  /** Returns the latest revision according to the controller. This works without permission to list revisions. */
  #reportedRevision({ raw: { metadata = {}, status = {} } }: SetItem): string | undefined {
    if (status.observedGeneration !== metadata.generation) return undefined;
    const generation = metadata.annotations?.['deprecated.daemonset.template.generation'];
    const updated = this.pods.find(
      ({ labels }) => generation && labels['pod-template-generation'] === generation,
    );
    return status.updateRevision ?? (updated && revisionOf(updated));
  }

  #find(template: Template): string {
    const isSame = (other: Template): boolean => templateChanges(other, template).length === 0;
    const known = [...this.#labels].find(([other]) => isSame(other))?.[1];
    return known ?? this.revisions.find((one) => isSame(one.template))?.label ?? NEW_REVISION;
  }
}
