import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, GeneratedSecret, ScaffoldDefinition, ScaffoldInput } from './definition.ts';
import * as parts from './parts.ts';
import { metadataWithSecret } from './secret.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('elasticsearch');
const http = parts.namedPort(facts, 'http');
const ports = [http, parts.namedPort(facts, 'transport', 1)];
const readiness = { name: 'readiness', port: 8080 };
const secretSuffix = '-credentials';
const login = { user: 'elastic', key: 'password' } as const;

export const elasticsearchDefaults = { name: 'elasticsearch', namespace: 'elasticsearch' };

/** Returns the address and credentials for clients. `secret` and `key` locate the generated password. */
export function elasticsearchAccess(
  name: string,
  namespace: string,
): { scheme: string; host: string; port: number; user: string; secret: string; key: string } {
  const host = `${name}-client.${namespace}.svc`;
  return { scheme: 'http', host, port: http.port, secret: name + secretSuffix, ...login };
}

/**
 * Elasticsearch from Elastic's image, as documented on elastic.co (install with Docker, bootstrap checks,
 * discovery). Security is on by default, so a cluster with several nodes requires certificates.
 */
export function elasticsearch(): ScaffoldDefinition {
  return {
    id: 'elasticsearch',
    kind: 'StatefulSet',
    title: 'Elasticsearch',
    questions: [
      ...destinationQuestions(
        ['StatefulSet', 'Service'],
        elasticsearchDefaults.name,
        elasticsearchDefaults.namespace,
      ),
      {
        type: 'choice',
        id: 'replicas',
        isTopology: true,
        title: l10n.t('Nodes'),
        default: '1',
        options: [
          { value: '1', label: l10n.t('1 node'), detail: l10n.t('Works without certificates') },
          {
            value: '3',
            label: l10n.t('3 nodes'),
            detail: l10n.t('Requires certificates. The manifest explains how to create them'),
          },
        ],
      },
    ],
    secret,
    render(input) {
      const { destination, answer } = input;
      const several = answer('replicas') !== '1';
      return [
        parts.headlessService(destination, ports, { peers: several }),
        parts.clientService(destination, [http]),
        several && parts.disruptionBudget(destination),
        statefulSet(destination, answer('replicas'), several, secret(input).name),
      ];
    },
  };
}

function secret({ destination }: ScaffoldInput): GeneratedSecret {
  return { name: destination.name + secretSuffix, keys: [login.key] };
}

function discovery({ name }: Destination): Fragment {
  const masters = [0, 1, 2].map((n) => `${name}-${n}`).join(',');
  return yaml`
    - name: discovery.seed_hosts
      value: "${name}"
    # Only for the first start. Remove this when the cluster has formed.
    - name: cluster.initial_master_nodes
      value: "${masters}"
    # Nodes authenticate each other with the certificates in the Secret.
    - name: xpack.security.transport.ssl.enabled
      value: "true"
    - name: xpack.security.transport.ssl.certificate_authorities
      value: /usr/share/elasticsearch/config/certs/ca.crt
    - name: xpack.security.transport.ssl.certificate
      value: /usr/share/elasticsearch/config/certs/tls.crt
    - name: xpack.security.transport.ssl.key
      value: /usr/share/elasticsearch/config/certs/tls.key
    - name: xpack.security.transport.ssl.verification_mode
      value: certificate
  `;
}

const singleNode = yaml`
  - name: discovery.type
    value: single-node
`;

const parallelStart = yaml`
  # Starts all nodes at once, because none is ready before a majority has joined.
  podManagementPolicy: Parallel
`;

const scaleDown = yaml`
  # Scale down by one node at a time, and first move its shards to the others
  # with the setting cluster.routing.allocation.exclude._name.
`;

function statefulSet(
  destination: Destination,
  replicas: string,
  several: boolean,
  secretName: string,
): Fragment {
  const { name } = destination;
  return yaml`
    ${several && certificateCommands(destination)}
    apiVersion: apps/v1
    kind: StatefulSet
    ${metadataWithSecret(destination, secretName)}
    spec:
      serviceName: ${nameScalar(name)}
      ${several && scaleDown}
      replicas: ${replicas}
      ${several && parallelStart}
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          terminationGracePeriodSeconds: ${facts.grace}
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: ${facts.uid} # the image's elasticsearch user
            fsGroup: ${facts.uid} # makes the volume writable
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          ${several && parts.spread(name)}
          containers:
            - name: elasticsearch
              image: ${parts.image(facts)}
              ${parts.containerPorts([...ports, readiness])}
              env:
                ${parts.fromField('node.name', 'metadata.name')}
                - name: cluster.name
                  value: "${name}"
                ${several ? discovery(destination) : singleNode}
                # If the nodes have a vm.max_map_count of at least 1048576, remove this
                # for better performance.
                - name: node.store.allow_mmap
                  value: "false"
                # This port is open while the node is part of the cluster.
                - name: readiness.port
                  value: "${readiness.port}"
                # Clients connect without TLS.
                # To enable it, also set xpack.security.http.ssl.key and .certificate.
                - name: xpack.security.http.ssl.enabled
                  value: "false"
                # For the user "${login.user}". A change takes effect at the next restart,
                # unless the password was set through the API.
                ${parts.loginVariables(facts, secretName)}
              startupProbe:
                tcpSocket:
                  port: readiness
                periodSeconds: 5
                failureThreshold: 90
              readinessProbe:
                tcpSocket:
                  port: readiness
                periodSeconds: 10
              ${parts.resources('300m', '2Gi')}
              ${parts.containerSecurity}
              volumeMounts:
                - name: data
                  mountPath: ${facts.dataPath}
                ${several && certificatesMount}
          ${several && certificatesVolume(name)}
      ${parts.claims(name, { data: '20Gi' })}
  `;
}

/** Returns a comment with shell commands. The systems test runs its indented lines. */
function certificateCommands({ name, namespace }: Destination): Fragment {
  const kubectl = `kubectl -n ${namespace}`;
  return yaml`
    # The pods wait for a Secret with certificates. After you apply this manifest, run
    # these commands in a POSIX shell, in an empty folder outside your repository.
    # Keep the keys secret. The certificates expire after three years.
    # If a policy or quota rejects the pod certutil, run it in another namespace.
    #   ${kubectl} run certutil \\
    #     --image=${parts.image(facts)} -- sleep 900
    #   ${kubectl} wait --for=condition=Ready --timeout=10m pod/certutil
    #   ${kubectl} exec certutil -- sh -ec '
    #     elasticsearch-certutil ca --silent --pem --out /tmp/ca.zip
    #     unzip -j /tmp/ca.zip -d /tmp
    #     elasticsearch-certutil cert --silent --pem --name tls --out /tmp/tls.zip \\
    #       --ca-cert /tmp/ca.crt --ca-key /tmp/ca.key
    #     unzip -j /tmp/tls.zip -d /tmp'
    #   for file in ca.crt ca.key tls.crt tls.key; do
    #     ${kubectl} exec certutil -- cat /tmp/$file > $file
    #   done
    #   ${kubectl} create secret generic ${name}-certs \\
    #     --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
    #   ${kubectl} delete pod certutil --now
  `;
}

const certificatesMount = yaml`
  - name: certs
    mountPath: /usr/share/elasticsearch/config/certs
    readOnly: true
`;

function certificatesVolume(name: string): Fragment {
  const secretName = `${name}-certs`;
  return yaml`
    volumes:
      - name: certs
        secret:
          secretName: ${nameScalar(secretName)}
  `;
}
