import { extensionId } from '../support/extensionId.ts';
import { journey } from './journey.ts';
import { finishScaffold } from './scaffold.ts';

journey(
  'walkthrough-later',
  'ticks the steps that came before the walkthrough was opened',
  {},
  async ({ window }) => {
    await window.openView('Kube Sets');
    await window.palette('Scaffold StatefulSet');
    await window.choose('Redis');
    await finishScaffold(window);
    await window.idle();
    await window.command('workbench.action.openWalkthrough', `${extensionId}#start`);
    for (const step of ['write', 'see'])
      await window.page.locator(`[data-done-step-id$="#start#${step}"].complete`).waitFor();
  },
);
