import assert from 'node:assert/strict';
import type { FrameLocator, Locator, Page } from 'playwright-core';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { whenIdleCommand } from '../../src/host/contributions.ts';
import type { Bridge } from './bridge.ts';
import { extensionId } from '../support/extensionId.ts';

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
const whole = (text: string): RegExp => new RegExp(`^\\s*${escaped(text)}\\s*$`);

/** The quick pick in which Kube Sets asks for a row that VS Code hasn't passed to a command. */
const rowQuestion = ':has(input[placeholder="Select the row that you clicked"])';

/**
 * Drives a VS Code window like a user. Each action waits for the elements it needs, up to the page's default
 * timeout. Steps that only involve VS Code, such as opening a file, use its API.
 */
export class Driver {
  readonly page: Page;
  readonly bridge: Bridge;
  /** The label of the row whose command was clicked last. */
  #clicked: string | undefined;

  constructor(page: Page, bridge: Bridge) {
    this.page = page;
    this.bridge = bridge;
  }

  /** Runs a command by its ID, and waits for its end. For commands of Kube Sets, prefer {@link palette}. */
  async command(id: string, ...args: readonly unknown[]): Promise<void> {
    await this.bridge.run(
      async ({ commands }, name, values) => void (await commands.executeCommand(name, ...values)),
      id,
      args,
    );
  }

