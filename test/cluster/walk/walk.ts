import { held } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import type { Live } from '../operations/prediction/observer.ts';

// Random changes of sets, such as updates, failing updates and rollbacks.

type Kind = 'StatefulSet' | 'DaemonSet';
export type Pick = <T>(choices: readonly T[]) => T;

interface Template {
  readonly image: number;
  readonly cpu: string;
  /** A label that no node has. */
  readonly disk?: string | undefined;
  /** A ConfigMap that doesn't exist. */
  readonly config?: string | undefined;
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
    rolling({ maxSurge: 2, maxUnavailable: 0 }),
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
export const CHANGES = {
  DaemonSet: [...COMMON_CHANGES, 'side', 'orphan'],
  StatefulSet: [...COMMON_CHANGES, 'scale', 'scale'],
} as const;

/** No node has this much CPU, so the pod stays pending. */
export const TOO_MUCH_CPU = '1k';

/** The manifest of a set, which changes at random. Its pods run on the nodes of a pool. */
export class Walk {
  readonly kind: Kind;
  readonly name: string;
  /** The changes so far, for the message of a failure. */
  readonly history: string[];
  readonly #pick: Pick;
  #policy: string;
  #strategy: Strategy;
  #template: Template = { image: 1, cpu: '1m' };
  #previous = this.#template;
  #replicas = 3;
  #historyLimit = 100;
  #minReadySeconds = 0;
  #side: string | undefined;

  constructor(kind: Kind, name: string, pick: Pick) {
    this.kind = kind;
    this.name = name;
    this.#pick = pick;
    this.#policy = pick(['OrderedReady', 'Parallel']);
    this.#strategy = pick(STRATEGIES[kind]);
    this.history = [JSON.stringify(this.#strategy)];
  }

  /** Makes a change, and returns its name. The caller makes those outside the manifest, such as `delete`. */
  step(changes: readonly string[] = CHANGES[this.kind]): string {
    const change = this.#pick(changes);
    const { image } = this.#template;
    if (change === 'image') this.#setTemplate({ image: image + 1, cpu: '1m' });
    if (change === 'break') this.#setTemplate({ image, cpu: TOO_MUCH_CPU });
    if (change === 'misplace') this.#setTemplate({ image, cpu: '1m', disk: 'ssd' });
    if (change === 'misconfigure') this.#setTemplate({ image, cpu: '1m', config: 'missing' });
    if (change === 'policy') this.#policy = this.#policy === 'Parallel' ? 'OrderedReady' : 'Parallel';
    if (change === 'settle') this.#minReadySeconds = this.#minReadySeconds ? 0 : 3600;
    if (change === 'tune') this.#historyLimit++;
    if (change === 'revert') this.#setTemplate(this.#previous);
    if (change === 'strategy') this.#strategy = this.#pick(STRATEGIES[this.kind]);
    if (change === 'side') this.#side = this.#side ? undefined : 'a';
    if (change === 'scale') this.#replicas = this.#pick([0, 1, 2, 3, 4]);
    this.history.push(change === 'strategy' ? JSON.stringify(this.#strategy) : change);
    return change;
  }

  /** Continues from the set on the server, after a command has changed it or has refused a change. */
  follow({ spec }: Live): void {
    const { containers: [main] = [], nodeSelector = {}, volumes = [] } = spec?.template?.spec ?? {};
    const { type = '', rollingUpdate = null } = spec?.updateStrategy ?? {};
    this.#template = {
      image: Number(main?.image?.slice('app:'.length)),
      cpu: main?.resources?.requests?.['cpu'] ?? '',
      disk: nodeSelector['disk'],
      config: volumes[0]?.configMap?.name,
    };
    this.#side = nodeSelector['side'];
    this.#strategy = { type, rollingUpdate };
    this.#policy = spec?.podManagementPolicy ?? this.#policy;
  }

  manifest(pool: string): object {
    const { image, cpu, disk, config } = this.#template;
    const ofStatefulSet = { replicas: this.#replicas, podManagementPolicy: this.#policy };
    const volumeMounts = config && [{ name: 'config', mountPath: '/config' }];
    return workload(this.kind, this.name, {
      spec: {
        updateStrategy: this.#strategy,
        revisionHistoryLimit: this.#historyLimit,
        minReadySeconds: this.#minReadySeconds,
        ...(this.kind === 'StatefulSet' && ofStatefulSet),
      },
      // The simulated kubelet ignores volumes, so this fakes its wait for the ConfigMap.
      ...(config && { podAnnotations: held }),
      podSpec: {
        nodeSelector: { pool, side: this.#side, disk },
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'main', image: `app:${image}`, resources: { requests: { cpu } }, volumeMounts }],
        volumes: config && [{ name: 'config', configMap: { name: config } }],
      },
    });
  }

  #setTemplate(template: Template): void {
    this.#previous = this.#template;
    this.#template = template;
  }
}
