import { globSync, readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../dev/lib/waiting.ts';
import { hostSupport, quietSettings } from '../../dev/vscode/host.ts';
import {
  browserPath,
  openWindow as openVsCode,
  type Window,
  type WindowOptions,
} from '../../dev/vscode/window.ts';
import { Bridge, bridgeExtension } from './bridge.ts';
import { Driver } from './driver.ts';

const root = join(import.meta.dirname, '../..');

/** How long each driver action waits for the elements it needs, in ms. */
const patience = 60_000;

/** How long VS Code may take to start, in ms. */
const startup = 120_000;

/** The class that the workbench gets from each color theme. */
const themeClasses = {
  'Dark Modern': 'vs-dark',
  'Light Modern': 'vs',
  'Dark High Contrast': 'hc-black',
  'Light High Contrast': 'hc-light',
};

interface Parts {
  readonly window: Window;
  readonly bridge: Bridge;
  readonly folder: string;
  readonly kubeconfig: string;
  readonly close: () => Promise<void>;
}

export class JourneyWindow extends Driver {
  /** The open folder. In an untouched window, which has none, this is the home folder. */
  readonly folder: string;
  /**
   * The path in KUBECONFIG, unless the window was opened with another one. At first, the file doesn't exist.
   */
  readonly kubeconfig: string;
  /** Closes the window and removes its temporary folders. */
  readonly close: () => Promise<void>;
  readonly consoleLines: readonly string[];
  /** The folder with VS Code's profile and logs. */
  readonly temp: string;
  #artifacts = '';
  #shots = 0;

  constructor({ window: { page, temp, consoleLines }, bridge, folder, kubeconfig, close }: Parts) {
    super(page, bridge);
    this.folder = folder;
    this.kubeconfig = kubeconfig;
    this.close = close;
    this.consoleLines = consoleLines;
    this.temp = temp;
    page.setDefaultTimeout(patience);
  }

  /** Saves further screenshots and logs in test/artifacts/<name>, and empties this folder. */
  async saveArtifactsAs(name: string): Promise<void> {
    this.#artifacts = join(root, 'test/artifacts', name);
    this.#shots = 0;
    await rm(this.#artifacts, { recursive: true, force: true });
  }

  /** Takes a screenshot, numbered in order. Returns its path. */
  async screenshot(name: string): Promise<string> {
    await mkdir(this.#artifacts, { recursive: true });
    const path = join(this.#artifacts, `${String(++this.#shots).padStart(2, '0')}-${name}.png`);
    await this.page.screenshot({ path });
    return path;
  }

  /** Takes a screenshot if `KUBESETS_SCREENSHOTS` is set. */
  async milestone(name: string): Promise<void> {
    if (process.env['KUBESETS_SCREENSHOTS']) await this.screenshot(name);
  }

  /** Like {@link milestone}, but in several color themes. */
  async milestoneInThemes(name: string): Promise<void> {
    if (!process.env['KUBESETS_SCREENSHOTS']) return;
    for (const theme of [
      'Light Modern',
      'Dark High Contrast',
      'Light High Contrast',
      'Dark Modern',
    ] as const) {
      await this.theme(theme);
      await this.screenshot(`${name}-${theme.toLowerCase().replaceAll(' ', '-')}`);
    }
  }

  /** Calls one of the extension's tools for language models, and returns its text. */
  tool(name: string, input: object = {}): Promise<string> {
    return this.bridge.run(
      async ({ lm }, name, input) => {
        const { content } = await lm.invokeTool(name, { input, toolInvocationToken: undefined });
        return content.map((part) => (part as { value: string }).value).join('');
      },
      `kubesets_${name}`,
      input,
    );
  }

  /** Waits until VS Code has stored the unsaved text of an editor. An earlier reload would lose it. */
  async untilBackedUp(text: string): Promise<void> {
    const backups = () =>
      globSync(join(this.temp, 'user/User/Backups/*/*/*')).filter((path) => !path.endsWith('.vsctmp'));
    await eventually('the backup', () => backups().some((path) => readFileSync(path, 'utf8').includes(text)));
  }

  /**
   * Reloads with VS Code's command, which saves the state of the workspace first. The browser's reload can
   * lose it.
   */
  async reload(): Promise<void> {
    await Promise.all([this.bridge.nextConnection(startup), this.palette('Developer: Reload Window')]);
  }

  /**
   * Saves diagnostics after a failure: a screenshot, the browser's console, and the logs of VS Code and the
   * extension.
   */
  async capture(): Promise<string> {
    const logs = join(this.#artifacts, 'logs');
    await mkdir(logs, { recursive: true });
    if (!this.page.isClosed()) await this.screenshot('failed');
    await writeFile(join(logs, 'console.log'), this.consoleLines.join('\n'));
    await cp(join(this.temp, 'server.log'), join(logs, 'server.log'));
    const kept = join(this.temp, 'user/logs');
    for (const file of await readdir(kept, { recursive: true })) {
      // `20261123T160747/exthost1/publisher.name/Channel.log` → `exthost1.publisher.name.Channel.log`
      const name = file.split('/').slice(1).join('.');
      if (file.endsWith('.log')) await cp(join(kept, file), join(logs, name));
    }
    return logs;
  }

  async theme(name: keyof typeof themeClasses): Promise<void> {
    await this.palette('Preferences: Color Theme');
    await this.input.fill(name);
    await this.choose(name);
    await this.page.locator('.quick-input-widget').first().waitFor({ state: 'hidden' });
    await this.page.locator(`.monaco-workbench.${themeClasses[name]}`).waitFor();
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
    await this.row(label, view).waitFor();
    // VS Code closes the tooltip when it updates the row.
    await this.idle();
    await this.row(label, view).hover();
    await tooltip.waitFor();
    return tooltip.innerText();
  }
}

/**
 * Opens VS Code in a window with the extension from `vsix`, or else from `dist`. `name` is the folder for its
 * screenshots and logs in test/artifacts. Without `folder`, it opens an empty one. The caller closes the
 * window.
 */
export async function openWindow(
  options: Pick<WindowOptions, 'folder' | 'settings' | 'env' | 'restricted' | 'lean' | 'vsix'> & {
    readonly name: string;
    /** Opens no folder, and keeps VS Code's default layout, as on a new user's machine. */
    readonly untouched?: boolean;
  },
): Promise<JourneyWindow> {
  const own = await mkdtemp(join(tmpdir(), 'kube-sets-window-'));
  const { folder = join(own, 'folder'), untouched } = options;
  const [socket, kubeconfig] = [join(own, 'bridge'), join(own, 'config')];
  const bridge = new Bridge(socket);
  let window: Window | undefined;
  const close = async (): Promise<void> => {
    await window?.close();
    bridge.close();
    await rm(own, { recursive: true, force: true });
  };
  try {
    await mkdir(folder, { recursive: true });
    window = await openVsCode({
      ...options,
      folder: untouched ? undefined : folder,
      extensions: options.vsix ? [bridgeExtension] : [root, bridgeExtension],
      env: {
        KUBECONFIG: kubeconfig,
        KUBESETS_BRIDGE: socket,
        ...(untouched && { HOME: folder }),
        ...options.env,
      },
      settings: {
        ...(!untouched && quietSettings),
        // Otherwise, an editor that takes the focus late closes the palette.
        'workbench.quickOpen.closeOnFocusLost': false,
        ...options.settings,
      },
    });
    const opened = new JourneyWindow({ window, bridge, folder, kubeconfig, close });
    if (!bridge.isConnected) await bridge.nextConnection(startup);
    await opened.saveArtifactsAs(options.name);
    return opened;
  } catch (error) {
    await close();
    throw error;
  }
}

/** Returns the reason why no window can be opened on this machine, or undefined. */
export function noWindow(): string | undefined {
  const support = hostSupport();
  if (!support.ok) return `${support.why} ${support.remedy}`;
  return browserPath() ? undefined : 'No Chromium: install the package "chromium", or set CHROMIUM.';
}
