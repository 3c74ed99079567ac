import * as l10n from '@vscode/l10n';
import { decodeText } from '../../base/text.ts';
import { base64Stop, decodeBase64 } from '../../manifests/schema/formats/base64.ts';
import { mapAt, pathOf, walk, type YamlNode } from '../../manifests/yaml/nodes.ts';
import type { KubeObject } from '../../manifests/yaml/parse.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { allowsSubstitution } from '../../render/gitops/substitution.ts';
import type { Source } from '../../targets/target.ui.ts';

/**
 * Rejects objects that Flux would change after its build.
 * @throws UserError that names the variable or the field, but no value, which may be a secret
 */
export function assertUnchangedByFlux(objects: readonly KubeObject[], steps: Source['fluxSteps'] = []): void {
  for (const object of objects) {
    const { kind, name = '' } = object;
    const variable = steps.includes('postBuild') ? firstVariable(object) : undefined;
    if (variable) {
      throw invalidError(
        l10n.t('Flux replaces {0} in {1} "{2}", at {3}.', variable.text, kind, name, variable.path),
        l10n.t('Commit your change, and let Flux deploy it. To preview it, run "flux diff kustomization".'),
      );
    }
    if (steps.includes('decryption') && isEncrypted(object)) {
      throw invalidError(
        l10n.t('Flux decrypts {0} "{1}", which is encrypted with SOPS.', kind, name),
        l10n.t('Commit your change, and let Flux deploy it.'),
      );
    }
  }
}

/** Flux substitutes in the whole YAML text, also in keys and scripts, and turns `$$` into `$`. */
function firstVariable(object: KubeObject): { readonly text: string; readonly path: string } | undefined {
  if (!allowsSubstitution(object)) return undefined;
  for (const node of walk(object.node)) {
    const [found, name] = /\$\$|\$\{#?(\w*)/.exec(textsOf(node).join(' ')) ?? [];
    if (found) return { text: name === undefined ? '"$$"' : `\${${name}}`, path: pathOf(node) };
  }
  return undefined;
}

function textsOf(node: YamlNode): readonly string[] {
  return node.type === 'scalar' ? [node.text] : (mapAt(node)?.entries.map(({ key }) => key) ?? []);
}

/** A generator encodes an encrypted file, which Flux decrypts before the build or after it. */
function isEncrypted({ kind, node }: KubeObject): boolean {
  const encoded = kind === 'Secret' ? (mapAt(node, 'data')?.entries ?? []) : [];
  const decoded = encoded
    .flatMap(({ value }) => textsOf(value))
    .filter((text) => base64Stop(text) === undefined)
    .map((text) => decodeText(decodeBase64(text)));
  return [...walk(node).flatMap(textsOf), ...decoded].some((text) => text.includes('ENC[AES256_GCM,'));
}
