import { dryRun, type Api } from '../../kube/api/api.ts';
import type { Client } from '../../kube/client.ts';
import type { Wanted, Sessions } from '../../state/session/sessions.ts';

/** Returns a client whose changes are only validated if `isDryRun` is true. */
export function only(client: Client, isDryRun: boolean | undefined): Api {
  return isDryRun ? dryRun(client) : client;
}

/**
 * Runs `work` with the server and user that were confirmed. Keeps the session until the work is done, even if the window switches
 * to another context.
 * @throws UserError (`conflict`) if the context now refers to a different server or user
 */
export async function confirmed<T>(
  sessions: Sessions,
  wanted: Wanted,
  work: (client: Client) => Promise<T>,
): Promise<T> {
  const session = await sessions.of(wanted);
  const pin = sessions.pin(session);
  try {
    return await work(session.client);
  } finally {
    pin.dispose();
  }
}
