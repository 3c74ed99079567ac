import assert from 'node:assert/strict';
import { untilReady } from '../cluster/controllers.ts';
import { Scenario, withImage } from '../cluster/operations/scenarioSupport.ts';
import { expandableClass } from '../support/fakeResizer.ts';
import { journey } from './journey.ts';

const namespace = 'shop';

journey(namespace, 'the title alone shows which dialogs are dangerous', {}, async ({ window, cluster }) => {
  const { page } = window;
  const here = new Scenario(cluster, namespace, 'kube-sets');
  await cluster.apply(expandableClass);
  await here.create('cart', { replicas: 3, image: 'cart:1' });
  await here.create('zookeeper', {
    replicas: 3,
    image: 'zookeeper:3.9',
    container: {
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        { name: 'data', mountPath: '/datalog', subPath: 'log' },
      ],
    },
  });
  await here.change('cart', withImage('cart:2'));
  await here.runs('cart', ['cart:2', 'cart:2', 'cart:2']);
  await untilReady(cluster, namespace, 'cart');
  await window.openView('Kube Sets');
  await window.until('cart', /3\/3 ready/);

  /** Checks the open dialog, and cancels it. `onEnter` is the button that has the focus. */
  const check = async (name: string, title: RegExp, onEnter: string): Promise<void> => {
    const dialog = page.locator('.monaco-dialog-box');
    await dialog.waitFor();
    await window.milestone(name);
    assert.match(await dialog.locator('.dialog-message-text').innerText(), title);
    assert.equal(await dialog.locator('.dialog-buttons .monaco-button').count(), 3);
    assert.equal(await dialog.locator('.monaco-button:focus').innerText(), onEnter);
    await window.dialog('Cancel');
  };
  const start = async (command: string, ...choices: readonly string[]): Promise<void> => {
    await window.palette(command);
    for (const choice of choices) await window.choose(choice);
  };

  await start('Delete Pod', 'cart', 'cart-2');
  await check('delete-pod', /\?$/, 'Delete');
  await start('Scale', 'cart');
  await window.type('4');
  await check('scale', /\?$/, 'Scale');
  await start('Restart', 'cart');
  await check('restart', /\?$/, 'Restart');
  await start('Roll Back', 'cart', 'Revision 1');
  await check('roll-back', /\?$/, 'Roll Back');
  await window.moreActions('cart', 'Grow Volumes');
  await window.type('2Mi');
  await check('grow-volumes', /\?$/, 'Show Plan');

  await window.moreActions('cart', 'Delete Workload');
  await window.choose('Delete, Keep Claims');
  await check('delete', /^The pods of cart won't come back\. Delete /, 'Show Plan');
  await window.moreActions('cart', 'Delete Workload');
  await window.choose('Delete with Data');
  await check('lose-data', /^cart will lose data\. Delete /, 'Show Plan');
  await start('Scale', 'zookeeper');
  await window.type('1');
  await check('lose-quorum', /^zookeeper will lose its quorum\. Scale /, 'Show Plan');
  await here.quota({ pods: '1' });
  await start('Delete Pod', 'cart', 'cart-2');
  await check(
    'no-successor',
    /^cart-2 won't come back, because the quota for pods is too low\. Delete /,
    'Show Plan',
  );
});
