// A skipped test fails in CI, unless its reason comes from `notApplicable`.

const prefix = 'Not applicable: ';

/**
 * Marks the reason to skip a test that is meant for another platform, Kubernetes version or kind of run.
 * Never use it for something that this machine could have, such as a program or root.
 */
export const notApplicable = (reason: string): string => prefix + reason;

export const isNotApplicable = (reason: string): boolean => reason.startsWith(prefix);

/** The options of a test that applies only to Linux. */
export const linux = { skip: process.platform !== 'linux' && notApplicable('needs Linux') };
