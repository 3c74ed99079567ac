import type { JourneyWindow } from './window.ts';

interface Observed {
  /** Each click, right-click, key and shortcut. Typed text and steps through VS Code's API don't count. */
  readonly actions: readonly string[];
  /** The texts of all dialogs, notifications and rows that had the icon of a warning or an error. */
  readonly warnings: readonly string[];
}

const start = `(() => {
  const actions = [];
  const warnings = new Set();
  const listeners = new AbortController();
  const on = (type, listener) =>
    document.addEventListener(type, listener, { capture: true, signal: listeners.signal });
  const label = (event) => {
    const [element] = event.composedPath();
    return (element.textContent || element.ariaLabel || '').slice(0, 40);
  };
  on('pointerdown', (event) => event.button === 0 && actions.push('Click ' + label(event)));
  on('contextmenu', (event) => actions.push('Right-click ' + label(event)));
  on('keydown', ({ key, ctrlKey }) => key !== 'Control' && actions.push(ctrlKey ? 'Ctrl+' + key : key));

  const observer = new MutationObserver(() => {
    for (const icon of document.querySelectorAll('.codicon-warning, .codicon-error, .codicon-dialog-warning')) {
      const owner = icon.closest('.monaco-dialog-box, .monaco-list-row');
      if (owner) warnings.add(owner.textContent);
    }
  });
  observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ['class'] });

  window.stopObserving = () => {
    listeners.abort();
    observer.disconnect();
    return { actions, warnings: [...warnings] };
  };
})()`;

/** Runs `steps`, and returns the input that the window has received and the warnings that it has shown. */
export async function observe({ page }: JourneyWindow, steps: () => Promise<void>): Promise<Observed> {
  await page.evaluate(start);
  await steps();
  return page.evaluate<Observed>('stopObserving()');
}
