import type { ErrorData } from '../../base/errors.ts';

/** The messages of admission policies, webhooks and Pod Security, unlike those of roles and quotas. */
const POLICY_DENIAL = /denied (?:the )?request|violates PodSecurity/;

/**
 * Returns whether the editor marks a rejection. A mark stays until the text changes, so errors that can end
 * by themselves get none, such as a namespace that is being deleted, a full quota or a missing permission.
 */
export function isAboutText({ code, reason, message }: ErrorData): boolean {
  return code === 'invalid' ? reason !== 'Terminating' : code === 'forbidden' && POLICY_DENIAL.test(message);
}
