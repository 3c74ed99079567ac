import { journey } from './journey.ts';
import { statefulSet } from './sets.ts';

const namespace = 'tree';

journey(namespace, 'expands a set while its namespace is reloaded', {}, async ({ window, cluster }) => {
  const create = (name: string): Promise<string> =>
    cluster.must(['-n', namespace, 'create', '-f', '-'], { input: JSON.stringify(statefulSet(name, 1)) });
  for (const name of ['open', 'web']) await create(name);
  await window.openView('Kube Sets');
  for (const name of ['open', 'web']) await window.until(name, '1/1 ready');
  await window.expand('open');
  await window.until('open-0', 'Ready');

  // During a reload, VS Code asks the extension for the pods of the open set. Click at exactly this moment.
  const open = await cluster.get<{ metadata: { uid: string } }>('sts', 'open', namespace);
  await window.page.evaluate(`{
    const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (data) {
      send.call(this, data);
      if (!/getChildren.*${open?.metadata.uid}/s.test(new TextDecoder().decode(data))) return;
      WebSocket.prototype.send = send;
      [...document.querySelectorAll('.pane .monaco-list-row')]
        .find((row) => row.querySelector('.label-name')?.textContent === 'web')
        .querySelector('.monaco-tl-twistie')
        .dispatchEvent(new MouseEvent('click', { bubbles: true, detail: 1 }));
    };
    undefined;
  }`);
  await create('new');
  await window.until('web-0', 'Ready');
});
