import * as vscode from 'vscode';
import { hasCode, UserError } from '../../base/errors.ts';
import { isManifestSelection } from '../../host/contributions.ts';
import { showError } from '../../host/errors.ts';
import { notify, showStatus } from '../../host/notify.ts';
import { type SelectedMember, selectedMembers, selectedSets } from '../../host/pickers.ts';
import { forEachSelected } from '../../host/selection.ts';
import { completeStep } from '../../host/walkthrough.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { type Member, memberAt } from '../../state/members/member.ts';
import type { PortFacts } from '../../state/objects/objects.ts';
import { clusterRef, type SetRef } from '../../state/objects/refs.ts';
import { viewRequests } from '../../views/protocol.ts';
import { forwardGroupKey } from '../../views/rows/keys.ts';
import { type ForwardRow, type ForwardSetRow, isSecondPod } from '../../views/rows/rows.ts';
import { conflictText, isGone, withContext } from '../../views/text/forwardText.ts';
import { present } from '../../views/text/present.ts';
import type { Views } from '../tree/views.ui.ts';
import { askPorts, type Ports, portsFor, typePorts } from './askPorts.ui.ts';
import type { ForwardClient } from './forwardClient.ts';
import { type AdvertisedPorts, forwardRequests, type StartForward } from './protocol.ts';
import { selectedForwards } from './stopForward.ui.ts';

interface Deps {
  readonly worker: WorkerClient;
  readonly forwards: ForwardClient;
  readonly views: Pick<Views, 'reveal'>;
  readonly log: vscode.LogOutputChannel;
}

/** The row of a forward to one pod, or to all pods of a set. */
type StartedRow = ForwardRow | ForwardSetRow;

interface StartedForward {
  readonly request: StartForward;
  readonly row: StartedRow;
}

type Identity = StartForward['identity'];

/**
 * *Port Forward* forwards a local port to each selected pod. The worker continues in serve.worker.ts.
 * @param args the clicked row and the selected rows, the `ManifestSelection` of a CodeLens, or nothing.
 * Unless they name pods, the user is asked for one.
 * @returns the row of the last forward that was started
 * @throws UserError if there is no pod or a forward can't start, or `cancelled`
 */
export async function portForward(deps: Deps, ...args: readonly unknown[]): Promise<StartedRow | undefined> {
  const title = vscode.l10n.t('Port Forward');
  const targets = await selectedMembers(deps.worker, args, {
    title,
    skipsSingleChoice: true,
    accepts: (row) => row.state !== 'excluded',
    none: (set) => vscode.l10n.t('{0} has no pod to forward to.', set),
  });
  const [arg] = args;
  const manifestPort = isManifestSelection(arg) ? arg.manifest.port : undefined;

  // Asks only once for pods that declare the same ports. Each further pod gets the next local port.
  const portsForNextPod = new Map<string, Ports>();
  const choosePorts = async (
    target: SelectedMember,
    advertisedPorts: AdvertisedPorts | null,
  ): Promise<Ports> => {
    const declaredPorts = portsOf(target);
    const key = JSON.stringify(declaredPorts);
    let ports = portsForNextPod.get(key);
    if (manifestPort !== undefined) ports ??= portsFor(manifestPort, declaredPorts);
    ports ??= await askPorts(declaredPorts, title, advertisedPorts?.remotePort);
    portsForNextPod.set(key, { ...ports, localPort: nextPort(ports.localPort) });
    return ports;
  };

  return startAll(deps, targets, present, async (target) => {
    const advertisedPorts = await advertisedBy(deps, target.set);
    const ports = await choosePorts(target, advertisedPorts);
    const identity = { ...identityOf(target), remotePort: ports.remotePort };

    // Kafka sends its clients to the port that it advertises, so no other one will do.
    const advertisedPort = findAdvertisedPort(advertisedPorts, identity);
    if (advertisedPort) return { identity, localPort: advertisedPort, isExact: true };
    return { identity, localPort: ports.localPort };
  });
}

/**
 * *Port Forward All* forwards consecutive local ports to all pods of the selected sets.
 * @param args the clicked row and the selected rows. Without them, the user is asked for a set.
 * @returns the row of the last set's forwards
 * @throws UserError if a forward can't start, or `cancelled`
 */
