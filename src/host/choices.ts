import * as vscode from 'vscode';
import type { NamespacesByContext } from '../state/protocol.ts';
import type { Stored } from './storedState.ts';

/** How a chart is rendered. */
interface ChartChoice<File = vscode.Uri> {
  /** The files that override the chart's `values.yaml`. Later ones take precedence. */
  readonly values: readonly File[];
  readonly release?: { readonly name: string; readonly namespace: string } | 'none' | undefined;
}

type RemoteChartChoice = Readonly<Record<'repository' | 'name' | 'version', string>>;

export interface StoredChoices {
  readonly context: string;
  readonly namespaces: readonly string[];
  readonly namespacesByContext: NamespacesByContext;
  readonly [context: `overlays.${string}`]: readonly string[];
  readonly [system: `scaffold.${string}`]: Readonly<Record<string, string>>;
  readonly lastScaffold: string;
  readonly backupPlace: string;
  readonly charts: Readonly<Record<string, ChartChoice<string>>>;
  readonly [file: `remoteChart.${string}`]: RemoteChartChoice;
}

/**
 * The user's choices for this workspace, such as the context, namespaces and scaffold answers.
 * VS Code stores them outside the workspace folders, so a repository can't change them. The kubeconfig is
 * never modified.
 */
export class Choices {
  readonly #memento: Stored<StoredChoices>;

  constructor(memento: Stored<StoredChoices>) {
    this.#memento = memento;
  }

  /** The selected context, or undefined to use the kubeconfig's current context. */
  get context(): string | undefined {
    return this.#memento.get('context');
  }

  /**
   * The namespaces that an earlier version has saved without their context. They apply to the window's
   * context until the user selects another context or other namespaces.
   */
  get namespaces(): readonly string[] | undefined {
    return this.#memento.get('namespaces');
  }

  get namespacesByContext(): NamespacesByContext {
    return this.#memento.get('namespacesByContext') ?? [];
  }

  /** `previous` is the context that the window has used until now, if any. */
  async setContext(context: string, previous: string | undefined): Promise<void> {
    if (this.namespaces) await this.setNamespaces(previous ?? context, this.namespaces);
    await this.#memento.update('context', context);
  }

  /** An empty list selects all namespaces. */
  async setNamespaces(context: string, namespaces: readonly string[]): Promise<void> {
    const others = this.namespacesByContext.filter(([name]) => name !== context);
    const all = namespaces.length > 0 ? [...others, [context, namespaces] as const] : others;
    await this.#memento.update('namespacesByContext', all);
    await this.#memento.update('namespaces', undefined);
  }

  /** Returns the IDs of the deployments that were chosen in a context, or in none, the latest first. */
  overlaysIn(context = ''): readonly string[] {
    return this.#memento.get(`overlays.${context}`) ?? [];
  }

  async preferOverlay(context: string | undefined, id: string): Promise<void> {
    await this.#memento.update(`overlays.${context ?? ''}`, [...new Set([id, ...this.overlaysIn(context)])]);
  }

  /** Returns the last answers for a system. */
  scaffold(system: string): Readonly<Record<string, string>> {
    return this.#memento.get(`scaffold.${system}`) ?? {};
  }

  /** Saves the answers for a system. Passwords are generated, so they are never among the saved answers. */
  async rememberScaffold(system: string, answers: Readonly<Record<string, string>>): Promise<void> {
    await this.#memento.update(`scaffold.${system}`, answers);
  }

  /** The file that was scaffolded last. */
  get lastScaffold(): vscode.Uri | undefined {
    const uri = this.#memento.get('lastScaffold');
    return uri === undefined ? undefined : vscode.Uri.parse(uri);
  }

  async setLastScaffold(uri: vscode.Uri): Promise<void> {
    await this.#memento.update('lastScaffold', uri.toString());
  }

  /** The folder that has the backup which was last taken or restored. */
  get backupPlace(): vscode.Uri | undefined {
    const uri = this.#memento.get('backupPlace');
    return uri === undefined ? undefined : vscode.Uri.parse(uri);
  }

  async setBackupPlace(uri: vscode.Uri): Promise<void> {
    await this.#memento.update('backupPlace', uri.toString());
  }

  get #charts(): Readonly<Record<string, ChartChoice<string>>> {
    return this.#memento.get('charts') ?? {};
  }

  chart(folder: vscode.Uri): ChartChoice {
    const choice = this.#charts[folder.toString()];
    return { ...choice, values: choice?.values.map((uri) => vscode.Uri.parse(uri)) ?? [] };
  }

  /** Returns the folders of the charts for which a values file is chosen. */
  chartsWith(file: vscode.Uri): readonly vscode.Uri[] {
    return Object.entries(this.#charts)
      .filter(([, { values }]) => values.includes(file.toString()))
      .map(([folder]) => vscode.Uri.parse(folder));
  }

  async setChart(folder: vscode.Uri, choice: ChartChoice): Promise<void> {
    const saved = { ...choice, values: choice.values.map(String) };
    await this.#memento.update('charts', { ...this.#charts, [folder.toString()]: saved });
  }

  /** Returns the chart that the user has selected for a values file, unless it is in the workspace. */
  remoteChart(file: vscode.Uri): RemoteChartChoice | undefined {
    return this.#memento.get(`remoteChart.${file.toString()}`);
  }

  /**
   * Returns the paths of the selected values files, each with the path of their chart or with their remote
   * chart.
   */
  get selectedValues(): readonly {
    readonly chart: string | RemoteChartChoice;
    readonly values: readonly string[];
  }[] {
    const pathOf = (uri: string): string => vscode.Uri.parse(uri).fsPath;
    const local = Object.entries(this.#charts).map(([folder, { values }]) => ({
      chart: pathOf(folder),
      values: values.map(pathOf),
    }));
    const remote = this.#memento.keys().flatMap((key) => {
      const file = /^remoteChart\.(.*)/.exec(key)?.[1];
      const chart = file && this.#memento.get(`remoteChart.${file}`);
      return chart ? { chart, values: [pathOf(file)] } : [];
    });
    return [...local, ...remote];
  }

  async setRemoteChart(file: vscode.Uri, chart: RemoteChartChoice | undefined): Promise<void> {
    await this.#memento.update(`remoteChart.${file.toString()}`, chart);
  }
}
