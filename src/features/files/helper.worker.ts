import type { CoreV1Event, V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { cancelled, hasCode, ifForbidden, logText, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { maskCredentials } from '../../base/mask.ts';
import { delay, onAbort, poll } from '../../base/waiting.ts';
import { isHelperName, parsePodName } from '../../domain/names.ts';
import { MERGE_PATCH } from '../../kube/api/api.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { LEASE_SECONDS } from '../../operations/browse/helperPod.ts';
import { watchPodsWithClaims } from '../../state/session/claimUsers.ts';
import type { Services } from '../../state/session/services.ts';
import type { Volume } from './protocol.ts';
import { findVolumePods, readClaim, type Scope } from './volumes.worker.ts';

const CHECK_INTERVAL = 3_000;
const RENEW_INTERVAL = (LEASE_SECONDS * 1000) / 4;

/** This window's temporary Job for a claim. Its pod ends unless its lease is renewed. */
export class Helper {
  readonly #services: Services;
  readonly #volume: Volume;
  readonly #job: string;
  readonly #path: string;
  readonly #abort = new AbortController();
  readonly #createdAt: number;
  #renewedAt: number;
  #findPods = findVolumePods;

  constructor(services: Services, volume: Volume, job: string) {
    this.#services = services;
    this.#volume = volume;
    this.#job = job;
    this.#createdAt = services.clock.now();
    this.#renewedAt = this.#createdAt;
    this.#path = apiPath('batch/v1', 'jobs', { namespace: volume.namespace, name: job });
  }

  /**
   * Waits until the pod runs, and then keeps it running. `report` gets the latest warning. Deletes the Job if
   * this fails or is cancelled.
   */
  async start(scope: Scope, report: (message: string) => void): Promise<void> {
    this.#findPods = watchVolumePods(scope.client, this.#volume, this.#services.log, this.#abort.signal);
    const isRunning = async (): Promise<boolean> => {
      const { metadata, status } = (await this.#pod(scope)) ?? {};
      await this.#renew(scope);
      if (status?.phase === 'Running') return true;
      const warnings = await this.#warnings(scope, `involvedObject.name=${metadata?.name ?? this.#job}`);
      report(maskCredentials(warnings.at(-1)?.message ?? ''));
      return false;
    };
    try {
      await poll(isRunning, { clock: this.#services.clock, interval: 500, signal: scope.signal });
      this.#hold().catch((error: unknown) => {
        this.dispose();
        if (!hasCode(error, 'cancelled')) this.#services.log('error', `Job ${this.#job}: ${logText(error)}`);
      });
    } catch (error) {
      await this.remove();
      throw error;
    }
  }

  /** Returns the Job's pod, if any. @throws UserError (`not-found`) if the Job has ended or must end */
  async #pod(scope: Scope): Promise<V1Pod | undefined> {
    const end = (message: string) => new UserError({ code: 'not-found', message });
    const claim = this.#volume.name;
    const pods = await this.#findPods(scope, this.#volume);
    const other = pods.map(({ metadata }) => metadata?.name ?? '').find((name) => !isHelperName(name));
    if (other) throw end(l10n.t('Pod {0} now uses {1}. Run Browse Files again.', other, claim));
    if ((await readClaim(scope, this.#volume)).metadata?.deletionTimestamp)
      throw end(l10n.t('Claim {0} is being deleted.', claim));
    const pod = pods.find(({ metadata }) => metadata?.name?.startsWith(this.#job));
    if (!pod && !(await getObject(scope.client, this.#path, scope.signal)))
      throw end(
        l10n.t('The temporary pod has ended. Check that the image in kubesets.debugImage has /bin/sh.'),
      );
    if (pod && (await this.#blocksMember(scope, pod)))
      throw end(l10n.t('The StatefulSet of {0} needs the quota that the temporary pod uses.', claim));
    return pod;
  }

  /** Checks the events for a pod of the claim's set that a quota rejected after ours was created. */
  async #blocksMember(scope: Scope, { metadata }: V1Pod): Promise<boolean> {
    const events = await this.#warnings(scope, 'involvedObject.kind=StatefulSet,reason=FailedCreate');
    const base = parsePodName(this.#volume.name)?.parent ?? '';
    return events.some(
      ({ involvedObject, message = '', lastTimestamp }) =>
        base.endsWith(`-${involvedObject.name}`) &&
        /pods "[^"]+" is forbidden: exceeded quota/.test(message) &&
        Number(lastTimestamp) >= Number(metadata?.creationTimestamp),
    );
  }

  async #warnings({ client, signal }: Scope, selector: string): Promise<readonly CoreV1Event[]> {
    const { core } = await typedClients(client, { signal });
    const query = { namespace: this.#volume.namespace, fieldSelector: `type=Warning,${selector}` };
    return (await core.listNamespacedEvent(query).catch(ifForbidden(undefined)))?.items ?? [];
  }

  async #renew({ client, signal }: Scope): Promise<void> {
    const now = this.#services.clock.now();
    if (now - this.#renewedAt < RENEW_INTERVAL) return;
    const body = {
      spec: { activeDeadlineSeconds: Math.floor((now - this.#createdAt) / 1000) + LEASE_SECONDS },
    };
    await client.json({ method: 'PATCH', path: this.#path, contentType: MERGE_PATCH, body, signal });
    this.#renewedAt = now;
  }

  /** Renews the lease only after a check has shown that nothing else needs the claim. */
  async #hold(): Promise<void> {
    const { sessions, clock, log } = this.#services;
    const { signal } = this.#abort;
    while (clock.now() - this.#renewedAt < LEASE_SECONDS * 1000) {
      try {
        const session = await sessions.openForCluster(this.#volume);
        await sessions.keepAliveDuring(session, async () => {
          await delay(clock, CHECK_INTERVAL, signal);
          const scope = { client: session.client, signal };
          await this.#pod(scope);
          await this.#renew(scope);
        });
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        log('info', `Job ${this.#job}: ${logText(error)}`);
        if (!hasCode(error, 'unreachable', 'timeout', 'server', 'busy', 'cancelled')) break;
        await delay(clock, CHECK_INTERVAL, signal);
      }
    }
    await this.remove();
  }

  async remove(): Promise<void> {
    this.dispose();
    const { sessions } = this.#services;
    const { client, target } = await sessions.openForCluster(this.#volume);
    // The Job then ends with its lease.
    if (sessions.isReadOnly(target.context)) return;
    await ifExists(
      client.json({ method: 'DELETE', path: this.#path, body: { propagationPolicy: 'Background' } }),
    );
  }

  /** Stops renewing the lease. */
  dispose(): void {
    this.#abort.abort(cancelled());
  }
}

/** Returns a function that finds a claim's pods. It lists them only if a watch can't rule out changes. */
function watchVolumePods(
  client: Client,
  claim: Volume,
  log: Log,
  signal: AbortSignal,
): typeof findVolumePods {
  const watched = watchPodsWithClaims(client, claim.namespace, log);
  let changes = 0;
  let listed = { changes: -1, pods: [] as readonly V1Pod[] };
  watched.onDelta((delta) => {
    if (delta.type !== 'put' || delta.object.claims.includes(claim.name)) changes++;
  });
  watched.start();
  onAbort(signal, () => watched.stop());
  return async (scope) => {
    const isWatched = scope.client === client && watched.state.type === 'live' && !watched.state.polled;
    if (!isWatched || listed.changes !== changes)
      listed = { changes, pods: await findVolumePods(scope, claim) };
    return listed.pods;
  };
}
