import type { RbacV1Subject, V1RoleBinding } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { affects } from '../model/diff.ts';
import {
  type AnySet,
  controllerOf,
  groupOf,
  hasType,
  isPod,
  nameKey,
  type SimulatedObject,
  types,
} from '../model/item.ts';
import { isUnchecked, type Model } from '../model/model.ts';
import { podSpecOf } from '../risks/neighborRisks.ts';
import type { Snapshot } from './snapshot.worker.ts';

/** Without `name`, all ServiceAccounts of the namespace. */
interface Account {
  readonly namespace: string;
  readonly name?: string | undefined;
}

/** A role that a binding gives to an account. */
interface Grant extends Account {
  readonly binding: SimulatedObject;
  /** The `nameKey` of the role. */
  readonly role: string;
}

const WORKLOADS = [types.StatefulSet, types.DaemonSet, types.Deployment, types.CronJob, types.Pod];

/**
 * Finds the running workloads that lose a role, because its binding gets other subjects, or because the
 * binding or the role is deleted. Sends no request for any other change.
 */
export async function bindingRisks(snapshot: Snapshot, model: Model): Promise<readonly Risk[]> {
  const changed = [...model.changed.keys()].filter((item) => mayRevoke(model, item));
  if (changed.length === 0) return [];
  const bindings = await readBindings(snapshot, model, changed);
  const deleted = new Set(model.deleted().map(nameKey));
  const remaining = [
    ...bindings.flatMap((one) => afterChange(model, one) ?? []),
    ...model.marked('isCreated').filter(isBinding),
  ]
    .flatMap(grantsOf)
    .filter(({ role }) => !deleted.has(role));
  const keys = new Set(changed.map(nameKey));
  const lost = bindings
    .flatMap(grantsOf)
    .filter(({ binding, role }) => keys.has(nameKey(binding)) || keys.has(role))
    .filter((grant) => !remaining.some((other) => covers(other, grant)));

  const risks: Risk[] = [];
  for (const [namespace, grants] of Map.groupBy(lost, (grant) => grant.namespace)) {
    const workloads = await readRunningWorkloads(snapshot, model, namespace);
    const isIncomplete = WORKLOADS.some((type) => isUnchecked(snapshot, type, namespace));
    for (const grant of grants) {
      const objects = workloads.filter((workload) => {
        const name = podSpecOf(workload).serviceAccountName || 'default';
        return (grant.name ?? name) === name && !remaining.some((other) => covers(other, { ...grant, name }));
      });
      if (objects.length === 0 && !isIncomplete) continue;
      const { kind, name } = grant.binding;
      risks.push({ code: 'binding-lost', kind, name, namespace, account: grant.name ?? '*', objects });
    }
  }
  return risks;
}

function isBinding(item: SimulatedObject): boolean {
  return hasType(item, types.RoleBinding) || hasType(item, types.ClusterRoleBinding);
}

/** The roles of a deleted namespace were only about its own objects. */
function mayRevoke(model: Model, item: SimulatedObject): boolean {
  if (groupOf(item) !== groupOf(types.Role) || !model.original(item)) return false;
  if (model.deleted().some((one) => hasType(one, types.Namespace) && one.name === item.namespace))
    return false;
  const { isDeleted, changes = [] } = model.changeOf(item);
  return isDeleted ?? affects(changes, 'subjects');
}

/** Returns the bindings that may grant the same roles as the changed objects, as they are now. */
async function readBindings(
  snapshot: Snapshot,
  model: Model,
  changed: readonly SimulatedObject[],
): Promise<readonly SimulatedObject[]> {
  // A RoleBinding in any namespace can refer to a ClusterRole.
  const namespaces = changed.some((item) => hasType(item, types.ClusterRole))
    ? [undefined]
    : [...new Set(changed.flatMap(({ namespace }) => namespace ?? []))];
  const lists = await Promise.all([
    snapshot.list(types.ClusterRoleBinding),
    ...namespaces.map((namespace) => snapshot.list(types.RoleBinding, namespace)),
  ]);
  // An apply has read its bindings, also if they can't be listed.
  const known = changed.filter(isBinding).flatMap((item) => model.original(item) ?? []);
  return [...new Map([...known, ...lists.flat()].map((item) => [item.uid, item])).values()];
}

/** Returns undefined for a deleted object. The model may have only the metadata of an unchanged one. */
function afterChange(model: Model, listed: SimulatedObject): SimulatedObject | undefined {
  if (!model.original(listed)) return listed;
  const item = model.find(listed);
  if (!item || item.isTerminating) return undefined;
  return model.changeOf(item).changes && !isPod(item) ? item : listed;
}

function grantsOf(binding: SimulatedObject): readonly Grant[] {
  const { subjects, roleRef: { kind = '', name = '' } = {} } = binding.raw as Json<V1RoleBinding>;
  const namespace = kind === types.Role.kind ? binding.namespace : undefined;
  const role = nameKey({ apiVersion: types.Role.apiVersion, kind, namespace, name });
  return (subjects ?? []).flatMap((subject) => {
    const account = accountOf(subject, binding);
    return account ? { ...account, binding, role } : [];
  });
}

function accountOf(subject: Json<RbacV1Subject>, binding: SimulatedObject): Account | undefined {
  const { kind, name = '', namespace = binding.namespace } = subject;
  if (kind === 'ServiceAccount') return namespace ? { namespace, name } : undefined;
  // The user `system:serviceaccount:shop:db`, or the group `system:serviceaccounts:shop`.
  const [, space, account] = /^system:serviceaccounts?:([-a-z\d]+)(?::([^:]+))?$/.exec(name) ?? [];
  return space === undefined ? undefined : { namespace: space, name: account };
}

/** Returns whether one grant gives everything that another one does. */
function covers(wide: Grant, { role, namespace, name, binding }: Grant): boolean {
  return (
    wide.role === role &&
    wide.namespace === namespace &&
    (wide.name ?? name) === name &&
    (wide.binding.namespace ?? binding.namespace) === binding.namespace
  );
}

/** Returns the workloads that want pods after the change, and the running pods of other kinds of owner. */
async function readRunningWorkloads(
  snapshot: Snapshot,
  model: Model,
  namespace: string,
): Promise<readonly SimulatedObject[]> {
  const isRunning = (item: SimulatedObject): boolean =>
    isPod(item)
      ? !item.hasEnded && !['StatefulSet', 'DaemonSet', 'ReplicaSet'].includes(controllerOf(item)?.kind ?? '')
      : (item.raw as AnySet).spec?.replicas !== 0;
  const lists = await Promise.all(WORKLOADS.map((type) => snapshot.list(type, namespace)));
  return lists
    .flat()
    .flatMap((item) => afterChange(model, item) ?? [])
    .filter((item) => !item.isTerminating && isRunning(item));
}