export async function portForwardAll(
  deps: Deps,
  ...args: readonly unknown[]
): Promise<StartedRow | undefined> {
  const title = vscode.l10n.t('Port Forward All');
  const sets = await selectedSets(deps.worker, args, title);
  return startAll(deps, sets, setLabel, async (ref) => {
    const { set, ports: declaredPorts } = await deps.worker.request(viewRequests.members, ref);
    const advertisedPorts = await advertisedBy(deps, set);
    const { remotePort, localPort } = await askPorts(declaredPorts, title, advertisedPorts?.remotePort);
    const member = { type: 'set', setKind: set.kind, set: set.name } as const;
    const identity = { ...clusterRef(set), namespace: set.namespace, member, remotePort };
    if (advertisedPorts?.remotePort !== remotePort) return { identity, localPort };
    const memberPorts = advertisedPorts.localPorts;
    const lowestPort = Math.min(...Object.values(memberPorts));
    return { identity, localPort: lowestPort, memberPorts, isExact: true };
  });
}

async function advertisedBy({ worker }: Deps, set: SetRef | undefined): Promise<AdvertisedPorts | null> {
  return set?.kind === 'StatefulSet' ? worker.request(forwardRequests.advertisedPorts, set) : null;
}

function findAdvertisedPort(
  advertisedPorts: AdvertisedPorts | null,
  { member, remotePort }: Identity,
): number | undefined {
  if (advertisedPorts?.remotePort !== remotePort || member.type !== 'ordinal') return undefined;
  return advertisedPorts.localPorts[member.ordinal];
}

/** Another local port won't do: clients would move to the advertised one, perhaps another cluster's. */
function explainTakenPort(error: unknown): never {
  if (!hasCode(error, 'port-taken')) throw error;
  throw new UserError({
    code: 'port-taken',
    message: (error as Error).message,
    remedy: vscode.l10n.t(
      'Kafka sends its clients to this port. Stop the program or port forward that uses it.',
    ),
  });
}

/**
 * *Change Ports* asks for new ports, stops the forward, and starts it with them.
 * @param args the clicked row and the selected rows. Only the first forward changes.
 * @returns the new row, or undefined if the forward no longer exists
 * @throws UserError if the new forward can't start, or `cancelled`
 */
export async function changeForwardPorts(
  deps: Deps,
  ...args: readonly unknown[]
): Promise<StartedRow | undefined> {
  const { forwards } = deps;
  const [row] = selectedForwards(args);
  const forward = row && forwards.started.get(row.id);
  if (!forward) return undefined;
  const { identity, localPort } = forward;
  const title = vscode.l10n.t('Change Ports');
  const ports = await typePorts(title, { remotePort: identity.remotePort, localPort });
  await forwards.stop(row.id);
  const request = { identity: { ...identity, remotePort: ports.remotePort }, localPort: ports.localPort };
  return startAll(deps, [row], present, () => request);
}

/** Starts a forward for each target in turn. Reveals the row of the last one, and returns it. */
async function startAll<T>(
  deps: Deps,
  targets: readonly T[],
  describe: (target: T) => { readonly label: string },
  requestFor: (target: T) => StartForward | Promise<StartForward>,
): Promise<StartedRow | undefined> {
  const { forwards, views } = deps;
  const startedForwards: StartedForward[] = [];
  await forEachSelected(
    targets,
    (target) => describe(target).label,
    async (target) => {
      const request = await requestFor(target);
      const pendingRow = forwards.start(request);
      const row = request.isExact ? await pendingRow.catch(explainTakenPort) : await pendingRow;
      startedForwards.push({ request, row });
    },
  );
  const lastRow = startedForwards.at(-1)?.row;
  if (!lastRow) return undefined;
  completeStep('forward');
  // A narrow sidebar cuts off the row's description.
  const rows = startedForwards.flatMap(({ row }) => podForwardsOf(row));
  const warning = rows.map(warningOf).find(Boolean);
  if (warning) void notify('warning', warning);
  void explainOtherPort(deps, startedForwards).catch((error: unknown) => showError(error, deps.log));
  await vscode.commands.executeCommand('kubesets.forwards.focus', { preserveFocus: true });
  await views.reveal('forwards', [forwardGroupKey(lastRow), lastRow.key]);
  return lastRow;
}

