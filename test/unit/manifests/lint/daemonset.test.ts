import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setExample } from '../../../support/examples.ts';
import { emptyCluster, find, fixed, fixesOf } from './support.ts';

const set = (parts: Parameters<typeof setExample>[1] = {}): string => setExample('DaemonSet', parts);

/** Returns a rule's findings as `severity token`. */
function of(code: string, text: string, others: readonly string[] = []): readonly string[] {
  return find(text, others)
    .filter((finding) => finding.code === code)
    .map(({ severity, range }) => `${severity} ${text.slice(range.start, range.end)}`);
}

function after(code: string, title: RegExp, text: string): string {
  const finding = find(text).find((one) => one.code === code);
  const fix = finding && fixesOf(finding).find((one) => title.test(one.title));
  assert.ok(fix, `no fix ${String(title)}`);
  const [edit, ...more] = fix.edits;
  assert.ok(edit && more.length === 0);
  return text.slice(0, edit.range.start) + edit.text + text.slice(edit.range.end);
}

describe('toleration-master-only', () => {
  const code = 'toleration-master-only';
  const master = '- key: node-role.kubernetes.io/master\n  effect: NoSchedule\n';

  it('adds the same toleration for the new taint', () => {
    const text = set({ pod: `tolerations:\n${master}` });
    assert.deepEqual(of(code, text), ['hint node-role.kubernetes.io/master']);
    assert.equal(
      after(code, /Also tolerate/, text),
      set({ pod: `tolerations:\n${master}${master.replace('master', 'control-plane')}` }),
    );
  });

  it('accepts a toleration of all taints', () => {
    assert.deepEqual(of(code, set({ pod: `tolerations:\n${master}- operator: Exists\n` })), []);
    assert.deepEqual(of(code, set({ pod: 'tolerations: node-role.kubernetes.io/master\n' })), []);
  });
});

describe('tolerates-eviction', () => {
  it('only applies to pods that can move to another node', () => {
    const pod = 'tolerations:\n- operator: Exists\n';
    assert.deepEqual(of('tolerates-eviction', setExample('StatefulSet', { pod })), ['hint Exists']);
    assert.deepEqual(of('tolerates-eviction', set({ pod })), []);
    for (const more of ['effect: NoSchedule', 'key: dedicated', 'tolerationSeconds: 60']) {
      assert.deepEqual(of('tolerates-eviction', setExample('StatefulSet', { pod: `${pod}  ${more}\n` })), []);
    }
  });
});

describe('surge-blocked', () => {
  const code = 'surge-blocked';
  const spec = (surge: string): string =>
    `updateStrategy:\n  rollingUpdate:\n    maxSurge: ${surge}\n    maxUnavailable: 0\n`;
  const pod = (term: string): string => `affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
${term}`;
  const own = '      labelSelector:\n        matchLabels:\n          app: web\n';

  it("only applies to required terms that match the DaemonSet's own pods", () => {
    assert.deepEqual(of(code, set({ spec: spec('25%'), pod: pod(own) })), ['warning kubernetes.io/hostname']);
    assert.deepEqual(of(code, set({ spec: spec('0%'), pod: pod(own) })), []);
    assert.deepEqual(of(code, set({ spec: spec('1'), pod: pod(own.replace('web', 'db')) })), []);
    assert.deepEqual(of(code, set({ spec: spec('1'), pod: pod(`${own}      namespaces: [other]\n`) })), []);
    assert.deepEqual(of(code, set({ spec: spec('1'), pod: pod('') })), []);
    assert.deepEqual(of(code, set({ pod: pod(own) })), []);
  });

  const port = 'ports: [{containerPort: 8000, hostPort: 80}]';

  it('warns if the old pod keeps a host port', () => {
    const surging = (parts: Parameters<typeof set>[0]) => of(code, set({ spec: spec('1'), ...parts }));
    const init = (more: string) => `initContainers: [{name: first, image: 'a:1', ${port}${more}}]`;
    const podPort = 'ports: [{containerPort: 8000}]';
    assert.equal(
      find(set({ spec: spec('25%'), container: port })).find((finding) => finding.code === code)?.message,
      'Blocks updates: the old pod keeps host port 80. Set maxSurge to 0 and maxUnavailable to 1.',
    );
    assert.deepEqual(surging({ container: port, pod: pod(own) }), ['warning 1']);
    assert.deepEqual(surging({ container: podPort, pod: 'hostNetwork: true' }), ['warning 1']);
    assert.deepEqual(surging({ pod: init(', restartPolicy: Always') }), ['warning 1']);
    assert.deepEqual(surging({ pod: init('') }), []);
    assert.deepEqual(surging({ container: podPort }), []);
    assert.deepEqual(of(code, set({ spec: spec('0'), container: port })), []);
  });

  it("doesn't apply to OnDelete, or to an unknown strategy", () => {
    for (const type of ['OnDelete', '${STRATEGY}']) {
      const strategy = `${spec('1')}  type: ${type}\n`;
      assert.deepEqual(of(code, set({ spec: strategy, container: port })), []);
      assert.deepEqual(of(code, set({ spec: strategy, pod: pod(own) })), []);
    }
  });
});

