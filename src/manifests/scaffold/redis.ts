import * as l10n from '@vscode/l10n';
import { destinationQuestions, secretQuestions, sizeQuestion } from './common.ts';
import type { System, Destination } from './system.ts';
import { pieces, stop, type Piece, password } from './template.ts';
import * as parts from './parts.ts';

const ports = [{ name: 'redis', port: 6379 }];

/** Redis from the official image (docker-library/redis). The image has no environment variable for the password. */
export function redis(): System {
  return {
    id: 'redis',
    kind: 'StatefulSet',
    title: 'Redis',
    description: l10n.t('Official image, one server with append-only persistence'),
    questions: [
      ...destinationQuestions(['StatefulSet', 'Service'], 'redis', 'redis'),
      sizeQuestion('5Gi'),
      ...secretQuestions('password'),
    ],
    render(input) {
      const { destination, answer, random } = input;
      const credentials = parts.credentials(input, '-credentials', {
        password: pieces`  # Restart the StatefulSet after a change.
  password: "${password(random)}"\n`,
      });
      return [
        ...credentials.objects,
        parts.headlessService(destination, ports, { peers: false }),
        statefulSet(destination, credentials, answer('size')),
      ];
    },
  };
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
    pieces`  # More replicas would be independent servers with separate data.
  replicas: 1
`,
    credentials,
  )}      terminationGracePeriodSeconds: 60
${parts.podSecurity(999, 'redis')}      containers:
        - name: redis
          image: redis:${stop('tag', '8.10.1')}
          args: ["--requirepass", "$(REDIS_PASSWORD)", "--appendonly", "yes"]
${parts.containerPorts(ports)}          env:
${parts.fromSecret('REDIS_PASSWORD', keys, 'password')}            # Used by redis-cli in the probes.
${parts.fromSecret('REDISCLI_AUTH', keys, 'password')}          # Fails until all data is loaded.
          startupProbe:
            exec:
              command: ["sh", "-c", "redis-cli ping | grep -q PONG"]
            periodSeconds: 5
            failureThreshold: 60
            timeoutSeconds: 3
          readinessProbe:
            exec:
              command: ["sh", "-c", "redis-cli ping | grep -q PONG"]
            periodSeconds: 5
            timeoutSeconds: 3
${parts.resources('100m', '256Mi')}${parts.containerSecurity}          volumeMounts:
            - name: data
              mountPath: /data
${parts.claims(name, [{ name: 'data', size }])}`;
}
