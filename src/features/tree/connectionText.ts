import * as l10n from '@vscode/l10n';
import { timeText } from '../../base/duration.ts';
import type { ErrorData } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import type { ViewProblem } from '../../host/contributions.ts';
import type { ConnectionState } from '../../state/protocol.ts';
import type { Remedies } from './actions.ts';
import { promptText } from './signInPrompt.ts';

export interface ConnectionText {
  readonly description: string;
  /** The text above the rows. Must be undefined if `problem` has a welcome view, which it would hide. */
  readonly message: string | undefined;
  readonly problem: ViewProblem;
  /** The actions to show below the message if there are no rows. */
  readonly remedies?: Remedies;
}

/**
 * Returns what a view says about its connection.
 * `now` and `watch.at` must come from the same clock. `hasRows` is also true for outdated rows.
 */
export function connectionText(state: ConnectionState, hasRows: boolean, now: number): ConnectionText {
  const readOnly = state.readOnly ? l10n.t('read-only') : '';
  const context = state.contextLabel ?? state.context;
  const where = [context, readOnly, namespacesText(state.namespaces)].filter(Boolean).join(' · ');
  const description = [where, connectionNote(state)].filter(Boolean).join(' · ');
  if (isSigningIn(state)) return { description, message: promptText(state.signIn), problem: 'none' };
  if (state.error) return failureText(state.error, where, hasRows);
  switch (state.watch.type) {
    case 'idle':
      return { description, message: undefined, problem: 'none' };
    case 'connecting':
      return {
        description,
        message: waitingFor(state.watch.plugin, state.server, hasRows),
        problem: 'none',
      };
    case 'retrying': {
      const { at, why } = state.watch;
      if (why.reason === 'SignInRequired') return signInText(why, description, state, hasRows);
      const text = failureText(why, description, hasRows);
      if (text.message === undefined) return text;
      const reason = hasRows ? disconnectedText(state, text.message) : text.message;
      const sentences = [reason, retryText(at - now)];
      // A restarted local cluster has a new port.
      if (state.isOutdated) sentences.push(l10n.t('The kubeconfig has changed. Refresh reads it again.'));
      return { ...text, message: sentences.join(' ') };
    }
    case 'denied':
      return failureText(state.watch.what, where, hasRows);
    case 'live':
      return {
        description,
        message: undefined,
        problem: state.empty && !hasRows ? 'empty' : 'none',
      };
  }
}

/** Returns a few words on why the rows aren't current, for the titles of the views and the status bar. */
export function connectionNote(state: ConnectionState): string | undefined {
  if (isSigningIn(state)) return l10n.t('signing in');
  const { watch } = state;
  switch (watch.type) {
    case 'idle':
      return undefined;
    case 'connecting':
      return l10n.t('connecting');
    case 'retrying':
      return watch.why.reason === 'SignInRequired' ? l10n.t('sign-in required') : l10n.t('disconnected');
    case 'denied':
      return l10n.t('no permission');
    case 'live':
      return watch.polled && l10n.t('not live');
  }
}

function isSigningIn(
  state: ConnectionState,
): state is ConnectionState & { readonly signIn: NonNullable<ConnectionState['signIn']> } {
  return state.signIn !== undefined && state.signIn.context === state.context;
}

function disconnectedText({ liveAt }: ConnectionState, why: string): string {
  return liveAt === undefined
    ? l10n.t('Disconnected: {0}', why)
    : l10n.t('Disconnected since {0}: {1}', timeText(liveAt), why);
}

/** Credential plugins may open a login page, so they only run again on request. */
function signInText(
  error: ErrorData,
  description: string,
  state: ConnectionState,
  hasRows: boolean,
): ConnectionText {
  const text = failureText(error, description, hasRows);
  const reason = text.message ?? '';
  if (!hasRows) return { ...text, message: l10n.t('Sign-in required. {0}', reason), remedies: 'signIn' };
  const message = l10n.t(
    'Sign-in required. Select Refresh. If no login starts, sign in from a terminal first. {0}',
    disconnectedText(state, reason),
  );
  return { ...text, message };
}

function namespacesText(namespaces: readonly string[] | undefined): string {
  if (!namespaces) return '';
  return namespaces.length === 1 ? (namespaces[0] ?? '') : l10n.t('{0} namespaces', namespaces.length);
}

function failureText(error: ErrorData, description: string, hasRows: boolean): ConnectionText {
  if (hasRows) return { description, message: sentence(error.message), problem: 'none' };
  const problem = welcomeView(error);
  if (problem) return { description, message: undefined, problem };
  // Remove backticks, because the message isn't rendered as Markdown.
  const message = [sentence(error.message), error.remedy].filter(Boolean).join(' ').replaceAll('`', '');
  const remedies = error.code === 'bad-kubeconfig' ? 'kubeconfig' : 'connection';
  return { description, message, problem: 'none', remedies };
}

function waitingFor(
  plugin: string | undefined,
  server: string | undefined,
  hasRows: boolean,
): string | undefined {
  if (plugin !== undefined) {
    return l10n.t(
      'Waiting for credential plugin {0}. If it opens a browser, sign in there. To start over, select Refresh.',
      plugin,
    );
  }
  return hasRows || server === undefined ? undefined : l10n.t('Connecting to {0}…', server);
}

function retryText(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  return seconds > 0 ? l10n.t('Retrying in {0} s.', seconds) : l10n.t('Retrying…');
}

function welcomeView(error: ErrorData): ViewProblem | undefined {
  if (error.code === 'no-kubeconfig')
    return error.reason === 'NoCurrentContext' ? 'noContext' : 'noKubeconfig';
  return error.code === 'forbidden' ? 'forbidden' : undefined;
}
