import * as vscode from 'vscode';
import type { ToolDeps, ToolInput } from './tools.ui.ts';

const names = ['list_problems', 'explain_workload', 'preview_operation', 'lint_manifest'] as const;

/** Registers the tools for language models, if the editor has this API. Their code loads on first use. */
export function registerTools(deps: ToolDeps): vscode.Disposable {
  const lm = vscode.lm as Partial<typeof vscode.lm> | undefined;
  const tools = names.flatMap(
    (name) =>
      lm?.registerTool?.<ToolInput>(`kubesets_${name}`, {
        invoke: async ({ input }, token) => (await import('./tools.ui.ts')).invoke(deps, name, input, token),
      }) ?? [],
  );
  return vscode.Disposable.from(...tools);
}
