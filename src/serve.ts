import { type Disposable, DisposableStore } from './base/disposable.ts';
import type { Clock } from './base/timers.ts';
import { serveFollowedSets } from './features/editor/lensesAndActions/followedSets.worker.ts';
import { serveRendering } from './features/editor/render/serve.worker.ts';
import { serveFiles } from './features/files/serve.worker.ts';
import { serveForwards } from './features/forward/serve.worker.ts';
import { serveLogs } from './features/logs/serve.worker.ts';
import { servePages } from './features/page/serve.worker.ts';
import { serveShells } from './features/shell/serve.worker.ts';
import { serveTools } from './features/tools/serve.worker.ts';
import { serveTree } from './features/tree/serve.worker.ts';
import { serveYaml } from './features/yaml/yaml.worker.ts';
import type { Env } from './kube/auth/types.ts';
import { serveApply } from './operations/apply/serve.worker.ts';
import { DeniedPermissions } from './operations/deniedPermissions.worker.ts';
import { serveEdits } from './operations/edit/serve.worker.ts';
import { serveRollout } from './operations/rollout/serve.worker.ts';
import { servePlans } from './operations/serve.worker.ts';
import type { RequestRouter } from './rpc/requestRouter.ts';
import { serveLookups } from './state/session/lookups.ts';
import { serveState } from './state/session/serve.ts';
import { Sessions } from './state/session/sessions.ts';
import { serveViews } from './views/serve.worker.ts';
import type { ViewServices } from './views/services.ts';
import { WindowRows } from './views/windowRows.worker.ts';

/** Connects the parts of the worker. Each folder declares its messages in its `protocol.ts`. */
export function serve(router: RequestRouter, env: Env, clock: Clock): Disposable {
  const { log } = router;
  const disposables = new DisposableStore();
  const sessions = disposables.add(new Sessions({ env, clock, log }));
  const rows = disposables.add(new WindowRows(router, sessions));
  const services: ViewServices = { router, sessions, rows, clock, log, disposables };

  // These two depend on each other, so the callback reads `denied` lazily.
  const sendState = serveState(services, (session) => denied.of(session));
  const denied: DeniedPermissions = disposables.add(new DeniedPermissions(sendState));
  serveViews(services, sendState);
  const { forwards, forwardRows } = serveForwards(services);
  serveTree(services, denied, forwardRows);
  servePages(services, denied);
  serveYaml(services);
  serveFollowedSets(services);
  serveRendering(services, env);
  serveLookups(router, services);
  serveLogs(services);
  serveShells(services);
  const backupsOf = serveFiles(services);
  serveTools(services);

  serveApply(services);
  serveEdits(services, env);
  servePlans(services, { forwards, backupsOf });
  serveRollout(services);
  return disposables;
}
