import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { hostSupport } from '../../dev/vscode/host.ts';
import { browserPath, openWindow as openVsCode } from '../../dev/vscode/window.ts';
import { Driver } from './driver.ts';

const root = join(import.meta.dirname, '../..');

/** How long each driver action waits for the elements it needs, in ms. */
const patience = 60_000;

export interface JourneyOptions {
  /** The folder to open. By default, an empty temporary folder. */
  readonly folder?: string;
  readonly settings?: Record<string, unknown>;
  /** Additional environment variables for the extension, such as KUBECONFIG. */
  readonly env?: NodeJS.ProcessEnv;
  readonly restricted?: boolean;
  readonly extraArgs?: readonly string[];
}

export class JourneyWindow extends Driver {
  readonly folder: string;
  readonly #artifacts: string;
  readonly #temp: string;
  readonly #console: readonly string[];
  readonly #close: () => Promise<void>;

  constructor(parts: {
    driver: ConstructorParameters<typeof Driver>;
    folder: string;
    temp: string;
    console: readonly string[];
    close: () => Promise<void>;
  }) {
    super(...parts.driver);
    this.#artifacts = parts.driver[1];
    this.folder = parts.folder;
    this.#temp = parts.temp;
    this.#console = parts.console;
    this.#close = parts.close;
  }

  /** Saves diagnostics after a failure: a screenshot, the browser's console, and the logs of VS Code and the extension. */
  async capture(): Promise<string> {
    const logs = join(this.#artifacts, 'logs');
    await mkdir(logs, { recursive: true });
    if (!this.page.isClosed()) await this.screenshot('failed');
    await writeFile(join(logs, 'console.log'), this.#console.join('\n'));
    await cp(join(this.#temp, 'server.log'), join(logs, 'server.log'));
    const kept = join(this.#temp, 'user/logs');
    for (const file of await readdir(kept, { recursive: true })) {
      // `20261123T160747/exthost1/publisher.name/Channel.log` → `exthost1.publisher.name.Channel.log`
      const name = file.split('/').slice(1).join('.');
      if (file.endsWith('.log')) await cp(join(kept, file), join(logs, name));
    }
    return logs;
  }

  async theme(name: string): Promise<void> {
    await this.palette('Preferences: Color Theme');
    await this.input.fill(name);
    await this.choose(name);
    await this.page.locator('.quick-input-widget').first().waitFor({ state: 'hidden' });
    await this.page.waitForTimeout(500);
  }

  async resizeSidebar(width: number): Promise<void> {
    const box = await this.page.locator('.part.sidebar').boundingBox();
    if (!box) throw new Error('The sidebar is hidden.');
    const { mouse } = this.page;
    await mouse.move(box.x + box.width, 400);
    await mouse.down();
    await mouse.move(box.x + width, 400, { steps: 5 });
    await mouse.up();
  }

  /** Hovers over a row and returns the tooltip's text. Leaves the tooltip open. */
  async hover(label: string, view = 'Sets'): Promise<string> {
    await this.page.mouse.move(900, 700);
    const tooltip = this.page.locator('.monaco-hover:visible').first();
    await tooltip.waitFor({ state: 'hidden' });
    await this.row(label, view).hover();
    await tooltip.waitFor();
    await this.page.waitForTimeout(300);
    return tooltip.innerText();
  }

  /** Closes the window and removes its temporary folders. */
  close(): Promise<void> {
    return this.#close();
  }
}

/**
 * Opens VS Code in a window with the extension from `dist`. `name` is the folder for its screenshots and logs in test/artifacts. The caller
 * closes the window.
 */
export async function openWindow(
  options: JourneyOptions & { readonly name: string },
): Promise<JourneyWindow> {
  const artifacts = join(root, 'test/artifacts', options.name);
  await rm(artifacts, { recursive: true, force: true });
  const folder = options.folder ?? (await mkdtemp(join(tmpdir(), 'kube-sets-folder-')));
  const removeOwn = async (): Promise<void> => {
    if (options.folder === undefined) await rm(folder, { recursive: true, force: true });
  };
  const console: string[] = [];
  try {
    const window = await openVsCode({ ...options, folder, extensions: [root] });
    const { page, temp } = window;
    page.setDefaultTimeout(patience);
    page.on('console', (message) => console.push(`[${message.type()}] ${message.text()}`));
    page.on('pageerror', (error) => console.push(`[error] ${error.stack ?? error.message}`));
    await page.locator('.monaco-workbench .part.statusbar').waitFor({ timeout: 120_000 });
    const end = async (): Promise<void> => {
      await window.close();
      await removeOwn();
    };
    return new JourneyWindow({ driver: [page, artifacts], folder, temp, console, close: end });
  } catch (error) {
    await removeOwn();
    throw error;
  }
}

/** Returns the reason why no window can be opened on this machine, or undefined. */
export function noWindow(): string | undefined {
  const support = hostSupport();
  if (!support.ok) return `${support.why} ${support.remedy}`;
  return browserPath() ? undefined : 'No Chromium: install the package "chromium", or set CHROMIUM.';
}

/**
 * Defines a test with its own window. Closes the window even if the test fails. Screenshots go to test/artifacts/<file>/, together with the
 * logs if the test fails.
 */
export function journey(
  title: string,
  file: string,
  options: JourneyOptions | (() => Promise<JourneyOptions>),
  walk: (window: JourneyWindow, t: TestContext) => Promise<void>,
): void {
  const why = noWindow();
  test(title, { skip: why ?? false, timeout: 600_000 }, async (t) => {
    const resolved = typeof options === 'function' ? await options() : options;
    const name = basename(file).replace(/\.journey\.ts$/, '');
    const window = await openWindow({ ...resolved, name });
    try {
      await walk(window, t);
    } catch (error) {
      t.diagnostic(`Pictures and logs: ${await window.capture()}`);
      throw error;
    } finally {
      await window.close();
    }
  });
}
