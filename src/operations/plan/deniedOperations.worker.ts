import type { V1ResourceRule, V1SelfSubjectRulesReview } from '@kubernetes/client-node';
import type { Disposable } from '../../base/disposable.ts';
import type { Json, Permission } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { OPERATIONS, type Operation } from '../../state/protocol.ts';
import type { Session } from '../../state/session/session.ts';

/** How long (ms) an answer is cached. */
const CACHE_MS = 60_000;

const statefulSets = { group: 'apps', resource: 'statefulsets' };
const daemonSets = { group: 'apps', resource: 'daemonsets' };

const needs: Readonly<Record<Operation, readonly Permission[]>> = {
  scale: [{ verb: 'patch', ...statefulSets, subresource: 'scale' }],
  updateStatefulSet: [{ verb: 'patch', ...statefulSets }],
  updateDaemonSet: [{ verb: 'patch', ...daemonSets }],
  deleteStatefulSet: [{ verb: 'delete', ...statefulSets }],
  deleteDaemonSet: [{ verb: 'delete', ...daemonSets }],
  deleteClaim: [{ verb: 'delete', resource: 'persistentvolumeclaims' }],
  grow: [
    { verb: 'patch', resource: 'persistentvolumeclaims' },
    ...['create', 'patch', 'delete'].map((verb) => ({ verb, ...statefulSets })),
  ],
  cordon: [{ verb: 'patch', resource: 'nodes' }],
  deletePod: [{ verb: 'delete', resource: 'pods' }],
  shell: [{ verb: 'create', resource: 'pods', subresource: 'exec' }],
  logs: [{ verb: 'get', resource: 'pods', subresource: 'log' }],
};

/** Tracks the operations that the user isn't allowed to perform in each visible namespace, so that menus can hide them. */
export class DeniedOperations implements Disposable {
  readonly #onChange: () => void;
  readonly #abort = new AbortController();
  readonly #known = new WeakMap<Session, Map<string, { at: number; denied: readonly Operation[] }>>();

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /**
   * Returns the denied operations by namespace. Node operations use the empty string as their key.
   * Omits namespaces in which everything is allowed.
   */
  of(session: Session): Readonly<Record<string, readonly Operation[]>> {
    const known = [...(this.#known.get(session) ?? [])];
    return Object.fromEntries(
      known.flatMap(([name, { denied }]) => (denied.length > 0 ? [[name, denied]] : [])),
    );
  }

  /** Loads the denied operations unless they are cached. Until they have loaded, everything counts as allowed. */
  async load(session: Session, namespace: string): Promise<void> {
    const all = this.#known.get(session) ?? new Map<string, { at: number; denied: readonly Operation[] }>();
    this.#known.set(session, all);
    const now = session.client.clock.now();
    const before = all.get(namespace);
    if (before && now - before.at < CACHE_MS) return;
    const denied = before?.denied ?? [];
    all.set(namespace, { at: now, denied });
    const found = await deniedIn(session.client, namespace, this.#abort.signal);
    all.set(namespace, { at: now, denied: found });
    if (found.join() !== denied.join()) this.#onChange();
  }

  dispose(): void {
    this.#abort.abort();
  }
}

async function deniedIn(
  client: Client,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly Operation[]> {
  // This request accompanies the first rows, which would be delayed by loading the generated clients.
  const { status } = await client.json<Json<V1SelfSubjectRulesReview>>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews',
    multiplexed: true,
    body: {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectRulesReview',
      // The rules of any namespace include the cluster-wide rules.
      spec: { namespace: namespace || 'default' },
    },
    signal,
  });
  // Authorizers other than RBAC may allow more than they list.
  if (!status || status.incomplete) return [];
  const rules = status.resourceRules ?? [];
  return OPERATIONS.filter(
    (operation) =>
      (operation === 'cordon') === (namespace === '') &&
      !needs[operation].every((need) => rules.some((rule) => allows(rule, need))),
  );
}

/** Returns whether a rule allows an operation. A rule that is limited to certain resource names counts, too. */
function allows(
  rule: Json<V1ResourceRule>,
  { verb, group = '', resource, subresource }: Permission,
): boolean {
  const has = (list: readonly string[] | undefined, ...wanted: readonly string[]): boolean =>
    list?.some((one) => one === '*' || wanted.includes(one)) === true;
  const resources =
    subresource === undefined ? [resource] : [`${resource}/${subresource}`, `*/${subresource}`];
  return has(rule.verbs, verb) && has(rule.apiGroups, group) && has(rule.resources, ...resources);
}
