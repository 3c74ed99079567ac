import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { ExpiringCache } from '../../base/cache.ts';
import { abortable } from '../../base/waiting.ts';
import { readOnlyError } from '../../kube/api/api.ts';
import { accessReview } from '../../kube/api/objects.ts';
import type { Permission } from '../../kube/api/types.ts';
import { matchesContext } from '../../state/objects/contexts.ts';
import type { Session } from '../../state/session/session.ts';
import type { Services } from '../../state/session/services.ts';
import { planRequests } from './protocol.ts';
import { readSetSpec } from './sets.worker.ts';
import { terminatingClaims } from './terminatingClaims.worker.ts';

/** How long (ms) the result of a permission check is cached. */
const CACHE_MS = 60_000;

/** Serves what a command needs before it shows its dialog: a set's spec, its terminating claims, and whether the operation can be offered. */
export function servePlan({ router, sessions }: Services): void {
  const reviews = new ExpiringCache(CACHE_MS);
  const isAllowed = async ({ client }: Session, need: Permission, signal: AbortSignal): Promise<boolean> =>
    (
      await abortable(
        reviews.get(client, JSON.stringify(need), () => accessReview(client, need)),
        signal,
      )
    ).allowed;
  router.on(planRequests.setSpec, async ({ set }, signal) =>
    readSetSpec((await sessions.of(set)).client, set, signal),
  );
  router.on(planRequests.terminatingClaims, async ({ target, pods }, signal) =>
    terminatingClaims((await sessions.of(target)).client, pods, signal),
  );
  router.on(planRequests.checkChange, async ({ target, needs }, signal) => {
    const session = await sessions.of(target);
    const { context } = session.target;
    if (sessions.isReadOnly(context)) throw readOnlyError(context.name);
    const allowed = await Promise.all(needs.map((need) => isAllowed(session, need, signal)));
    const denied = new Set(needs.filter((_, i) => !allowed[i]).map(permissionText));
    if (denied.size > 0) {
      throw new UserError({
        code: 'forbidden',
        reason: 'Forbidden',
        message: l10n.t("You don't have permission to {0}.", [...denied].join(', ')),
        remedy: l10n.t('Ask your cluster administrator for a role that allows this.'),
      });
    }
    return matchesContext(sessions.settings.protectedContexts ?? [], context);
  });
}

function permissionText({ verb, resource, subresource, namespace }: Permission): string {
  const what = subresource === undefined ? resource : `${resource}/${subresource}`;
  return namespace === undefined
    ? `${verb} ${what}`
    : l10n.t('{0} {1} in namespace {2}', verb, what, namespace);
}