  /**
   * Waits until the timers of up to `ms` that VS Code has already started have fired, however busy the
   * machine is.
   */
  async #afterTimers(ms: number): Promise<void> {
    await this.page.evaluate(`new Promise((resolve) => setTimeout(resolve, ${ms}))`);
  }

  /**
   * Waits until Kube Sets has handled all earlier input: no request, update of a view, lint pass or rendering
   * is pending. The cluster may still change, so first wait for the state that you expect.
   */
  async idle(): Promise<void> {
    // VS Code asks for the children of an expanded row in a timer.
    await this.#afterTimers(0);
    await this.bridge.run(
      async ({ commands, extensions }, { id, command }) => {
        if (!extensions.getExtension(id)?.isActive) return;
        // The bridge bypasses the window, whose messages keep their order. So after a round trip, its earlier
        // requests have arrived, and it has received the earlier answers.
        await commands.getCommands();
        await commands.executeCommand(command);
        await commands.getCommands();
      },
      { id: extensionId, command: whenIdleCommand },
    );
  }

  /**
   * Remembers the clicked row. Whether Kube Sets asks for it depends on the cluster's timing, so the answer
   * is given in the background.
   */
  #remember(label: string): void {
    if (this.#clicked === undefined) void this.#answerRowQuestions();
    this.#clicked = label;
  }

  async #answerRowQuestions(): Promise<void> {
    const question = this.page.locator(`.quick-input-widget:visible${rowQuestion}`);
    try {
      for (;;) {
        await question.waitFor({ timeout: 0 });
        const label = whole(this.#clicked ?? '');
        await question
          .locator('input')
          .first()
          .fill(this.#clicked ?? '');
        await question.locator('.label-name', { hasText: label }).first().click();
        await question.waitFor({ state: 'hidden' });
      }
    } catch (error) {
      if (!this.page.isClosed()) throw error;
    }
  }

  /** The text field of the command palette, a quick pick or an input box. */
  get input(): Locator {
    return this.page.locator(`.quick-input-widget:visible:not(${rowQuestion}) input`).first();
  }

  get choices(): Locator {
    return this.page.locator(
      `.quick-input-widget:visible:not(${rowQuestion}) .quick-input-list .monaco-list-row`,
    );
  }

  /**
   * Runs a command by its title. Use `Title` for commands of Kube Sets, `Category: Title` for others, and
   * `>Title` for commands without a category.
   */
  async palette(title: string): Promise<void> {
    const full = title.startsWith('>')
      ? title.slice(1)
      : title.includes(': ')
        ? title
        : `Kube Sets: ${title}`;
    await this.command('workbench.action.quickOpen', `>${full}`);
    await this.choices
      .filter({ has: this.page.locator('.label-name', { hasText: whole(full) }) })
      .first()
      .click();
  }

  /** Runs a command on a set through *More Actions…* in the palette. */
  async moreActions(set: string, title: string): Promise<void> {
    await this.palette('More Actions…');
    await this.page.getByPlaceholder('Select a StatefulSet or DaemonSet').waitFor();
    await this.choose(set);
    // The list renders only the items that fit.
    const input = this.page.getByPlaceholder(`Select a command for ${set}`);
    await input.fill(title);
    await this.choose(title);
    await input.waitFor({ state: 'hidden' });
  }

  /** Returns the title of step `n` of a quick pick or input box with several steps. */
  question(n: number): Locator {
    return this.page.locator('.quick-input-widget:visible .quick-input-title', { hasText: `(${n}/` });
  }

  /**
   * Selects the item with the label `text` in the open quick pick. If there is none, selects the first item
   * that contains the text.
   */
  async choose(text: string): Promise<void> {
    await this.choices.filter({ hasText: text }).first().waitFor();
    const label = this.page.locator('.label-name', { hasText: whole(text) });
    const exact = this.choices.filter({ has: label });
    await ((await exact.count()) > 0 ? exact : this.choices.filter({ hasText: text })).first().click();
  }

  /** Replaces the text in the open input box and accepts it. */
  async type(text: string): Promise<void> {
    await this.input.fill(text);
    await this.input.press('Enter');
  }

  /** Accepts the open quick pick or input box without changes. */
  async accept(): Promise<void> {
    await this.input.press('Enter');
  }

  /** Waits for a matching validation message below the open input box, and returns its whole text. */
  async validation(text: string | RegExp): Promise<string> {
    const message = this.page
      .locator('.quick-input-widget:visible .quick-input-message')
      .filter({ hasText: text });
    return message.innerText();
  }

  async openView(title: string): Promise<void> {
    const tab = this.page.locator('.activitybar').getByRole('tab', { name: title });
    if ((await tab.getAttribute('aria-selected')) !== 'true') await tab.click();
    await this.page.locator('.sidebar .composite.title', { hasText: title }).waitFor();
  }

  view(title: string): Locator {
    return this.page
      .locator('.pane')
      .filter({ has: this.page.locator(`.pane-header[aria-label^="${title} "]`) });
  }

  /** Returns the description next to the view's title: the context, and the state of the connection. */
  async headline(view = 'Sets'): Promise<string> {
    return (await this.view(view).locator('.pane-header .description').allInnerTexts()).join('');
  }

  /** Returns an empty view's welcome text, including its button titles. Returns '' if the view has rows. */
  async welcome(view = 'Sets'): Promise<string> {
    const shown = this.view(view).locator('.welcome-view-content:visible');
    return (await shown.allInnerTexts()).join('\n').replaceAll('\u00a0', ' ').trim();
  }

  /** Returns the message above the rows of a view, or ''. */
  async message(view = 'Sets'): Promise<string> {
    return (await this.view(view).locator('.message:visible').allInnerTexts()).join('\n').trim();
  }

  /** Expands a collapsed view of the container. */
  async unfold(title: string): Promise<void> {
    const header = this.view(title).locator('.pane-header');
    if ((await header.getAttribute('aria-expanded')) === 'false') await header.click();
  }

  async fold(title: string): Promise<void> {
    const header = this.view(title).locator('.pane-header');
    if ((await header.getAttribute('aria-expanded')) === 'true') await header.locator('.title').click();
  }

  /** Returns the row with exactly this label. Only visible rows are found. */
  row(label: string, view = 'Sets'): Locator {
    const name = this.page.locator('.label-name', { hasText: whole(label) });
    return this.view(view).locator('.monaco-list-row[role=treeitem]').filter({ has: name }).first();
  }

  /** Returns the row of the Sets view that runs a command, such as *Show 3 problems*. */
  actionRow(label: string): Locator {
    return this.view('Sets').locator('.monaco-list-row[role=button]', { hasText: label }).first();
  }

  /** The content of the visible webview. */
  get webview(): FrameLocator {
    return this.page.frameLocator('iframe.webview.ready:visible').frameLocator('#active-frame');
  }

  async description(label: string, view = 'Sets'): Promise<string> {
    return this.row(label, view).locator('.label-description').innerText();
  }

  /** Returns the part of a description that the sidebar has room for while the row shows its buttons. */
  async descriptionInSight(label: string, view = 'Sets'): Promise<string> {
    await this.idle();
    const row = this.row(label, view);
    await row.hover();
    await row.getByRole('button').waitFor();
    return this.page.evaluate(`(() => {
      const row = document.querySelector('.pane .monaco-list-row:hover');
      const { right } = row.querySelector('.monaco-icon-label-container').getBoundingClientRect();
      const text = document.createTreeWalker(row.querySelector('.label-description'), NodeFilter.SHOW_TEXT).nextNode();
      const range = new Range();
      range.selectNodeContents(text);
      while (range.endOffset > 0 && range.getBoundingClientRect().right > right) range.setEnd(text, range.endOffset - 1);
      return range.toString();
    })()`);
  }

  /** Returns the rows that are wholly on the screen, from top to bottom, with the characters that fit. */
  rowsInSight(view = 'Sets'): Promise<{ level: number; label: string; description: string }[]> {
    return this.page.evaluate(`(() => {
      const list = document.querySelector('.pane:has(.pane-header[aria-label^="${view} "]) .monaco-list');
      if (!list) return [];
      const { top, bottom } = list.getBoundingClientRect();
      const textInSight = (row, selector) => {
        const element = row.querySelector(selector);
        const text = element && document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode();
        if (!text) return '';
        const container = row.querySelector('.monaco-icon-label-container');
        const ellipsis = container.scrollWidth > container.clientWidth ? 13 : -1;
        const right = container.getBoundingClientRect().right - ellipsis;
        const range = new Range();
        range.selectNodeContents(text);
        while (range.endOffset > 0 && range.getBoundingClientRect().right > right) range.setEnd(text, range.endOffset - 1);
        return range.toString();
      };
      return [...list.querySelectorAll('.monaco-list-rows > .monaco-list-row')]
        .filter((row) => row.getBoundingClientRect().top >= top && row.getBoundingClientRect().bottom <= bottom)
        .sort((a, b) => a.offsetTop - b.offsetTop)
        .map((row) => ({
          level: Number(row.ariaLevel),
          label: textInSight(row, '.label-name'),
          description: textInSight(row, '.label-description'),
        }));
    })()`);
  }

  async until(label: string, description: string | RegExp, timeout = 60_000, view = 'Sets'): Promise<void> {
    const text = this.page.locator('.label-description', { hasText: description });
    await this.row(label, view).filter({ has: text }).waitFor({ timeout });
  }

  /** Returns the labels of the visible rows from top to bottom. */
  async labels(view = 'Sets'): Promise<string[]> {
    const rows = this.view(view).locator('.monaco-list-row[role=treeitem]');
    const found = await rows.evaluateAll((all) =>
      (all as unknown as { offsetTop: number; querySelector(s: string): { textContent: string } | null }[])
        .map((row) => ({ top: row.offsetTop, label: row.querySelector('.label-name')?.textContent ?? '' }))
        .sort((a, b) => a.top - b.top)
        .map(({ label }) => label),
    );
    return found;
  }

  /** Expands a collapsed row. Its children may still be loading: use {@link untilPasses}. */
  expand(label: string, level?: number): Promise<void> {
    return this.#setExpanded(label, true, level);
  }

  collapse(label: string, level?: number): Promise<void> {
    return this.#setExpanded(label, false, level);
  }

  async #setExpanded(label: string, isExpanded: boolean, level: number | undefined): Promise<void> {
    const rows = `.pane .monaco-list-row[aria-expanded]${level === undefined ? '' : `[aria-level="${level}"]`}`;
    // Checks and clicks in one step. Otherwise, the click would collapse a row that the extension has just
    // expanded.
    await this.page.waitForFunction(
      `(() => {
      const row = [...document.querySelectorAll(${JSON.stringify(rows)})]
        .find((row) => row.querySelector('.label-name')?.textContent === ${JSON.stringify(label)});
      if (row?.ariaExpanded === '${String(!isExpanded)}')
        row.querySelector('.monaco-tl-twistie').dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 1 }));
      return row !== undefined;
    })()`,
      undefined,
      { polling: 100 },
    );
  }

  /**
   * Finds an item in the open menu by its label. The accessible name won't do, because it includes the
   * keyboard shortcut.
   */
  menuItem(label: string): Locator {
    const text = this.page.locator('.action-label', { hasText: whole(label) });
    return this.page.locator('.monaco-menu [role=menuitem]').filter({ has: text });
  }

  /** Clicks an item of the open menu, or of its submenu *More Actions* or *Kube Sets*. */
  async clickMenuItem(label: string): Promise<void> {
    const more = this.menuItem('More Actions').or(this.menuItem('Kube Sets'));
    await this.menuItem(label).or(more).first().waitFor();
    if ((await this.menuItem(label).count()) === 0) await more.hover();
    await this.menuItem(label).waitFor();
    // VS Code ignores clicks in the first 100 ms.
    await this.#afterTimers(100);
    await this.menuItem(label).click();
  }

  /**
   * Closes the menu of a webview with Escape. VS Code focuses the webview again 50 ms later, which would
   * close a menu that opens at that moment.
   */
  async closeWebviewMenu(): Promise<void> {
    await this.page.keyboard.press('Escape');
    await this.page.locator('.monaco-menu').waitFor({ state: 'hidden' });
    await this.#afterTimers(50);
  }

  /**
   * Selects an item of a row's context menu. An open menu doesn't change, so first wait for the state of the
   * row that the item needs.
   */
  async menu(label: string, item: string, view = 'Sets'): Promise<void> {
    this.#remember(label);
    await this.openMenu(label, view);
    await this.clickMenuItem(item);
  }

  /**
   * Opens the context menu of a row.
   *
   * After each update, VS Code focuses a view that had the focus, and it notices a lost focus only in a
   * timer. An update in between would close the menu, so the view loses the focus first.
   */
  async openMenu(label: string, view = 'Sets'): Promise<void> {
    const pane = `.pane:has(.pane-header[aria-label^="${view} "])`;
    // Finds and clicks the row in one step, because a reload reuses its element for another row.
    const open = `(async () => {
      const pane = document.querySelector(${JSON.stringify(pane)});
      pane?.querySelector(':focus')?.blur();
      await new Promise((resolve) => setTimeout(resolve, 0));
      if (!pane || pane.matches(':focus-within')) return false;
      const row = [...pane.querySelectorAll('.monaco-list-row[role=treeitem]')]
        .find((row) => row.querySelector('.label-name')?.textContent === ${JSON.stringify(label)});
      if (!row?.checkVisibility()) return false;
      const { x, y, width, height } = row.getBoundingClientRect();
      const click = { bubbles: true, cancelable: true, view: window, button: 2, clientX: x + width / 2, clientY: y + height / 2 };
      row.dispatchEvent(new MouseEvent('contextmenu', click));
      return true;
    })()`;
    await untilPasses(async () => {
      if (await this.page.evaluate(open)) return;
      assert.fail(`No row "${label}" in ${view}, only: ${(await this.labels(view)).join(', ')}`);
    });
  }

  /**
   * Follows a command for several rows that opens a dialog. Confirms the rows if a reload has made Kube Sets
   * ask for them.
   */
  async confirmSelection(): Promise<void> {
    const question = this.page.locator(
      '.quick-input-widget:visible input[placeholder="Confirm the selected rows"]',
    );
    await question.or(this.page.locator('.monaco-dialog-box')).first().waitFor();
    if (await question.isVisible()) await question.press('Enter');
  }

  /** Clicks an inline button of a row by its title. */
  async inline(label: string, title: string, view = 'Sets'): Promise<void> {
    const row = this.row(label, view);
    await row.waitFor();
    this.#remember(label);
    // VS Code replaces the buttons when it updates the row.
    await this.idle();
    await row.hover();
    await row.getByRole('button', { name: title }).click();
  }

  /** Clicks a button of the modal dialog, and returns the dialog's text. */
  async dialog(button: string | RegExp): Promise<{ readonly message: string; readonly detail: string }> {
    const box = this.page.locator('.monaco-dialog-box');
    await box.waitFor();
    // A dialog without a detail has its message in the detail's element.
    const parts = box.locator('.dialog-message-text, .dialog-message-detail');
    await parts.first().waitFor();
    const [message = '', detail = ''] = await parts.allInnerTexts();
    const dialogText = { message, detail };
    await box.getByRole('button', { name: button, exact: typeof button === 'string' }).click();
    // Another dialog may open immediately.
    await box.filter({ hasText: dialogText.message }).waitFor({ state: 'hidden' });
    return dialogText;
  }

  /** Waits for a matching notification and returns its text. Clicks `button`, if set. */
  async toast(text: string | RegExp = /\S/, button?: string): Promise<string> {
    const toast = this.page.locator('.notification-toast').filter({ hasText: text }).first();
    const message = await toast.locator('.notification-list-item-message').innerText();
    if (button) await toast.getByRole('button', { name: button }).click();
    return message;
  }

  /**
   * Fails if there is a notification. Progress has a few seconds to disappear, which is less than VS Code
   * shows a message.
   */
  async noToasts(): Promise<void> {
    const toasts = this.page.locator('.notification-toast:not(:has(.monaco-progress-container.active))');
    await untilPasses(async () => assert.deepEqual(await toasts.allInnerTexts(), []), 5_000);
  }

  /** Opens a file of the workspace folder by its relative path. */
  async openFile(name: string): Promise<void> {
    await this.bridge.run(async ({ Uri, window, workspace }, path) => {
      const uri = Uri.joinPath(workspace.workspaceFolders![0]!.uri, path);
      await window.showTextDocument(uri, { preview: false });
    }, name);
  }

  /** Closes all editors, and discards their changes. */
  async closeEditors(): Promise<void> {
    await this.bridge.run(async ({ commands, window }) => {
      for (const { isDirty, input } of window.tabGroups.all.flatMap(({ tabs }) => tabs)) {
        if (!isDirty) continue;
        await commands.executeCommand('vscode.open', (input as { uri: unknown }).uri);
        await commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
      }
      await commands.executeCommand('workbench.action.closeAllGroups');
    });
  }

  hidePanel(): Promise<void> {
    return this.command('workbench.action.closePanel');
  }

  /** Returns the whole text of the active editor, or '' if there is none. */
  editorText(): Promise<string> {
    return this.bridge.run(({ window }) => window.activeTextEditor?.document.getText() ?? '');
  }

  /** Returns the selected text of the active editor. */
  selectedText(): Promise<string | undefined> {
    return this.bridge.run(({ window: { activeTextEditor: editor } }) =>
      editor?.document.getText(editor.selection),
    );
  }

  /** Returns the titles of the CodeLenses that are in sight. */
  lenses(): Promise<string[]> {
    return this.page.locator('.codelens-decoration a:visible').allInnerTexts();
  }

  focusEditor(): Promise<void> {
    return this.command('workbench.action.focusActiveEditorGroup');
  }

  /** Moves the cursor to the first occurrence of `text` in the active editor. */
  async cursorAt(text: string): Promise<void> {
    const all = await this.editorText();
    const at = all.indexOf(text);
    if (at < 0) throw new Error(`The editor doesn't contain ${JSON.stringify(text)}:\n${all}`);
    const before = all.slice(0, at).split('\n');
    await this.goTo(before.length, (before.at(-1)?.length ?? 0) + 1);
  }

  /** Focuses the active editor, and moves its cursor. Lines and columns start at 1. */
  async goTo(line: number, column = 1): Promise<void> {
    await this.bridge.run(
      ({ Selection, TextEditorRevealType, window }, y, x) => {
        const editor = window.activeTextEditor!;
        editor.selection = new Selection(y, x, y, x);
        editor.revealRange(editor.selection, TextEditorRevealType.InCenterIfOutsideViewport);
      },
      line - 1,
      column - 1,
    );
    await this.focusEditor();
  }

  /**
   * Waits until the cursor has a code action with a matching title, and opens the lightbulb menu. Returns the
   * titles in the menu.
   */
  async lightbulb(title: string | RegExp): Promise<string[]> {
    await untilPasses(async () => {
      const titles = await this.bridge.run(async ({ commands, window }) => {
        const { document, selection } = window.activeTextEditor!;
        const provider = 'vscode.executeCodeActionProvider';
        const actions = await commands.executeCommand<{ title: string }[]>(provider, document.uri, selection);
        return actions.map((action) => action.title);
      });
      assert.match(titles.join('\n'), typeof title === 'string' ? new RegExp(escaped(title)) : title);
    });
    await this.idle();
    // 250 ms after the cursor or the findings have changed, VS Code asks for code actions again, and cancels
    // a menu that is opening.
    await this.#afterTimers(250);
    // If a menu was open before, VS Code applies that request 500 ms later, which cancels the menu, too.
    await this.#afterTimers(500);
    await this.page.keyboard.press('Control+.');
    const entries = this.page.locator('.action-widget .monaco-list-row.action .title');
    await entries.first().waitFor();
    return (await entries.allInnerTexts()).map((text) => text.replaceAll('\u00a0', ' ').trim());
  }

  async quickFix(title: string | RegExp): Promise<void> {
    await this.lightbulb(title);
    // The menu ignores the mouse until it moves.
    await this.page.mouse.move(0, 0);
    await this.page.locator('.action-widget .monaco-list-row.action', { hasText: title }).first().click();
  }

  /** Returns the titles of the open editors, starting with the active one. */
  async tabs(): Promise<string[]> {
    const active = await this.page.locator('.tabs-container .tab.active .label-name').allInnerTexts();
    const others = await this.page.locator('.tabs-container .tab:not(.active) .label-name').allInnerTexts();
    return [...active, ...others];
  }

  /**
   * Returns the entries of the Problems view, which stays open. They appear with a delay: use
   * {@link untilPasses}.
   */
  async problems(): Promise<string[]> {
    const panel = this.page.locator('.markers-panel');
    if (!(await panel.isVisible())) await this.command('workbench.panel.markers.view.focus');
    await panel.waitFor();
    const rows = panel.locator('.monaco-list-row[aria-level="2"]');
    return (await rows.allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
  }

  async terminalText(): Promise<string> {
    const rows = this.page.locator('.terminal-wrapper.active .xterm-rows');
    await rows.waitFor();
    return (await rows.innerText()).replaceAll('\u00a0', ' ');
  }

  async terminal(line: string): Promise<void> {
    const input = this.page.locator('.terminal-wrapper.active .xterm-helper-textarea');
    await input.focus();
    await this.page.keyboard.insertText(line);
    await input.press('Enter');
  }
}
