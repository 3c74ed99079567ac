import { compareNames } from '../../domain/names.ts';
import { explainPod, isProblem } from '../causes/podReasons.ts';
import type { PluginProblem } from '../causes/reason.ts';
import type { PodSources } from '../causes/sources.ts';
import { isTransient, placementOn } from '../needs/placement.ts';
import type { DaemonSet, Node, Pod } from '../objects/objects.ts';
import type { StoreView } from '../store/storeView.ts';
import { WORST_FIRST } from './memberState.ts';
import { vacantNode } from './nodeMembers.ts';
import type { StateFacts } from './podState.ts';

interface PluginSources extends PodSources {
  readonly view: StoreView;
  /** False while a plugin or one of its pods may exist without having been listed. */
  readonly isComplete: boolean;
}

/** Returns which of these network plugins fails on a node, or why none of them has a pod there. */
export function pluginProblem(
  plugins: readonly DaemonSet[],
  name: string,
  sources: PluginSources,
): PluginProblem | undefined {
  const { view, isComplete } = sources;
  const pods = view
    .podsOn(name)
    .filter((pod) => plugins.some(({ meta }) => meta.uid === pod.meta.owner?.uid));
  if (pods.length > 0) return failingPod(pods, sources);
  const node = view.node(name);
  if (!node || !isComplete) return undefined;
  // A plugin that has been replaced often stays installed, on few nodes or none.
  const sorted = plugins.toSorted(
    (a, b) => b.status.desired - a.status.desired || compareNames(a.meta.name, b.meta.name),
  );
  const expected = sorted.find(({ placement }) => placementOn(placement, node).shouldRun);
  return expected ? uncreatedPod(expected, node, sources) : excludedPlugin(sorted, node);
}

/** Ignores pods whose containers are all ready: a failed node makes even those not ready. */
function failingPod(pods: readonly Pod[], sources: PodSources): PluginProblem | undefined {
  const rank = ({ state }: StateFacts): number => WORST_FIRST.indexOf(state);
  const [worst] = pods
    .filter(({ containers }) => containers.some(({ ready }) => !ready))
    // Allow no time for startup, so that the rows of other pods don't depend on the clock. Other time limits
    // don't apply.
    .map((pod) => ({
      pod,
      ...explainPod(pod, undefined, sources, pod.phase === 'Running' && !pod.deletion ? Infinity : 0),
    }))
    .filter(isProblem)
    .sort((a, b) => rank(a) - rank(b) || compareNames(a.pod.meta.name, b.pod.meta.name));
  return worst && problemOf(worst.pod, worst.reasons[0]);
}

/** Returns undefined for the normal gap between a pod and its successor. */
function uncreatedPod(set: DaemonSet, node: Node, sources: PluginSources): PluginProblem | undefined {
  const { view } = sources;
  const { uid } = set.meta;
  const facts = vacantNode(set, node, [], {
    ...sources,
    // Pods only tell whether a warning is outdated, and there can be thousands.
    pods: view.warningsOf(uid).length > 0 ? view.podsOf(uid) : [],
    vacancy: view.vacancyOf(uid),
  });
  return isProblem(facts) ? problemOf(set, facts.reasons[0]) : undefined;
}

function excludedPlugin(plugins: readonly DaemonSet[], node: Node): PluginProblem | undefined {
  const problems = plugins
    .filter((set) => !isForOtherSystem(set, node))
    .map((set) => {
      const { reasons } = placementOn(set.placement, node);
      // The taints of a node that isn't ready follow from the missing plugin, so they come last.
      return problemOf(set, reasons.find((reason) => !isTransient(reason)) ?? reasons[0]);
    });
  // Selectors precede taints, so a plugin with a taint as its cause is meant for this node.
  return problems.find((problem) => problem?.cause.type === 'taint') ?? problems[0];
}

const OS_LABEL = 'kubernetes.io/os';

/** Returns whether a DaemonSet is for Windows and the node runs Linux, or the reverse. */
function isForOtherSystem({ placement }: DaemonSet, node: Node): boolean {
  const system = node.meta.labels[OS_LABEL] === 'windows' ? 'linux' : 'windows';
  const other = { ...node, meta: { ...node.meta, labels: { ...node.meta.labels, [OS_LABEL]: system } } };
  return placementOn(placement, other).reasons.length < placementOn(placement, node).reasons.length;
}

function problemOf(
  { kind, meta: { name, namespace } }: Pod | DaemonSet,
  cause: PluginProblem['cause'] | undefined,
): PluginProblem | undefined {
  return cause && { kind, name, namespace, cause };
}
