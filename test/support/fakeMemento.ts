import type { Memento } from 'vscode';

/** VS Code's global or workspace state, which keeps its values as JSON. */
export class FakeMemento implements Memento {
  values: Record<string, unknown>;

  constructor(values: Record<string, unknown> = {}) {
    this.values = structuredClone(values);
  }

  keys(): readonly string[] {
    return Object.keys(this.values);
  }

  get<T>(key: string, fallback?: T): T {
    return (key in this.values ? this.values[key] : fallback) as T;
  }

  update(key: string, value: unknown): Promise<void> {
    this.values = JSON.parse(JSON.stringify({ ...this.values, [key]: value })) as Record<string, unknown>;
    return Promise.resolve();
  }
}
