import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, GeneratedSecret, ScaffoldDefinition, ScaffoldInput } from './definition.ts';
import * as parts from './parts.ts';
import { metadataWithSecret } from './secret.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('postgres');
const ports = [parts.namedPort(facts, 'postgresql')];
const temporary = parts.temporaryFolders({ tmp: '/tmp', socket: '/var/run/postgresql' });

/** PostgreSQL from the official image (docker-library/postgres, 18/docker-entrypoint.sh and Dockerfile). */
export function postgresql(): ScaffoldDefinition {
  return {
    id: 'postgresql',
    kind: 'StatefulSet',
    title: 'PostgreSQL',
    description: l10n.t('Official image, one server'),
    questions: destinationQuestions(['StatefulSet', 'Service'], 'postgresql', 'postgresql'),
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
    command: ["sh", "-c", 'pg_isready -h 127.0.0.1 -U "$POSTGRES_USER" -d "$POSTGRES_DB"']
`;

function statefulSet(destination: Destination, secretName: string): Fragment {
  const { name } = destination;
  return yaml`
    apiVersion: apps/v1
    kind: StatefulSet
    ${metadataWithSecret(destination, secretName)}
    spec:
      serviceName: ${nameScalar(name)}
      # More replicas would be independent databases.
      # For failover, use an operator such as CloudNativePG.
      # It creates no StatefulSet, so Kube Sets doesn't show its pods.
      replicas: 1
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          # Time to write a checkpoint.
          terminationGracePeriodSeconds: ${facts.grace}
          ${parts.podSecurity(facts, 'postgres')}
          containers:
            - name: postgresql
              image: ${parts.image(facts)}
              ${parts.containerPorts(ports)}
              env:
                ${parts.firstStartOnly}
                ${parts.loginVariables(facts, secretName, { username: 'app', database: 'app' })}
              ${parts.probes(ping, 60)}
              ${parts.resources('250m', '1Gi')}
              ${parts.readOnlyContainer}
              volumeMounts:
                # Since PostgreSQL 18, the data is in a subfolder for each version,
                # not in /var/lib/postgresql/data.
                - name: data
                  mountPath: ${facts.dataPath}
                - name: shared-memory
                  mountPath: /dev/shm
                ${temporary.mounts}
          volumes:
            ${temporary.volumes}
            # Parallel queries need more than the default of 64 MiB.
            # Counts toward the memory limit.
            - name: shared-memory
              emptyDir:
                medium: Memory
                sizeLimit: 256Mi
      ${parts.claims(name, { data: '10Gi' })}
  `;
}
