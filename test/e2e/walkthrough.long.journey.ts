import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { finishScaffold } from './scaffold.ts';
import { journey } from './journey.ts';
import type { JourneyWindow } from './window.ts';
import { extensionId } from '../support/extensionId.ts';

const namespace = 'walkthrough';

/** Opens the walkthrough, and waits until exactly these steps are completed. */
async function completes(window: JourneyWindow, ...wanted: readonly string[]): Promise<void> {
  await window.command('workbench.action.openWalkthrough', `${extensionId}#start`);
  await window.page.locator('[data-step-id$="#write"]').waitFor();
  const steps = window.page.locator('[data-done-step-id*="#start#"].complete');
  await untilPasses(async () => {
    const completed = await steps.evaluateAll((all) =>
      (all as unknown as { dataset: { doneStepId: string } }[]).map(
        ({ dataset }) => dataset.doneStepId.split('#').at(-1) ?? '',
      ),
    );
    assert.deepEqual(completed, wanted);
  });
}

/** Expands a step with its title, and returns the step. The middle of an expanded step can be a link. */
async function expandStep({ page }: JourneyWindow, id: string): Promise<Locator> {
  const step = page.locator(`[data-step-id$="#${id}"]`);
  await step.locator('.step-title').click();
  await step.and(page.locator('.expanded')).waitFor();
  return step;
}

/** Expands a step, and clicks its button. The sidebar can have a button with the same name. */
async function clickInStep(window: JourneyWindow, id: string, name: string): Promise<void> {
  const step = await expandStep(window, id);
  await step.getByRole('button', { name }).click();
}

journey(
  namespace,
  "completes each step of the walkthrough after the user's action",
  // VS Code remembers the steps that earlier journeys have completed.
  { newWindow: 'trusted' },
  async ({ window }) => {
    const { page } = window;

    await completes(window);
    // VS Code shows the pictures only in wide editors.
    await window.command('workbench.action.toggleSidebarVisibility');
    for (const step of ['write', 'apply', 'see', 'forward', 'delete']) {
      await expandStep(window, step);
      await window.milestone(step);
    }
    await window.command('workbench.action.toggleSidebarVisibility');

    // Canceling a scaffold doesn't complete a step.
    await clickInStep(window, 'write', 'Scaffold StatefulSet');
    await window.choices.first().waitFor();
    await page.keyboard.press('Escape');
    await completes(window);

    // Neither does an install guide, which isn't a manifest.
    await clickInStep(window, 'write', 'Scaffold DaemonSet');
    await window.choose('Cilium');
    await page.getByRole('tab', { name: 'Install Cilium' }).waitFor();
    await completes(window);

    await clickInStep(window, 'write', 'Scaffold StatefulSet');
    await window.choose('Redis');
    await finishScaffold(window);
    await completes(window, 'write');

    await clickInStep(window, 'apply', 'Apply Manifest');
    await window.dialog('Apply');
    await window.until('redis-0', /Ready/);
    await window.menu('redis-0', 'Port Forward');
    await window.view('Forwards').getByText('→ redis-0').waitFor();
    await completes(window, 'write', 'apply', 'see', 'forward');

    await window.menu('redis-0', 'Delete Pod');
    await window.dialog('Delete');
    await completes(window, 'write', 'apply', 'see', 'forward', 'delete');
    await window.milestone('completed');
  },
);

journey(
  'walkthrough-again',
  'completes the walkthrough after the same steps from the README',
  { newWindow: 'trusted' },
  async ({ window }) => {
    await window.openView('Kube Sets');
    await window.palette('Scaffold StatefulSet');
    await window.choose('MongoDB');
    await finishScaffold(window);

    // VS Code hasn't loaded its walkthroughs before these steps.
    await completes(window, 'write', 'see');
    await clickInStep(window, 'write', 'Scaffold StatefulSet');
    await window.choose('MongoDB');
    await finishScaffold(window);
    await completes(window, 'write', 'see');

    await clickInStep(window, 'apply', 'Apply Manifest');
    const { message, detail } = await window.dialog('Cancel');
    assert.match(message, /^Apply mongodb2\.yaml/);
    assert.match(detail, /Creates namespace mongodb2/);
  },
);
