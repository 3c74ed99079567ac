import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Locator } from 'playwright-core';
import { startCluster } from '../cluster/cluster.ts';
import { noWindow, openWindow, type JourneyWindow } from '../../test/e2e/window.ts';
import { endChildren, runChild, runNode } from '../lib/child.ts';
import { atEnd, end, endOnSignals } from '../lib/endings.ts';
import { root } from '../lib/paths.ts';
import { ensurePackages } from '../lib/systemPackages.ts';
import { untilPasses } from '../lib/waiting.ts';
import { takeTeamPicture } from './teamPicture.ts';

// `npm run animation` records the README's animation and screenshots. It opens VS Code with a dedicated
// cluster. Each frame is captured when the window is ready, so the result doesn't depend on the speed of the
// machine.

const images = join(root, 'docs/images');
const budget = 3 * 1024 * 1024;

/** Adds a caption and a mouse pointer to the page. Screenshots don't contain the real pointer. */
const overlay = `(() => {
  const add = (parent, style) => {
    const element = parent.appendChild(document.createElement('div'));
    Object.assign(element.style, style);
    return element;
  };
  const pointer = add(document.body, { position: 'fixed', zIndex: 1e6, pointerEvents: 'none', filter: 'drop-shadow(0 0 1px #000)' });
  const shape = 'polygon(0 0, 0 80%, 20% 62%, 36% 100%, 50% 94%, 35% 57%, 62% 57%)';
  add(pointer, { width: '20px', height: '20px', background: '#fff', clipPath: shape });
  addEventListener('mousemove', ({ clientX, clientY }) =>
    Object.assign(pointer.style, { left: clientX + 'px', top: clientY + 'px' }), true);
  const caption = add(document.body, {
    position: 'fixed', zIndex: 1e6, pointerEvents: 'none', right: '24px', bottom: '40px', padding: '10px 18px',
    borderRadius: '8px', background: '#16324f', color: '#fff', font: '600 20px sans-serif', boxShadow: '0 2px 8px #0008' });
  caption.id = 'caption';
})()`;

const missing = process.platform === 'linux' ? await ensurePackages(['ffmpeg', 'chromium']) : [];
const why = noWindow() ?? (missing.includes('ffmpeg') ? 'Install ffmpeg.' : undefined);
if (why) throw new Error(why);

async function record(): Promise<void> {
  if ((await runNode([join(root, 'scripts/package.ts')], { cwd: root })) !== 0)
    throw new Error('The build failed.');
  const cluster = await startCluster({ nodes: 3, databases: true });
  atEnd(() => cluster.stop());
  const window = await openWindow({
    name: 'animation',
    env: { KUBECONFIG: cluster.kubeconfig },
    settings: {
      'workbench.colorTheme': 'Default Dark Modern',
      'editor.minimap.enabled': false,
      'terminal.integrated.defaultProfile.linux': 'plain',
      'terminal.integrated.profiles.linux': {
        plain: { path: 'bash', args: ['--norc', '--noprofile'], env: { PS1: '$ ' } },
      },
      'terminal.integrated.shellIntegration.enabled': false,
    },
  });
  atEnd(() => window.close());
  try {
    await animate(window);
    await takePictures(window);
  } catch (error) {
    console.error(`Pictures and logs: ${await window.capture()}`);
    throw error;
  }
  await takeTeamPicture(join(images, 'team.png'));
}

