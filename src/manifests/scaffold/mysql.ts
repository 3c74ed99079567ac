import * as l10n from '@vscode/l10n';
import { destinationQuestions, secretQuestions, sizeQuestion } from './common.ts';
import type { Destination, RenderInput, System } from './system.ts';
import { pieces, stop, type Piece, password } from './template.ts';
import * as parts from './parts.ts';

const ports = [{ name: 'mysql', port: 3306 }];

/** MySQL from the official image (docker-library/mysql, docker-entrypoint.sh). */
export function mysql(): System {
  return {
    id: 'mysql',
    kind: 'StatefulSet',
    title: 'MySQL',
    description: l10n.t('Official image, one server'),
    questions: [
      ...destinationQuestions(['StatefulSet', 'Service'], 'mysql', 'mysql'),
      sizeQuestion('10Gi'),
      ...secretQuestions('root-password, username, password, database'),
    ],
    render(input) {
      const { destination, answer, random } = input;
      const keys = credentials(input, password(random), password(random));
      return [
        ...keys.objects,
        parts.headlessService(destination, ports, { peers: false }),
        statefulSet(destination, keys, answer('size')),
      ];
    },
  };
}

function credentials(input: RenderInput, root: string, user: string): parts.Credentials {
  return parts.credentials(input, '-credentials', {
    'root-password': pieces`  # Passwords are used only when the volume is empty: later changes have no effect.
  root-password: "${root}"\n`,
    username: pieces`  username: ${stop('username', 'app')}\n`,
    password: pieces`  password: "${user}"\n`,
    database: pieces`  database: ${stop('database', 'app')}\n`,
  });
}

function statefulSet(
  destination: Destination,
  credentials: parts.Credentials,
  size: string,
): readonly Piece[] {
  const { name } = destination;
  const keys = credentials.name;
  return pieces`${parts.statefulSetHead(
    destination,
    pieces`  # More replicas would be independent databases. For failover, use an operator such as MySQL Operator.
  replicas: 1
`,
    credentials,
  )}      # Time for InnoDB to write its data. Otherwise the next start needs a recovery.
      terminationGracePeriodSeconds: 120
${parts.podSecurity(999, 'mysql')}      containers:
        - name: mysql
          image: mysql:${stop('tag', '8.4.11')}
${parts.containerPorts(ports)}          env:
${parts.fromSecret('MYSQL_ROOT_PASSWORD', keys, 'root-password')}${parts.fromSecret('MYSQL_USER', keys, 'username')}${parts.fromSecret('MYSQL_PASSWORD', keys, 'password')}${parts.fromSecret('MYSQL_DATABASE', keys, 'database')}          # Uses TCP, because a temporary server runs without network during initialization. Needs no password.
          startupProbe:
            exec:
              command: ["mysqladmin", "ping", "-h", "127.0.0.1"]
            periodSeconds: 5
            failureThreshold: 120
            timeoutSeconds: 3
          readinessProbe:
            exec:
              command: ["mysqladmin", "ping", "-h", "127.0.0.1"]
            periodSeconds: 5
            timeoutSeconds: 3
${parts.resources('250m', '1Gi')}${parts.containerSecurity}          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql # otherwise MySQL takes the volume's lost+found for a database
${parts.claims(name, [{ name: 'data', size }])}`;
}
