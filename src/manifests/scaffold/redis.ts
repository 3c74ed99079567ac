import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions, secretQuestions, sizeQuestion } from './common.ts';
import type { System, Destination } from './system.ts';
import { pieces, type Piece, password } from './template.ts';
import * as parts from './parts.ts';

const facts = recommended('redis');
const ports = [parts.namedPort(facts, 'redis')];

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
  credentials: parts.ScaffoldCredentials,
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
  )}      terminationGracePeriodSeconds: ${facts.grace}
${parts.podSecurity(facts, 'redis')}      containers:
        - name: redis
          image: ${parts.image(facts)}
          # Above maxmemory, Redis rejects writes. It is half of the memory limit, because saving needs memory, too.
          args: ["--requirepass", "$(REDIS_PASSWORD)", "--appendonly", "yes", "--maxmemory", "128mb"]
${parts.containerPorts(ports)}          env:
${parts.loginVariables(facts, keys)}            # Used by redis-cli in the probes.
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
${parts.resources('100m', '256Mi')}${parts.readOnlyContainer}          volumeMounts:
            - name: data
              mountPath: ${facts.dataPath}
${parts.claims(name, [{ name: 'data', size }])}`;
}