describe('host-network-dns', () => {
  const code = 'host-network-dns';
  const host = { pod: 'hostNetwork: true\n' };
  const env = (value: string): string => `env:\n- name: A\n  value: ${value}\n`;

  it('is a warning only if a container uses a Service name', () => {
    for (const value of [
      'http://loki.logging.svc:3100/push',
      'loki.logging.svc.cluster.local',
      '"postgres://u:p@db.data.svc:5432/x"',
    ]) {
      assert.deepEqual(of(code, set({ ...host, container: env(value) })), ['warning true'], value);
    }
    for (const value of ['example.com:443', 'a.svcx.example', '$(NODE_IP):9100', '"1"']) {
      assert.deepEqual(of(code, set({ ...host, container: env(value) })), ['hint true'], value);
    }
    const args = 'args: ["--server", "http://loki:3100"]\n';
    const service = 'apiVersion: v1\nkind: Service\nmetadata: {name: loki}\nspec: {ports: [{port: 3100}]}\n';
    assert.deepEqual(of(code, set({ ...host, container: args })), ['hint true']);
    assert.deepEqual(of(code, set({ ...host, container: args }), [service]), ['warning true']);
  });

  it('accepts other DNS settings', () => {
    for (const pod of [
      'hostNetwork: false',
      'hostNetwork: true\ndnsPolicy: Default',
      'hostNetwork: true\ndnsPolicy: ClusterFirstWithHostNet',
      'hostNetwork: true\ndnsPolicy: None\ndnsConfig:\n  nameservers: [10.0.0.10]',
    ]) {
      assert.deepEqual(of(code, set({ pod, container: env('http://a.b.svc') })), [], pod);
    }
  });
});

describe('reference-missing', () => {
  const code = 'reference-missing';
  const account = (name: string, more = ''): string =>
    `apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: ${name}\n${more}`;
  const text = set({ pod: 'serviceAccountName: fluentd\n' });

  it('is a warning if there is an unused account with a similar name', () => {
    assert.deepEqual(of(code, text), []);
    assert.deepEqual(of(code, text, [account('fluentd')]), []);
    assert.deepEqual(of(code, text, [account('fluent')]), ['warning fluentd']);
    assert.deepEqual(of(code, `${account('fluent')}---\n${text}`), ['warning fluentd']);
    assert.deepEqual(of(code, `${account('fluent', '  namespace: x\n')}---\n${text}`), ['warning fluentd']);
    const used = set({ name: 'other', pod: 'serviceAccountName: fluent\n' });
    assert.deepEqual(of(code, `${account('fluent')}---\n${used}---\n${text}`), []);
    assert.deepEqual(of(code, set({ pod: 'serviceAccountName: default\n' })), []);
    assert.deepEqual(of(code, set({ pod: 'serviceAccountName: ""\n' })), []);
  });

  it('creates the account in the namespace of the DaemonSet', () => {
    const there = set({ metadata: 'namespace: logging\n', pod: 'serviceAccountName: fluentd\n' });
    assert.equal(
      fixed(there, /Create ServiceAccount/, [], emptyCluster),
      `${account('fluentd', '  namespace: logging\n')}---\n${there}`,
    );
  });
});

