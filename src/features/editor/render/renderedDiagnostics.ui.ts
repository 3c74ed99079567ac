import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import { withoutLinks } from '../../../base/visible.ts';
import type { CommandId, ManifestSelection } from '../../../host/contributions.ts';
import { mergedOverlays } from '../../../manifests/lint/sources.ts';
import { isSetKind } from '../../../state/objects/refs.ts';
import { outputUri } from '../../../targets/outputUri.ui.ts';
import { toDiagnostic } from '../diagnostics/diagnostics.ui.ts';
import type { PositionRange, ReportedFinding } from './protocol.ts';
import type { Rendering } from './rendering.ui.ts';

/** The maximum number of findings in a selection whose fixes are computed. */
const MAX_FIXED = 10;

interface Shown extends ReportedFinding {
  readonly rendering: Rendering;
}

/** Shows the findings of outputs in their sources, and asks the worker for their quick fixes. */
export class RenderedDiagnostics extends DisposableStore {
  readonly #collection = this.add(vscode.languages.createDiagnosticCollection('kubesets-rendered'));
  /** By the path of the source. */
  readonly #shown = new Map<string, readonly Shown[]>();

  constructor() {
    super();
    const provider = { provideCodeActions: this.#codeActions.bind(this) };
    const kinds = { providedCodeActionKinds: [vscode.CodeActionKind.QuickFix] };
    this.add(vscode.languages.registerCodeActionsProvider({ scheme: 'file' }, provider, kinds));
  }

  async #codeActions(document: vscode.TextDocument, range: vscode.Range): Promise<vscode.CodeAction[]> {
    const findings = this.findingsIn(document.uri).filter((found) =>
      toRange(found.range).intersection(range),
    );
    const fixes = findings.slice(0, MAX_FIXED).map((finding) => quickFixes(finding, document));
    return (await Promise.all(fixes)).flat();
  }

  findingsIn({ fsPath }: vscode.Uri): readonly Shown[] {
    return this.#shown.get(fsPath) ?? [];
  }

  show(renderings: readonly Rendering[]): void {
    const all = renderings.flatMap((rendering) =>
      rendering.report.findings.map((finding) => ({ ...finding, rendering })),
    );
    this.#shown.clear();
    this.#collection.clear();
    for (const [source, findings] of Map.groupBy(all, ({ uri }) => uri)) {
      const uri = vscode.Uri.parse(source);
      const shown = mergedOverlays(source, findings);
      this.#shown.set(uri.fsPath, shown);
      this.#collection.set(uri, shown.map(createDiagnostic));
    }
  }
}

function toRange({ start, end }: PositionRange): vscode.Range {
  return new vscode.Range(start.line, start.character, end.line, end.character);
}

function createDiagnostic(finding: Shown): vscode.Diagnostic {
  const { via, rendered, rendering } = finding;
  const related: vscode.DiagnosticRelatedInformation[] = [];
  const add = (uri: vscode.Uri, range: PositionRange, message: string): void =>
    void related.push(
      new vscode.DiagnosticRelatedInformation(new vscode.Location(uri, toRange(range)), message.trim()),
    );
  if (via) {
    const role = via.uri.includes('/templates/') ? vscode.l10n.t('Used here') : vscode.l10n.t('Changes this');
    add(vscode.Uri.parse(via.uri), via.range, role);
  }
  if (rendered) {
    const { kind, name, range } = rendered;
    add(outputUri(rendering.input), range, vscode.l10n.t('Rendered {0} {1}', kind, name));
  }
  const diagnostic = toDiagnostic(toRange(finding.range), finding);
  diagnostic.relatedInformation = related;
  return diagnostic;
}

async function quickFixes(
  finding: Shown,
  document: vscode.TextDocument,
): Promise<readonly vscode.CodeAction[]> {
  const quickFix = (title: string, effect: Pick<vscode.CodeAction, 'edit' | 'command'>): vscode.CodeAction =>
    Object.assign(new vscode.CodeAction(withoutLinks(title), vscode.CodeActionKind.QuickFix), effect, {
      diagnostics: [createDiagnostic(finding)],
    });
  const replacements = await finding.rendering.fixes(finding, document.getText());
  const edits = replacements.map(({ title, text }) => {
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, toRange(finding.range), text);
    return quickFix(title, { edit });
  });
  // After an edit, the finding is outdated until the file is saved.
  const command = document.isDirty ? undefined : remedyCommand(finding);
  return command ? [...edits, quickFix(command.title, { command })] : edits;
}

function remedyCommand({
  remedy,
  rendered,
  rendering,
}: Shown): (vscode.Command & { command: CommandId }) | undefined {
  if (!remedy || !rendered || !isSetKind(rendered.kind)) return undefined;
  const { kind, name, namespace = rendering.release?.namespace } = rendered;
  const selection: ManifestSelection = { manifest: { kind, namespace, name }, ...remedy };
  if (!remedy.growth)
    return {
      title: vscode.l10n.t('Delete {0} Without Pods…', name),
      command: 'kubesets.delete',
      arguments: [selection],
    };
  const title = vscode.l10n.t('Grow Volumes of {0} to {1}…', name, remedy.growth.size);
  return { title, command: 'kubesets.growVolumes', arguments: [selection] };
}
