import assert from 'node:assert/strict';
import { cancelled } from '../../../../../src/base/errors.ts';
import { backUp } from '../../../../../src/features/files/backup/backUp.worker.ts';
import { restore, undoRestore } from '../../../../../src/features/files/backup/restore.worker.ts';
import type { Volumes } from '../../../../../src/features/files/backup/run.ts';
import type { ApiRequest } from '../../../../../src/kube/api/api.ts';
import type { Operation } from '../../../../../src/operations/operation.ts';
import { findRefusal } from '../../../../../src/plans/planFacts.ts';
import type { CopyStep } from '../../../../../src/plans/steps/helpers/copySteps.ts';
import { readMark } from '../../../../../src/state/objects/restoreMark.ts';
import { STALE_AFTER } from '../../../../../src/state/objects/stopNote.ts';
import {
  backingUp,
  database,
  newFolder,
  passwordFrom,
  postgres,
  restoring,
  type withPassword,
} from '../../../operations/backup/support.ts';
import { apiError, db } from '../../../plans/fakeApi.ts';
import type { FakeContainer } from '../fakeContainer.ts';
import { accessTo, GROUP, treeOf } from './volumes.ts';

export const CLAIMS = ['data-db-0', 'data-db-1'];
export const undoing = { type: 'undoRestore', set: db, image: 'busybox' } as const;

/** The StatefulSet `db` in a fake API server, whose two claims are real folders. Its pods stop at once. */
export class FakeSet {
  readonly api;
  readonly containers: readonly FakeContainer[];
  /** While this returns true, the window is gone: it reaches neither the server nor the volumes. */
  isClosed = (): boolean => false;
  onRequest = (_request: ApiRequest): void => undefined;
  onReport = (_message: string): void => undefined;
  cancellation = new AbortController();

  constructor(containers: readonly FakeContainer[], password: string, mount: object = {}) {
    this.containers = containers;
    const volumeMounts = [{ name: 'data', mountPath: '/data', ...mount }];
    const securityContext = { runAsUser: containers[0]?.uid, runAsGroup: GROUP };
    const podName = { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };
    const container = {
      image: 'app:1',
      volumeMounts,
      env: [...passwordFrom('login', 'PASSWORD').env, podName],
    };
    const api = (this.api = database(postgres(container, { securityContext }), password));
    api.put('StatefulSet', 'db', { metadata: { annotations: { 'kubesets/generate-secret': 'login' } } });
    for (const claim of CLAIMS) api.put('Claim', claim, { status: { capacity: { storage: '1Gi' } } });
    api.onRequest = (request) => {
      if (this.isClosed()) throw apiError(401);
      if (this.replicas === 0) for (const pod of ['db-0', 'db-1']) api.remove('Pod', pod);
      this.onRequest(request);
    };
  }

  get replicas(): number | undefined {
    return this.api.get('StatefulSet', 'db')?.spec?.replicas;
  }

  get marks() {
    return CLAIMS.map((claim) => readMark(this.api.get('Claim', claim) ?? {}));
  }

  /** All files of both claims, and the password. */
  get data() {
    const { data } = this.api.get('Secret', 'login') as ReturnType<typeof withPassword>;
    return { password: data.password, trees: this.containers.map(({ root }) => treeOf(root)) };
  }

  async backUp(): Promise<string> {
    const folder = newFolder();
    await this.run({ ...backingUp, folder });
    return folder;
  }

  restore(folder: string, more: object = {}): Promise<string | undefined> {
    return this.run({ ...restoring(folder), ...more });
  }

  /** Opens a new window, long after the last one. */
  reopen(): void {
    this.isClosed = () => false;
    this.onRequest = this.onReport = () => undefined;
    this.cancellation = new AbortController();
    this.api.pass(STALE_AFTER + 1_000);
  }

  async run(operation: Operation): Promise<string | undefined> {
    const plan = await this.api.plan(operation);
    assert.equal(findRefusal(plan), undefined);
    const step = plan.steps[0] as CopyStep;
    const { signal } = this.cancellation;
    const run = {
      client: this.api.client,
      volumes: this.#volumes(),
      signal,
      report: (text: string) => this.onReport(text),
    };
    if (step.type === 'backUp') return this.api.during(backUp(run, step));
    return this.api.during(step.type === 'restore' ? restore(run, step) : undoRestore(run, step));
  }

  /** Works on one claim after the other, so that faults hit the same place in each run. */
  #volumes(): Volumes {
    return {
      prepare: () => Promise.resolve(),
      untilFree: () => Promise.resolve(),
      close: async () => void (await Promise.all(this.containers.flatMap(({ ends }) => ends))),
      each: async (claims, work, signal) => {
        const results = [];
        for (const claim of claims) {
          if (this.isClosed()) throw cancelled();
          signal?.throwIfAborted();
          const container = this.containers[CLAIMS.indexOf(claim.object.name)] ?? assert.fail();
          container.uid = claim.pod.user;
          results.push(await work(accessTo(container, signal), claim));
        }
        return results;
      },
    };
  }
}