describe('log agents', () => {
  const mounted = (mount: string, source: string): string =>
    set({
      image: 'fluent/fluent-bit:4.1.1',
      container: `volumeMounts:\n- name: v\n  mountPath: /var/log\n${mount}`,
    }) + `      volumes:\n      - name: v\n${source}`;
  const logs = '        hostPath:\n          path: /var/log\n';

  it('log-positions-lost: accepts any writable volume that outlives the pod', () => {
    const code = 'log-positions-lost';
    assert.deepEqual(of(code, mounted('', logs)), []);
    assert.deepEqual(of(code, mounted('  readOnly: true\n', logs)), ['info fluent/fluent-bit:4.1.1']);
    assert.deepEqual(of(code, mounted('', '        emptyDir: {}\n')), ['info fluent/fluent-bit:4.1.1']);
    assert.deepEqual(of(code, mounted('', '        persistentVolumeClaim:\n          claimName: a\n')), []);
    assert.deepEqual(of(code, set({ image: 'registry.example/agent:1' })), []);
    assert.deepEqual(of(code, setExample('StatefulSet', { image: 'fluent/fluent-bit:4.1.1' })), []);
  });

  it('log-positions-lost: adds a volume and both variables for Fluentd', () => {
    const parts = { name: 'fluentd', image: 'fluent/fluentd-kubernetes-daemonset:v1.19-debian-forward-1' };
    const mount = '- name: log\n  mountPath: /var/log\n  readOnly: true\n';
    const volumes = '      volumes: # of the node\n      - name: log\n        hostPath: {path: /var/log}\n';
    const before = set({ ...parts, container: `volumeMounts:\n${mount}` }) + volumes;
    assert.equal(
      after('log-positions-lost', /Store log positions/, before),
      set({
        ...parts,
        container: `volumeMounts:
${mount}- name: state
  mountPath: /var/lib/fluentd
env:
- name: FLUENT_POS_DIR
  value: ../lib/fluentd
- name: FLUENT_POS_EXTRA_DIR
  value: ../lib/fluentd
`,
      }) +
        `${volumes}      - name: state
        hostPath:
          path: /var/lib/fluentd
          type: DirectoryOrCreate
`,
    );
  });

  describe("log-positions-lost: Fluentd's variables", () => {
    const code = 'log-positions-lost';
    const both = ['FLUENT_POS_DIR', 'FLUENT_POS_EXTRA_DIR'] as const;
    const variable = (name: string, value = '../lib/fluentd'): string =>
      `- name: ${name}\n  value: ${value}\n`;
    const fluentd = (env: string, { state = '/var/lib/fluentd', readOnly = true, more = '' } = {}): string =>
      set({
        image: 'fluent/fluentd-kubernetes-daemonset:v1.19-debian-forward-1',
        container: `env:
${variable('TZ', 'UTC')}${env}volumeMounts:
- {name: log, mountPath: /var/log, readOnly: ${readOnly}}
- {name: state, mountPath: ${state}}
${more}`,
        pod: 'volumes:\n- {name: log, hostPath: {path: /var/log}}\n- {name: state, hostPath: {path: /srv}}\n',
      });
    const messages = (text: string): readonly string[] =>
      find(text)
        .filter((finding) => finding.code === code)
        .map(({ severity, message }) => `${severity} ${message}`);

    it('reports a missing variable, and gives it the value of the other one', () => {
      for (const [present, missing] of [both, [both[1], both[0]]] as const) {
        for (const [state, value] of [
          ['/var/lib/fluentd', '../lib/fluentd'],
          ['/var/log/pos/', 'pos'],
          ['/data', '../../data/pos'],
        ] as const) {
          const text = fluentd(variable(present, value), { state });
          assert.deepEqual(messages(text), [
            `warning Fluentd can't start: /var/log is read-only. Set ${missing} to a writable directory.`,
          ]);
          const result = after(code, /Store log positions/, text);
          assert.equal(result, fluentd(variable(present, value) + variable(missing, value), { state }));
          assert.deepEqual(messages(result), []);
        }
      }
    });

    it('sets both variables if only the volume exists', () => {
      const result = after(code, /Store log positions/, fluentd(''));
      assert.equal(result, fluentd(variable(both[0]) + variable(both[1])));
    });

    it('corrects a variable that points outside the volumes', () => {
      const text = fluentd(variable(both[0]) + variable(both[1], '../../tmp'));
      assert.deepEqual(messages(text), ['info fluentd loses its log positions when its pod is re-created.']);
      assert.equal(after(code, /Store log positions/, text), fluentd(variable(both[0]) + variable(both[1])));
    });

    it('accepts a writable /var/log, unknown values and a custom configuration', () => {
      const one = variable(both[1]);
      for (const text of [
        fluentd(one, { readOnly: false }),
        fluentd(`${one}- {name: ${both[0]}, valueFrom: {configMapKeyRef: {name: a, key: b}}}\n`),
        fluentd(one + variable(both[0], `$(${both[1]})`)),
        fluentd(one, { more: 'envFrom:\n- configMapRef: {name: a}\n' }),
        fluentd(one, { more: '- {name: config, mountPath: /fluentd/etc/}\n' }),
        fluentd(one, { more: 'args: [-c, /etc/fluent.conf]\n' }),
      ]) {
        assert.deepEqual(messages(text), [], text);
      }
    });
  });

  it('node-logs-not-mounted: is a warning if only logs of Docker are mounted', () => {
    const code = 'node-logs-not-mounted';
    for (const path of ['/var/log', '/var/log/', '/var/log/pods', '/var', '/']) {
      assert.deepEqual(of(code, mounted('', logs.replace('/var/log', path))), [], path);
    }
    const docker = mounted('', logs.replace('/var/log', '/var/lib/docker/containers'));
    assert.deepEqual(of(code, docker), ['warning /var/lib/docker/containers']);
    assert.deepEqual(of(code, after(code, /Mount/, docker)), []);
    assert.deepEqual(of(code, mounted('', '        emptyDir: {}\n')), ['info fluent/fluent-bit:4.1.1']);
    // Another program may write logs to this directory.
    assert.deepEqual(of(code, mounted('', logs.replace('/var/log', '/srv/app'))), []);
  });

  it('agent-rights-missing: checks the default service account, and service accounts in the workspace', () => {
    const code = 'agent-rights-missing';
    const image = 'fluent/fluentd-kubernetes-daemonset:v1.19-debian-forward-1';
    const account = 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: f\n';
    const binding = (name: string): string => `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: x
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: ${name}, namespace: a}]
`;
    const named = set({ image, pod: 'serviceAccountName: f\n' });
    assert.deepEqual(of(code, set({ image })), ['warning spec']);
    assert.deepEqual(of(code, set({ image }), [binding('default')]), []);
    assert.deepEqual(of(code, named), []);
    assert.deepEqual(of(code, named, [account]), ['warning f']);
    assert.deepEqual(of(code, named, [account, binding('f')]), []);
    assert.deepEqual(of(code, set({ image, pod: 'automountServiceAccountToken: false\n' })), []);
    assert.deepEqual(of(code, set({ image: 'fluent/fluent-bit:4.1.1' })), []);
  });
});

describe('invalid manifests', () => {
  it("doesn't throw for invalid manifests", () => {
    for (const junk of ['3', 'text', '[1, [2]]', '{a: {b: [c]}}', 'null', '[null, {}, x]']) {
      for (const key of [
        'tolerations',
        'affinity',
        'hostNetwork',
        'serviceAccountName',
        'volumes',
        'dnsConfig',
      ]) {
        const text = set({ image: 'fluent/fluent-bit:4', pod: `${key}: ${junk}\n` });
        for (const finding of find(text)) fixesOf(finding);
      }
      for (const key of ['env', 'args', 'volumeMounts', 'securityContext', 'ports']) {
        const text = set({
          image: 'fluent/fluent-bit:4',
          container: `${key}: ${junk}\n`,
          pod: 'hostNetwork: true\n',
        });
        for (const finding of find(text)) fixesOf(finding);
      }
    }
  });
});
