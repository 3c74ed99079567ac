import { GENERATE_SECRET } from '../../domain/secrets.ts';
import type { Destination, GeneratedSecret } from './definition.ts';
import { metadata } from './parts.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

/** Returns the `metadata` of a workload whose Secret *Apply Manifest* generates. */
export function metadataWithSecret(destination: Destination, secretName: string): Fragment {
  return yaml`
    ${metadata(destination)}
      annotations:
        # Apply Manifest creates this Secret with random values, if it is missing.
        ${GENERATE_SECRET}: ${nameScalar(secretName)}
  `;
}

/** Returns the comment for the top of the file. Its command has one line, so that it can be copied. */
export function secretCommand({ namespace }: Destination, { name, keys }: GeneratedSecret): Fragment {
  // The `=` comes with the value, so kubectl rejects the option if the shell can't produce one.
  const options = keys.map((key) => `--from-literal=${key}"$(openssl rand -hex 16 | sed 's/^/=/')"`);
  return yaml`
    # This file has no password: Apply Manifest generates one in the cluster.
    # With kubectl, Argo CD or Flux, deploy this file, and then run this command once.
    # It needs openssl and a POSIX shell, such as bash, not PowerShell or cmd:
    # kubectl -n ${namespace} create secret generic ${name} ${options.join(' ')}
  `;
}