/** Shows what uses the requested port. Offers to replace a forward whose workload is gone. */
async function explainOtherPort(deps: Deps, startedForwards: readonly StartedForward[]): Promise<void> {
  const rows = startedForwards.flatMap(({ row }) => podForwardsOf(row));
  const conflictingForward = rows.find(({ conflict }) => conflict);
  if (!conflictingForward?.wantedPort) return;
  const { wantedPort, localPort } = conflictingForward;
  const holders = await forwardsOnPort(deps, wantedPort);
  const holder = holders.find(({ state }) => isGone(state));
  if (!holder) {
    // The status bar may cut off the end.
    return showStatus(vscode.l10n.t('Using port {0}: {1}.', localPort, conflictText(conflictingForward)));
  }
  const name = withContext(holder, `${holder.namespace}/${holder.member}`);
  const message = vscode.l10n.t(
    'Port {0} is taken by your forward to {1}, whose workload is gone. Using {2}.',
    wantedPort,
    name,
    localPort,
  );
  const answer = await notify('warning', message, vscode.l10n.t('Stop It and Use {0}', wantedPort));
  if (!answer) return;

  // The notification can stay for hours.
  const currentHolders = await forwardsOnPort(deps, wantedPort);
  const isWorkloadBack = currentHolders.some(
    ({ id, state }) => id === holder.id && state.type !== 'closed' && !isGone(state),
  );
  if (isWorkloadBack) {
    const notice = vscode.l10n.t(
      'The workload of {0} exists again, so its forward keeps port {1}.',
      name,
      wantedPort,
    );
    void notify('information', notice);
    return;
  }
  await deps.forwards.stop(holder.memberOf ?? holder.id);
  await restartConflictingForwards(deps, startedForwards);
}

async function forwardsOnPort({ worker }: Deps, localPort: number): Promise<readonly ForwardRow[]> {
  const topRows = await worker.request(forwardRequests.forwards);
  const rows = topRows.filter((row) => row.type !== 'names').flatMap(podForwardsOf);
  return rows.filter((row) => row.localPort === localPort);
}

/** Lets the forwards that didn't get their requested port try again. */
async function restartConflictingForwards(
  deps: Deps,
  startedForwards: readonly StartedForward[],
): Promise<void> {
  const { forwards } = deps;
  // The user may have stopped the new forwards in the meantime.
  const forwardsToRestart = startedForwards.filter(
    ({ row }) => forwards.started.has(row.id) && podForwardsOf(row).some(({ conflict }) => conflict),
  );
  for (const { row } of forwardsToRestart) await forwards.stop(row.id);
  await startAll(
    deps,
    forwardsToRestart,
    ({ row }) => present(row),
    ({ request }) => request,
  );
}

function podForwardsOf(row: StartedRow): readonly ForwardRow[] {
  return row.type === 'forwardSet' ? row.forwards : [row];
}

function warningOf({ state, warning }: ForwardRow): string | undefined {
  return state.type === 'closed' ? state.why : warning;
}

/** 0 means any free port. */
const nextPort = (port: number) => (port === 0 ? 0 : (port + 1) % 65_536);
const setLabel = ({ name }: SetRef) => ({ label: name });

function portsOf(target: SelectedMember): readonly PortFacts[] {
  if (target.type === 'nodePod') return target.pod.ports;
  return target.pod?.ports ?? target.ports;
}

function identityOf(row: SelectedMember): Omit<Identity, 'remotePort'> {
  const ref = row.type === 'nodePod' ? row.pod.ref : row.set;
  const location = { ...clusterRef(ref), namespace: ref.namespace };
  if (!row.pod || !isSecondPod(row)) return { ...location, member: memberToFollow(row) };
  // A forward to the node would reach the node's other pod.
  const { name, uid } = row.pod.ref;
  return { ...location, member: { type: 'pod', name }, podUid: uid };
}

function memberToFollow(row: SelectedMember): Member {
  if (row.type !== 'nodePod') {
    const position = row.type === 'ordinal' ? row.ordinal : row.node;
    return memberAt(row.set.kind, row.set.name, position);
  }
  if (row.set) return row.member;
  // A forward to an ordinal or node waits for the list of sets, which the user may not be allowed to read.
  return { type: 'pod', name: row.pod.ref.name };
}
