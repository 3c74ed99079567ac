import { hasCode } from '../base/errors.ts';
import { namedOperation } from '../operations/namedOperation.ts';
import type { Operation } from '../operations/operation.ts';
import { makePlan } from '../operations/planners.worker.ts';
import { isDangerous } from '../plans/dialog/outcomes.ts';
import { types } from '../plans/model/item.ts';
import type { Plan } from '../plans/plan.ts';
import { findRefusal, hasRisk, mayLoseData } from '../plans/planFacts.ts';
import { planText } from '../plans/planText.ts';
import { connect } from './connect.ts';
import { type Options, UsageError } from './options.ts';

/** The names that kubectl accepts for the kinds that can be planned. */
const kinds = [
  [types.StatefulSet, /^(?:sts|statefulsets?(?:\.apps)?)$/i],
  [types.DaemonSet, /^(?:ds|daemonsets?(?:\.apps)?)$/i],
  [types.Pod, /^(?:po|pods?)$/i],
  [types.Claim, /^(?:pvc|persistentvolumeclaims?)$/i],
  [types.Node, /^(?:no|nodes?)$/i],
] as const;

/**
 * Prints the plan of an operation without running it. Returns {@link shouldStop}.
 * @throws UsageError for invalid arguments, or UserError if the cluster or the object can't be read
 */
export async function printPlan(options: Options): Promise<boolean> {
  const operationIn = parseOperation(options);
  const { target, client } = await connect(options);
  const namespace = options.namespace ?? target.context.namespace;
  try {
    const operation = operationIn(namespace);
    const place = operation.type === 'drain' ? 'context' : `namespace ${namespace} of context`;
    const missing = new UsageError(`${options.paths[1]} doesn't exist in ${place} ${target.context.name}.`);
    const plan = await makePlan(client, operation).catch((error: unknown) => {
      throw hasCode(error, 'not-found') ? missing : error;
    });
    if (operation.type === 'delete' && plan.steps.length + plan.kept.length === 0) throw missing;
    process.stdout.write(
      options.format === 'json' ? `${JSON.stringify(toJson(plan))}\n` : planText(plan) || 'No changes.\n',
    );
    return shouldStop(plan);
  } finally {
    client.dispose();
  }
}

/**
 * Returns whether a plan may lose data or is refused, or is a drain that can't finish, costs a quorum, or
 * ends a pod for good.
 */
export function shouldStop(plan: Plan): boolean {
  if (mayLoseData(plan) || findRefusal(plan)) return true;
  const stopsQuorum = plan.risks.some((risk) => risk.code === 'no-ready-pod' && risk.isQuorum);
  return (
    plan.drain !== undefined &&
    (stopsQuorum || hasRisk(plan, 'drain-blocked', 'majority', 'drain-force', 'drain-fails-job'))
  );
}

function parseOperation({ paths, replicas, format }: Options): (namespace: string) => Operation {
  const [verb = '', path = '', ...rest] = paths;
  const [kindName = '', name = '', ...more] = path.split('/');
  const type = kinds.find(([, pattern]) => pattern.test(kindName))?.[0];
  if (!type || name === '' || rest.length + more.length > 0 || format === 'sarif')
    throw new UsageError(
      'Usage: plan <restart|scale|rollback|delete|drain> <kind>/<name>, for example: plan restart statefulset/db\nKinds: statefulset, daemonset, pod, pvc, node. Formats: text, json.',
    );
  if ((verb === 'scale') !== (replicas !== undefined))
    throw new UsageError('Use --replicas with scale, and only with scale.');
  return namedOperation({ verb, kind: type.kind, name, replicas });
}

function toJson(plan: Plan): object {
  const { effects, risks } = plan;
  return {
    losesData: mayLoseData(plan),
    dangerous: isDangerous(plan),
    effects: effects.map(
      ({ action, kind, namespace = '', name, losesData, revision, node, isDelayed, obstacle }) => ({
        action,
        kind,
        namespace,
        name,
        losesData,
        revision,
        node,
        delayed: isDelayed,
        obstacle,
      }),
    ),
    risks: risks.map(({ code, message, level }) => ({
      code,
      message,
      refused: level === 'refusal' || undefined,
    })),
  };
}
