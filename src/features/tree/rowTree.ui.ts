import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { cancelled } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { systemClock, Throttle } from '../../base/timers.ts';
import { escapeLinks } from '../../base/visible.ts';
import { abortable, poll } from '../../base/waiting.ts';
import { type Access, type Commands, computeContextValue } from '../../host/command.ts';
import type { CommandName } from '../../host/contributions.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import {
  type RowChange,
  rowCollapsed,
  rowsChanged,
  type ViewName,
  viewRequests,
} from '../../views/protocol.ts';
import { rowId } from '../../views/rows/keys.ts';
import { commandRow, isSetRow, type Row } from '../../views/rows/rows.ts';
import type { Action } from './actions.ts';
import type * as RowCode from './rowCode.ts';
import { summaryAction } from './summary.ts';

/** VS Code identifies tree elements by reference, so a node stays the same when its row changes. */
export interface RowNode {
  row: Row;
  readonly parent: RowNode | undefined;
  /** Whether the row is listed first. It stays until {@link RowTree.sortAgain}, so that no click misses. */
  isFirst?: boolean;
  /** Whether VS Code has dropped the children for an update, and hasn't asked for them again. */
  isDropped?: boolean;
  /** Whether VS Code has reported a collapse or an expansion since it dropped the children. */
  isToggled?: boolean;
}

export interface ActionNode {
  action: Action;
}

export type TreeNode = RowNode | ActionNode;

/** VS Code shows updates only after 200 ms without another update, so this interval must be longer. */
const UPDATE_INTERVAL = 220;

/** The lock depends on VS Code's internals. A command waits for it at most this long (ms). */
const STUCK_AFTER_MS = 3_000;

/** An element that is in no tree. `reach` is called when VS Code asks for its parent. See `#whenReloaded`. */
interface Marker {
  readonly reach: () => void;
}

/**
 * Displays rows from the worker and updates only those that change.
 *
 * For each update, VS Code forgets the descendants of the row and loads them again. Until then, it drops
 * their events, omits them from the selection, and passes undefined to their commands. Therefore, only one
 * update runs at a time, and is followed by a repair.
 */
export class RowTree implements vscode.TreeDataProvider<TreeNode>, Disposable {
  readonly #view: ViewName;
  readonly #worker: WorkerClient;
  readonly #commands: Commands;
  readonly #onFailure: (error: unknown) => void;
  readonly #changed = new vscode.EventEmitter<TreeNode | TreeNode[] | undefined>();
  /** The keys of the rows whose children are being loaded. */
  readonly #loadingKeys: string[] = [];
  #treeView: vscode.TreeView<TreeNode> | undefined;
  /** Whether an update or the work of {@link whileCurrent} is running. */
  #isLocked = false;
  /** Like {@link RowNode.isDropped}, for the top rows. */
  #isRootDropped = false;
  readonly #nodes = new Map<string, RowNode>();
  /** The keys of each row's children. '' is the root. */
  readonly #childKeys = new Map<string, readonly string[]>();
  /** Collapsed rows. VS Code keeps their children, but the worker no longer updates them. */
  readonly #collapsedKeys = new Set<string>();
  /** The rows that were expanded since the last update began. */
  readonly #justExpanded = new Set<RowNode>();
  readonly #store = new DisposableStore();
  readonly #rootLoaded = new vscode.EventEmitter<void>();
  /** The rows to update next. `undefined` stands for all rows. */
  readonly #outdatedNodes = new Set<TreeNode | undefined>();
  readonly #updates: Throttle = this.#store.add(
    new Throttle(pendingWork.trackTimers(systemClock), UPDATE_INTERVAL, () => {
      if (this.#tryLock()) this.#unlockAfter(this.#reload()).catch(this.#onFailure);
      else this.#updates.request();
    }),
  );
  readonly onDidChangeTreeData = this.#changed.event;
  /** Fires after {@link hasRows} or {@link topRows} may have changed. */
  readonly onDidLoadRoot = this.#rootLoaded.event;
  /** Loaded before the first node is created. */
  #code!: typeof RowCode;
  #rootRowCount = 0;
  #onlyProblems = false;
  #isLive = false;
  #access: Access = { readOnly: false, isProtected: false, denied: {} };
  #actions: readonly ActionNode[] = [];
  #summary: ActionNode | undefined;

