import * as vscode from 'vscode';
import { DisposableStore } from '../../base/disposable.ts';
import { logText } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import type { Commands } from '../../host/command.ts';
import { type CommandName, viewIds, type ViewProblem } from '../../host/contributions.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { connectionChanged, type ConnectionState } from '../../state/protocol.ts';
import { rowsChanged, type ViewName } from '../../views/protocol.ts';
import { formatKey } from '../../views/rows/keys.ts';
import type { Row } from '../../views/rows/rows.ts';
import { actionsFor } from './actions.ts';
import { type ConnectionText, connectionText } from './connectionText.ts';
import { onDidLeave } from './pointer.ui.ts';
import { type RowNode, RowTree, type TreeNode } from './rowTree.ui.ts';
import { notifyOfSignIns } from './signInPrompt.ui.ts';
import { StatusItem } from './statusItem.ui.ts';
import { hasDenial, problemsText, sumOf } from './summary.ts';

/** How long (ms) views show the notice that the worker was restarted. */
const RESTART_NOTICE_MS = 60_000;

/** How views wait for a row that should appear. */
const ROW_POLLING = { clock: systemClock, interval: 100, timeout: 5_000 };
/** How long views wait for a connection before they show that they are connecting, in ms. */
const CONNECTING_DELAY_MS = 500;

interface Deps {
  readonly commands: Commands;
  readonly worker: WorkerClient;
  readonly log: vscode.LogOutputChannel;
}

