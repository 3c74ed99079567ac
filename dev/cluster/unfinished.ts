import type { ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';

/**
 * Removes a folder when this process exits. This is needed because `finally` blocks don't run after Ctrl-C.
 * `writer` is the process that writes to the folder, and is killed first. Returns a function that cancels the
 * removal.
 */
export function removeOnExit(folder: string, writer?: ChildProcess): () => void {
  const remove = (): void => {
    writer?.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.prependListener('exit', remove);
  return () => void process.off('exit', remove);
}
