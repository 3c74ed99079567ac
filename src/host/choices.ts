import * as vscode from 'vscode';
import type { StartForward } from '../features/forward/protocol.ts';

/**
 * The user's choices for this workspace, such as the context, namespaces, scaffold answers and saved port forwards.
 * VS Code stores them outside the workspace folders, so a repository can't change them. The kubeconfig is never modified.
 */
export class Choices {
  readonly #memento: vscode.Memento;

  constructor(memento: vscode.Memento) {
    this.#memento = memento;
    if (this.forwards.size > 0) this.#offerForwards(true);
  }

  /** The selected context, or undefined to use the kubeconfig's current context. */
  get context(): string | undefined {
    return this.#memento.get<string>('context');
  }

  get namespaces(): readonly string[] | undefined {
    return this.#memento.get<string[]>('namespaces');
  }

  async setContext(context: string): Promise<void> {
    await this.#memento.update('context', context);
    await this.#memento.update('namespaces', undefined);
  }

  /** Returns the last answers for a system. All systems share the answer about the file layout. */
  scaffold(system: string): Readonly<Record<string, string>> {
    return {
      ...this.#memento.get<Record<string, string>>(`scaffold.${system}`),
      ...this.#memento.get<Record<string, string>>('scaffold.any'),
    };
  }

  /** Saves the answers for a system. Passwords are generated, so they are never among the saved answers. */
  async rememberScaffold(system: string, answers: Readonly<Record<string, string>>): Promise<void> {
    const { layout } = answers;
    await this.#memento.update(`scaffold.${system}`, answers);
    if (layout !== undefined) await this.#memento.update('scaffold.any', { layout });
  }

  get forwards(): ReadonlyMap<string, StartForward> {
    return new Map(this.#memento.get<[string, StartForward][]>('forwards'));
  }

  async setForwards(forwards: ReadonlyMap<string, StartForward>): Promise<void> {
    await this.#memento.update('forwards', [...forwards]);
    this.#offerForwards(forwards.size > 0);
  }

  #offerForwards(canRestore: boolean): void {
    void vscode.commands.executeCommand('setContext', 'kubesets.hasSavedForwards', canRestore);
  }

  async setNamespaces(namespaces: readonly string[] | undefined): Promise<void> {
    await this.#memento.update('namespaces', namespaces);
  }
}
