import { applyEdits } from '../../base/text.ts';
import { base64Stop, decodeBase64, decodeText } from '../schema/formats/base64.ts';
import { setScalar } from '../yaml/edits.ts';
import { mapAt, scalarAt, stringAt } from '../yaml/nodes.ts';
import { type KubeObject, parse } from '../yaml/parse.ts';
import { type Fragment, yaml } from './yamlTag.ts';

// A scaffold's Secret in a file of its own, which Git ignores.

/** `kubectl apply -f <folder>` sorts files by name, and needs the Namespace first: `_` comes after `.`. */
export function secretFileOf(manifestFile: string): string {
  return manifestFile.replace(/\.yaml$/, '_secret.yaml');
}

function secretsIn(text: string): readonly KubeObject[] {
  return parse(text).documents.flatMap(({ objects }) => objects.filter(({ kind }) => kind === 'Secret'));
}

function valuesOf(secret: KubeObject | undefined): ReadonlyMap<string, string | undefined> {
  const entriesOf = (field: string) =>
    (mapAt(secret?.node, field)?.entries ?? []).map(
      ({ key, value }) => [key, stringAt(value) ?? ''] as const,
    );
  const decoded = entriesOf('data')
    .filter(([, text]) => base64Stop(text) === undefined)
    .map(([key, text]) => [key, decodeText(decodeBase64(text))] as const);
  return new Map([...decoded, ...entriesOf('stringData')]);
}

/**
 * Returns the comment that includes the file, and says how to do without it.
 * @param samples the Secret with two different sources of randomness. The values that differ are generated.
 */
export function inclusion(file: string, samples: readonly string[]): Fragment {
  const [secret, other] = samples.flatMap(secretsIn);
  const { name = '', namespace = '' } = secret ?? {};
  const options = [...valuesOf(secret)].map(([key, value], i, all) => {
    const text = value === valuesOf(other).get(key) ? value : '"$(openssl rand -hex 16)"';
    return `#     --from-literal=${key}=${text}${i < all.length - 1 ? ' \\' : ''}`;
  });
  return yaml`
    # kubesets-include: ${file}
    # That file has the Secret, and Git ignores it. If you lack the file and the
    # cluster lacks the Secret, apply this manifest, and then run:
    #   kubectl -n ${namespace} create secret generic ${name} \\
    ${options}
  `;
}

/** Gives a new Secret the values that it has in an earlier file, so that applying it changes no password. */
export function withEarlierValues(text: string, earlierText: string): string {
  const [secret] = secretsIn(text);
  // The values of a file that SOPS has encrypted are no passwords.
  const earlier = secretsIn(earlierText).find(
    ({ name, namespace, node }) =>
      name === secret?.name && namespace === secret?.namespace && !node.byKey.has('sops'),
  );
  const edits = [...valuesOf(earlier)].flatMap(([key, value]) => {
    const node = scalarAt(secret?.node, 'stringData', key);
    return node && value ? setScalar(node, value) : [];
  });
  return applyEdits(text, edits);
}
