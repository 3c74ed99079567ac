import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { PageLog } from '../../../src/features/page/page.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { Scenario, type Dialog } from '../operations/scenarioSupport.ts';
import { commonBanners, type Banner } from './banners.ts';
import { commonDialogs } from './dialogs.ts';
import { commonRejections } from './rejections.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';

// Keeps the most common dialogs and banners in one file, so that a change of wording shows in a diff.
// `KUBESETS_UPDATE=1` writes the file. Then read it from top to bottom.

const SNAPSHOT = join(import.meta.dirname, 'snapshot.txt');
const MAX_LINES = { dialog: 6, banner: 4 };
/** In characters. A banner is wider than a dialog. */
const MAX_LINE_LENGTH = { dialog: 175, banner: 200, notification: 250 };
const MAX_BUTTON_WORDS = 3;

const cluster = await startCluster();
after(() => cluster.stop());
await cluster.apply(expandableClass);

async function scenario(name: string): Promise<Scenario> {
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await eventually('the ServiceAccount', () => cluster.get('serviceaccount', 'default', name));
  return new Scenario(cluster, name, 'kube-sets');
}

/** What a user sees. */
interface Shown {
  readonly title: string;
  readonly lines: readonly string[];
  readonly buttons: readonly string[];
}

function ofDialog({ text, buttons }: Dialog): Shown {
  const [title = '', ...lines] = text
    .replace(/pvc-[\da-f-]{36}/g, 'pvc-…')
    .split('\n')
    .filter(Boolean);
  return { title, lines, buttons };
}

function ofNotification(title: string): Shown {
  return { title, lines: [], buttons: [] };
}

function ofBanner({ problem, buttons }: Banner): Shown {
  const { summary, since, evidence, logs = [], circumstances = [], remedy, responsibleObject } = problem;
  const title = [summary, since?.replace(/since .*/, 'since …')].filter(Boolean).join(' — ');
  const lines = [
    // The scheduler's words depend on its version.
    evidence.replace(/(?<=nodes are available: ).*/, '…').replace(/Since .*/, 'Since …'),
    ...logs.flatMap(logLines),
    circumstances.join(' '),
    `Next step: ${remedy}`,
    responsibleObject?.kubectl,
  ];
  return { title, lines: lines.filter((line) => line !== undefined).filter(Boolean), buttons };
}

function logLines({ label, lines, decisive, isSummarized }: PageLog): readonly string[] {
  const marked = decisive && !isSummarized ? [`>> ${decisive}`] : [];
  if (lines.length > 1) return [...marked, `▸ ${label}`];
  return isSummarized ? [] : [`${label}: ${marked[0] ?? lines.join()}`];
}

function snapshotText(heading: string, all: ReadonlyMap<string, Shown>): string {
  const blocks = [...all].map(([situation, { title, lines, buttons }]) =>
    [`# ${situation}`, title, ...lines.map((line) => `  ${line}`), buttons.map((one) => `[${one}]`).join(' ')]
      .filter(Boolean)
      .join('\n'),
  );
  return [heading, ...blocks].join('\n\n');
}

test('the common dialogs and banners are short, and read as in the snapshot', async () => {
  const shownAs = <T>(all: ReadonlyMap<string, T>, show: (one: T) => Shown) =>
    new Map([...all].map(([situation, one]) => [situation, show(one)]));
  const dialogs = shownAs(await commonDialogs(await scenario('shop')), ofDialog);
  const banners = shownAs(await commonBanners(await scenario('banners')), ofBanner);
  const rejections = shownAs(await commonRejections(await scenario('orders')), ofNotification);
  const text = [
    snapshotText('DIALOGS (Enter chooses the first button)', dialogs),
    snapshotText('BANNERS (>> is the marked line of a log, ▸ is folded)', banners),
    snapshotText('REJECTIONS (notifications)', rejections),
  ].join('\n\n');
  if (process.env['KUBESETS_UPDATE']) writeFileSync(SNAPSHOT, `${text}\n`);
  assert.equal(`${text}\n`, readFileSync(SNAPSHOT, 'utf8'));

  assert.ok(dialogs.size >= 30 && banners.size >= 15);
  for (const { title } of rejections.values()) assert.ok(title.length <= MAX_LINE_LENGTH.notification, title);
  for (const [situation, { lines, buttons }] of [...dialogs, ...banners]) {
    assert.ok(lines.length <= MAX_LINES[dialogs.has(situation) ? 'dialog' : 'banner'], situation);
    // Logs are quoted whole.
    for (const line of lines.filter((one) => !one.includes('>> ')))
      assert.ok(line.length <= MAX_LINE_LENGTH[dialogs.has(situation) ? 'dialog' : 'banner'], line);
    for (const button of buttons) assert.ok(button.split(' ').length <= MAX_BUTTON_WORDS, button);
  }
});

test('a healthy DaemonSet has no banner, although a taint excludes a node', async (t) => {
  const { namespace } = await scenario('healthy');
  await cluster.apply(
    workload('DaemonSet', 'agent', {
      namespace,
      podSpec: { containers: [{ name: 'main', image: 'agent:1' }] },
    }),
  );
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  await worker.client.show('pages', true);
  const set = await eventually('the set', async () => (await worker.client.request(stateRequests.sets))[0]);
  await new TestPage(worker, set).until(({ status, problem, facts, members }) => {
    assert.match(status, /^2\/2 ready/);
    assert.match(JSON.stringify(members), /Taint dedicated/);
    assert.doesNotMatch(JSON.stringify(facts), /Taint dedicated/);
    assert.equal(problem, undefined);
  });
});
