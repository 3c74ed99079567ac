import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import type { Answers } from '../../../../src/manifests/scaffold/definition.ts';
import { setExample } from '../../../support/examples.ts';
import { find, fixed } from './support.ts';

type Change = readonly [from: string | RegExp, to: string];

function changed(text: string, ...changes: readonly Change[]): string {
  return changes.reduce((before, [from, to]) => {
    assert.notEqual(before.replace(from, to), before, String(from));
    return before.replace(from, to);
  }, text);
}

function textOf(id: string, answers: Answers, ...changes: readonly Change[]): string {
  const system = catalogue().find((one) => one.id === id)!;
  return changed(scaffold(system, answers, (count) => new Uint8Array(count)).text, ...changes);
}

function reports(code: string, text: string, ...others: readonly string[]): boolean {
  return find(text, others).some((finding) => finding.code === code);
}

describe('log-agent-loop', () => {
  const loops = (text: string): boolean => reports('log-agent-loop', text);
  const fluentBit = textOf('fluent-bit', {}, ['exclude_path', '# exclude_path']);
  const fluentd = textOf('fluentd', {}, [
    '@include /fluentd/etc/kubernetes.conf',
    '<source>\n      @type tail\n      path /var/log/containers/*.log\n    </source>',
  ]);

  it('reports each agent that prints its own log', () => {
    assert.ok(loops(fluentBit));
    assert.ok(loops(fluentd));
    assert.ok(loops(textOf('filebeat', {}, [/.*exclude_files.*\n/, ''])));
  });

  it('accepts agents that may skip their own log', () => {
    for (const change of [
      ['name: stdout', 'name: loki'],
      ['match: "*"', 'match: host.*'],
      ['containers/*.log', 'containers/*_shop_*.log'],
      ['name: kubernetes', 'name: grep'],
      ['    metadata:\n', '    metadata:\n      annotations:\n        fluentbit.io/exclude: "true"\n'],
    ] as const) {
      assert.ok(!loops(changed(fluentBit, change)), change[1]);
    }
    assert.ok(!loops(changed(fluentd, ['<match **>', '<label @FLUENT_LOG>\n    <match **>'])));
  });

  it('reads only the files that the main file includes', () => {
    const unused = changed(fluentBit, ['      outputs:\n', '  debug.yaml: |\n      outputs:\n']);
    assert.ok(!loops(unused));
    assert.ok(
      loops(changed(unused, ['    service:\n', '    includes:\n      - debug.yaml\n    service:\n'])),
    );
  });
});

describe('short-logs-held-back', () => {
  const holdsBack = (version: string, setting: string): boolean =>
    reports(
      'short-logs-held-back',
      textOf('filebeat', {}, [/wolfi:.*/, `wolfi:${version}`], ['file_identity.fingerprint: ~', setting]),
    );

  it('reports only the versions and settings that wait for 1,024 bytes', () => {
    assert.deepEqual(
      ['8.19.0', '9.0.0', '9.4.1', '9.5.0'].map((version) => holdsBack(version, '')),
      [false, true, true, false],
    );
    for (const setting of [
      'file_identity.native: ~',
      'file_identity.path: ~',
      'prospector.scanner.fingerprint:\n          length: 64',
    ])
      assert.ok(!holdsBack('9.2.0', setting), setting);
  });
});

describe('liveness-needs-elasticsearch', () => {
  const code = 'liveness-needs-elasticsearch';
  const imageConfig = textOf('fluentd', {}, ['FLUENTD_CONF', 'OTHER']);

  it("reports a probe of the metrics port only with the image's Elasticsearch output", () => {
    assert.ok(reports(code, imageConfig));
    assert.ok(!reports(code, changed(imageConfig, ['-elasticsearch9', '-forward'])));
    assert.ok(!reports(code, changed(imageConfig, ['/fluentd/etc/custom', '/fluentd/etc'])));
    assert.ok(!reports(code, changed(imageConfig, ['containerPort: 24231', 'containerPort: 9880'])));
  });
});

describe('elasticsearch-without-tls', () => {
  const code = 'elasticsearch-without-tls';
  const server = textOf('elasticsearch', {});
  const url = 'https://elasticsearch-client.elasticsearch.svc:9200';

  for (const id of ['fluentd', 'fluent-bit', 'filebeat']) {
    it(`${id}: reports https only for an Elasticsearch that turns off TLS`, () => {
      const agent = textOf(id, { output: 'other', url });
      assert.ok(reports(code, agent, server));
      assert.ok(!reports(code, agent, changed(server, [/(http.ssl.enabled\s+value: )"false"/, '$1"true"'])));
      assert.ok(!reports(code, agent, textOf('elasticsearch', { namespace: 'other' })));
      assert.ok(!reports(code, changed(agent, ['elasticsearch.svc', 'elasticsearch.com']), server));
      assert.ok(!reports(code, textOf(id, { output: 'scaffold' }), server));
    });
  }

  it("reads the variables of Fluentd's image", () => {
    const env = `env:
            - name: FLUENT_ELASTICSEARCH_HOST
              value: elasticsearch-client.elasticsearch
            - name: FLUENT_ELASTICSEARCH_SCHEME
              value: https`;
    const agent = textOf('fluentd', {}, ['env:', env]);
    assert.ok(reports(code, agent, server));
    assert.ok(!reports(code, changed(agent, ['value: https', 'value: http']), server));
  });
});

describe('agent-rights-missing', () => {
  const configured = (image: string, setting: string): string =>
    `{apiVersion: v1, kind: ConfigMap, metadata: {name: agent}, data: {a.conf: '${setting}'}}\n---\n` +
    setExample('DaemonSet', {
      image,
      pod: 'volumes: [{name: settings, configMap: {name: agent}}]',
      container: 'volumeMounts: [{name: settings, mountPath: /etc/agent}]',
    });

  it("doesn't allow Promtail to run commands in pods", () => {
    const text = fixed(configured('grafana/promtail:3.5.0', 'kubernetes_sd_configs: []'), /ClusterRole/);
    assert.match(text, /- pods$/m);
    assert.doesNotMatch(text, /proxy/);
  });

  it('depends on whether the configuration looks up pods', () => {
    const needsRights = (image: string, setting: string): boolean =>
      find(configured(image, setting)).some(({ code }) => code === 'agent-rights-missing');
    assert.ok(needsRights('fluent/fluent-bit:4.1.1', '[FILTER] Name  kubernetes'));
    assert.ok(needsRights('elastic/filebeat:9.1.0', '- add_kubernetes_metadata:'));
    assert.ok(!needsRights('elastic/filebeat:9.1.0', '# - add_kubernetes_metadata:'));
    assert.ok(!needsRights('grafana/promtail:3.5.0', 'static_configs: []'));
  });
});
