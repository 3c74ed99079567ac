import { before, describe } from 'node:test';
import { pathToFileURL } from 'node:url';

// Runs the test files in the arguments in this process. Each file becomes a suite, so that its top-level hooks apply only to its own tests.
// With `node --test --test-isolation=none`, they would run for the tests of all files.

// Load all files first, because loading blocks the event loop of running tests.
const loaded = Promise.withResolvers<void>();
before(() => loaded.promise);

for (const file of process.argv.slice(2)) {
  await new Promise<void>((next) => {
    describe(file, async () => {
      await import(pathToFileURL(file).href).finally(next);
    });
  });
}
loaded.resolve();
