import assert from 'node:assert/strict';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { startMetricsServer } from '../../dev/cluster/metricsServer.ts';
import { measuredSet } from '../../dev/cluster/simulatedUsage.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';

journey(
  'usage',
  'shows the CPU and memory that pods use next to their requests and limits',
  // metrics-server affects all clients of a cluster.
  { ownCluster: () => startCluster({ nodes: 2 }), settings: { 'workbench.hover.delay': 100 } },
  async ({ window, cluster, t }) => {
    await cluster.apply(
      measuredSet('StatefulSet', 'db', { cpu: '120m', memory: '250Mi' }),
      measuredSet('DaemonSet', 'agent', { cpu: '300m', memory: '64Mi' }),
    );
    await window.openView('Kube Sets');
    await window.resizeSidebar(300);
    await window.until('db', /2\/2 ready/);
    await window.expand('db');
    await window.expand('agent');
    await window.unfold('Nodes');
    const tooltips = async (): Promise<string> => {
      const sets = [await window.hover('db'), await window.hover('db-0'), await window.hover('agent')];
      return [...sets, await window.hover('worker-1', 'Nodes')].join('\n');
    };
    assert.doesNotMatch(await tooltips(), /CPU|Memory/);
    assert.equal(await window.description('db-0'), 'Ready');
    await window.milestone('without-metrics');

    await using _server = await startMetricsServer(cluster, (line) => t.diagnostic(line));
    await window.until('db-0', 'Ready · memory 98% of limit', 180_000);
    await window.until('worker-1', /DaemonSets \d+% CPU$/, 60_000, 'Nodes');
    await untilPasses(async () => {
      assert.match(
        await window.hover('db'),
        /CPU \d+m \(request 200m, limit 1\)\s+Memory 500Mi \(request 256Mi, limit 512Mi\)/,
      );
    });
    assert.match(
      await window.hover('db-0'),
      /CPU \d+m \(request 100m, limit 500m\)\s+Memory 250Mi \(request 128Mi, limit 256Mi\)/,
    );
    await window.milestone('pod');
    assert.match(
      await window.hover('worker-1', 'Nodes'),
      /Memory of all DaemonSets: 64Mi of 32Gi \(request 128Mi\)/,
    );
    await window.milestone('node');
    await window.resizeSidebar(200);
    await window.hover('db');
    await window.milestone('narrow');
    await window.resizeSidebar(300);
    await window.milestoneInThemes('rows');
    await window.noToasts();
  },
);
