// Judges a dialog by the risks of its plan, without the code that ranks outcomes.
import assert from 'node:assert/strict';
import { alarms, dialogText, dialogTitle } from '../../src/plans/dialog/dialogText.ts';
import type { DescribedRisk } from '../../src/plans/dialog/riskTypes.ts';
import type { Plan } from '../../src/plans/plan.ts';

interface Danger {
  readonly name: string;
  readonly applies: (risk: DescribedRisk) => boolean;
  readonly inTitle: RegExp;
  readonly inLine: RegExp;
}

const LOSSES = ['data-loss', 'container-files', 'data-replaced'];

/** The worst first. */
const DANGERS: readonly Danger[] = [
  {
    name: 'a loss of data',
    applies: (risk) => LOSSES.includes(risk.code) || (risk.code === 'empty-dir' && risk.isDatabase === true),
    inTitle: /\bdata\b/i,
    inLine: /^Data (?:lost|at risk): /,
  },
  {
    name: 'an outage',
    applies: (risk) => risk.code === 'no-ready-pod' || (risk.code === 'drain-outage' && risk.isLasting),
    inTitle: /(?:is|goes|go) down/,
    inLine: /^Down: /,
  },
  {
    name: 'a blocked drain',
    applies: ({ code }) => code === 'drain-blocked',
    inTitle: /^The drain can't finish/,
    inLine: /^Blocked: /,
  },
  {
    name: 'a lost quorum',
    applies: ({ code }) => code === 'majority',
    inTitle: /quorum/,
    inLine: /^No quorum: /,
  },
  {
    name: 'lost files',
    applies: ({ code }) => code === 'empty-dir',
    inTitle: /lose (?:files|data)/,
    inLine: /^(?:Files|Data) lost: /,
  },
  {
    name: "a pod that won't return",
    applies: (risk) => risk.code === 'obstacle' && risk.isLost && !risk.awaitsUncordon,
    inTitle: /won't come back/,
    inLine: /^Won't return: /,
  },
];

/** Returns the rules that the dialog of a plan breaks. */
export function brokenDialogRules(plan: Plan): readonly string[] {
  const [title, lines] = [dialogTitle('Go on?', plan), dialogText(plan)];
  const facts = plan.risks.filter(({ condition }) => condition === undefined);
  const [worst, ...others] = DANGERS.filter(({ applies }) => facts.some(applies));
  const text = [title, ...lines].join('\n');
  const isAboutData = plan.risks.some(({ level, losesData }) => level === 'data' || losesData);
  const isInTitle = worst?.inTitle.test(title);
  // Any risk to data may outrank the dangers above.
  const unsaid = worst && !isInTitle && isAboutData ? [worst, ...others] : others;
  const sets = facts.flatMap((risk) =>
    risk.code === 'majority' || risk.code === 'no-ready-pod' ? risk.set : [],
  );
  return [
    worst && !isInTitle && !isAboutData && `the title lacks ${worst.name}`,
    ...unsaid.map(
      ({ name, inTitle, inLine }) =>
        !inTitle.test(title) && !lines.some((line) => inLine.test(line)) && `no line has ${name}`,
    ),
    ...sets.map((set) => !text.includes(set) && `${set} isn't named`),
    worst && !alarms(plan) && 'it has no warning icon',
    (title.length > 400 || lines.length > 10 || text.length > 1_200) && "it doesn't fit a native dialog",
  ].flatMap((rule) => (rule ? `${rule}:\n${text}` : []));
}

export function assertReadableDialog(plan: Plan): void {
  assert.deepEqual(brokenDialogRules(plan), []);
}
