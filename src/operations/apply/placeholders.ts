import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { placeholdersIn, sopsKey } from '../../manifests/schema/unknownValues.ts';
import type { Manifest } from '../../manifests/yaml/parse.ts';

/** What a command reads from its objects. Deleting needs only their kinds, namespaces and names. */
export type Needs = 'values' | 'names';

const nameFields = new Set(['apiVersion', 'kind', 'metadata', 'metadata.name', 'metadata.namespace']);

/**
 * Rejects a manifest that another tool has to complete. The API server would store many placeholders as they are.
 * @throws UserError that names the field, but not its value, which may contain a secret
 */
export function assertNoPlaceholders({ documents }: Manifest, needs: Needs): void {
  for (const object of documents.flatMap(({ objects }) => objects)) {
    const unknown = placeholdersIn(object).find(
      ({ mayBeText, field }) => !mayBeText && (needs === 'values' || nameFields.has(field)),
    );
    if (!unknown) continue;
    if (sopsKey(object) || unknown.text.startsWith('ENC[')) {
      throw new UserError({
        code: 'invalid',
        message: l10n.t('The manifest is encrypted with SOPS.'),
        remedy: l10n.t('Decrypt it first with "sops --decrypt", or let your GitOps tool apply it.'),
      });
    }
    throw new UserError({
      code: 'invalid',
      message: l10n.t(
        '{0} "{1}" has a placeholder in {2}.',
        object.kind,
        object.name ?? '',
        unknown.path || unknown.text,
      ),
      remedy: l10n.t('Replace it first, for example with envsubst. To use the text literally, use kubectl.'),
    });
  }
}
