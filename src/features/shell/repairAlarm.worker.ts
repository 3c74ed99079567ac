import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import type { Store } from '../../state/store/store.ts';

/**
 * Writes an alarm to the terminal of a repair whenever the pod's containers can start again. The shell stays
 * open, because killing a repair tool can damage the data, too.
 */
export function watchRepair(store: Store, pod: PodRef, write: (text: string) => unknown): Disposable {
  const alarm = l10n.t(
    "Data at risk: the pod's image was restored, so its server can run again. Stop your repair tools, then run Repair Pod again or Finish Repair.",
  );
  let wasRestored = false;
  const check = (): void => {
    const isRestored = store.pod(pod.uid)?.hasRestoredImage === true;
    // A bell, and bold white on red.
    if (isRestored && !wasRestored) write(`\x07\r\n\x1b[1;97;41m${alarm}\x1b[0m\r\n`);
    wasRestored = isRestored;
  };
  check();
  return store.onDidChange(check);
}
