import type { ToolInput } from '../../src/features/tools/tools.ui.ts';
import type { WorkerClient } from '../../src/host/workerClient.ts';
import { CancellationTokenSource } from './fakeVscode.ts';

const { invoke } = await import('../../src/features/tools/tools.ui.ts');

/** Calls a tool that needs a cluster as VS Code would, and returns the text for the model. */
export async function callTool(
  worker: WorkerClient,
  tool: 'list_problems' | 'explain_workload' | 'preview_operation',
  input: ToolInput = {},
): Promise<string> {
  const lint = () => Promise.resolve(undefined);
  const { content } = await invoke({ worker, lint }, tool, input, new CancellationTokenSource().token);
  return content.map((part) => (part as { value: string }).value).join('');
}
