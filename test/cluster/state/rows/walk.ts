import { workload } from '../../../../dev/cluster/workload.ts';

// Random changes of sets, such as updates, failing updates and rollbacks.

type Kind = 'StatefulSet' | 'DaemonSet';
export type Pick = <T>(choices: readonly T[]) => T;

interface Template {
  readonly image: number;
  readonly cpu: string;
}

interface Strategy {
  readonly type: string;
  readonly rollingUpdate: object | null;
}

const rolling = (rollingUpdate: object): Strategy => ({ type: 'RollingUpdate', rollingUpdate });
const ON_DELETE: Strategy = { type: 'OnDelete', rollingUpdate: null };

const STRATEGIES: Readonly<Record<Kind, readonly Strategy[]>> = {
  DaemonSet: [
    rolling({ maxSurge: 0, maxUnavailable: 1 }),
    rolling({ maxSurge: 0, maxUnavailable: 2 }),
    rolling({ maxSurge: 1, maxUnavailable: 0 }),
    ON_DELETE,
  ],
  StatefulSet: [rolling({ partition: 0 }), rolling({ partition: 0 }), rolling({ partition: 2 }), ON_DELETE],
};

/** A change that is listed twice is twice as likely. */
const COMMON_CHANGES = [
  'image',
  'image',
  'break',
  'revert',
  'revert',
  'strategy',
  'delete',
  'delete',
] as const;
const CHANGES = {
  DaemonSet: [...COMMON_CHANGES, 'side', 'orphan'],
  StatefulSet: [...COMMON_CHANGES, 'scale', 'scale'],
} as const;

/** No node has this much CPU, so the pod stays pending. */
const TOO_MUCH_CPU = '1000';

/** The manifest of a set, which changes at random. Its pods run on the nodes of a pool. */
export class Walk {
  readonly kind: Kind;
  readonly name: string;
  /** The changes so far, for the message of a failure. */
  readonly history: string[];
  readonly #pick: Pick;
  readonly #policy: string;
  #strategy: Strategy;
  #template: Template = { image: 1, cpu: '1m' };
  #previous = this.#template;
  #replicas = 3;
  #side: string | undefined;

  constructor(kind: Kind, name: string, pick: Pick) {
    this.kind = kind;
    this.name = name;
    this.#pick = pick;
    this.#policy = pick(['OrderedReady', 'Parallel']);
    this.#strategy = pick(STRATEGIES[kind]);
    this.history = [JSON.stringify(this.#strategy)];
  }

  /** Makes one change, and returns its name. For `delete` and `orphan`, the caller must do the deletion. */
  step(): string {
    const change = this.#pick(CHANGES[this.kind]);
    const { image } = this.#template;
    if (change === 'image') this.#setTemplate({ image: image + 1, cpu: '1m' });
    if (change === 'break') this.#setTemplate({ image, cpu: TOO_MUCH_CPU });
    if (change === 'revert') this.#setTemplate(this.#previous);
    if (change === 'strategy') this.#strategy = this.#pick(STRATEGIES[this.kind]);
    if (change === 'side') this.#side = this.#side ? undefined : 'a';
    if (change === 'scale') this.#replicas = this.#pick([0, 1, 2, 3, 4]);
    this.history.push(change === 'strategy' ? JSON.stringify(this.#strategy) : change);
    return change;
  }

  manifest(pool: string): object {
    const { image, cpu } = this.#template;
    const ofStatefulSet = { replicas: this.#replicas, podManagementPolicy: this.#policy };
    return workload(this.kind, this.name, {
      spec: { updateStrategy: this.#strategy, ...(this.kind === 'StatefulSet' && ofStatefulSet) },
      podSpec: {
        nodeSelector: { pool, side: this.#side },
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'main', image: `app:${image}`, resources: { requests: { cpu } } }],
      },
    });
  }

  #setTemplate(template: Template): void {
    this.#previous = this.#template;
    this.#template = template;
  }
}
