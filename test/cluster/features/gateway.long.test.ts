import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { startNginx } from '../../support/nginx.ts';
import { DEVELOPER, echoes, posix, Window, workspace } from './accessSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

describe("outlasts nginx's default timeout of 60 s without traffic", { ...posix, concurrency: true }, () => {
  for (const [protocol, verbs, directives] of [
    ['WebSockets', 'get,create', ''],
    ['SPDY', 'create', ''],
    ['WebSockets', 'get,create', 'http2 on;'],
    ['SPDY', 'create', 'proxy_buffering off;'],
  ] as const) {
    test(`${protocol} (${directives || 'defaults'})`, async () => {
      await using space = await workspace(cluster);
      await using nginx = await startNginx(cluster, { directives });
      await space.grant('ann', { ...DEVELOPER, 'pods/portforward,pods/exec': verbs });
      await space.logIn({ token: await space.token('ann') }, nginx.server);
      using window = new Window(space);
      await space.write('before');
      await window.openLog();
      await window.openShell();
      await Promise.all([window.shows('before'), window.runs('before')]);
      const caller = await echoes(await window.forward(), 'before');

      await sleep(75_000);
      await space.write('after');
      await cluster.patch('statefulset', 'web', space.namespace, { spec: { replicas: 2 } });
      await Promise.all([
        window.pod('web-1'),
        window.shows('after'),
        window.runs('after'),
        echoes(caller, 'after'),
      ]);
      assert.deepEqual([window.outages, window.ended, window.log], [[], [], 'before\nafter\n']);
    });
  }
});