async function animate(window: JourneyWindow): Promise<void> {
  const { page } = window;
  await page.setViewportSize({ width: 900, height: 680 });
  await page.evaluate(overlay);

  const frames: string[] = [];
  const show = async (seconds: number): Promise<void> => {
    const file = await window.screenshot('frame');
    frames.push(`file '${file}'\nduration ${seconds}`);
  };
  const caption = (text: string): Promise<unknown> =>
    page.evaluate(
      `Object.assign(document.getElementById('caption'), { textContent: ${JSON.stringify(text)}, hidden: ${text === ''} })`,
    );
  const click = async (target: Locator, seconds: number): Promise<void> => {
    await target.hover();
    // Menus fade in.
    await page.waitForTimeout(300);
    await show(seconds);
    await target.click();
  };
  const menu = async (label: string, entry: string): Promise<void> => {
    const item = window.menuItem(entry);
    await untilPasses(async () => {
      await window.row(label).click({ button: 'right' });
      await item.waitFor({ timeout: 10_000 });
    });
    await click(item, 1.2);
  };
  const button = (name: string): Locator =>
    page.locator('.monaco-dialog-box').getByRole('button', { name, exact: true });

  await window.openView('Kube Sets');
  await window.view('Sets').locator('.welcome-view-content').waitFor();
  await caption('Scaffold a database');
  await page.keyboard.press('F1');
  for (const text of ['>Scaff', '>Scaffold StatefulSet']) {
    await window.input.fill(text);
    await window.choices.filter({ hasText: 'Scaffold StatefulSet' }).first().waitFor();
    await show(0.6);
  }
  await window.accept();
  await window.choices.filter({ hasText: 'MongoDB' }).first().waitFor();
  await click(window.choices.filter({ hasText: '3 independent databases' }).first(), 1.2);
  for (let n = 2; n <= 3; n++) {
    await page.locator('.quick-input-title', { hasText: `(${n}/` }).waitFor();
    await window.accept();
  }
  await page.locator('.tabs-container .tab.active', { hasText: 'mongodb.yaml' }).waitFor();
  // The pointer would open the tooltip of the breadcrumb.
  await page.mouse.move(700, 400);
  await page.waitForTimeout(2000);
  await show(1.6);

  await caption('Apply it');
  await window.palette('Apply Manifest');
  await click(button('Apply'), 1.8);
  await window.expand('mongodb', 1);
  await window.expand('mongodb', 2);
  for (const pod of ['mongodb-0', 'mongodb-1', 'mongodb-2']) {
    await show(0.6);
    await window.until(pod, /^Ready/, 120_000);
  }
  // The CodeLens follows with a delay, and can keep its old count if the sidebar is clicked before that.
  await page.locator('.codelens-decoration', { hasText: /3\/3\sready/ }).waitFor();
  await caption('See its pods by ordinal and by node');
  await window
    .view('Nodes')
    .locator('.monaco-list-row', { hasText: /\d pod/ })
    .first()
    .locator('.monaco-tl-twistie')
    .click();
  await window.idle();
  await show(2.5);

  await caption('Forward a port');
  await menu('mongodb-0', 'Port Forward');
  const forward = '27017 → mongodb-0';
  await window.row(forward, 'Forwards').waitFor();
  await show(1.2);

  await caption('Use the database');
  await window.menu(forward, 'Copy Connection String', 'Forwards');
  const uri = await untilPasses(async () => {
    const text = await page.evaluate<string>('navigator.clipboard.readText()');
    if (!text.startsWith('mongodb://')) throw new Error(`The clipboard contains ${text}`);
    return text;
  });
  await writeFile(join(window.folder, 'orders.mjs'), client(uri));
  await window.palette('Terminal: Create New Terminal');
  const run = async (line: string, answers: number): Promise<void> => {
    await window.terminal(line);
    await untilPasses(async () => {
      const found = (await window.terminalText()).match(/^100 orders/gm) ?? [];
      if (found.length !== answers) throw new Error(`${found.length} answers`);
    });
  };
  await page.locator('.terminal-wrapper.active .xterm-rows', { hasText: '$' }).waitFor();
  await page.locator('.terminal-wrapper.active').hover();
  await run('node orders.mjs add 100', 1);
  await show(1.8);

  await caption('Delete the pod');
  await menu('mongodb-0', 'Delete Pod');
  await click(button('Delete'), 2);
  await show(0.6);
  await window.until('mongodb-0', /re-created|back/, 120_000);
  await show(1.2);

  await caption('The data is still there');
  await run('node orders.mjs', 2);
  await show(2.5);
  await caption('');
  await encode(frames);
}

/** Takes the README's other pictures, with the MongoDB of the animation. */
async function takePictures(window: JourneyWindow): Promise<void> {
  const { page } = window;
  await window.palette('View: Hide Panel');
  await writeFile(join(window.folder, 'web.yaml'), misspelled);
  // Widen the window. Otherwise, VS Code shifts the hover to the left.
  await page.setViewportSize({ width: 1400, height: 620 });
  await window.openFile('web.yaml');
  await window.cursorAt('replica:');
  await page.locator('.squiggly-error').first().waitFor();
  await window.palette('>Show or Focus Hover');
  await page.locator('.monaco-hover:visible').first().waitFor();
  await page.waitForTimeout(500);
  const editor = await page.locator('.editor-instance').first().boundingBox();
  if (!editor) throw new Error("The editor isn't visible");
  await page.screenshot({
    path: join(images, 'check.png'),
    clip: { ...editor, width: Math.min(editor.width, 760), height: 240 },
  });
}

const misspelled = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
spec:
  serviceName: web
  replica: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: nginx:1.29
`;

function client(uri: string): string {
  return `import { createRequire } from 'node:module';
const { MongoClient } = createRequire(${JSON.stringify(join(root, 'package.json'))})('mongodb');
const client = new MongoClient(${JSON.stringify(uri)});
const orders = client.db('shop').collection('orders');
const [, , verb, count] = process.argv;
if (verb === 'add') await orders.insertMany(Array.from({ length: Number(count) }, (_, n) => ({ n })));
console.log(await orders.countDocuments(), 'orders');
await client.close();
`;
}

async function encode(frames: readonly string[]): Promise<void> {
  const list = join(root, 'test/artifacts/animation/frames.txt');
  // ffmpeg ignores the duration of the last entry, so the last picture is listed twice.
  await writeFile(list, [...frames, frames.at(-1)?.split('\n')[0]].join('\n'));
  const file = join(images, 'demo.gif');
  const filter =
    'split[a][b];[a]palettegen=stats_mode=full[p];[b][p]paletteuse=dither=none:diff_mode=rectangle';
  const input = ['-y', '-v', 'error', '-f', 'concat', '-safe', '0', '-i', list];
  const code = await runChild('ffmpeg', [
    ...input,
    '-filter_complex',
    filter,
    '-fps_mode',
    'vfr',
    '-final_delay',
    '1',
    file,
  ]);
  if (code !== 0) throw new Error('ffmpeg failed.');
  const { size } = await stat(file);
  console.error(`${file}: ${Math.round(size / 1024)} KB`);
  if (size > budget) throw new Error('The animation is larger than 3 MB.');
}

endOnSignals(endChildren);

try {
  await record();
  await end(0);
} catch (error) {
  console.error(error);
  await end(1);
}
