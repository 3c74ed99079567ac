import { parseImageReference, systemFacts, parseImageVersion } from './images.ts';
import { isBitnami, type Server } from './server.ts';
import { isAtLeast } from './settings.ts';

// A new ext4 volume belongs to root, and contains the directory lost+found.

/** Images whose server doesn't run as root. `since` is the first version for which this is known. */
const USERS: readonly { readonly images: RegExp; readonly uid: number; readonly since?: number[] }[] = [
  // elastic/dockerfiles. Before version 8, the start script of Elasticsearch changes the user.
  { images: /\/(?:library|elastic|elasticsearch)\/elasticsearch$/, uid: 1000, since: [6] },
  { images: /\/(?:library|elastic|logstash)\/logstash$/, uid: 1000, since: [6] },
  // opensearch-project/opensearch-build, docker/release/dockerfiles
  { images: /\/opensearchproject\/opensearch$/, uid: 1000 },
  // apache/kafka, docker/jvm/Dockerfile
  { images: /\/apache\/kafka$/, uid: 1000 },
  // confluentinc/kafka-images, zookeeper/Dockerfile.ubi8, #57 and #147
  { images: /\/confluentinc\/cp-(?:kafka|server|zookeeper)$/, uid: 1000, since: [6] },
  // `USER nobody` in their Dockerfiles. The ID is from prometheus-community/helm-charts.
  { images: /\/prom(?:etheus)?\/(?:prometheus|alertmanager)$/, uid: 65534 },
  // grafana/grafana, GF_UID in Dockerfile, and grafana/grafana-docker#167
  { images: /\/grafana\/grafana$/, uid: 472, since: [5, 1] },
  // grafana/loki, cmd/loki/Dockerfile
  { images: /\/grafana\/loki$/, uid: 10001 },
  // grafana/tempo#2265, grafana/helm-charts#3161
  { images: /\/grafana\/tempo$/, uid: 10001, since: [2, 5] },
  // apache/nifi, both files dockerhub/Dockerfile
  { images: /\/apache\/nifi(?:-registry)?$/, uid: 1000 },
];

/** Returns the user of an image that is known not to take over its volumes as root. */
export function imageUser(image: string, variables: readonly (string | undefined)[]): number | undefined {
  const { repository } = parseImageReference(image);
  const [major = Infinity] = parseImageVersion(image) ?? [];
  // bitnami/containers, "As this is a non-root container" in the READMEs
  if (/\/bitnami(?:legacy)?\//.test(repository) && systemFacts(image)) return 1001;
  // elastic/dockerfiles, elasticsearch/bin/docker-entrypoint.sh
  if (major < 8 && variables.includes('TAKE_FILE_OWNERSHIP')) return undefined;
  const { uid, since = [] } = USERS.find(({ images }) => images.test(repository)) ?? {};
  return !parseImageVersion(image) || isAtLeast(image, since) ? uid : undefined;
}

/** Returns whether a server is known to fail if its new data directory contains lost+found. */
export function failsOnLostAndFound(server: Server): boolean {
  const { facts, image, env } = server;
  if (isBitnami(server)) return false;
  // Only 5.7 fails, according to docker-library/mysql#252 and a run of 8.4.
  if (facts.system === 'mysql') return /^5(?:$|\.7)/.test(parseImageVersion(image)?.join('.') ?? '');
  // A broker takes each directory for a partition (strimzi/strimzi-kafka-operator#1307).
  if (facts.system === 'kafka') return env.get('KAFKA_PROCESS_ROLES') !== 'controller';
  // initdb 18: "It contains a lost+found directory, perhaps due to it being a mount point."
  return facts.system === 'postgres';
}
