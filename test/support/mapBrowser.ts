import { join } from 'node:path';
import { chromium, type Browser, type Page } from 'playwright-core';
import { mapPage } from '../../src/features/map/mapPage.ts';
import type { MapMessage, MapStart } from '../../src/features/map/map.ts';
import { browserPath } from '../../dev/vscode/window.ts';

const root = join(import.meta.dirname, '../..');
const origin = 'https://map.test';

/** Runs the map's page from `dist` in a browser, without VS Code. */
export class MapBrowser implements AsyncDisposable {
  readonly page: Page;
  readonly #browser: Browser;

  constructor(page: Page, browser: Browser) {
    this.page = page;
    this.#browser = browser;
  }

  /** Delivers a message like VS Code does. */
  async send(message: MapMessage): Promise<void> {
    await this.page.evaluate(`window.postMessage(${JSON.stringify(message)})`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#browser.close();
  }
}

/** Opens the page. `theme` contains VS Code's color variables without their prefix. */
export async function openMapPage(
  start: MapStart,
  theme: Readonly<Record<string, string>> = {},
): Promise<MapBrowser> {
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
    const body = mapPage({ nonce: 'n', script: `${origin}/map.js`, style: `${origin}/map.css`, start });
    return route.fulfill({ body, contentType: 'text/html' });
  });
  await page.addInitScript(`
    window.requests = [];
    window.acquireVsCodeApi = () => ({
      postMessage: (request) => void requests.push(request),
      getState: () => undefined,
      setState: () => undefined,
    });
    addEventListener('DOMContentLoaded', () => {
      for (const [name, value] of Object.entries(${JSON.stringify(theme)}))
        document.documentElement.style.setProperty('--vscode-' + name, value);
    });
  `);
  await page.goto(`${origin}/`);
  return new MapBrowser(page, browser);
}
