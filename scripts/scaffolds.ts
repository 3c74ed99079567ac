import { parseArgs } from 'node:util';
import { catalogue } from '../src/manifests/scaffold/catalogue.ts';
import type { Answers, ScaffoldDefinition } from '../src/manifests/scaffold/definition.ts';
import { previewObjects } from '../src/manifests/scaffold/scaffold.ts';
import { clientOf } from '../test/cluster/support.ts';
import { allAnswers } from '../test/support/answers.ts';
import { ScaffoldChecks } from '../test/support/scaffoldChecks.ts';
import { applyEdits } from '../test/support/scaffoldEdits.ts';
import { startStrictCluster } from '../test/support/strictCluster.ts';

// `npm run scaffolds [-- system…]` tests scaffolds with all combinations of answers. It uses the linter and a
// strict dry run, applies the scaffold to a strict cluster, and waits for its pods. Then it applies
// edits of the file, once for each distinct list of objects. Prints a table, and exits with 1 after failures.

interface Row {
  readonly scaffold: string;
  readonly linter: string;
  readonly server: string;
  readonly controllers: string;
  readonly edits: string;
}

const { positionals } = parseArgs({ allowPositionals: true, options: {} });
const systems = catalogue().filter(({ id }) => positionals.length === 0 || positionals.includes(id));
if (systems.length === 0) {
  console.error(
    `Unknown system. Use one of: ${catalogue()
      .map(({ id }) => id)
      .join(', ')}.`,
  );
  process.exit(2);
}

let wrong = 0;

/** Returns the result of `work`, or its error, which counts as a failure. */
async function attempt(work: () => Promise<string>): Promise<string> {
  try {
    return await work();
  } catch (error) {
    wrong++;
    return `✗ ${(error as Error).message.replaceAll(/\s+/g, ' ').slice(0, 200)}`;
  }
}

const shapes = new Set<string>();

/** Returns true for the first answers that give a system these kinds of objects. */
function isNewShape(system: ScaffoldDefinition, answers: Answers): boolean {
  const shape = [system.id, ...previewObjects(system, answers).map(({ kind }) => kind)].join();
  if (shapes.has(shape)) return false;
  shapes.add(shape);
  return true;
}

const cluster = await startStrictCluster();
const client = await clientOf(cluster.kubeconfig);
try {
  const checks = new ScaffoldChecks(cluster);
  const row = async (system: ScaffoldDefinition, answers: Answers, namespace: string): Promise<Row> => {
    let edits = '';
    const edit = async (own: string, text: string): Promise<void> => {
      if (isNewShape(system, answers)) edits = await attempt(() => applyEdits(cluster, client, own, text));
    };
    return {
      scaffold: [system.id, ...Object.values(answers)].join(' '),
      linter: await attempt(async () => {
        const found = checks.linted(system, answers);
        if (found.length > 0) throw new Error(found.join(', '));
        return 'clean';
      }),
      server: await attempt(
        async () => `${await checks.dryRun(system, answers, namespace)} objects accepted`,
      ),
      controllers: await attempt(() => checks.run(system, answers, edit)),
      edits,
    };
  };
  const rows = await checks.inNamespace((namespace) =>
    Promise.all(
      systems.map(async (system) => {
        const own: Row[] = [];
        for (const answers of allAnswers(system)) own.push(await row(system, answers, namespace));
        console.error(`${system.id}: ${own.length} combinations`);
        return own;
      }),
    ),
  );
  const all: readonly Row[] = rows.flat();
  const columns = ['scaffold', 'linter', 'server', 'controllers', 'edits'] as const;
  const widths = columns.map((c) => Math.max(c.length, ...all.map((r) => r[c].length)));
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd();
  console.log([line(columns), ...all.map((r) => line(columns.map((c) => r[c])))].join('\n'));
  console.log(`\n${all.length} scaffolds, ${wrong} failed`);
} finally {
  client.dispose();
  await cluster.stop();
}
process.exitCode = wrong > 0 ? 1 : 0;
