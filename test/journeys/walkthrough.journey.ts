import assert from 'node:assert/strict';
import { after } from 'node:test';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey, type JourneyWindow } from './window.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

/** Opens the walkthrough, and waits until exactly these steps are completed. */
async function completes(window: JourneyWindow, ...wanted: readonly string[]): Promise<void> {
  await window.palette('Welcome: Open Walkthrough...');
  await window.choose('Get Started with Kube Sets');
  await window.page.locator('[data-step-id$="#write"]').waitFor();
  const steps = window.page.locator('[data-done-step-id*="#start#"].complete');
  await eventually(async () => {
    const completed = await steps.evaluateAll((all) =>
      (all as unknown as { dataset: { doneStepId: string } }[]).map(
        ({ dataset }) => dataset.doneStepId.split('#').at(-1) ?? '',
      ),
    );
    assert.deepEqual(completed, wanted);
  }, 20_000);
}

journey(
  "completes each step of the walkthrough after the user's action",
  import.meta.filename,
  { env: { KUBECONFIG: cluster.kubeconfig } },
  async (window, t) => {
    const namespace = await testNamespace(cluster, 'walkthrough');
    t.after(() => namespace.remove());
    const input = JSON.stringify(statefulSet('web', 1, { ports: [8080] }));
    await cluster.must(['-n', namespace.name, 'create', '-f', '-'], { input });
    const { page } = window;

    await completes(window);
    // VS Code shows the pictures only in wide editors.
    await window.palette('View: Toggle Primary Side Bar Visibility');
    for (const step of ['write', 'check', 'see', 'forward']) {
      await page.locator(`[data-step-id$="#${step}"]`).click();
      await page.waitForTimeout(1000);
      await window.screenshot(step);
    }
    await window.palette('View: Toggle Primary Side Bar Visibility');

    // Canceling a scaffold doesn't complete a step.
    await page.locator('[data-step-id$="#write"]').click();
    await page.getByRole('button', { name: 'Scaffold StatefulSet' }).click();
    await window.choices.first().waitFor();
    await page.keyboard.press('Escape');
    await completes(window);

    await page.locator('[data-step-id$="#write"]').click();
    await page.getByRole('button', { name: 'Scaffold StatefulSet' }).click();
    await window.choose('Redis');
    const tab = page.locator('.tabs-container .tab.active', { hasText: 'redis.yaml' });
    await eventually(async () => {
      if (await window.input.isVisible()) await window.accept();
      await tab.waitFor({ timeout: 500 });
    }, 180_000);
    await page.waitForTimeout(1000);
    await page.keyboard.press('Escape');
    await completes(window, 'write');

    await window.openFile('redis.yaml');
    await window.cursorAt('replicas:');
    await page.keyboard.press('Delete');
    await window.quickFix(/replicas/);
    await eventually(async () => assert.match(await window.editorText(), /^ {2}replicas:/m));
    await completes(window, 'write', 'check');

    await window.openView('Kube Sets');
    await window.expand('web');
    await window.until('web-0', /^Ready/);
    await window.menu('web-0', 'Port Forward');
    await window.view('Port Forwards').getByText('web-0:8080').waitFor();
    await completes(window, 'write', 'check', 'see', 'forward');
    await window.screenshot('completed');
  },
);
