import * as l10n from '@vscode/l10n';

/** The signals of Linux, from number 1 (signal(7)). */
const NAMES = (
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT ' +
  'CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'
).split(' ');

/** Returns the signal of an exit code, such as `SIGKILL` for 137. Runtimes and shells add 128. */
export function signalOf(exitCode: number): string | undefined {
  const name = NAMES[exitCode - 129];
  return name && `SIG${name}`;
}

/** Names a signal, together with the words that a shell prints for it. */
export function signalText(signal: string): string {
  switch (signal) {
    case 'SIGILL':
      return l10n.t('Illegal instruction: SIGILL');
    case 'SIGABRT':
      return l10n.t('Aborted: SIGABRT');
    case 'SIGBUS':
      return l10n.t('Bus error: SIGBUS');
    case 'SIGSEGV':
      return l10n.t('Segmentation fault: SIGSEGV');
    default:
      return l10n.t('Killed by {0}', signal);
  }
}

export function signalRemedy(signal: string): string | undefined {
  switch (signal) {
    case 'SIGILL':
      return l10n.t("Check that the image supports the node's CPU.");
    case 'SIGBUS':
      return l10n.t("Check the size of /dev/shm, the pod's huge pages, and the free space of its volumes.");
    case 'SIGKILL':
      return l10n.t(
        "The sender is unknown. Check the container's probes, and the node's kernel log for a lack of memory.",
      );
    default:
      return undefined;
  }
}
