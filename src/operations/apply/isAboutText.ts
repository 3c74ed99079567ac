import type { ErrorData } from '../../base/errors.ts';

/** The messages of admission about the object itself, unlike those of roles and quotas. */
const POLICY_DENIAL = /denied (?:the )?request|violates PodSecurity|usage per \w+ is|can be resized/;

/**
 * Returns whether the editor marks a rejection. A mark stays until the text changes, so errors that can end
 * by themselves get none, such as a namespace that is being deleted, a full quota or a missing permission.
 */
export function isAboutText({ code, reason, message }: ErrorData): boolean {
  return code === 'invalid' ? reason !== 'Terminating' : code === 'forbidden' && POLICY_DENIAL.test(message);
}
