import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Locator, Page } from 'playwright-core';

/** The time in ms to wait before clicking an item of a new menu. VS Code ignores clicks in the first 100 ms. */
const menuSettles = 250;

const whole = (text: string): RegExp =>
  new RegExp(`^\\s*${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}\\s*$`);

/** Repeats `look` until it no longer throws. Throws its last error after `timeout` ms. */
export async function eventually<T>(look: () => Promise<T>, timeout = 60_000): Promise<T> {
  const end = performance.now() + timeout;
  for (;;) {
    try {
      return await look();
    } catch (error) {
      if (performance.now() > end) throw error;
      await delay(100);
    }
  }
}

/** Drives a VS Code window like a user. Each action waits for the elements it needs, up to the page's default timeout. */
export class Driver {
  readonly page: Page;
  readonly #artifacts: string;
  #shots = 0;

  constructor(page: Page, artifacts: string) {
    this.page = page;
    this.#artifacts = artifacts;
  }

  /** The text field of the command palette, a quick pick or an input box. */
  get input(): Locator {
    return this.page.locator('.quick-input-widget:visible input').first();
  }

  get choices(): Locator {
    return this.page.locator('.quick-input-widget:visible .quick-input-list .monaco-list-row');
  }

  /**
   * Runs a command by its title. Use `Title` for commands of Kube Sets, `Category: Title` for others, and `>Title` for commands
   * without a category. Retries, because the palette closes if an editor takes the focus at the same time, and a busy machine can
   * lose the first characters.
   */
  async palette(title: string): Promise<void> {
    const full = title.startsWith('>')
      ? title.slice(1)
      : title.includes(': ')
        ? title
        : `Kube Sets: ${title}`;
    const entry = this.choices.filter({ has: this.page.getByText(full, { exact: true }) }).first();
    for (let again = 3; ; again--) {
      await this.page.keyboard.press('F1');
      try {
        // `fill` focuses and types in two steps. If an editor takes the focus in between, the text ends up in its document.
        await this.input.evaluate(
          (input: EventTarget, value) => Object.assign(input, { value }).dispatchEvent(new Event('input')),
          `>${full}`,
          { timeout: 5_000 },
        );
        await entry.click({ timeout: 10_000 });
        return;
      } catch (error) {
        if (again === 0) throw error;
        if (await this.input.isVisible()) await this.page.keyboard.press('Escape');
      }
    }
  }

  /** Selects the item with the label `text` in the open quick pick. If there is none, selects the first item that contains the text. */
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

  /** Returns the row with exactly this label. Only visible rows are found: see {@link scrollTo}. */
  row(label: string, view = 'Sets'): Locator {
    const name = this.page.locator('.label-name', { hasText: whole(label) });
    return this.view(view).locator('.monaco-list-row[role=treeitem]').filter({ has: name }).first();
  }

  async description(label: string, view = 'Sets'): Promise<string> {
    return this.row(label, view).locator('.label-description').innerText();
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

  async scrollTo(label: string, view = 'Sets'): Promise<Locator> {
    const row = this.row(label, view);
    const body = this.view(view).locator('.monaco-list');
    await body.waitFor();
    await body.hover();
    await this.page.mouse.wheel(0, -100_000);
    for (let pages = 0; pages < 100 && !(await row.isVisible()); pages++) {
      await this.page.mouse.wheel(0, 200);
      await this.page.waitForTimeout(60);
    }
    await row.waitFor();
    return row;
  }

  /** Expands a collapsed row. Its children may still be loading: use {@link eventually}. */
  async expand(label: string, level?: number): Promise<void> {
    const row = this.view('Sets')
      .locator(`.monaco-list-row${level === undefined ? '' : `[aria-level="${level}"]`}`)
      .filter({ has: this.page.locator('.label-name', { hasText: whole(label) }) })
      .first();
    await row.waitFor();
    const isExpanded = async (): Promise<boolean> => (await row.getAttribute('aria-expanded')) === 'true';
    // If the row expands automatically at the same moment, the click collapses it, so click again.
    await eventually(async () => {
      if (!(await isExpanded())) {
        await row.locator('.monaco-tl-twistie').click();
        // On a slow machine, the click takes effect late. A second click would collapse the row again.
        for (let i = 0; i < 30 && !(await isExpanded()); i++) await this.page.waitForTimeout(100);
      }
      await this.page.waitForTimeout(menuSettles);
      assert.ok(await isExpanded(), `${label} is expanded`);
    });
  }

  /** Opens a row's context menu. Clicks again if no menu opens, because the row may have been re-rendered under the mouse. */
  async #openMenu(label: string, view: string): Promise<Locator> {
    const items = this.page.locator('.monaco-menu [role=menuitem]');
    await eventually(async () => {
      // Another row's tooltip can cover this row until the mouse moves away.
      if ((await this.page.locator('.monaco-hover:visible').count()) > 0) await this.page.mouse.move(0, 0);
      await this.row(label, view).click({ button: 'right', timeout: 10_000 });
      await items.first().waitFor({ timeout: 10_000 });
    });
    return items;
  }

  /** Finds an item in the open menu by its label. The accessible name won't do, because it includes the keyboard shortcut. */
  menuItem(label: string): Locator {
    const text = this.page.getByText(label, { exact: true }).and(this.page.locator('.action-label'));
    return this.page.getByRole('menuitem').filter({ has: text });
  }

  /** Selects an item of a row's context menu. For a submenu, use `Submenu > Item`. */
  async menu(label: string, item: string, view = 'Sets'): Promise<void> {
    await this.#openMenu(label, view);
    for (const part of item.split(' > ')) {
      const entry = this.menuItem(part);
      await entry.waitFor();
      await this.page.waitForTimeout(menuSettles);
      await entry.click();
    }
  }

