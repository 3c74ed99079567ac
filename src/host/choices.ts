import * as vscode from 'vscode';
import type { NamespacesByContext } from '../state/protocol.ts';

/** How a chart is rendered. */
interface ChartChoice<File = vscode.Uri> {
  /** The files that override the chart's `values.yaml`. Later ones take precedence. */
  readonly values: readonly File[];
  readonly release?: { readonly name: string; readonly namespace: string } | 'none' | undefined;
}

type RemoteChartChoice = Readonly<Record<'repository' | 'name' | 'version', string>>;

/**
 * The user's choices for this workspace, such as the context, namespaces and scaffold answers.
 * VS Code stores them outside the workspace folders, so a repository can't change them. The kubeconfig is
 * never modified.
 */
export class Choices {
  readonly #memento: vscode.Memento;

  constructor(memento: vscode.Memento) {
    this.#memento = memento;
  }

  /** The selected context, or undefined to use the kubeconfig's current context. */
  get context(): string | undefined {
    return this.#memento.get<string>('context');
  }

  /**
   * The namespaces that an earlier version has saved without their context. They apply to the window's
   * context until the user selects another context or other namespaces.
   */
  get namespaces(): readonly string[] | undefined {
    return this.#memento.get<string[]>('namespaces');
  }

  get namespacesByContext(): NamespacesByContext {
    return this.#memento.get<NamespacesByContext>('namespacesByContext') ?? [];
  }

  /** `previous` is the context that the window has used until now, if any. */
  async setContext(context: string, previous: string | undefined): Promise<void> {
    if (this.namespaces) await this.setNamespaces(previous ?? context, this.namespaces);
    const { overlays } = this;
    await this.#memento.update('context', context);
    if (context === previous) await this.#memento.update(this.#overlaysKey, overlays.map(String));
  }

  /** An empty list selects all namespaces. */
  async setNamespaces(context: string, namespaces: readonly string[]): Promise<void> {
    const others = this.namespacesByContext.filter(([name]) => name !== context);
    const all = namespaces.length > 0 ? [...others, [context, namespaces]] : others;
    await this.#memento.update('namespacesByContext', all);
    await this.#memento.update('namespaces', undefined);
  }

  /** The folders of the overlays that the user has chosen in the selected context, the latest first. */
  get overlays(): readonly vscode.Uri[] {
    return this.#memento.get<string[]>(this.#overlaysKey)?.map((uri) => vscode.Uri.parse(uri)) ?? [];
  }

  async preferOverlay(folder: vscode.Uri): Promise<void> {
    await this.#memento.update(this.#overlaysKey, [...new Set([folder, ...this.overlays].map(String))]);
  }

  get #overlaysKey(): string {
    return `overlays.${this.context ?? ''}`;
  }

  /** Returns the last answers for a system. */
  scaffold(system: string): Readonly<Record<string, string>> {
    return this.#memento.get<Record<string, string>>(`scaffold.${system}`) ?? {};
  }

  /** Saves the answers for a system. Passwords are generated, so they are never among the saved answers. */
  async rememberScaffold(system: string, answers: Readonly<Record<string, string>>): Promise<void> {
    await this.#memento.update(`scaffold.${system}`, answers);
  }

  /** The file that was scaffolded last. */
  get lastScaffold(): vscode.Uri | undefined {
    const uri = this.#memento.get<string>('lastScaffold');
    return uri === undefined ? undefined : vscode.Uri.parse(uri);
  }

  async setLastScaffold(uri: vscode.Uri): Promise<void> {
    await this.#memento.update('lastScaffold', uri.toString());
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
      const chart = file && this.#memento.get<RemoteChartChoice>(key);
      return chart ? { chart, values: [pathOf(file)] } : [];
    });
    return [...local, ...remote];
  }

  async setRemoteChart(file: vscode.Uri, chart: RemoteChartChoice | undefined): Promise<void> {
    await this.#memento.update(`remoteChart.${file.toString()}`, chart);
  }
}
