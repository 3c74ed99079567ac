import type { V1Container, V1PodSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { readSet } from '../../plans/steps/helpers/requests.worker.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Sessions } from '../../state/session/sessions.ts';
import { credentialsOf, findLoginServer } from '../../systems/connectionStrings.ts';
import type { CopiedPassword } from './protocol.ts';
import { Variables } from './variables.worker.ts';

/**
 * Returns the password that the pod template of a StatefulSet gives its server. It is never stored.
 * @throws UserError if the system is unknown, or if the password is absent or can't be read
 */
export async function readPassword(
  sessions: Sessions,
  set: SetRef,
  signal: AbortSignal,
): Promise<CopiedPassword> {
  const { client } = await sessions.openForCluster(set);
  const spec = ((await readSet(client, set, signal)).spec?.template?.spec ?? {}) as V1PodSpec;
  const found = findLoginServer(spec);
  if (!found) {
    throw new UserError({
      code: 'invalid',
      message: l10n.t(
        "Can't find the password of {0}: its image isn't a known system with a login.",
        set.name,
      ),
      remedy: l10n.t('If it uses Secrets, Show Details lists them.'),
    });
  }
  const readSecrets = sessions.settings.readSecrets !== false;
  const options = { client, namespace: set.namespace, readSecrets, signal };
  const variables = new Variables(options, found.container as unknown as V1Container, spec);
  const { username, password } = credentialsOf(await variables.withLogin(found.server));
  // A variable that couldn't be read may name another user, or override the password.
  if (variables.unread.size > 0) throw unreadError(variables, readSecrets);
  if (!password) throw absentError(variables, set);
  const first = (list: string): string =>
    found.server.facts.hasLoginLists ? list.replace(/[,;].*/s, '') : list;
  return {
    password: first(password),
    username: username && first(username),
    sources: variables.sourcesOf(password),
  };
}

function unreadError({ unread }: Variables, readSecrets: boolean): UserError {
  const message = readSecrets
    ? l10n.t("Nothing was copied: you don't have permission to read {0}.", [...unread].join(', '))
    : l10n.t('Nothing was copied, because the setting kubesets.readSecrets is off.');
  return new UserError({ code: 'forbidden', message });
}

function absentError({ missing: [secret] }: Variables, { name }: SetRef): UserError {
  return new UserError(
    secret === undefined
      ? {
          code: 'not-found',
          message: l10n.t('No password was found in the variables of {0}.', name),
          remedy: l10n.t('The server may need none, or get it from a script or a file.'),
        }
      : { code: 'not-found', message: l10n.t("Nothing was copied: Secret {0} doesn't exist.", secret) },
  );
}
