import { pathToFileURL } from 'node:url';
import { WorkerClient } from '../../src/host/workerClient.ts';
import { type RowChange, type ViewName, rowsChanged, viewRequests } from '../../src/views/protocol.ts';
import type { Row } from '../../src/views/rows/rows.ts';
import { type WorkerThread, startThread } from '../../src/rpc/thread.ts';
import {
  type ConnectionState,
  type WorkerSettings,
  clusterIdAssigned,
  connectionChanged,
} from '../../src/state/protocol.ts';
import { ForwardClient } from '../../src/features/forward/forwardClient.ts';
import { builtFile } from './built.ts';

/** The built worker thread with its client, but without the editor. */
export class TestWorker {
  readonly client: WorkerClient;
  readonly forwards: ForwardClient;
  readonly log: string[] = [];
  readonly changes: {
    readonly at: number;
    readonly view: ViewName;
    readonly changes: readonly RowChange[];
  }[] = [];
  state: ConnectionState | undefined;
  settings: WorkerSettings;
  #thread: WorkerThread | undefined;

  /** `start` can run the worker outside this process. */
  constructor(
    settings: Partial<WorkerSettings> & { readonly kubeconfig: readonly string[] },
    env: NodeJS.ProcessEnv = {},
    start: (...args: Parameters<typeof startThread>) => WorkerThread | Promise<WorkerThread> = startThread,
  ) {
    const script = pathToFileURL(builtFile('worker.js'));
    this.settings = { context: undefined, namespaces: undefined, forwardAddress: '127.0.0.1', ...settings };
    this.client = new WorkerClient({
      spawn: async () => {
        this.#thread = await start(script, (message) => this.log.push(`error ${message}`), {
          env: { ...process.env, ...env },
        });
        return this.#thread;
      },
      settings: () => this.settings,
      log: (level, message) => this.log.push(`${level} ${message}`),
    });
    this.forwards = new ForwardClient(this.client, (level, message) => this.log.push(`${level} ${message}`));
    this.client.on(connectionChanged, (state) => (this.state = state));
    this.client.on(clusterIdAssigned, ({ own, id }) => {
      this.settings = { ...this.settings, clusterIds: { ...this.settings.clusterIds, [own]: id } };
    });
    this.client.on(rowsChanged, (e) => this.changes.push({ at: Date.now(), ...e }));
  }

  /** The thread itself, so that tests can kill it. */
  get thread(): WorkerThread | undefined {
    return this.#thread;
  }

  children(view: ViewName, key = ''): Promise<readonly Row[]> {
    return this.client.request(viewRequests.children, { view, key });
  }

  /**
   * Returns all rows of a view, with all parents expanded. Omits incidents, which repeat the rows of sets.
   */
  async all(view: ViewName, key = ''): Promise<readonly Row[]> {
    const rows = (await this.children(view, key)).filter(({ type }) => type !== 'incident');
    const below = await Promise.all(rows.map(async (row) => (row.expandable ? this.all(view, row.key) : [])));
    return rows.flatMap((row, i) => [row, ...(below[i] ?? [])]);
  }

  dispose(): void {
    this.client.dispose();
  }
}
