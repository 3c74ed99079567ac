import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, GeneratedSecret, ScaffoldDefinition, ScaffoldInput } from './definition.ts';
import * as parts from './parts.ts';
import { metadataWithSecret } from './secret.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('mysql');
const ports = [parts.namedPort(facts, 'mysql')];
const temporary = parts.temporaryFolders({ tmp: '/tmp', socket: '/var/run/mysqld' });

/** MySQL from the official image (docker-library/mysql, docker-entrypoint.sh). */
export function mysql(): ScaffoldDefinition {
  return {
    id: 'mysql',
    kind: 'StatefulSet',
    title: 'MySQL',
    description: l10n.t('Official image, one server'),
    questions: destinationQuestions(['StatefulSet', 'Service'], 'mysql', 'mysql'),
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
  return { name: `${destination.name}-credentials`, keys: ['root-password', 'password'] };
}

const ping = yaml`
  exec:
    command: ["mysqladmin", "ping", "-h", "127.0.0.1", "-u", "root"]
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
      # For failover, use an operator such as MySQL Operator.
      replicas: 1
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          # Time for InnoDB to write its data. Otherwise the next start needs a recovery.
          terminationGracePeriodSeconds: ${facts.grace}
          ${parts.podSecurity(facts, 'mysql')}
          containers:
            - name: mysql
              image: ${parts.image(facts)}
              ${parts.containerPorts(ports)}
              env:
                ${parts.firstStartOnly}
                ${parts.loginVariables(facts, secretName, { username: 'app', database: 'app' })}
              # The probes succeed even if the login is denied.
              # They use root, because unknown users can cause warnings in the log.
              ${parts.probes(ping, 120)}
              ${parts.resources('250m', '1Gi')}
              ${parts.readOnlyContainer}
              volumeMounts:
                - name: data
                  mountPath: ${facts.dataPath}
                  subPath: mysql # keeps the volume's lost+found out of the data directory
                ${temporary.mounts}
          volumes:
            ${temporary.volumes}
      ${parts.claims(name, { data: '10Gi' })}
  `;
}
