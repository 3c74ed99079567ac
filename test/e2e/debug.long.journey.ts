import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { distroless } from '../../dev/cluster/realNode/images/distroless/image.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { distrolessSet } from '../support/distrolessSet.ts';
import { journey } from './journey.ts';

const title = 'offers a debug container for an image without a shell, and reads a file in it';
const ownCluster = () => startCluster({ nodes: 0, realNode: true, images: [busybox, distroless] });

if (skip) test(title, { skip });
else
  journey('debug', title, { ownCluster }, async ({ window, cluster }) => {
    await cluster.create('debug', distrolessSet('app'));
    await window.openView('Kube Sets');
    await window.expand('app');
    await window.until('app-0', /^Ready/, 180_000);
    await window.menu('app-0', 'Open Shell');
    await window.choose('main');
    await window.toast('This container has no shell');
    await window.milestone('offer');
    await window.toast('This container has no shell', 'Open Debug Container');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('dialog');
    const { detail } = await window.dialog('Add');
    assert.match(detail, /can't be removed/);
    await untilPasses(async () => assert.match(await window.terminalText(), /\$\s*$/m));
    await window.terminal('cat /data/answer');
    await untilPasses(async () => assert.match(await window.terminalText(), /^forty-two/m));
    await window.milestone('shell');
  });
