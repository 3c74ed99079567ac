import * as l10n from '@vscode/l10n';
import { type Placeholder, placeholdersIn, sopsKey } from '../../manifests/schema/unknownValues.ts';
import { scalarsIn } from '../../manifests/yaml/nodes.ts';
import type { KubeObject, Manifest } from '../../manifests/yaml/parse.ts';
import { invalidError } from '../../plans/model/errors.ts';
import type { Needs } from '../../targets/target.ui.ts';

const nameFields = new Set(['apiVersion', 'kind', 'metadata', 'metadata.name', 'metadata.namespace']);

/**
 * Rejects a manifest that another tool has to complete. The API server would store many placeholders as they
 * are.
 * @throws UserError that names the field, but not its value, which may contain a secret
 */
export function assertNoPlaceholders({ documents }: Manifest, needs: Needs): void {
  for (const object of documents.flatMap(({ objects }) => objects)) {
    const unknown = placeholdersIn(object).find(
      (placeholder) =>
        (!placeholder.mayBeText || hasUndefinedVariable(placeholder, object)) &&
        (needs === 'values' || nameFields.has(placeholder.field)),
    );
    if (!unknown) continue;
    if (sopsKey(object) || unknown.text.startsWith('ENC[')) {
      throw invalidError(
        l10n.t('The manifest is encrypted with SOPS.'),
        l10n.t('Decrypt it first with "sops --decrypt", or let your GitOps tool apply it.'),
      );
    }
    throw invalidError(
      l10n.t(
        '{0} "{1}" has a placeholder in {2}.',
        object.kind,
        object.name ?? '',
        unknown.path || unknown.text,
      ),
      l10n.t('Replace it first, for example with envsubst. To use the text literally, use kubectl.'),
    );
  }
}

/** Returns whether a value, other than a script or configuration file, has an undefined `${NAME}`. */
function hasUndefinedVariable({ text, field }: Placeholder, { node }: KubeObject): boolean {
  const isScriptOrConfig = /\s/.test(text) || /^data\.|\.annotations\.|\.(?:command|args)$/.test(field);
  if (isScriptOrConfig) return false;
  // Matches `${NAME}` and `${NAME:-default}`, but not the escaped `$${NAME}`.
  const names = [...text.matchAll(/(?<!\$)\$\{([A-Z][A-Z\d_]*)[:}]/g)].map(([, name = '']) => name);
  return names.some((name) => {
    if (['HOSTNAME', 'HOME', 'PATH'].includes(name)) return false;
    const refersToItself = field.endsWith(`.${name}`);
    return refersToItself || !scalarsIn(node).some((other) => other.text === name);
  });
}