  constructor(view: ViewName, worker: WorkerClient, commands: Commands, onFailure: (error: unknown) => void) {
    this.#view = view;
    this.#worker = worker;
    this.#commands = commands;
    this.#onFailure = onFailure;
    this.#store.add(this.#changed);
    this.#store.add(this.#rootLoaded);
    this.#store.add(
      worker.on(rowsChanged, (event) => {
        if (event.view === view) this.#applyChanges(event.changes);
      }),
    );
    this.#store.add(worker.onDidDie(() => this.reset()));
  }

  /** Creates the view that shows this tree. */
  createView(id: string): vscode.TreeView<TreeNode> {
    const view = this.#store.add(
      vscode.window.createTreeView<TreeNode>(id, {
        treeDataProvider: this,
        canSelectMany: true,
        showCollapseAll: this.#view !== 'forwards',
      }),
    );
    this.#treeView = view;
    this.#store.add(vscode.commands.registerCommand(this.#clickCommand, () => this.#showSelected(view)));
    this.#store.add(
      view.onDidCollapseElement(({ element }) => {
        if ('row' in element) this.collapsed(element);
      }),
    );
    this.#store.add(
      view.onDidExpandElement(({ element }) => {
        if ('row' in element) this.expanded(element);
      }),
    );
    this.#store.add(view.onDidChangeVisibility(() => this.#requestUpdate(...this.#outdatedNodes)));
    return view;
  }

  /** Asks the worker for the rows below `node`, or for the top rows. Failures go to `onFailure`. */
  async getChildren(node?: TreeNode): Promise<TreeNode[]> {
    if (!node) {
      this.#isRootDropped = false;
      return this.#loadChildren(undefined);
    }
    if ('action' in node) return [];
    // VS Code asks only for the children of expanded rows, but the user may just have collapsed this one.
    if (!node.isToggled) this.#collapsedKeys.delete(node.row.key);
    node.isDropped = false;
    const children = await this.#loadChildren(node);
    // The request has made the worker update the children again.
    if (this.#collapsedKeys.has(node.row.key)) this.#collapse(node);
    return children;
  }

  async #loadChildren(node: RowNode | undefined): Promise<TreeNode[]> {
    // Don't start the worker here: VS Code requests rows even for hidden views.
    if (!node && !this.#worker.running) {
      this.#setRootRowCount(0);
      return [];
    }
    const key = node?.row.key ?? '';
    // If VS Code asks twice, as it does to reveal a row, it discards the first answer and shows no children.
    if (this.#loadingKeys.includes(key)) this.#requestUpdate(node);
    this.#loadingKeys.push(key);
    try {
      this.#code ??= await pendingWork.track(import('./rowCode.ts'));
      const rows = await this.#worker.request(viewRequests.children, { view: this.#view, key });
      this.#setChildKeys(key, rows.map(rowId));
      const nodes = rows.map((row) => this.#nodeFor(row, node));
      if (!node) this.#setRootRowCount(rows.length);
      if (!node && rows.length === 0) return [...this.#actions];
      return node ? this.#arrange(nodes) : [...this.#createSummary(), ...this.#arrange(nodes)];
    } catch (error) {
      if (!node) this.#setRootRowCount(0);
      this.#onFailure(error);
      return node ? [] : [...this.#actions];
    } finally {
      this.#loadingKeys.splice(this.#loadingKeys.indexOf(key), 1);
    }
  }

  /** Runs `work` while VS Code has all rows and they are current. Holds back updates until it ends. */
  async whileCurrent<T>(work: () => T | PromiseLike<T>, signal?: AbortSignal): Promise<T> {
    // An event at the end of a load would be too early: VS Code hasn't received the rows by then.
    await poll(() => this.#tryLock(), { clock: pendingWork.trackTimers(systemClock), interval: 20, signal });
    const reloadAndWork = async (): Promise<T> => {
      await this.#reload();
      signal?.throwIfAborted();
      return work();
    };
    return abortable(this.#unlockAfter(reloadAndWork()), signal);
  }

  /** Like {@link whileCurrent}, for work that a command can do without. Skips it if the tree is stuck. */
  async unlessStuck<T>(work: () => T | PromiseLike<T>): Promise<T | undefined> {
    const timeout = new AbortController();
    const timer = systemClock.after(STUCK_AFTER_MS, () => timeout.abort(cancelled()));
    try {
      return await this.whileCurrent(work, timeout.signal);
    } catch (error) {
      if (error !== timeout.signal.reason) throw error;
      return undefined;
    } finally {
      timer.dispose();
    }
  }

  /** Takes the lock, unless it is taken or rows are being loaded. */
  #tryLock(): boolean {
    if (this.#isLocked || this.#loadingKeys.length > 0) return false;
    this.#isLocked = true;
    return true;
  }

  async #unlockAfter<T>(work: Promise<T>): Promise<T> {
    try {
      return await pendingWork.track(work);
    } finally {
      this.#isLocked = false;
    }
  }

  /** Updates the outdated rows. Skips a hidden view, for which VS Code wouldn't report the end. */
  async #reload(): Promise<void> {
    const view = this.#treeView;
    if (this.#outdatedNodes.size === 0 || view?.visible === false) return;
    const nodes = [...this.#outdatedNodes].filter((node) => node !== undefined);
    const isWholeTree = this.#outdatedNodes.has(undefined) || this.#losesHighlights(nodes);
    this.#outdatedNodes.clear();
    this.#justExpanded.clear();
    this.#isRootDropped = isWholeTree;
    this.#changed.fire(isWholeTree ? undefined : nodes);
    if (!view) return;
    await this.#whenReloaded(view);
    // The user may have selected more rows in the meantime.
    if (!isWholeTree && this.#losesHighlights(nodes)) await restoreHighlights();
    // If an update arrives together with a view's first rows, VS Code keeps these, but can't load their
    // children anymore.
    if (this.#isRootDropped) this.#requestUpdate(undefined);
    else await this.#repair(view);
  }

  /**
   * Returns whether redrawing these rows can hide a part of the selection. When VS Code redraws or removes a
   * selected row, the selected rows below it lose their highlight, but commands still get them
   * (`Trait.splice` in listWidget.ts). An update of the whole tree keeps all highlights.
   */
  #losesHighlights(nodes: readonly TreeNode[]): boolean {
    const selection = this.#treeView?.selection ?? [];
    const redrawn = new Set(nodes);
    const isRedrawn = (node: TreeNode | undefined): boolean =>
      node !== undefined && (redrawn.has(node) || ('row' in node && isRedrawn(node.parent)));
    return selection.length > 1 && selection.some(isRedrawn);
  }

  /** Returns whether a row is below a collapsed one. It then stays selected, but the user can't see that. */
  hides({ row, parent }: RowNode): boolean {
    if (!parent || this.#nodes.get(rowId(row))?.parent !== parent) return false;
    return this.#collapsedKeys.has(parent.row.key) || this.hides(parent);
  }

  /**
   * Resolves when VS Code has shown all updates. There is no event for that, but `reveal` waits for it before
   * it asks for the parent of its element. A marker gets no answer, so nothing is revealed.
   */
  #whenReloaded(view: vscode.TreeView<TreeNode | Marker>): Promise<void> {
    return new Promise((reach, reject) => void view.reveal({ reach }).then(reach, reject));
  }

  /** Restores the collapses and expansions that were lost during a reload. */
  async #repair(view: vscode.TreeView<TreeNode>): Promise<void> {
    const isOpen = (node: RowNode): boolean => view.visible && this.#isExpanded(node) && this.#isShown(node);
    for (const node of this.#nodes.values()) {
      if (!node.isDropped || node.isToggled || !isOpen(node)) continue;
      // VS Code hasn't asked for the children, so it has dropped the event of a collapse. If not, the update
      // makes it ask.
      this.#collapse(node);
      this.#requestUpdate(node);
    }
    // After a reload, VS Code silently collapses the rows that the user has expanded in the meantime.
    for (const node of [...this.#justExpanded]) {
      const exists = this.#nodes.get(rowId(node.row)) === node;
      if (!exists || !isOpen(node)) continue;
      // This fails if the filter has removed the row. Other repairs and commands must continue.
      await view.reveal(node, { select: false, expand: true }).then(undefined, this.#onFailure);
    }
  }

  #isExpanded({ row, isToggled }: RowNode): boolean {
    if (!row.expandable || this.#collapsedKeys.has(row.key)) return false;
    return isToggled === true || this.#childKeys.has(row.key) || startsExpanded(row);
  }

  #isShown({ parent }: RowNode): boolean {
    return !parent || (this.#isExpanded(parent) && this.#isShown(parent));
  }

  /** Returns the rows whose menu or buttons offer a command, except those below collapsed rows. */
  offering(command: CommandName): readonly RowNode[] {
    const offersCommand = ({ row }: RowNode) => this.#contextValue(row).split(/[ :]/).includes(command);
    return [...this.#nodes.values()].filter((node) => this.#isShown(node) && offersCommand(node));
  }

  #contextValue(row: Row): string {
    return computeContextValue(this.#commands, commandRow(row), this.#access, this.#code.rowCause(row));
  }

  #arrange(nodes: RowNode[]): RowNode[] {
    if (this.#onlyProblems) return [...this.#code.onlyProblems(nodes)];
    // A node that joins the cluster is briefly not ready. It takes its place by name anyway.
    const isSorted = nodes.some(({ row, isFirst }) => isFirst !== undefined && isNodeRow(row));
    for (const node of nodes) node.isFirst ??= !(isSorted && isNodeRow(node.row)) && this.#comesFirst(node);
    return nodes.sort((a, b) => Number(b.isFirst) - Number(a.isFirst));
  }

  /** Sorts the nodes by their current health. Call it only when the pointer is known to be elsewhere. */
  sortAgain(): void {
    // The rows of a hidden view aren't updated, and may recover before it is shown again.
    const isHidden = this.#treeView?.visible === false;
    const mayMove = (node: RowNode): boolean =>
      node.isFirst !== undefined && (node.isFirst !== this.#comesFirst(node) || (isHidden && node.isFirst));
    const nodes = [...this.#nodes.values()].filter(({ row }) => isNodeRow(row));
    const parents = new Set(nodes.filter(mayMove).map(({ parent }) => parent));
    for (const parent of parents) this.#forgetOrder(parent);
    this.#requestUpdate(...parents);
  }

  #forgetOrder(parent: RowNode | undefined): void {
    for (const key of this.#childKeys.get(parent?.row.key ?? '') ?? []) delete this.#nodes.get(key)?.isFirst;
  }

  #summaryAction(): Action | undefined {
    return summaryAction(this.topRows, { isFiltered: this.#onlyProblems, isLive: this.#isLive });
  }

  #createSummary(): readonly ActionNode[] {
    const action = this.#summaryAction();
    this.#summary = action && Object.assign(this.#summary ?? {}, { action });
    return this.#summary ? [this.#summary] : [];
  }

  #updateSummary(): void {
    const [summary, action] = [this.#summary, this.#summaryAction()];
    if (isSameJson(action, summary?.action)) return;
    if (summary && action) summary.action = action;
    this.#requestUpdate(action && summary);
  }

  #comesFirst({ row, parent }: RowNode): boolean {
    if (row.type !== 'problem') return this.#code.comesFirst(row);
    // In the Nodes view, the row about the unlisted nodes stays last.
    return this.#view === 'nodes' ? row.isPolled === true : !parent;
  }

  #childRows(parent: string): readonly Row[] | undefined {
    return this.#childKeys.get(parent)?.flatMap((key) => this.#nodes.get(key)?.row ?? []);
  }

  /** Returns how a row looks. VS Code has dropped the row's children when it asks for this. */
  getTreeItem(node: TreeNode): vscode.TreeItem {
    if ('action' in node) return actionItem(node.action);
    node.isDropped = true;
    node.isToggled = false;
    const text = this.#code.present(node.row);
    const item = new vscode.TreeItem(text.shortLabel, this.#collapsibleState(node.row));
    // VS Code quotes a duplicate ID in a notification.
    item.id = escapeLinks(rowId(node.row));
    item.description = text.description;
    const color = text.color ? new vscode.ThemeColor(text.color) : undefined;
    item.iconPath = new vscode.ThemeIcon(text.icon, color);
    item.contextValue = this.#contextValue(node.row);
    item.accessibilityInformation = { label: text.accessibilityLabel };
    item.tooltip = text.tooltip.join('\n');
    if (this.#hasDetails(node)) item.command = { command: this.#clickCommand, title: '' };
    return item;
  }

  #collapsibleState(row: Row): vscode.TreeItemCollapsibleState {
    const { Expanded, Collapsed, None } = vscode.TreeItemCollapsibleState;
    if (!row.expandable) return None;
    if (this.#collapsedKeys.has(row.key)) return Collapsed;
    return startsExpanded(row) ? Expanded : Collapsed;
  }

  #hasDetails(node: TreeNode | undefined): boolean {
    if (!node || !('row' in node)) return false;
    return Boolean(this.#commands.showDetails.rows?.(commandRow(node.row)));
  }

  /** Takes no arguments. VS Code forgets them during an update, and then answers a click with an error. */
  get #clickCommand(): string {
    return `_kubesets.${this.#view}.showSelected`;
  }

  async #showSelected(view: vscode.TreeView<TreeNode>): Promise<void> {
    let { selection } = view;
    // During an update, VS Code omits the clicked row.
    if (selection.length === 0) selection = await this.whileCurrent(() => view.selection);
    const [node] = selection;
    if (selection.length > 1 || !this.#hasDetails(node)) return;
    await vscode.commands.executeCommand('kubesets.showDetails', node, undefined, { preserveFocus: true });
  }

  getParent(node: TreeNode | Marker): RowNode | undefined | Promise<never> {
    if ('reach' in node) return new Promise(() => node.reach());
    return 'action' in node ? undefined : node.parent;
  }

  /** Hides the menu items of commands that the user isn't allowed to run. */
  setAccess({ readOnly = false, isProtected = false, denied = {} }: Access): void {
    const access = { readOnly, isProtected, denied };
    if (JSON.stringify(access) === JSON.stringify(this.#access)) return;
    this.#access = access;
    this.#requestUpdate(undefined);
  }

  /** Stops the updates below a row that the user has collapsed, and lets its children be sorted anew. */
  collapsed(node: RowNode): void {
    node.isToggled = true;
    this.#forgetOrder(node);
    this.#collapse(node);
    if (!this.#losesHighlights([node])) return;
    pendingWork.track(restoreHighlights()).catch(this.#onFailure);
    // This deselects the hidden rows, which would still limit the menu of the others.
    this.#requestUpdate(undefined);
  }

  #collapse({ row: { key } }: RowNode): void {
    this.#collapsedKeys.add(key);
    this.#worker.notify(rowCollapsed, { view: this.#view, key });
  }

  /** Reloads the children, which weren't updated while the row was collapsed. */
  expanded(node: RowNode): void {
    node.isToggled = true;
    this.#justExpanded.add(node);
    const wasCollapsed = this.#collapsedKeys.delete(node.row.key);
    // VS Code loads dropped children by itself.
    if (wasCollapsed && !node.isDropped) this.#requestUpdate(node);
  }

  /** Sets whether the rows are current. Otherwise, the first row says nothing about their health. */
  setLive(isLive: boolean): void {
    if (isLive === this.#isLive) return;
    this.#isLive = isLive;
    this.#updateSummary();
  }

  /** Shows actions while there are no rows. */
  setActions(actions: readonly Action[]): void {
    const shownActions = this.#actions.map(({ action }) => action);
    if (JSON.stringify(actions) === JSON.stringify(shownActions)) return;
    this.#actions = actions.map((action) => ({ action }));
    if (this.#rootRowCount === 0) this.#requestUpdate(undefined);
  }

  showOnlyProblems(only: boolean): void {
    if (only === this.#onlyProblems) return;
    this.#onlyProblems = only;
    this.#requestUpdate(undefined);
  }

  get topRows(): readonly Row[] {
    return this.#childRows('') ?? [];
  }

  get hasRows(): boolean {
    return this.#rootRowCount > 0;
  }

  /** Returns the node with this key, or undefined if its parent was never expanded. */
  find(key: string): RowNode | undefined {
    return this.#nodes.get(key);
  }

  isCollapsed(key: string): boolean {
    return this.#collapsedKeys.has(key);
  }

  /** Finds a loaded, expandable set by name. Right after a manifest is applied, the UID is unknown. */
  findSet({ context, kind, namespace, name }: Omit<SetRef, 'uid'>): RowNode | undefined {
    return [...this.#nodes.values()].find(({ row }) => {
      if (!isSetRow(row) || !row.expandable) return false;
      const { set } = row;
      return set.name === name && set.namespace === namespace && set.kind === kind && set.context === context;
    });
  }

  /** Returns the node for the last key in `path`. Loads its parents if necessary. */
  async load(path: readonly string[]): Promise<RowNode | undefined> {
    let node: RowNode | undefined;
    for (const key of path) {
      if (!this.#nodes.has(key)) {
        await this.#loadChildren(node);
        // VS Code may have older children, and the worker won't report the difference anymore.
        if (this.#nodes.has(key)) this.#requestUpdate(node);
      }
      node = this.#nodes.get(key);
      if (!node) return undefined;
    }
    return node;
  }

  /** Schedules an update of these rows and their descendants. `undefined` stands for all rows. */
  #requestUpdate(...nodes: readonly (TreeNode | undefined)[]): void {
    for (const node of nodes) this.#outdatedNodes.add(node);
    if (nodes.length > 0) this.#updates.request();
  }

  /** Loads the initial rows. Doesn't update a view that stays empty: that would delay the next update. */
  async loadFirst(): Promise<void> {
    try {
      const rows = await this.#worker.request(viewRequests.children, { view: this.#view, key: '' });
      if (rows.length > 0 || this.#rootRowCount > 0) this.#requestUpdate(undefined);
    } catch (error) {
      this.#onFailure(error);
    }
  }

  /** Forgets all rows, and loads them again. */
  reset(): void {
    this.#nodes.clear();
    this.#childKeys.clear();
    this.#collapsedKeys.clear();
    this.#requestUpdate(undefined);
  }

  #setChildKeys(key: string, keys: readonly string[]): void {
    const newKeys = new Set(keys);
    for (const oldKey of this.#childKeys.get(key) ?? []) {
      if (!newKeys.has(oldKey)) this.#forget(oldKey);
    }
    this.#childKeys.set(key, keys);
  }

  #forget(key: string): void {
    for (const child of this.#childKeys.get(key) ?? []) this.#forget(child);
    this.#childKeys.delete(key);
    this.#collapsedKeys.delete(key);
    this.#nodes.delete(key);
  }

  #setRootRowCount(count: number): void {
    this.#rootRowCount = count;
    this.#rootLoaded.fire();
  }

  #nodeFor(row: Row, parent: RowNode | undefined): RowNode {
    const existingNode = this.#nodes.get(rowId(row));
    if (existingNode && existingNode.parent === parent) {
      existingNode.row = row;
      return existingNode;
    }
    const node: RowNode = { row, parent };
    this.#nodes.set(rowId(row), node);
    return node;
  }

  /** Takes over the rows that the worker has pushed, and schedules their update. */
  #applyChanges(changes: readonly RowChange[]): void {
    if (changes.some((change) => change.key === '' && change.children)) {
      if (this.#rootRowCount > 0) this.#requestUpdate(undefined);
      else void this.loadFirst();
      return;
    }
    const hasExpandableRoot = () => this.topRows.some((row) => row.expandable);
    const hadExpandableRoot = hasExpandableRoot();
    const changedNodes: RowNode[] = [];
    for (const change of changes) {
      const node = this.#nodes.get(change.key);
      if (!node) continue;
      const hasNewRank =
        change.row && this.#code.problemRank(change.row) !== this.#code.problemRank(node.row);
      if (change.row) node.row = change.row;
      // The filter selects and sorts by rank, so the whole list around the row changes.
      const outdatedNode = this.#onlyProblems && hasNewRank ? node.parent : node;
      if (!outdatedNode) {
        this.#requestUpdate(undefined);
        return;
      }
      changedNodes.push(outdatedNode);
    }
    // VS Code indents rows if any of their siblings is expandable, but redraws only those that have changed.
    if (hasExpandableRoot() !== hadExpandableRoot) this.#requestUpdate(undefined);
    this.#requestUpdate(...changedNodes);
    if (changedNodes.every(({ parent }) => parent)) return;
    this.#updateSummary();
    this.#rootLoaded.fire();
  }

  dispose(): void {
    this.#store.dispose();
    this.#nodes.clear();
  }
}

/** Highlights all selected rows of the list that the user has just clicked. Its selection stays as it is. */
async function restoreHighlights(): Promise<void> {
  const toggle = () => vscode.commands.executeCommand('list.toggleSelection');
  await Promise.all([toggle(), toggle()]);
}

function isNodeRow({ type }: Row): boolean {
  return type === 'node' || type === 'nodeMember';
}

/** A long list of sets would push everything else out of view. */
function startsExpanded(row: Row): boolean {
  if (row.type === 'incident') return row.sets <= 8;
  return row.type === 'namespace' || row.type === 'forwardGroup';
}

function actionItem({ label, icon, color, command }: Action): vscode.TreeItem {
  const item = new vscode.TreeItem(label);
  // Without an ID, VS Code loses track of a row whose label changes.
  item.id = command;
  item.iconPath = new vscode.ThemeIcon(icon, color ? new vscode.ThemeColor(color) : undefined);
  item.command = { command, title: label };
  item.accessibilityInformation = { label, role: 'button' };
  return item;
}
