import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MapMessage, MapRequest } from '../../../../src/features/map/map.ts';
import { setRef } from '../../../../src/state/objects/refs.ts';
import { Uri, window } from '../../../support/fakeVscode.ts';
import { statefulSet } from '../../state/support.ts';
import { connectionChanged } from '../../../../src/state/protocol.ts';

const { mapOpener, showMap } = await import('../../../../src/features/map/showMap.ui.ts');

test('a map shows the error if it is opened while the cluster is unreachable', async () => {
  const posted: MapMessage[] = [];
  let open = (_request: MapRequest): void => undefined;
  let connect = (_state: unknown): void => undefined;
  const webview = {
    onDidReceiveMessage: (run: typeof open) => (open = run),
    asWebviewUri: (uri: Uri) => uri,
    postMessage: (message: MapMessage) => posted.push(message),
  };
  const panel = {
    webview,
    visible: true,
    onDidChangeViewState: () => undefined,
    onDidDispose: () => undefined,
  };
  Object.assign(window, { createWebviewPanel: () => panel });
  const worker = {
    on: (type: unknown, run: typeof connect) => type === connectionChanged && (connect = run),
    onDidRestore: () => undefined,
    show: () => Promise.resolve(),
    request: () => Promise.resolve(undefined),
  };
  const openMap = mapOpener({ worker, extensionUri: new Uri('/extension') } as never);
  connect({ watch: { is: 'retrying', why: { message: 'No route to host' } } });
  await showMap({ openMap } as never, { row: { kind: 'node' } });
  open({ is: 'open' });
  await new Promise(setImmediate);
  assert.deepEqual(posted, [{ status: 'Disconnected: No route to host' }]);
});

test('reuses the open map for a re-created set', async () => {
  const opened: string[] = [];
  const panel = {
    webview: { onDidReceiveMessage: () => undefined, asWebviewUri: (uri: Uri) => uri },
    visible: true,
    onDidChangeViewState: () => undefined,
    onDidDispose: () => undefined,
    reveal: () => opened.push('again'),
  };
  Object.assign(window, { createWebviewPanel: (_: string, title: string) => opened.push(title) && panel });
  const ignore = (): void => undefined;
  const worker = {
    ...{ on: ignore, onDidRestore: ignore },
    show: () => Promise.resolve(),
  };
  const openMap = mapOpener({ worker, extensionUri: new Uri('/extension') } as never);
  const show = (uid: string, context: string): unknown =>
    showMap({ openMap } as never, {
      row: { kind: 'statefulset', set: setRef(statefulSet({ uid }), { context }) },
    });
  await show('first', 'prod');
  await show('second', 'prod');
  await show('first', 'test');
  assert.deepEqual(opened, ['Map of web', 'again', 'Map of web']);
});