  /** Returns the items of a row's context menu, and closes it. */
  async menuItems(label: string, view = 'Sets'): Promise<string[]> {
    const items = await this.#openMenu(label, view);
    const texts = await items.locator('.action-label').allInnerTexts();
    await this.page.waitForTimeout(menuSettles);
    await this.page.keyboard.press('Escape');
    return texts.map((text) => text.trim()).filter((text) => text !== '');
  }

  /** Clicks an inline button of a row by its title. */
  async inline(label: string, title: string, view = 'Sets'): Promise<void> {
    const row = this.row(label, view);
    await row.hover();
    await row.getByRole('button', { name: title }).click();
  }

  /** Clicks a button of the modal dialog, and returns the dialog's text. */
  async dialog(button: string | RegExp): Promise<{ readonly message: string; readonly detail: string }> {
    const box = this.page.locator('.monaco-dialog-box');
    await box.waitFor();
    const detail = box.locator('.dialog-message-detail');
    const dialogText = {
      message: await box.locator('.dialog-message-text').innerText(),
      detail: (await detail.count()) > 0 ? await detail.innerText() : '',
    };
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

  /** Returns the visible notifications without waiting. */
  async toasts(): Promise<string[]> {
    return this.page.locator('.notification-toast .notification-list-item-message').allInnerTexts();
  }

  async openFile(name: string): Promise<void> {
    await this.page.keyboard.press('Control+P');
    await this.input.fill(name);
    await this.choose(name);
    await this.page.locator('.tabs-container .tab.active', { hasText: name }).waitFor();
    await this.focusEditor();
  }

  /** Returns the whole text of the active editor, through the clipboard. */
  async editorText(): Promise<string> {
    await this.focusEditor();
    await this.page.keyboard.press('Control+A');
    await this.page.keyboard.press('Control+C');
    await this.page.waitForTimeout(100);
    const text = await this.page.evaluate<string>('navigator.clipboard.readText()');
    await this.page.keyboard.press('Control+Home');
    return text;
  }

  async focusEditor(): Promise<void> {
    await this.page.locator('.editor-group-container.active .monaco-editor .view-lines').first().waitFor();
    await this.palette('View: Focus Active Editor Group');
    await this.#keyboardInEditor();
  }

  /** Moves the cursor to the first occurrence of `text` in the active editor. */
  async cursorAt(text: string): Promise<void> {
    const all = await this.editorText();
    const at = all.indexOf(text);
    if (at < 0) throw new Error(`The editor doesn't contain ${JSON.stringify(text)}:\n${all}`);
    const before = all.slice(0, at).split('\n');
    await this.goTo(before.length, (before.at(-1)?.length ?? 0) + 1);
  }

  /** Moves the cursor. Lines and columns start at 1. */
  async goTo(line: number, column = 1): Promise<void> {
    await this.page.keyboard.press('F1');
    await this.input.fill(`:${line}:${column}`);
    await this.input.press('Enter');
    await this.#keyboardInEditor();
  }

  /** Waits until the focus has moved from the palette back to the editor. Keystrokes sent before then would be lost. */
  async #keyboardInEditor(): Promise<void> {
    await this.page.locator('.quick-input-widget').first().waitFor({ state: 'hidden' });
    await this.page.waitForFunction(
      "document.activeElement?.closest('.editor-group-container.active .monaco-editor') != null",
    );
  }

  /** Opens the lightbulb menu at the cursor and returns its titles. The menu stays open. */
  async lightbulb(): Promise<string[]> {
    const entries = this.page.locator('.action-widget .monaco-list-row.action');
    // The menu closes if the findings change while it opens, so press the key again.
    await eventually(async () => {
      await this.page.keyboard.press('Control+.');
      await entries.first().waitFor({ timeout: 5000 });
    });
    return (await entries.locator('.title').allInnerTexts()).map((text) =>
      text.replaceAll('\u00a0', ' ').trim(),
    );
  }

  async quickFix(title: string | RegExp): Promise<void> {
    await this.lightbulb();
    await this.page.waitForTimeout(menuSettles);
    await this.page
      .locator('.action-widget .monaco-list-row.action')
      .filter({ hasText: title })
      .first()
      .click();
  }

  /** Returns the titles of the open editors, starting with the active one. */
  async tabs(): Promise<string[]> {
    const active = await this.page.locator('.tabs-container .tab.active .label-name').allInnerTexts();
    const others = await this.page.locator('.tabs-container .tab:not(.active) .label-name').allInnerTexts();
    return [...active, ...others];
  }

  /** Returns the entries of the Problems view, which stays open. */
  async problems(): Promise<string[]> {
    const panel = this.page.locator('.markers-panel');
    if (!(await panel.isVisible())) await this.palette('Problems: Focus on Problems View');
    await panel.waitFor();
    await this.page.waitForTimeout(menuSettles);
    const rows = panel.locator('.monaco-list-row[aria-level="2"]');
    return (await rows.allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
  }

  async terminalText(): Promise<string> {
    const rows = this.page.locator('.terminal-wrapper.active .xterm-rows');
    await rows.waitFor();
    return (await rows.innerText()).replaceAll('\u00a0', ' ');
  }

  async terminal(line: string): Promise<void> {
    await this.page.locator('.terminal-wrapper.active .xterm-helper-textarea').pressSequentially(`${line}\n`);
  }

  /** Takes a screenshot, numbered in order. Returns its path. */
  async screenshot(name: string): Promise<string> {
    await mkdir(this.#artifacts, { recursive: true });
    const path = join(this.#artifacts, `${String(++this.#shots).padStart(2, '0')}-${name}.png`);
    await this.page.screenshot({ path });
    return path;
  }
}
