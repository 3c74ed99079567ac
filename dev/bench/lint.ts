import { lint } from '../../src/manifests/lint/lint.ts';
import { LintCache } from '../../src/manifests/lint/cache.ts';
import { parse } from '../../src/manifests/yaml/parse.ts';
import { installPeer, kubernetesSchema, peerValidator, type Validate } from './lintPeer.ts';
import { manifest } from './manifest.ts';
import { percentile, round } from './statistics.ts';
import type { BenchResult } from './types.ts';

/**
 * The manifest sizes to test, with the number of samples to take for our linter (`keystrokes`) and
 * yaml-language-server (`peers`).
 */
const sizes = [
  { lines: 100, keystrokes: 300, peers: 60 },
  { lines: 1_000, keystrokes: 300, peers: 30 },
  { lines: 10_000, keystrokes: 100, peers: 6 },
] as const;
const WARM_UP = 50;
const uri = 'file:///typed.yaml';

const misspelled = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec: {replicaz: 1, serviceName: web, selector: {}, template: {}}
`;

/**
 * Compares our parsing and linting time with yaml-language-server's, both on opening a file and after each
 * keystroke.
 */
export async function run(): Promise<BenchResult[]> {
  const library = await installPeer();
  const schema = await kubernetesSchema();
  // A linter that finds nothing would make the measurement meaningless.
  for (const look of [scratch(), typing(), peerValidator(library, schema)]) {
    if ((await look(misspelled)).length === 0) throw new Error('A misspelled field was not reported');
  }
  const results: BenchResult[] = [];
  for (const { lines, keystrokes, peers } of sizes) {
    const text = manifest(lines);
    const opened = await measured(text, Math.min(keystrokes, 60), scratch());
    const ours = await measured(text, keystrokes, typing());
    const theirs = await measured(text, peers, peerValidator(library, schema));
    for (const share of [0.5, 0.95]) {
      const name = (what: string): string => `${what}, ${lines.toLocaleString('en')} lines, p${share * 100}`;
      const [mine, peer] = [percentile(ours, share), percentile(theirs, share)];
      results.push({
        name: name('keystroke: parse and lint'),
        unit: 'ms',
        ours: round(mine),
        peer: round(peer),
        peerName: 'yaml-language-server',
        ratio: round(mine / peer),
        note: `${keystrokes} keystrokes (peer: ${peers}) at different positions in a manifest of scaffolds; processor time including garbage collection`,
      });
      results.push({
        name: name('opening: parse and lint'),
        unit: 'ms',
        ours: round(percentile(opened, share)),
        note: 'the whole file',
      });
    }
  }
  return results;
}

/**
 * Returns the processor time of each keystroke, in ms. Omits the first keystrokes, during which Node.js is
 * still compiling the code.
 */
async function measured(text: string, keystrokes: number, look: Validate): Promise<number[]> {
  const times: number[] = [];
  const warm = Math.min(WARM_UP, keystrokes);
  await look(text);
  for (let n = 0; n < keystrokes + warm; n++) {
    const at = Math.floor((text.length * (n % 97)) / 97);
    const typed = `${text.slice(0, at)}x${text.slice(at)}`;
    const began = process.cpuUsage();
    await look(typed);
    const { user, system } = process.cpuUsage(began);
    if (n >= warm) times.push((user + system) / 1000);
  }
  return times;
}

/** Returns a validator that caches results between edits, as the editor does. */
function typing(): Validate {
  const cache = new LintCache();
  let manifest = parse('');
  return (text) => {
    manifest = parse(text, manifest);
    return lint({ uri, manifest }, [], { cache });
  };
}

function scratch(): Validate {
  return (text) => lint({ uri, manifest: parse(text) }, [], {});
}
