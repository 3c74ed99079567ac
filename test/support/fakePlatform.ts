import type { TestContext } from 'node:test';

const real = process.platform;

/**
 * Changes `process.platform` until the end of the test. Node's own modules, such as `path`, behave as before.
 */
export function fakePlatform(t: TestContext, platform: NodeJS.Platform): void {
  Object.defineProperty(process, 'platform', { value: platform });
  t.after(() => void Object.defineProperty(process, 'platform', { value: real }));
}
