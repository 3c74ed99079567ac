import * as l10n from '@vscode/l10n';
import { recommended } from '../../systems/images.ts';
import { destinationQuestions } from './common.ts';
import type { Destination, GeneratedSecret, ScaffoldDefinition, ScaffoldInput } from './definition.ts';
import * as parts from './parts.ts';
import { metadataWithSecret } from './secret.ts';
import { nameScalar } from './template.ts';
import { type Fragment, yaml } from './yamlTag.ts';

const facts = recommended('mongodb');
const client = parts.namedPort(facts, 'mongodb');
const ports = [client];
const username = 'root';
const temporary = parts.temporaryFolders({ tmp: '/tmp' });

type Topology = '1' | '3' | 'replicaSet';

/** MongoDB from the official image (docker-library/mongo, 8.0/docker-entrypoint.sh and Dockerfile). */
export function mongodb(): ScaffoldDefinition {
  return {
    id: 'mongodb',
    kind: 'StatefulSet',
    title: 'MongoDB',
    questions: [
      ...destinationQuestions(['StatefulSet', 'Service'], 'mongodb', 'mongodb'),
      {
        type: 'choice',
        id: 'replicas',
        isTopology: true,
        title: l10n.t('Topology'),
        default: '1',
        options: [
          // The README and the walkthrough use this one, so Enter selects it.
          {
            value: '3',
            label: l10n.t('3 independent databases'),
            detail: l10n.t('Three pods with separate data, without replication'),
          },
          { value: '1', label: l10n.t('1 database'), detail: l10n.t('One pod') },
          {
            value: 'replicaSet',
            label: l10n.t('Replica set of 3 members'),
            detail: l10n.t('Replicates the data and survives the loss of one member'),
          },
        ],
      },
    ],
    secret,
    render(input) {
      const { destination, answer } = input;
      const topology = answer('replicas') as Topology;
      const isReplicaSet = topology === 'replicaSet';
      return [
        parts.headlessService(destination, ports, { peers: isReplicaSet }),
        isReplicaSet && parts.disruptionBudget(destination),
        statefulSet(destination, topology, secret(input).name),
      ];
    },
  };
}

function secret({ destination, answer }: ScaffoldInput): GeneratedSecret {
  const keys = answer('replicas') === 'replicaSet' ? ['password', 'keyfile'] : ['password'];
  return { name: `${destination.name}-root`, keys };
}

const independent = yaml`
  # These are independent databases without replication.
  # Clients connect to one of them by its DNS name.
  # kubesets-ignore: members-not-joined
`;

const membership = yaml`
  # After you scale up, add each new member with rs.add().
  # Before you scale down, remove the last member with rs.remove().
`;

const replicaSetArgs = yaml`
  args: ["--replSet", "rs0", "--keyFile", "/etc/mongo-key/keyfile"]
`;

const portCheck = yaml`
  tcpSocket:
    port: ${client.name}
`;

function memberNames({ name, namespace, domain }: Destination): readonly string[] {
  return [0, 1, 2].map((n) => `${name}-${n}.${name}.${namespace}.svc.${domain}`);
}

/**
 * Returns the readiness check of a member. It sends `{ hello: 1, $db: "admin" }` as an OP_MSG
 * (mongodb.com/docs/manual/reference/mongodb-wire-protocol). In the reply, a name ends with the byte 0, and
 * true is the byte 1.
 *
 * A member that is neither primary nor secondary asks its peers, because its own reply can't decide:
 * - It is the same before the initiation, after `rs.remove()`, and on an empty volume that awaits its sync.
 * - Pods start in order, so a first pod with an unfinished sync would wait forever for the second.
 *   `podManagementPolicy: Parallel` would avoid that, but can't be applied to an existing StatefulSet.
 */
