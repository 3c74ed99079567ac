// Finds what a pod's programs have printed in the messages of containers and events. It can have a Secret.

import { MASK } from '../../base/mask.ts';
import type { ContainerFacts } from './objects.ts';

/** Changes the message of a container or an event that has this reason. */
export type MessageChange = (message: string, reason: string) => string;

/** The reasons whose messages have the output of a program, a probe or a hook. */
const QUOTES_PROGRAM = /^(?:Error|Completed|OOMKilled|Unhealthy|ProbeWarning|)$|Hook/;
/** The kubelet's own words in these, such as `Readiness probe failed: dial tcp 10.0.0.1:80: …`. */
const KUBELET_WORDS = /^\w+ probe (?:failed|errored):(?: (?:Get "|dial tcp |HTTP probe failed ).*)?/;

/** The runtime quotes a command line that was written as one word, after the kubelet has expanded it. */
const COMMAND_LINE = /(exec: \\?"[^\s"]+) .*"/;

export function withoutProgramOutput(message: string, reason: string): string {
  if (QUOTES_PROGRAM.test(reason)) return KUBELET_WORDS.exec(message)?.[0] ?? '';
  return message.replace(COMMAND_LINE, (_, start: string) => `${start} ${MASK}"`);
}

export function changeMessages(container: ContainerFacts, change: MessageChange): ContainerFacts {
  const { message, reason = '', lastMessage, lastReason = '' } = container;
  return {
    ...container,
    ...(message && { message: change(message, reason) }),
    ...(lastMessage && { lastMessage: change(lastMessage, lastReason) }),
  };
}
