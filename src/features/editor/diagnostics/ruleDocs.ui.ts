import * as vscode from 'vscode';
import type { Disposable } from '../../../base/disposable.ts';
import { ruleScheme } from '../../../host/contributions.ts';
import { documentUri } from '../../../host/documentUri.ts';

export function ruleUri(code: string): vscode.Uri {
  return documentUri(ruleScheme, `/${code}.md`);
}

/** Serves each rule's section of the pages in `folder` as a read-only document. */
export function registerRuleDocs(folder: vscode.Uri): Disposable {
  const { fs } = vscode.workspace;
  return vscode.workspace.registerTextDocumentContentProvider(ruleScheme, {
    async provideTextDocumentContent({ path }) {
      const code = path.slice(1).replace(/\.md$/, '');
      for (const [name] of await fs.readDirectory(folder)) {
        const page = new TextDecoder().decode(await fs.readFile(vscode.Uri.joinPath(folder, name)));
        const section = page.split(/^(?=## )/m).find((part) => part.startsWith(`## ${code}\n`));
        if (section !== undefined) return `${section.slice(1).trimEnd()}\n\n${howToIgnore(code)}\n`;
      }
      return undefined;
    },
  });
}

function howToIgnore(code: string): string {
  return vscode.l10n.t(
    "To ignore this rule, add {0} to the line, or to the top of the document. The quick fixes do this for you. To change the rule's severity, use the setting {1}.",
    `\`# kubesets-ignore: ${code}\``,
    '`kubesets.lint.severity`',
  );
}
