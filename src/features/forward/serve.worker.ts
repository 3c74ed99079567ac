import type { Services } from '../../state/session/services.ts';
import { serveNames } from './byName/nameProxies.worker.ts';
import { connectionString } from './connectionStrings.worker.ts';
import { ForwardRows } from './forwardRows.worker.ts';
import { makeForwards, startForward } from './forwardsHost.worker.ts';
import { forwardRequests } from './protocol.ts';
import type { Forwards } from './registry.worker.ts';
import { SetForwards } from './setForwards.worker.ts';

export function serveForwards(services: Services): { forwards: Forwards; forwardRows: ForwardRows } {
  const { router, sessions, rows, clock, log, disposables, counters } = services;
  const forwards = disposables.add(makeForwards(sessions, clock));
  const names = disposables.add(serveNames(router, services));
  const sets = disposables.add(new SetForwards({ sessions, forwards, clock, log }));
  const forwardRows = disposables.add(
    new ForwardRows({ forwards, sets, names }, clock, (changes) => rows.send('forwards', changes)),
  );
  counters.push(() => ({ ...forwards.counts(), forwardSets: sets.count }));
  counters.push(() => names.counts());
  router.on(forwardRequests.startForward, async (wanted) => {
    const id = await startForward({ sessions, forwards, sets }, wanted);
    forwardRows.update();
    return forwardRows.row(id);
  });
  router.on(forwardRequests.stopForward, ({ id }) => {
    forwards.stop(id);
    sets.stop(id);
    names.stop(id);
    forwardRows.update();
  });
  router.on(forwardRequests.connectionString, (wanted, signal) =>
    connectionString({ sessions, forwards }, wanted, signal),
  );
  router.on(forwardRequests.forwards, () => forwardRows.all());
  return { forwards, forwardRows };
}
