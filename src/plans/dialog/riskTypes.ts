import * as l10n from '@vscode/l10n';
import type { Condition } from '../model/consequences.ts';
import { refOf } from '../model/item.ts';
import { availabilityRiskTypes } from './availabilityRiskTypes.ts';
import { backupRiskTypes } from './backupRiskTypes.ts';
import { copyRiskTypes } from './copyRiskTypes.ts';
import { dataRiskTypes } from './dataRiskTypes.ts';
import { drainRiskTypes } from './drainRiskTypes.ts';
import { managerRiskTypes } from './managerRiskTypes.ts';
import { metDataRiskTypes } from './metDataRiskTypes.ts';
import { otherRiskTypes } from './otherRiskTypes.ts';
import {
  type Objects,
  type RiskLevel,
  riskLevels,
  type RiskType,
  sentences,
  type Wording,
} from './riskType.ts';
import { stepRiskTypes } from './stepRiskTypes.ts';
import { unfinishedRiskTypes } from './unfinishedRiskTypes.ts';

/** All kinds of risk, by their stable code. `npm run generate` writes them to docs/risks.md. */
export const riskTypes = {
  ...dataRiskTypes,
  ...metDataRiskTypes,
  ...availabilityRiskTypes,
  ...copyRiskTypes,
  ...backupRiskTypes,
  ...unfinishedRiskTypes,
  ...drainRiskTypes,
  ...managerRiskTypes,
  ...otherRiskTypes,
  ...stepRiskTypes,
};

export type RiskCode = keyof typeof riskTypes;

/** A code with its values. Only the table has texts. */
export type RiskOf<Code extends RiskCode> = Code extends unknown
  ? { readonly code: Code } & Parameters<NonNullable<(typeof riskTypes)[Code]['message']>>[0]
  : never;

export type RefusalCode =
  | 'forbidden'
  | 'rejected'
  | 'managed'
  | 'claim-in-use'
  | 'owner-missing'
  | 'duplicate'
  | 'edit-conflict'
  | 'copy-running'
  | 'restore-unfinished'
  | 'smaller'
  | 'terminating'
  | 'unknown-user'
  | 'no-successor'
  | `no-${'browsing' | 'debugging' | 'deletion' | 'member' | 'peer' | 'pods' | 'repair' | 'revision' | 'template' | 'undo'}`
  | `not-${'blocked' | 'held' | 'ready' | 'rolling'}`;

/** Why a plan can't run. Like any error, it brings its own message. */
export interface Refusal extends Partial<Objects> {
  readonly code: RefusalCode;
  readonly level: 'refusal';
  readonly message: string;
}

/** A risk with a `condition` exists only in the future in which everything heals. */
export type Risk = (RiskOf<RiskCode> | Refusal) & { readonly condition?: Condition };

export type DescribedRisk = Risk &
  Partial<Objects> & {
    readonly level: RiskLevel;
    readonly losesData: boolean;
    readonly headline?: string;
    readonly message: string;
    readonly outcome?: Wording | undefined;
  };

export function isRefusal(risk: Risk): risk is Refusal {
  return 'level' in risk;
}

function typeOf(code: RiskCode): RiskType<Record<string, unknown>> {
  return riskTypes[code] as RiskType<object>;
}

function levelOf(risk: Risk): RiskLevel {
  const { level } = isRefusal(risk) ? risk : typeOf(risk.code);
  return typeof level === 'string' ? level : level({ ...risk });
}

/** Adds the levels and texts. Returns each risk once, the most serious first. */
export function describeRisks(risks: readonly Risk[]): readonly DescribedRisk[] {
  const keyOf = (risk: DescribedRisk): string => `${'namespace' in risk && risk.namespace} ${risk.message}`;
  const distinct = new Map(
    withSafeAdvice(risks)
      .map(describeRisk)
      .map((risk) => [keyOf(risk), risk]),
  );
  return [...distinct.values()].sort((a, b) => riskLevels.indexOf(a.level) - riskLevels.indexOf(b.level));
}

/** `helm rollback` has the same danger to data, and wouldn't warn of it. */
function withSafeAdvice(risks: readonly Risk[]): readonly Risk[] {
  const isDanger = ({ level, losesData }: DescribedRisk): boolean => level === 'data' || losesData;
  return risks.map((risk) =>
    'isHelmRollback' in risk && risks.map(describeRisk).some(isDanger)
      ? { ...risk, isHelmRollback: false }
      : risk,
  );
}

export function describeRisk(risk: Risk): DescribedRisk {
  const values = { ...risk, ...('objects' in risk && risk.objects && { objects: risk.objects.map(refOf) }) };
  if (isRefusal(values)) return { ...values, losesData: false };
  const type = typeOf(values.code);
  const all = { ...risk };
  const losesData = typeof type.losesData === 'function' ? type.losesData(all) : type.losesData === true;
  const [headline, outcome] = [type.headline?.(all), type.outcome?.(all)];
  const message = type.message?.(all) ?? sentences(headline, outcome?.reason, outcome?.wayOut);
  const described = { ...values, level: levelOf(risk), losesData, headline, message, outcome };
  return { ...described, ...(risk.condition && asConditional(described)) };
}

/** Only a risk to data is grave enough for the title. Other risks of an earlier rollout are details. */
function asConditional({
  level,
  condition,
  headline,
  message,
  outcome: { kind, workloads, reason = message, wayOut } = {},
}: DescribedRisk): Pick<DescribedRisk, 'level' | 'headline' | 'message' | 'outcome'> {
  const conditional = (text: string): string =>
    condition === 'change'
      ? l10n.t('If the change goes on: {0}', text)
      : l10n.t('If the rollout goes on: {0}', text);
  const details = kind === 'filesLost' ? message : reason;
  const dataOutcome: Wording = {
    kind: kind === 'filesLost' || kind === 'warning' ? 'warning' : 'dataAtRisk',
    reason: headline ? details : conditional(details),
    workloads,
    wayOut,
  };
  const isDetail = condition === 'rollout' && level !== 'data';
  return {
    level: isDetail ? 'detail' : level,
    headline: level === 'data' ? headline && conditional(headline) : undefined,
    message: conditional(message),
    outcome: level === 'data' ? dataOutcome : undefined,
  };
}
