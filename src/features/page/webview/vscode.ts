import type { PageRequest } from '../page.ts';

/** The choices that only the webview needs. VS Code keeps them while the editor is hidden. */
interface SavedState {
  readonly isTable?: boolean;
  /** The length of the timeline's axis in ms, or 0 to fit the latest changes. */
  readonly range?: number;
}

declare function acquireVsCodeApi(): {
  postMessage(request: PageRequest): void;
  getState(): SavedState | undefined;
  setState(state: SavedState): void;
};

const vscode = acquireVsCodeApi();

export function send(request: PageRequest): void {
  vscode.postMessage(request);
}

export function saved(): SavedState {
  return vscode.getState() ?? {};
}

export function save(change: SavedState): void {
  vscode.setState({ ...saved(), ...change });
}
