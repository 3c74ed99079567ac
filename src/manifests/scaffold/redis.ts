import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, GeneratedSecret, ScaffoldDefinition, ScaffoldInput } from './definition.ts';
import * as parts from './parts.ts';
import { metadataWithSecret } from './secret.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('redis');
const ports = [parts.namedPort(facts, 'redis')];

/** Redis from the official image (docker-library/redis), which has no variable for the password. */
export function redis(): ScaffoldDefinition {
  return {
    id: 'redis',
    kind: 'StatefulSet',
    title: 'Redis',
    description: l10n.t('Official image, one server with append-only persistence'),
    questions: destinationQuestions(['StatefulSet', 'Service'], 'redis', 'redis'),
    secret,
    render(input) {
      const { destination } = input;
      return [
        parts.headlessService(destination, ports, { peers: false }),
        statefulSet(destination, secret(input).name),
      ];
    },
  };
}

function secret({ destination }: ScaffoldInput): GeneratedSecret {
  return { name: `${destination.name}-credentials`, keys: ['password'] };
}

const ping = yaml`
  exec:
    command: ["sh", "-c", "redis-cli ping | grep -qE 'PONG|NOAUTH'"]
`;

function statefulSet(destination: Destination, secretName: string): Fragment {
  const { name } = destination;
  return yaml`
    apiVersion: apps/v1
    kind: StatefulSet
    ${metadataWithSecret(destination, secretName)}
    spec:
      serviceName: ${nameScalar(name)}
      # More replicas would be independent servers with separate data.
      replicas: 1
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          terminationGracePeriodSeconds: ${facts.grace}
          ${parts.podSecurity(facts, 'redis')}
          containers:
            - name: redis
              image: ${parts.image(facts)}
              # Above maxmemory, Redis rejects writes.
              # It is half of the memory limit, because saving needs memory, too.
              args: ["--requirepass", "$(REDIS_PASSWORD)", "--appendonly", "yes", "--maxmemory", "128mb"]
              ${parts.containerPorts(ports)}
              env:
                # Restart the StatefulSet after you change the password.
                ${parts.loginVariables(facts, secretName)}
                # Used by redis-cli in the probes.
                ${parts.fromSecret('REDISCLI_AUTH', secretName, 'password')}
              # The probes fail until all data is loaded. NOAUTH means that the password
              # was changed in the running server.
              ${parts.probes(ping, 60)}
              ${parts.resources('100m', '256Mi')}
              ${parts.readOnlyContainer}
              volumeMounts:
                - name: data
                  mountPath: ${facts.dataPath}
      ${parts.claims(name, { data: '5Gi' })}
  `;
}
