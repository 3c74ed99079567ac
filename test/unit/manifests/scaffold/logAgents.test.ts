// Asserts facts about the images of the log agents and Elasticsearch, which the tests can't run.
import assert from 'node:assert/strict';
import { posix } from 'node:path';
import { describe, it } from 'node:test';
import type {
  V1ConfigMap,
  V1Container,
  V1Service,
  V1StatefulSet,
  V1Volume,
  V1VolumeMount,
} from '@kubernetes/client-node';
import { load } from 'js-yaml';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import type { Answers, ScaffoldDefinition } from '../../../../src/manifests/scaffold/definition.ts';
import { findGeneratedSecret } from '../../../../src/state/needs/references.ts';

type Settings = Readonly<Record<string, unknown>>;

const zeroes = (count: number): Uint8Array => new Uint8Array(count);

function system(id: string): ScaffoldDefinition {
  const found = catalogue().find((one) => one.id === id);
  assert.ok(found);
  return found;
}

/** The parsed objects of a scaffold. */
class Generated {
  readonly text: string;
  readonly set: V1StatefulSet;
  readonly container: V1Container;

  constructor(id: string, answers: Answers = {}) {
    this.text = scaffold(system(id), answers, zeroes).text;
    this.set = this.all<V1StatefulSet>(system(id).kind)[0]!;
    this.container = this.set.spec!.template.spec!.containers[0]!;
  }

  all<T>(kind: string): readonly T[] {
    const objects = parse(this.text).documents.flatMap((document) => document.objects);
    return objects.filter((object) => object.kind === kind).map((object) => object.toJs() as T);
  }

  /** Returns the mount that contains this path in the container, together with its volume. */
  mount(path: string): Partial<V1VolumeMount & V1Volume> {
    const mount = this.container.volumeMounts?.find(({ mountPath }) =>
      `${path}/`.startsWith(`${mountPath}/`),
    );
    return { ...mount, ...this.set.spec?.template.spec?.volumes?.find(({ name }) => name === mount?.name) };
  }

  /** Returns the file at this path in the container. */
  file(path: string): string {
    const { configMap, subPath = posix.basename(path) } = this.mount(path);
    const map = this.all<V1ConfigMap>('ConfigMap').find((one) => one.metadata?.name === configMap?.name);
    const text = map?.data?.[subPath];
    assert.ok(text, path);
    return text;
  }

  /** Returns the variable's value, or `<Secret>/<key>` if it comes from a required Secret. */
  variable(name: string): string | undefined {
    const { value, valueFrom } = this.container.env?.find((one) => one.name === name) ?? {};
    const secret = valueFrom?.secretKeyRef;
    return secret && !secret.optional ? `${secret.name}/${secret.key}` : value;
  }

