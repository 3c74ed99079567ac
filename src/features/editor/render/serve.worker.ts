import type { Env } from '../../../kube/auth/types.ts';
import { renderRequests } from '../../../render/protocol.ts';
import { renderChart } from '../../../render/helm/helm.worker.ts';
import { kustomize } from '../../../render/kustomize/kustomize.worker.ts';
import { knownNamespaces, liveSession } from '../../../state/session/lookups.ts';
import type { Services } from '../../../state/session/services.ts';
import { releaseRequests } from './protocol.ts';
import { releasesOf } from './releases.ts';
import { readLive, tryUpgrade } from './tryUpgrade.worker.ts';

export function serveRendering({ router, sessions, log }: Services, env: Env): void {
  router.on(renderRequests.chart, (request, signal) => renderChart(request, { env, signal }));
  // A base has many overlays, so build one at a time. A download doesn't hold up the others.
  let building: Promise<unknown> = Promise.resolve();
  router.on(renderRequests.kustomization, (request, signal) => {
    if (request.approved.length > 0) return kustomize(request, env, signal);
    const built = building.then(() => kustomize(request, env, signal));
    building = Promise.allSettled([built]);
    return built;
  });
  router.on(releaseRequests.find, (wanted) => {
    const session = liveSession(sessions);
    return session ? releasesOf(wanted, session.store.sets(session.namespaces)) : null;
  });
  router.on(releaseRequests.readLive, async ({ release, objects }, signal) => {
    const session = liveSession(sessions);
    if (!session) return null;
    const namespaces = knownNamespaces(session);
    const verdicts = await readLive(session.client, release, objects, { signal, log, namespaces });
    return liveSession(sessions) === session ? verdicts : null;
  });
  router.on(releaseRequests.tryUpgrade, async ({ release, objects }, signal) => {
    const session = liveSession(sessions);
    if (!session) return null;
    const verdicts = await tryUpgrade(session.client, release, objects, { signal, log });
    return liveSession(sessions) === session ? verdicts : null;
  });
}
