import { join } from 'node:path';
import { chromium, type Browser, type Page as BrowserPage } from 'playwright-core';
import { pageHtml } from '../../src/features/page/html.ts';
import type { Page, PageMessage } from '../../src/features/page/page.ts';
import { browserPath } from '../../dev/vscode/window.ts';

const root = join(import.meta.dirname, '../..');
const origin = 'https://page.test';

/** Runs the webview from `dist` in a browser, without VS Code. */
export class PageBrowser implements AsyncDisposable {
  readonly page: BrowserPage;
  readonly #browser: Browser;

  constructor(page: BrowserPage, browser: Browser) {
    this.page = page;
    this.#browser = browser;
  }

  /** Delivers a message like VS Code does. */
  async send(message: Omit<PageMessage, 'id'>): Promise<void> {
    await this.page.evaluate(`window.postMessage(${JSON.stringify({ id: 1, ...message })})`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#browser.close();
  }
}

/** Opens the map of all nodes, or the page of a set or node. */
export async function openPageBrowser(kind: 'map' | 'page'): Promise<PageBrowser> {
  const executablePath = browserPath();
  if (!executablePath) throw new Error("Can't find Chromium. Install it, or set CHROMIUM to its path.");
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  const browser = await chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--enable-precise-memory-info', ...sandbox],
  });
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.route(`${origin}/**`, async (route) => {
    const file = new URL(route.request().url()).pathname.slice(1);
    if (file !== '') return route.fulfill({ path: join(root, 'dist', file) });
    const start = { language: 'en', isMap: kind === 'map' };
    const body = pageHtml({ nonce: 'n', folder: origin, source: origin, start });
    return route.fulfill({ body, contentType: 'text/html' });
  });
  await page.addInitScript(`
    window.requests = [];
    window.acquireVsCodeApi = () => ({
      postMessage: (request) => void requests.push(request),
      getState: () => undefined,
      setState: () => undefined,
    });
  `);
  await page.goto(`${origin}/`);
  return new PageBrowser(page, browser);
}

/** Returns the page of a DaemonSet that lists these nodes. */
export function daemonSetPage(nodes: readonly string[], total = nodes.length): Page {
  const meter = { text: '120m', label: 'CPU 120m (limit 500m)', percent: 24, isHigh: false };
  const line = {
    icon: 'pass',
    state: 'Ready',
    zone: 'west-a',
    version: 'v1',
    isOutdated: false,
    restarts: '0',
    age: '3d',
  };
  return {
    kind: 'DaemonSet',
    name: 'agent',
    icon: 'server-environment',
    status: `${total}/${total} ready`,
    origin: [],
    facts: [],
    members: nodes.map((name) => ({ ...line, id: name, name, cpu: meter, memory: meter })),
    total,
    matching: total,
    offset: 0,
    filter: '',
    noMembers: '',
    events: [],
    eventNotes: [],
  };
}