  /** Resolves `${NAME}` and `"#{ENV['NAME']}"`. */
  resolve(reference: unknown): string | undefined {
    return this.variable(/^(?:\$\{|"#\{ENV\[')(\w+)(?:\}|'\]\}")$/.exec(String(reference))?.[1] ?? '');
  }
}

function fluentdConfig(agent: Generated): string {
  return agent.file(`/fluentd/etc/${agent.variable('FLUENTD_CONF')}`);
}

function fluentdOutput(agent: Generated): Readonly<Record<string, string>> {
  const section = fluentdConfig(agent).split('<match **>')[1] ?? '';
  return Object.fromEntries(
    [...section.matchAll(/^ {2}([@\w]+) (.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
  );
}

function fluentdBuffer(agent: Generated): Readonly<Record<string, string>> {
  const section = /<buffer>([^]*)<\/buffer>/.exec(fluentdConfig(agent))?.[1] ?? '';
  return Object.fromEntries(section.split('\n').map((line) => line.trim().split(' ') as [string, string]));
}

function fluentBitConfig(agent: Generated): { service: Settings; input: Settings; output: Settings } {
  const { service, pipeline } = load(agent.file(agent.container.args![0]!.replace('--config=', ''))) as {
    service: Settings;
    pipeline: { inputs: [Settings]; outputs: [Settings] };
  };
  return { service, input: pipeline.inputs[0], output: pipeline.outputs[0] };
}

interface FilebeatConfig {
  readonly 'filebeat.inputs': [Settings];
  readonly processors: [{ add_kubernetes_metadata: Settings }];
  readonly 'queue.disk'?: Settings;
  readonly 'output.console'?: Settings;
  readonly 'output.elasticsearch'?: Settings;
}

function filebeatConfig(agent: Generated): FilebeatConfig {
  return load(agent.file(agent.container.args![1]!)) as FilebeatConfig;
}

interface Reader {
  prints(agent: Generated): boolean;
  skips(agent: Generated, file: string): boolean;
  /** Returns the URL, user and password. */
  login(agent: Generated): readonly unknown[];
  /** Returns the folder and the size limit of the buffer, if it is on disk. */
  buffer(agent: Generated): readonly unknown[];
}

const readers: Readonly<Record<string, Reader>> = {
  fluentd: {
    prints: (agent) => fluentdOutput(agent)['@type'] === 'stdout',
    skips: (agent, file) =>
      posix.matchesGlob(file, agent.variable('FLUENT_CONTAINER_TAIL_EXCLUDE_PATH') ?? ''),
    login(agent) {
      const { scheme, host, port, user, password } = fluentdOutput(agent);
      return [`${scheme}://${host}:${port}`, agent.resolve(user), agent.resolve(password)];
    },
    buffer(agent) {
      const { '@type': type, path, total_limit_size: limit } = fluentdBuffer(agent);
      return type === 'file' ? [path, limit] : [];
    },
  },
  'fluent-bit': {
    prints: (agent) => fluentBitConfig(agent).output['name'] === 'stdout',
    skips: (agent, file) => posix.matchesGlob(file, String(fluentBitConfig(agent).input['exclude_path'])),
    login(agent) {
      const { tls, host, port, http_user: user, http_passwd: password } = fluentBitConfig(agent).output;
      const url = `${tls === 'on' ? 'https' : 'http'}://${String(host)}:${String(port)}`;
      return [url, agent.resolve(user), agent.resolve(password)];
    },
    buffer(agent) {
      const { service, input, output } = fluentBitConfig(agent);
      return input['storage.type'] === 'filesystem'
        ? [service['storage.path'], output['storage.total_limit_size']]
        : [];
    },
  },
  filebeat: {
    prints: (agent) => Boolean(filebeatConfig(agent)['output.console']),
    skips(agent, file) {
      const patterns = filebeatConfig(agent)['filebeat.inputs'][0]['prospector.scanner.exclude_files'];
      return (patterns as string[]).some((pattern) => new RegExp(pattern).test(file));
    },
    login(agent) {
      const { hosts, username, password } = filebeatConfig(agent)['output.elasticsearch'] ?? {};
      return [String(hosts), agent.resolve(username), agent.resolve(password)];
    },
    buffer(agent) {
      const queue = filebeatConfig(agent)['queue.disk'];
      return queue ? [queue['path'] ?? '/usr/share/filebeat/data/diskqueue', queue['max_size']] : [];
    },
  },
};

const logFile = (pod: string, namespace: string, container: string): string =>
  `/var/log/containers/${pod}_${namespace}_${container}-${'0f'.repeat(32)}.log`;

for (const [id, reader] of Object.entries(readers)) {
  describe(`the ${id} scaffold`, () => {
    it('needs no other system and no Secret by default', () => {
      const agent = new Generated(id);
      assert.ok(reader.prints(agent));
      assert.doesNotMatch(agent.text, /secretKeyRef/);
    });

    it('skips the logs of all scaffolded agents, and no others', () => {
      const agent = new Generated(id);
      for (const other of Object.keys(readers)) {
        const { name } = new Generated(other).container;
        assert.ok(reader.skips(agent, logFile('renamed-x7k2p', 'moved', name)), other);
        assert.ok(!reader.skips(agent, logFile(`${name}-db-0`, `${name}-data`, 'mongodb')));
        assert.ok(!reader.skips(agent, logFile('web-0', 'shop', other)));
      }
    });

    it("can follow the links to Docker's logs, and starts on a node without them", () => {
      const agent = new Generated(id);
      for (const path of ['/var/log/containers', '/var/log/pods', '/var/lib/docker/containers']) {
        const { mountPath, hostPath, readOnly } = agent.mount(path);
        assert.ok(readOnly, path);
        assert.equal(hostPath?.path, mountPath);
      }
      assert.deepEqual(agent.mount('/var/lib/docker/containers').hostPath, {
        path: '/var/lib/docker/containers',
      });
    });

    it("keeps a bounded buffer for Elasticsearch on the node's disk", () => {
      const agent = new Generated(id, { output: 'scaffold' });
      const [folder, limit] = reader.buffer(agent);
      const { hostPath, readOnly } = agent.mount(String(folder));
      assert.ok(hostPath && !readOnly, String(folder));
      assert.match(String(limit), /^\d+MB?$/);
    });

    it('logs in to the Elasticsearch scaffold with its Service and Secret', () => {
      for (const [own, theirs] of [
        [{}, {}],
        [
          { elasticsearchName: 'search', elasticsearchNamespace: 'data' },
          { name: 'search', namespace: 'data' },
        ],
      ] as const) {
        const agent = new Generated(id, { output: 'scaffold', ...own });
        const server = new Generated('elasticsearch', theirs);
        const { metadata, spec } = server.all<V1Service>('Service').find((one) => !one.spec?.clusterIP)!;
        const scheme = server.variable('xpack.security.http.ssl.enabled') === 'false' ? 'http' : 'https';
        assert.deepEqual(reader.login(agent), [
          `${scheme}://${metadata?.name}.${metadata?.namespace}.svc:${spec?.ports?.[0]?.port}`,
          'elastic',
          server.variable('ELASTIC_PASSWORD'),
        ]);
        assert.equal(agent.set.metadata?.namespace, server.set.metadata?.namespace);
        assert.equal(findGeneratedSecret(agent.set), undefined);
      }
    });

    it("doesn't define the namespace of Elasticsearch, so deleting the agent keeps the data", () => {
      assert.deepEqual(new Generated(id, { output: 'scaffold' }).all('Namespace'), []);
    });

    it('logs in to another Elasticsearch', () => {
      for (const [url, expected] of [
        ['https://es.example.com/', 'https://es.example.com:443'],
        ['http://10.0.0.7:9201', 'http://10.0.0.7:9201'],
      ] as const) {
        const agent = new Generated(id, { output: 'other', url, secret: 'mine' });
        assert.deepEqual(reader.login(agent), [expected, 'mine/username', 'mine/password']);
      }
      for (const url of ['es:9200', 'https://es/path', 'https://me:secret@es', 'https://es:65536'])
        assert.throws(() => new Generated(id, { output: 'other', url }), /Enter a URL/, url);
    });
  });
}

describe('facts about the images', () => {
  it('fluentd: stores all position files in a writable volume', () => {
    const agent = new Generated('fluentd');
    const writable = agent.container.volumeMounts?.filter((one) => !one.readOnly).map((one) => one.mountPath);
    for (const name of ['FLUENT_POS_DIR', 'FLUENT_POS_EXTRA_DIR']) {
      assert.ok(writable?.includes(posix.join('/var/log', agent.variable(name) ?? '')), name);
    }
  });

  it('fluentd: parses the formats of containerd and Docker', () => {
    const parser = new Generated('fluentd').file('/fluentd/etc/tail_container_parse.conf');
    assert.deepEqual(parser.match(/(?<=^ *(?:@type|format) ).*/gm), ['multi_format', 'cri', 'json']);
  });

  it('fluentd: is alive but not ready while Elasticsearch is down', () => {
    const agent = new Generated('fluentd', { output: 'scaffold' });
    assert.equal(fluentdOutput(agent)['verify_es_version_at_startup'], 'false');
    assert.match(fluentdConfig(agent), /^@include \/fluentd\/etc\/prometheus\.conf$/m);
    assert.match(agent.container.readinessProbe?.exec?.command?.join(' ') ?? '', /^ruby .*_retry_wait/);
  });

  it('fluent-bit: retries without a limit, and reads the logs that began while it was down', () => {
    const { input, output } = fluentBitConfig(new Generated('fluent-bit', { output: 'scaffold' }));
    assert.equal(output['retry_limit'], 'no_limits');
    assert.equal(input['read_from_head'], 'on');
  });

  it('fluent-bit: has the memory to send its buffer, with a chunk for each container of a full node', () => {
    const agent = new Generated('fluent-bit', { output: 'scaffold' });
    const chunks = Number(fluentBitConfig(agent).service['storage.max_chunks_up'] ?? 128);
    assert.ok(chunks >= 110);
    // A chunk takes about 3 MB while it is sent.
    assert.ok(3 * chunks < parseInt(agent.container.resources?.limits?.['memory'] ?? ''));
  });

  it('filebeat: tells apart Docker logs that start with the same text, and waits for pod metadata', () => {
    const config = filebeatConfig(new Generated('filebeat'));
    // Docker writes the time after the text, so a short fingerprint is the same for all replicas.
    assert.equal(config['filebeat.inputs'][0]['prospector.scanner.fingerprint.length'], undefined);
    assert.equal(config.processors[0].add_kubernetes_metadata['wait_for_metadata'], true);
  });

  it("elasticsearch: uses the image's user, data path and password variable", () => {
    const server = new Generated('elasticsearch');
    const secret = findGeneratedSecret(server.set);
    assert.equal(server.set.spec?.template.spec?.securityContext?.runAsUser, 1000);
    assert.equal(server.container.volumeMounts?.[0]?.mountPath, '/usr/share/elasticsearch/data');
    assert.equal(server.variable('ELASTIC_PASSWORD'), `${secret?.name}/${secret?.keys.join()}`);
  });

  it('Elasticsearch and all agents fit on a node with 2 CPUs', () => {
    const requests = ['elasticsearch', ...Object.keys(readers)].map((id) =>
      Number(/^(\d+)m$/.exec(new Generated(id).container.resources?.requests?.['cpu'] ?? '')?.[1]),
    );
    // The system pods of kind request 950m.
    assert.ok(requests.reduce((sum, one) => sum + one) <= 2000 - 950, requests.join());
  });
});
