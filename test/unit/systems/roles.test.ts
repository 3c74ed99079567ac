import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadAll } from 'js-yaml';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { fieldsOf } from '../../../src/systems/container.ts';
import { classifyContainers, type ContainerRole } from '../../../src/systems/roles.ts';
import { allAnswers } from '../../support/answers.ts';

const mongo = (more: object): object => ({ image: 'mongo:8', ...more });
const script = (text: string): object => mongo({ command: ['sh', '-c', text] });

/** Each container runs beside a MongoDB server. */
const cases: Record<ContainerRole, Record<string, object>> = {
  server: {
    'the default command': mongo({}),
    'only flags': mongo({ args: ['--port', '27018'] }),
    'a script that starts the server': script('mongosh --eval 1; exec mongod'),
    'a server in the background': script('mongod & sleep infinity'),
    'a server with variables': script('TZ=UTC /usr/bin/mongod'),
    'a server in quotes': script('"mongod" --quiet'),
    'a server in a substitution': script('echo "started: $(mongod --fork)"'),
    'a server in backticks': script('echo `mongod --fork`'),
    'a server in a function': script('start() { mongod; }; start'),
    'a server after a comment with a quote': script("# don't wait\nmongod # won't fork"),
    'a server after a here-document': script('cat > /tmp/m.conf <<EOF\nnet:\nEOF\nmongod'),
    'a server after a shift': script('echo "1<<bits"\nmongod'),
    'a program in a variable': script('$PROGRAM; $(PROGRAM)'),
    'a pipe into a shell': script('cat /start | sh'),
    "a script that can't be read": mongo({ command: ['bash', '/scripts/backup.sh'] }),
    'a router': mongo({ command: ['mongos'] }),
    'a hook': mongo({ command: ['sleep', '1d'], lifecycle: { postStart: {} } }),
    'an unknown program': mongo({ command: ['supervisord'] }),
    'an unknown image': { image: 'example.org/cache:1' },
    'an unknown entrypoint': { image: 'example.org/cache:1', args: ['test'] },
  },
  script: {
    'a client': mongo({ args: ['mongosh', '--eval', 'mongod'] }),
    'a clean-up': script('find /backup -mtime +7 -delete; echo $((1 + 2))'),
    'a loop': script(
      "until mongosh --host $(HOST) --eval 'a(); b()' 2>&1; do sleep 5; done; sleep 1d & wait",
    ),
    'a substitution': script('while true; do mongodump --out "/backup/$(date +%F)"; done'),
    'a here-document': script('mongosh <<EOF\nrs.status()\nEOF\ntail -f /dev/null'),
    'a function': script('dump() {\n  timeout 60 mongodump \\\n    --quiet\n}\ndump'),
  },
  helper: {
    'an unknown image': { image: 'busybox', args: ['/bin/sh', '-ec', 'tail -F /var/log/mongod.log'] },
  },
  sidecar: {
    'an exporter': { image: 'percona/mongodb_exporter:0.47' },
    "Istio's proxy": { image: 'docker.io/istio/proxyv2:1.27.0' },
  },
};

const rolesOf = (podSpec: object): string[] => classifyContainers(podSpec).map(({ role }) => role);

for (const [role, containers] of Object.entries(cases)) {
  for (const [name, container] of Object.entries(containers)) {
    test(`${name}: ${role}`, () => {
      assert.deepEqual(rolesOf({ containers: [mongo({}), container] }), ['server', role]);
      const asFirst = role === 'sidecar' ? 'server' : role;
      assert.deepEqual(rolesOf({ containers: [container, mongo({})] }), [asFirst, 'server']);
    });
  }
}

test('without a known system, the first container is a server', () => {
  const containers = [{ image: 'prom/node-exporter' }, { image: 'busybox', command: ['sleep', '1d'] }];
  assert.deepEqual(rolesOf({ containers }), ['server', 'helper']);
});

test('a native sidecar is a server only if it runs a known system', () => {
  const sidecars = ['fluent/fluent-bit', 'redis:8'].map((image) => ({ image, restartPolicy: 'Always' }));
  const podSpec = { containers: [mongo({})], initContainers: [mongo({}), ...sidecars] };
  assert.deepEqual(rolesOf(podSpec), ['server', 'sidecar', 'server']);
});

test('each scaffolded StatefulSet has one server, so its scripts neither cause a warning nor keep a pod', () => {
  const random = (count: number) => new Uint8Array(count);
  for (const system of catalogue('StatefulSet')) {
    for (const answers of allAnswers(system)) {
      const objects = loadAll(scaffold(system, answers, random).text).map(fieldsOf);
      const { template } = fieldsOf(objects.find(({ kind }) => kind === 'StatefulSet')?.['spec']);
      const servers = rolesOf(fieldsOf(fieldsOf(template)['spec'])).filter((role) => role === 'server');
      assert.equal(servers.length, 1, `${system.id} ${JSON.stringify(answers)}`);
    }
  }
});
