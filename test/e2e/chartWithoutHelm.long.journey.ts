import assert from 'node:assert/strict';
import { chartFiles } from '../support/helm.ts';
import { journey } from './journey.ts';

journey(
  'no-helm',
  'says once how to get Helm, and again on request',
  { newWindow: 'trusted', noKubeconfig: true, files: chartFiles },
  async ({ window }) => {
    // The worker gets a copy of the environment when it starts.
    const setPath = (path: string | undefined) =>
      window.bridge.run((_, next) => {
        const before = process.env['PATH'];
        process.env['PATH'] = next;
        return before;
      }, path);
    const path = await setPath('');
    try {
      await window.openFile('values.yaml');
      const lens = window.page.locator('.codelens-decoration a', { hasText: 'Show Rendered Chart' });
      await lens.waitFor();
      await window.command('workbench.action.files.save');
      await window.toast(/Install Helm to check charts/);
      await window.milestone('install');
      await window.command('notifications.clearAll');

      // The command renders again, and reports its own error after the background check would have.
      await lens.click();
      await window.toast(/Helm isn't installed.*helm\.sh/s);
      assert.equal(await window.page.locator('.notification-toast').count(), 1);
    } finally {
      await setPath(path);
      await window.reload();
    }
  },
);
