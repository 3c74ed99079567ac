import { drawRound, runRound } from './round.ts';
import { Workload } from './workload.ts';
import { makeWorld } from './world.ts';

/**
 * Starts a cluster, and runs random rounds in it. The seed determines the rounds. Prints a line for each
 * round, and returns the number of failed rounds.
 */
export async function runChaos(seed: number, rounds: number, print: (text: string) => void): Promise<number> {
  print(`npm run chaos -- --seed ${seed} --rounds ${rounds}\n`);
  await using world = await makeWorld();
  const workload = new Workload();
  let failed = 0;
  for (let round = 1; round <= rounds; round++) {
    const events = drawRound(seed * 10_000 + round, workload);
    // Print the round first, so that the seed is known even if the round hangs.
    print(`${round}. ${events.map(({ at, what }) => `${(at / 1000).toFixed(1)} s ${what}`).join('; ')}`);
    const began = performance.now();
    const { wrong, took } = await runRound(world, events);
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    const slowest = Object.entries(took).reduce((worst, one) => (one[1] > worst[1] ? one : worst));
    const { heap } = await world.sleepy.held();
    print(
      ` → ${wrong.length === 0 ? 'passed' : 'FAILED'} after ${seconds} s, ${(heap / 1e6).toFixed(1)} MB; ` +
        `${slowest[0]} took ${(slowest[1] / 1000).toFixed(1)} s\n`,
    );
    for (const text of wrong) print(`   ${text.slice(0, 1500)}\n`);
    if (wrong.length > 0) failed++;
  }
  // Check for leaks only once, at the end. The check takes half a minute, and it also finds the leaks of
  // earlier rounds.
  if (rounds < 10) return failed;
  // The worker rightly polls for retained claims and for pods that aren't ready, so restore the first rows.
  await workload.undo(world.api);
  const left = await world.resources.end();
  if (left === undefined) return failed;
  print(`Not released after the last round: ${left}\n`);
  return failed + 1;
}
