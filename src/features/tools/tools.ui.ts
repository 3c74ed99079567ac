import * as vscode from 'vscode';
import { redacted, UserError } from '../../base/errors.ts';
import { decodeText } from '../../base/text.ts';
import { requireTrust } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { Finding } from '../../manifests/lint/rule.ts';
import { type Answer, answerText, type Limits } from './answer.ts';
import { findingsAnswer } from './findings.ts';
import { toolRequests } from './protocol.ts';

type ToolName = 'list_problems' | 'explain_workload' | 'preview_operation' | 'lint_manifest';

export interface ToolDeps {
  readonly worker: WorkerClient;
  /** Returns undefined if the text can't be checked. */
  lint(uri: vscode.Uri, text: string): Promise<readonly Finding[] | undefined>;
}

/** The fields of all tools. VS Code doesn't enforce the schemas in package.json. */
export type ToolInput = Partial<Record<'namespace' | 'name' | 'kind' | 'operation' | 'path', string>> & {
  readonly replicas?: number;
};

const limits: Readonly<Record<ToolName, Limits>> = {
  list_problems: { item: 600, total: 6000 },
  // Only for errors. The diagnosis has its own limit.
  explain_workload: { item: 600, total: 1500 },
  preview_operation: { item: 500, total: 1500 },
  lint_manifest: { item: 500, total: 6000 },
};

/** Runs a tool. Errors are marked as untrusted, too, because they can quote the server. */
export async function invoke(
  deps: ToolDeps,
  tool: ToolName,
  input: ToolInput,
  token: vscode.CancellationToken,
): Promise<vscode.LanguageModelToolResult> {
  requireTrust();
  try {
    const result = await answer(deps, tool, input, token);
    const text = typeof result === 'string' ? result : answerText(result, limits[tool]);
    return new vscode.LanguageModelToolResult([new vscode.LanguageModelTextPart(text)]);
  } catch (error) {
    if (token.isCancellationRequested) throw new vscode.CancellationError();
    if (!(error instanceof UserError)) throw error;
    const { code, message, remedy } = redacted(error);
    const failure = { overview: { error: code }, items: [{ message, remedy }] };
    throw new Error(answerText(failure, limits[tool]));
  }
}

function answer(deps: ToolDeps, tool: ToolName, input: ToolInput, token: vscode.CancellationToken) {
  const { name = '', kind = '', operation: verb = '', path = '' } = input;
  const namespace = input.namespace || undefined;
  switch (tool) {
    case 'list_problems':
      return deps.worker.request(toolRequests.problems, { namespace }, token);
    case 'explain_workload':
      return deps.worker.request(toolRequests.explain, { namespace, name }, token);
    case 'preview_operation': {
      const replicas = input.replicas?.toString();
      return deps.worker.request(toolRequests.preview, { namespace, verb, kind, name, replicas }, token);
    }
    case 'lint_manifest':
      return lintFile(deps, path);
  }
}

/** Doesn't open the document, because the editor would then look up the names of Secrets in the cluster. */
async function lintFile(deps: ToolDeps, path: string): Promise<Answer> {
  const { workspace } = vscode;
  // Joining removes `..` segments.
  const file = vscode.Uri.joinPath(vscode.Uri.file(path), '.');
  const uri = workspace.workspaceFolders
    ?.map((folder) => folder.uri.with({ path: file.path }))
    .find((candidate) => workspace.getWorkspaceFolder(candidate));
  if (!uri || !/\.ya?ml$/i.test(uri.path)) {
    const message = vscode.l10n.t('{0} must be the absolute path of a YAML file in the workspace.', path);
    throw new UserError({ code: 'invalid', message });
  }
  const open = workspace.textDocuments.find((document) => document.uri.toString() === uri.toString());
  const text = open?.isDirty ? open.getText() : decodeText(await workspace.fs.readFile(uri));
  const findings = await deps.lint(uri, text);
  if (!findings) {
    const message = vscode.l10n.t(
      "{0} wasn't checked: it is a template, too large or not a Kubernetes manifest, or the linter is off.",
      path,
    );
    throw new UserError({ code: 'invalid', message });
  }
  return findingsAnswer(findings, text);
}