function memberCheck(destination: Destination): Fragment {
  // The final dot skips the search domains, whose servers may be slow to deny the name of a missing pod.
  const peers = memberNames(destination).map((host) => `${host}.`);
  return yaml`
    # A member isn't ready while it syncs or recovers, so rollouts and drains
    # wait for it. If no primary or secondary lists it as a member, it is ready
    # anyway, so that the next pod can start.
    # The script sends the command "hello" itself, because mongosh is expensive.
    exec:
      command:
        - bash
        - -c
        - |
          header='\\x34\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\xdd\\x07\\0\\0\\0\\0\\0\\0\\0'
          hello='\\x1f\\0\\0\\0\\x10hello\\0\\x01\\0\\0\\0\\x02$db\\0\\x06\\0\\0\\0admin\\0\\0'
          send() { printf "$header$hello" >&0; dd bs=64k count=1 status=none; }
          serves() {
            reply=$(send <>"/dev/tcp/$1/${client.port}" | tr '\\0\\1' =1)
            [[ $reply =~ (isWritablePrimary|secondary)=1 ]]
          }
          if serves 127.0.0.1; then exit 0; elif [[ -z $reply ]]; then exit 1; fi
          peers=(
            ${peers}
          )
          for peer in "\${peers[@]}"; do
            if serves "$peer" 2>/dev/null && [[ $reply == *"=$HOSTNAME."* ]]; then
              echo "This member is syncing or recovering. See rs.status()."
              exit 1
            fi
          done
  `;
}

function statefulSet(destination: Destination, topology: Topology, secretName: string): Fragment {
  const { name } = destination;
  const isReplicaSet = topology === 'replicaSet';
  return yaml`
    apiVersion: apps/v1
    kind: StatefulSet
    ${metadataWithSecret(destination, secretName)}
    spec:
      serviceName: ${nameScalar(name)}
      ${topology === '3' && independent}
      ${isReplicaSet && membership}
      replicas: ${isReplicaSet ? '3' : topology}
      ${parts.selector(name)}
      template:
        ${parts.podMetadata(name)}
        spec:
          # Time for a clean shutdown. Otherwise the next start needs a recovery.
          terminationGracePeriodSeconds: ${facts.grace}
          ${parts.podSecurity(facts, 'mongodb')}
          ${topology !== '1' && parts.spread(name)}
          ${isReplicaSet && keyfileContainer()}
          containers:
            - name: mongodb
              image: ${parts.image(facts)}
              ${isReplicaSet && replicaSetArgs}
              ${parts.containerPorts(ports)}
              env:
                # With the image's value, 0, MongoDB 8 refuses to start on Linux 6.19 and
                # later (SERVER-121912). This turns off the allocator's per-CPU caches,
                # which MongoDB otherwise recommends.
                - name: GLIBC_TUNABLES
                  value: glibc.pthread.rseq=1
                ${parts.firstStartOnly}
                # The container exits if only one of them is set.
                ${parts.loginVariables(facts, secretName, { username })}
              ${parts.probes(portCheck, 60, isReplicaSet ? memberCheck(destination) : portCheck)}
              ${parts.resources('250m', '1Gi')}
              ${parts.readOnlyContainer}
              volumeMounts:
                - name: data
                  mountPath: ${facts.dataPath}
                ${temporary.mounts}
                ${isReplicaSet && keyMount}
            ${isReplicaSet && initiateContainer(destination, secretName)}
          volumes:
            ${temporary.volumes}
            ${isReplicaSet && keyVolumes(secretName)}
      ${parts.claims(name, { data: '10Gi' })}
  `;
}

function keyfileContainer(): Fragment {
  return yaml`
    initContainers:
      # mongod requires a key file that only its own user can read.
      # A mounted Secret can't provide that.
      - name: keyfile
        image: ${parts.image(facts)}
        command: ["install", "-m", "400", "/secret/keyfile", "/etc/mongo-key/keyfile"]
        resources:
          requests:
            cpu: 10m
            memory: 32Mi
          limits:
            memory: 32Mi
        ${parts.readOnlyContainer}
        volumeMounts:
          - name: secret
            mountPath: /secret
            readOnly: true
          - name: keyfile
            mountPath: /etc/mongo-key
  `;
}

const keyMount = yaml`
  - name: keyfile
    mountPath: /etc/mongo-key
    readOnly: true
`;