/** Manages the three views. The worker starts when one of them becomes visible in a trusted workspace. */
export class Views extends DisposableStore {
  readonly #trees: Readonly<Record<ViewName, { tree: RowTree; view: vscode.TreeView<TreeNode> }>>;
  readonly #deps: Deps;
  #connection: ConnectionState | undefined;
  #notice: string | undefined;
  #onlyProblems = false;
  /** The row that the last Ctrl+click has deselected. It keeps the focus. */
  #takenOut: TreeNode | undefined;
  #countdownTimer: NodeJS.Timeout | undefined;
  #noticeTimer: NodeJS.Timeout | undefined;
  #connectingTimer: NodeJS.Timeout | undefined;

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    this.#trees = {
      sets: this.#createTree('sets'),
      nodes: this.#createTree('nodes'),
      forwards: this.#createTree('forwards'),
    };
    if (!vscode.workspace.isTrusted) this.#setProblem('untrusted');
    this.add(deps.worker.on(connectionChanged, (state) => this.#setConnection(state)));
    this.add(
      deps.worker.onDidDie(({ gaveUp }) => {
        this.#connection = undefined;
        const notice = gaveUp
          ? vscode.l10n.t('The cluster worker keeps crashing. Select Refresh to restart it.')
          : vscode.l10n.t('The cluster worker crashed and is restarting.');
        this.notify(notice);
      }),
    );
    this.add(vscode.workspace.onDidGrantWorkspaceTrust(() => this.#onTrusted()));
    this.add(new StatusItem(deps.worker));
    this.add(notifyOfSignIns(deps.worker));
    this.add({ dispose: () => clearInterval(this.#countdownTimer) });
    this.add({ dispose: () => clearTimeout(this.#noticeTimer) });
    this.add({ dispose: () => clearTimeout(this.#connectingTimer) });
  }

  /** Shows a message above the views until the next refresh. A temporary message lasts at most a minute. */
  notify(text: string | undefined, { isTemporary = false } = {}): void {
    clearTimeout(this.#noticeTimer);
    this.#notice = text;
    if (isTemporary) this.#noticeTimer = setTimeout(() => this.notify(undefined), RESTART_NOTICE_MS);
    this.#update();
  }

  #onTrusted(): void {
    this.#setProblem('none');
    this.startOver();
  }

  /** Clears the notice, and starts the worker if a view is visible. */
  startOver(): void {
    this.notify(undefined);
    for (const name of ['sets', 'nodes', 'forwards'] as const)
      if (this.#trees[name].view.visible) this.#reportVisibility(name, true);
  }

  /** Resolves as soon as a view is visible. */
  async whenVisible(name: ViewName): Promise<void> {
    const view = this.#trees[name].view;
    if (view.visible) return;
    await new Promise((resolve) => this.add(view.onDidChangeVisibility(resolve)));
  }

  showOnlyProblems(only: boolean): void {
    this.#onlyProblems = only;
    this.#trees.sets.tree.showOnlyProblems(only);
    void vscode.commands.executeCommand('setContext', 'kubesets.onlyProblems', only);
    this.#update();
  }

  /** Expands the namespaces that the filter has left, so that their problems are in sight. */
  async expandProblems(): Promise<void> {
    const { tree, view } = this.#trees.sets;
    const { problemRank } = await import('./rowCode.ts');
    await tree.whileCurrent(async () => {
      const rows = tree.topRows.filter((row) => tree.isCollapsed(row.key) && problemRank(row) !== undefined);
      // The view scrolls to the row that is revealed last.
      for (const node of rows.flatMap(({ key }) => tree.find(key) ?? []).reverse())
        if (view.visible) await view.reveal(node, { select: false, expand: true });
    });
  }

  reset(): void {
    for (const { tree } of Object.values(this.#trees)) tree.reset();
  }

  /**
   * Returns the selected rows, or else the row to which the user has moved the focus. Extensions can't read
   * the focus, so this method finds the focused row by toggling its selection.
   */
  async chosenRows(name: ViewName): Promise<readonly RowNode[]> {
    const { tree, view } = this.#trees[name];
    const isShownRow = (node: TreeNode): node is RowNode => 'row' in node && !tree.hides(node);
    return tree.whileCurrent(async () => {
      const selection = view.selection;
      const focused = selection.filter(isShownRow).length > 1 ? undefined : await this.#focusedNode([view]);
      if (!focused || selection.includes(focused)) return selection.filter(isShownRow);
      await view.reveal(focused, { select: true, focus: true });
      return [focused].filter(isShownRow);
    });
  }

  /** Returns the focused row, unless the user has just taken it out of the selection. Changes nothing. */
  async #focusedNode(views: readonly vscode.TreeView<TreeNode>[]): Promise<TreeNode | undefined> {
    const readSelection = () => views.flatMap(({ selection }) => selection);
    const [before, takenOut] = [readSelection(), this.#takenOut];
    await vscode.commands.executeCommand('list.toggleSelection');
    const after = readSelection();
    await vscode.commands.executeCommand('list.toggleSelection');
    this.#takenOut = takenOut;
    const focused = [...before, ...after].find((node) => before.includes(node) !== after.includes(node));
    return focused === takenOut ? undefined : focused;
  }

  #followSelection(view: vscode.TreeView<TreeNode>): vscode.Disposable {
    let previous = view.selection;
    return view.onDidChangeSelection(({ selection }) => {
      const hasLostOne = selection.length > 0 && selection.length === previous.length - 1;
      const isRest = hasLostOne && selection.every((node) => previous.includes(node));
      this.#takenOut = isRest ? previous.find((node) => !selection.includes(node)) : undefined;
      previous = selection;
    });
  }

  /** Returns whether a row of any view is below a collapsed one. */
  hides(node: RowNode): boolean {
    return Object.values(this.#trees).some(({ tree }) => tree.hides(node));
  }

  /** Returns the row with the keyboard's focus, or else a selected one. Leaves the selection as it is. */
  async highlightedRow(): Promise<Row | undefined> {
    const views = Object.values(this.#trees).flatMap(({ view }) => (view.visible ? [view] : []));
    if (views.length === 0) return undefined;
    return this.#trees.sets.tree.unlessStuck(async () => {
      const node = (await this.#focusedNode(views)) ?? views.flatMap(({ selection }) => selection)[0];
      return node && 'row' in node ? node.row : undefined;
    });
  }

  /** Asks the user to choose among the visible rows that offer a command. Selected rows come first. */
  async askForRows(command: CommandName, canPickMany: boolean): Promise<readonly RowNode[]> {
    const visibleTrees = Object.values(this.#trees).filter(({ view }) => view.visible);
    const candidatesByView = await Promise.all(
      visibleTrees.map(({ tree, view }) =>
        tree.whileCurrent(() => {
          const selection = new Set(view.selection);
          return tree.offering(command).map((node) => ({ node, isSelected: selection.has(node) }));
        }),
      ),
    );
    const candidates = candidatesByView.flat().sort((a, b) => Number(b.isSelected) - Number(a.isSelected));
    const { askForRows } = await import('./askForRows.ui.ts');
    return askForRows(candidates, canPickMany);
  }

  /** Selects a row once its view is visible. `path` has the keys of its parents, followed by its own. */
  async reveal(name: ViewName, path: readonly string[]): Promise<void> {
    const { tree, view } = this.#trees[name];
    const node = await poll(() => view.visible && tree.load(path), ROW_POLLING);
    await tree.unlessStuck(async () => {
      if (node && view.visible) await view.reveal(node, { select: true, focus: false });
    });
  }

  /** Selects, focuses and expands a set. Returns false if it doesn't appear within a few seconds. */
  async revealSet({ context, namespace, uid }: SetRef): Promise<boolean> {
    const path = [
      formatKey({ type: 'namespace', context, name: namespace }),
      formatKey({ type: 'set', context, uid }),
    ];
    const { tree, view } = this.#trees.sets;
    if (this.#onlyProblems) this.showOnlyProblems(false);
    const node = await poll(() => view.visible && tree.load(path), ROW_POLLING);
    if (!node) return false;
    await tree.whileCurrent(() => view.reveal(node, { select: true, focus: true, expand: true }));
    return true;
  }

  /** Expands the sets that appear within a few seconds, except in collapsed namespaces. */
  async openSets(sets: readonly Omit<SetRef, 'uid'>[]): Promise<void> {
    const { tree, view } = this.#trees.sets;
    if (this.#onlyProblems) this.showOnlyProblems(false);
    const pendingSets = new Set(sets);
    const expand = async (): Promise<boolean> => {
      for (const set of pendingSets) {
        const namespace = formatKey({ type: 'namespace', context: set.context, name: set.namespace });
        if (tree.isCollapsed(namespace)) {
          pendingSets.delete(set);
          continue;
        }
        const node = view.visible && tree.findSet(set);
        if (!node) continue;
        await view.reveal(node, { select: false, focus: false, expand: true });
        pendingSets.delete(set);
      }
      return pendingSets.size === 0;
    };
    await poll(() => tree.unlessStuck(expand), ROW_POLLING);
  }

  #createTree(name: ViewName) {
    const { commands, worker, log } = this.#deps;
    const tree = this.add(
      new RowTree(name, worker, commands, (error) => log.error(`${name}: ${logText(error)}`)),
    );
    const view = tree.createView(viewIds[name]);
    this.add(onDidLeave(view, () => tree.sortAgain()));
    this.add(this.#followSelection(view));
    this.add(tree.onDidLoadRoot(() => this.#update()));
    this.add(view.onDidChangeVisibility(() => this.#update()));
    this.add(view.onDidChangeVisibility((event) => this.#reportVisibility(name, event.visible)));
    this.add(
      worker.on(rowsChanged, (event) => {
        // VS Code doesn't reload a hidden view, but the badge needs the current namespaces.
        if (name === 'sets' && event.view === name && !view.visible) void tree.getChildren();
      }),
    );
    if (view.visible) this.#reportVisibility(name, true);
    return { tree, view };
  }

  #reportVisibility(name: ViewName, visible: boolean): void {
    if (!vscode.workspace.isTrusted) return;
    const { worker, log } = this.#deps;
    const wasRunning = worker.running;
    void worker.show(name, visible).then(
      () => {
        if (!visible || wasRunning) return;
        for (const { tree } of Object.values(this.#trees)) void tree.loadFirst();
      },
      (error: unknown) => log.error(`${name}: ${logText(error)}`),
    );
  }

  #setConnection(state: ConnectionState): void {
    clearTimeout(this.#connectingTimer);
    // Most connections succeed quickly. A message would flicker and delay the rows (see `setMessage`).
    const isBrief = state.watch.type === 'connecting' && state.watch.plugin === undefined && !state.signIn;
    if (isBrief) this.#connectingTimer = setTimeout(() => this.#showConnection(state), CONNECTING_DELAY_MS);
    else this.#showConnection(state);
  }

  #showConnection(state: ConnectionState): void {
    const { watch, retryIn = 0 } = state;
    this.#connection = state;
    if (watch.type === 'retrying') {
      const retryTime = systemClock.now() + retryIn;
      this.#connection = { ...state, watch: { ...watch, at: retryTime } };
    }
    for (const { tree } of Object.values(this.#trees)) tree.setAccess(state);
    void vscode.commands.executeCommand('setContext', 'kubesets.readOnly', state.readOnly === true);
    void vscode.commands.executeCommand('setContext', 'kubesets.noContext', state.error !== undefined);
    this.#update();
    // The message contains a countdown, so update it regularly.
    clearInterval(this.#countdownTimer);
    if (state.watch.type === 'retrying') this.#countdownTimer = setInterval(() => this.#update(), 1000);
  }

  /** Updates everything around the rows: messages, descriptions, the badge and the welcome view. */
  #update(): void {
    const state = this.#connection;
    setMessage(this.#trees.forwards.view, this.#notice);
    if (!state && this.#notice === undefined) return;
    const { sets, nodes } = this.#trees;
    const describe = ({ hasRows }: RowTree): ConnectionText => {
      if (!state) return { description: '', message: this.#notice, problem: 'none' };
      const text = connectionText(state, hasRows, systemClock.now());
      const notice = hasRows ? this.#notice : undefined;
      return { ...text, message: text.message ?? notice };
    };
    const { description, message, problem, remedies } = describe(sets.tree);
    nodes.view.description = description;
    // The title stays in sight while the rows scroll. Outdated rows prove no problem.
    const problems = isLive(state) ? problemsText(sets.tree.topRows) : '';
    sets.view.description = problems === '' ? description : `${problems} · ${description}`;
    sets.tree.setActions(actionsFor(remedies));
    const filterNotice = this.#onlyProblems ? filterMessage(sets.tree) : undefined;
    setMessage(sets.view, message ?? filterNotice);
    // If both views are empty, one explanation is enough.
    const isExplained = sets.view.visible && !sets.tree.hasRows && !nodes.tree.hasRows;
    setMessage(nodes.view, isExplained ? undefined : describe(nodes.tree).message);
    this.#showHealth(state);
    this.#setProblem(problem);
  }

  #showHealth(state: ConnectionState | undefined): void {
    const { sets } = this.#trees;
    sets.view.badge = isLive(state) ? badge(sets.tree.topRows) : undefined;
    sets.tree.setLive(isLive(state));
    const health = sets.view.badge || problemsText(sets.tree.topRows) ? 'problems' : 'ok';
    // A view that was never open has no rows to count.
    const isKnown = isLive(state) && (sets.view.visible || sets.tree.hasRows);
    void vscode.commands.executeCommand('setContext', 'kubesets.health', isKnown ? health : undefined);
  }

  #setProblem(problem: ViewProblem): void {
    void vscode.commands.executeCommand('setContext', 'kubesets.problem', problem);
  }
}

function isLive(state: ConnectionState | undefined): boolean {
  return state?.watch.type === 'live' && !state.error;
}

/** Sets the message only if it has changed. Setting it makes VS Code delay the next row update by 200 ms. */
function setMessage(view: vscode.TreeView<TreeNode>, message = ''): void {
  if ((view.message ?? '') !== message) view.message = message;
}

function filterMessage(tree: RowTree): string | undefined {
  if (!tree.hasRows) return undefined;
  const rows = tree.topRows;
  const isAllWell = !hasDenial(rows) && sumOf(rows, 'notReady') === 0 && problemsText(rows) === '';
  return isAllWell ? vscode.l10n.t('All workloads are ready.') : vscode.l10n.t('Showing only problems.');
}

export function badge(topRows: readonly Row[]): vscode.ViewBadge | undefined {
  const notReady = sumOf(topRows, 'notReady');
  const errors = sumOf(topRows, 'errors');
  const atRisk = sumOf(topRows, 'atRisk');
  const texts: string[] = [];
  if (notReady === 1) texts.push(vscode.l10n.t("1 workload isn't ready"));
  if (notReady > 1) texts.push(vscode.l10n.t("{0} workloads aren't ready", notReady));
  if (errors === 1) texts.push(vscode.l10n.t('1 with an error'));
  if (errors > 1) texts.push(vscode.l10n.t('{0} with errors', errors));
  if (atRisk === 1) texts.push(vscode.l10n.t('1 workload has data at risk'));
  if (atRisk > 1) texts.push(vscode.l10n.t('{0} workloads have data at risk', atRisk));
  if (texts.length === 0) return undefined;
  return { value: notReady + atRisk, tooltip: texts.join(' · ') };
}
