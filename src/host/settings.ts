import * as vscode from 'vscode';
import type { Disposable } from '../base/disposable.ts';
import { Emitter, type Event } from '../base/emitter.ts';

/** The settings that affect clusters. Only user settings count, so that no workspace can choose a server or weaken protection. */
export interface ClusterSettings {
  readonly kubeconfig: readonly string[];
  readonly protectedContexts: readonly string[];
  readonly readOnlyContexts: readonly string[];
  readonly forwardAddress: string;
  readonly readSecrets: boolean;
  readonly requirePassword: boolean;
  readonly clusterDomain: string;
  readonly debugImage: string;
}

/** Returns whether this window gets its machine settings from the repository's `devcontainer.json`, so that they can't be trusted. */
export function ignoresMachineSettings(): boolean {
  return ['dev-container', 'codespaces'].includes(vscode.env.remoteName ?? '');
}

export class Settings implements Disposable {
  readonly #changed = new Emitter<void>();
  readonly #subscription: vscode.Disposable;
  readonly onDidChange: Event<void> = this.#changed.event;

  constructor() {
    this.#subscription = vscode.workspace.onDidChangeConfiguration((e) => {
      if (e.affectsConfiguration('kubesets')) this.#changed.fire();
    });
  }

  get cluster(): ClusterSettings {
    return {
      kubeconfig: ofMachine<string[]>('kubeconfig', []),
      protectedContexts: ofUser<string[]>('protectedContexts', []),
      readOnlyContexts: ofUser<string[]>('readOnlyContexts', []),
      forwardAddress: ofMachine('portForward.address', '127.0.0.1'),
      readSecrets: ofUser('readSecrets', true),
      requirePassword: ofUser('connectByName.requirePassword', true),
      clusterDomain: ofUser('clusterDomain', 'cluster.local'),
      debugImage: ofUser('debugImage', '').trim() || 'docker.io/library/busybox:1.37',
    };
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#changed.dispose();
  }
}

/** Returns a setting with scope `application`. Reads only the user's value, so that a workspace can't override it. */
function ofUser<T>(key: string, fallback: T): T {
  return vscode.workspace.getConfiguration('kubesets').inspect<T>(key)?.globalValue ?? fallback;
}

/** Returns a setting with scope `machine`, which can differ between local and remote machines. */
function ofMachine<T>(key: string, fallback: T): T {
  return ignoresMachineSettings() ? fallback : ofUser(key, fallback);
}