function keyVolumes(secretName: string): Fragment {
  return yaml`
    # The key file authenticates the members. Restart all of them after a change.
    - name: secret
      secret:
        secretName: ${nameScalar(secretName)}
        items:
          - key: keyfile
            path: keyfile
    - name: keyfile
      emptyDir:
        medium: Memory
        sizeLimit: 1Mi
  `;
}

/**
 * Returns a container that initiates the replica set. It asks all members, because any of them can have an
 * empty volume. It logs in only to initiate: later, the password may have changed.
 *
 * Until then, a member refuses to read or list any database but `local`, so the script can only count.
 * `collections` leaves out time series, views, and everything in `admin` and `config`. It counts with the key
 * file's user, so that a wrong password can be corrected after the new members have stored it.
 */
function initiateContainer(destination: Destination, secretName: string): Fragment {
  const { name, namespace } = destination;
  const hosts = memberNames(destination).map((host) => `"${host}:${client.port}",`);
  return yaml`
    # Initiates the replica set from the third pod, unless a member already
    # belongs to one. Then it sleeps. Unlike a Job, it can be changed later.
    # Only the first pod's data would survive, so nothing is initiated while
    # another pod has data. The members then refuse reads and writes, and this
    # container's log in the third pod says why.
    - name: initiate
      image: ${parts.image(facts)}
      command:
        - sh
        - -c
        - |
          trap exit TERM
          if [ "\${HOSTNAME##*-}" != 2 ]; then
            echo "\${HOSTNAME%-*}-2 initiates the replica set."
            echo "If reads and writes fail, see the log of its container initiate."
          else
            until mongosh --nodb --quiet --eval '
              const hosts = [
                ${hosts}
              ];
              const admin = (host) => connect("mongodb://" + host + "/admin?directConnection=true");
              const refuse = (...reason) => { print("Not initiated:", ...reason); quit(1); };
              for (const host of hosts) if (admin(host).hello().setName) quit();
              const withData = [];
              for (const host of hosts) {
                const member = admin(host);
                const pod = host.split(".")[0];
                if (!member.hello().isreplicaset) refuse("waiting for", pod, "to restart as a member.");
                if (host === hosts[0]) continue;
                const local = member.getSiblingDB("local");
                local.auth("__system", process.env.KEYFILE.replace(/\\s/g, ""));
                // An empty member has one user, and three internal collections outside of "local".
                const users = member.runCommand({ dataSize: "admin.system.users" }).numObjects;
                const expected = local.getCollectionInfos({ type: "collection" }, true).length + 3;
                const { collections, views, internalCollections } = member.serverStatus().catalogStats;
                const isEmpty = users <= 1 && collections + views === 0 && internalCollections <= expected;
                if (!isEmpty) withData.push(pod);
              }
              if (withData.length > 0 && !require("fs").existsSync("/tmp/erase-other-pods"))
                refuse("that would erase the collections, users or roles of", withData.join(" and ") + ".",
                  "If they were independent databases, roll back the StatefulSet to read them again.",
                  "If they have nothing that you need, as after an init script, this command erases",
                  "all their data, and copies that of ${name}-0:",
                  "kubectl exec -n ${namespace} ${name}-2 -c initiate -- touch /tmp/erase-other-pods");
              db = admin(hosts[0]);
              try {
                db.auth(process.env.USERNAME, process.env.PASSWORD);
              } catch (error) {
                refuse("could not log in to the first pod:", error.message,
                  "If it has an older password, put that in the Secret, and delete this pod.");
              }
              rs.initiate({ _id: "rs0", members: hosts.map((host, _id) => ({ _id, host })) });
            '; do sleep 5; done
            echo "Nothing left to do."
          fi
          sleep infinity & wait
      env:
        - name: HOME
          value: /tmp
        ${parts.plainVariable('USERNAME', username)}
        ${parts.fromSecret('PASSWORD', secretName, 'password')}
        ${parts.fromSecret('KEYFILE', secretName, 'keyfile')}
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
        limits:
          memory: 256Mi
      ${parts.readOnlyContainer}
      volumeMounts:
        ${temporary.mounts}
  `;
}
