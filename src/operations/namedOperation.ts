import * as l10n from '@vscode/l10n';
import type { UserError } from '../base/errors.ts';
import { invalidError } from '../plans/model/errors.ts';
import type { Operation } from './operation.ts';

/** An operation as a script or a language model names it. */
export interface NamedOperation {
  readonly verb: string;
  readonly kind: string;
  readonly name: string;
  readonly replicas?: string;
}

/** Returns a function that creates the operation in a namespace. @throws UserError if it is invalid */
export function namedOperation(named: NamedOperation): (namespace: string) => Operation {
  const { verb, kind, name, replicas = '' } = named;
  if (verb === 'delete') return deletion(named);
  if (verb === 'drain') {
    if (kind !== 'Node') throw unsupported(named);
    return () => ({ type: 'drain', node: name });
  }
  if (!['restart', 'scale', 'rollback'].includes(verb))
    throw invalidError(
      l10n.t('Unknown operation "{0}". Use restart, scale, rollback, delete or drain.', verb),
    );
  if (kind !== 'StatefulSet' && (kind !== 'DaemonSet' || verb === 'scale')) throw unsupported(named);
  if (verb === 'scale' && !/^\d{1,9}$/.test(replicas))
    throw invalidError(l10n.t('Invalid number of replicas "{0}".', replicas));
  return (namespace) => {
    const set = { kind, namespace, name } as const;
    if (verb === 'scale') return { type: 'scale', set, replicas: Number(replicas) };
    return verb === 'restart' ? { type: 'restart', sets: [set] } : { type: 'rollBack', set };
  };
}

function deletion(named: NamedOperation): (namespace: string) => Operation {
  const { kind, name } = named;
  if (kind === 'Pod') return (namespace) => ({ type: 'deletePods', pods: [{ namespace, name }] });
  const isClaim = kind === 'PersistentVolumeClaim';
  if (!isClaim && kind !== 'StatefulSet' && kind !== 'DaemonSet') throw unsupported(named);
  return (namespace) => ({
    type: 'delete',
    objects: [{ apiVersion: isClaim ? 'v1' : 'apps/v1', kind, namespace, name, text: '' }],
    namespace,
    keep: isClaim ? 'nothing' : 'data',
  });
}

function unsupported({ verb, kind }: NamedOperation): UserError {
  return invalidError(l10n.t("Can't {0} a {1}.", verb, kind));
}
