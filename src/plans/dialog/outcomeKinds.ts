import * as l10n from '@vscode/l10n';

export interface KindOfOutcome {
  /** The fixed words that start its line. */
  readonly word?: () => string;
  /** The title for these workloads or pods, unless a single risk has a headline. */
  readonly title?: (names: string, isOne: boolean) => string;
  /** True if its dialog has the warning icon. */
  readonly alarms?: true;
  /** If set, this many outcomes get a sentence each. Otherwise, one line lists the names of all. */
  readonly sentences?: number;
}

/** What can happen to a workload, the worst first. */
export const outcomeKinds = {
  dataLost: {
    word: () => l10n.t('Data lost'),
    title: (names) => (names ? l10n.t('{0} will lose data.', names) : l10n.t('Data will be lost.')),
    alarms: true,
    sentences: 3,
  },
  dataAtRisk: {
    word: () => l10n.t('Data at risk'),
    title: (names) => (names ? l10n.t('The data of {0} is at risk.', names) : l10n.t('Data is at risk.')),
    alarms: true,
    sentences: 4,
  },
  down: {
    word: () => l10n.t('Down'),
    title: (names, isOne) => (isOne ? l10n.t('{0} goes down.', names) : l10n.t('{0} go down.', names)),
    alarms: true,
  },
  blocked: { word: () => l10n.t('Blocked'), alarms: true },
  noQuorum: { word: () => l10n.t('No quorum'), alarms: true },
  filesLost: {
    word: () => l10n.t('Files lost'),
    title: (names) => l10n.t('{0} will lose files.', names),
    alarms: true,
  },
  staysDown: { word: () => l10n.t("Won't return"), alarms: true },
  brieflyDown: {
    word: () => l10n.t('Briefly down'),
    title: (names, isOne) =>
      isOne
        ? l10n.t('{0} is down until a new pod is ready.', names)
        : l10n.t('{0} are down until new pods are ready.', names),
    alarms: true,
  },
  fewerReady: { word: () => l10n.t('Few ready') },
  waitsForNode: {
    word: () => l10n.t('Waiting for the node'),
    title: (names) => l10n.t('{0} will wait for the node.', names),
  },
  waitsForRoom: {
    word: () => l10n.t('Waiting for room'),
    title: (names) => l10n.t('{0} will wait until another node has room.', names),
  },
  warning: { word: () => l10n.t('Warning'), sentences: 3 },
  unchecked: { sentences: 2 },
  note: { sentences: 3 },
  managed: { sentences: 1 },
  wayOut: { sentences: 3 },
  /** Only Show Plan has these. */
  detail: { sentences: 0 },
} satisfies Record<string, KindOfOutcome>;

export type OutcomeKind = keyof typeof outcomeKinds;

const ORDER = Object.keys(outcomeKinds);

export function traitsOf(kind: OutcomeKind): KindOfOutcome {
  return outcomeKinds[kind];
}

/** Returns a negative number if `a` is worse than `b`. */
export function compareKinds(a: OutcomeKind, b: OutcomeKind): number {
  return ORDER.indexOf(a) - ORDER.indexOf(b);
}

/** Starts a text with the fixed words of its kind, if that has any. */
export function labeled(kind: OutcomeKind, text: string): string {
  const word = traitsOf(kind).word?.();
  return word === undefined ? text : l10n.t('{0}: {1}', word, text);
}
