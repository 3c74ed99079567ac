import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../../../dev/cluster/components.ts';
import { certificateFiles, issueCertificate } from '../../../../dev/cluster/pki.ts';
import type { Live } from './observer.ts';

const NAME = 'worlds.kubesets.test';

/** The webhook is called only for namespaces with these labels. */
export const webhookLabels = { 'kubesets.test/webhook': 'worlds' };

/** The request of an AdmissionReview (admission.k8s.io/v1). */
export interface AdmissionRequest {
  readonly uid: string;
  readonly namespace: string;
  readonly name?: string;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly kind: { readonly kind: string };
  readonly userInfo: { readonly username: string };
  readonly dryRun: boolean;
  readonly object: Live | null;
  readonly oldObject: Live | null;
}

/** `patch` is a JSON Patch. With `fail`, the webhook responds with a server error. */
export type Verdict =
  | { readonly type: 'allow'; readonly patch: readonly object[] }
  | { readonly type: 'deny' }
  | { readonly type: 'fail' };

/**
 * A real admission webhook for sets, pods and claims. All worlds share its configuration, so a new policy
 * applies at once.
 */
export class Webhook implements AsyncDisposable {
  /** By namespace. Without a policy, everything is allowed. */
  readonly policies = new Map<string, (request: AdmissionRequest) => Verdict>();
  readonly #cluster: Cluster;
  readonly #server: Server;

  constructor(cluster: Cluster, server: Server) {
    this.#cluster = cluster;
    this.#server = server;
    server.on('request', (request, response) => {
      void json(request).then((review) => {
        const answer = this.#answer((review as { request: AdmissionRequest }).request);
        response.writeHead(answer ? 200 : 500, { 'content-type': 'application/json' });
        response.end(JSON.stringify({ ...(review as object), request: undefined, response: answer }));
      });
    });
  }

  static async start(cluster: Cluster): Promise<Webhook> {
    const pki = pkiFolder(cluster.dir);
    const files = await issueCertificate(pki, 'webhook', { name: NAME, addresses: ['127.0.0.1'] });
    const server = createServer({ cert: await readFile(files.cert), key: await readFile(files.key) });
    // If the server closed an idle connection, the API server's next call could fail.
    server.keepAliveTimeout = 0;
    const webhook = new Webhook(cluster, server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const caBundle = await readFile(certificateFiles(pki, 'ca').cert, 'base64');
    await cluster.apply(configuration({ url, caBundle }));
    return webhook;
  }

  #answer(request: AdmissionRequest): object | undefined {
    const { uid, namespace } = request;
    const verdict = this.policies.get(namespace)?.(request) ?? { type: 'allow', patch: [] };
    if (verdict.type === 'fail') return undefined;
    if (verdict.type === 'deny') return { uid, allowed: false, status: { message: 'not in this world' } };
    if (verdict.patch.length === 0) return { uid, allowed: true };
    return { uid, allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(verdict.patch)) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster.delete('mutatingwebhookconfiguration', NAME);
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

function configuration(clientConfig: object): object {
  const rule = { apiVersions: ['v1'], operations: ['CREATE', 'UPDATE', 'DELETE'] };
  const webhook = {
    name: NAME,
    clientConfig,
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    timeoutSeconds: 30,
    namespaceSelector: { matchLabels: webhookLabels },
    rules: [
      { ...rule, apiGroups: ['apps'], resources: ['statefulsets', 'statefulsets/scale', 'daemonsets'] },
      { ...rule, apiGroups: [''], resources: ['pods', 'persistentvolumeclaims'] },
    ],
  };
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: NAME },
    webhooks: [webhook],
  };
}
