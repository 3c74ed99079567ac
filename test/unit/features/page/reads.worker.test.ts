import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { Reads } from '../../../../src/features/page/reads.worker.ts';
import { FakeClock } from '../../fakeClock.ts';

/**
 * `answer` gets the number of the request. `after` asks for the value after some time, and returns it once a
 * new request has ended.
 */
function reading(answer: (count: number) => number) {
  const clock = new FakeClock();
  const session = { client: { clock }, state: { watch: { type: 'live' } } };
  const reads = new Reads(
    session as never,
    () => undefined,
    () => undefined,
  );
  let count = 0;
  const get = () => reads.get('key', async () => answer(++count));
  const after = async (ms: number) => {
    clock.advance(ms);
    get();
    get();
    await new Promise(setImmediate);
    const { value, problem } = get();
    return problem ? [value, problem] : value;
  };
  return { after, reads, session };
}

test('reads again after five seconds, but not while the cluster is unreachable', async () => {
  const { after, session } = reading((count) => count);
  assert.deepEqual([await after(0), await after(4_999), await after(1)], [1, 1, 2]);
  session.state.watch.type = 'retrying';
  assert.equal(await after(5_000), 2);
});

test('keeps the last answer after a failure, and waits a minute after a denial', async () => {
  const { after } = reading((count) => {
    if (count === 2) throw new UserError({ code: 'forbidden', message: 'No' });
    return count;
  });
  assert.deepEqual(
    [await after(0), await after(5_000), await after(59_000), await after(1_000)],
    [1, [1, 'No'], [1, 'No'], 3],
  );
});

test('reads each version once, and shows the previous answer in the meantime', async () => {
  const { reads } = reading(() => 0);
  let count = 0;
  const get = (version: string) => {
    const { value } = reads.getVersion('key', version, async () => ++count);
    reads.sweep();
    return value;
  };
  const answers = [];
  for (const version of ['a', 'a', 'a', 'b', 'b', 'b']) {
    answers.push(get(version));
    await new Promise(setImmediate);
  }
  assert.deepEqual(answers, [undefined, 1, 1, 1, 2, 2]);
});

test('forgets answers that no page asks for', async () => {
  const { after, reads } = reading((count) => count);
  await after(0);
  reads.sweep();
  assert.equal(await after(0), 1);
  reads.sweep();
  reads.sweep();
  assert.equal(await after(0), 2);
});

test('waits longer after each failure', async () => {
  const { after } = reading((count) => {
    throw new UserError({ code: 'conflict', message: String(count) });
  });
  const problems = [await after(0), await after(5_000), await after(5_000), await after(5_000)];
  assert.deepEqual(
    problems,
    ['1', '2', '2', '3'].map((message) => [undefined, message]),
  );
});
