import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { load } from 'js-yaml';
import { parse } from '../../src/manifests/yaml/parse.ts';
import { knownKind } from '../../src/manifests/schema/kinds.ts';
import { newestVersion, parseVersion, type Version } from '../../src/manifests/schema/versions.ts';

/** The result of validating one document with a real API server. */
export interface Verdict {
  readonly accepted: boolean;
  readonly message: string;
  /** The fields in the server's message, or [] if it names none. */
  readonly fields: readonly string[];
  /** The accepted object as the server would store it. */
  readonly stored?: unknown;
}

interface Status {
  readonly message?: string;
  readonly reason?: string;
  readonly details?: { readonly causes?: readonly { readonly field?: string; readonly reason?: string }[] };
}

interface Kubeconfig {
  readonly clusters: readonly { readonly cluster: Readonly<Record<string, string>> }[];
  readonly users: readonly { readonly user: Readonly<Record<string, string>> }[];
}

/** Validates texts with an API server, using strict field validation. Leaves no objects behind. */
export class Judge {
  readonly #server: string;
  readonly #agent: Agent;
  readonly #namespace: string;
  /** The paths of objects that were created without a dry run. */
  readonly #created = new Set<string>();
  #version: Promise<Version> | undefined;

  /**
   * Requires a kubeconfig with administrator permissions, and an existing namespace that nothing else uses.
   */
  constructor(kubeconfig: string, namespace: string) {
    const { clusters, users } = load(readFileSync(kubeconfig, 'utf8')) as Kubeconfig;
    const { cluster } = clusters[0] ?? { cluster: {} };
    const { user } = users[0] ?? { user: {} };
    const file = (from: Readonly<Record<string, string>>, name: string): Buffer =>
      from[`${name}-data`]
        ? Buffer.from(from[`${name}-data`] ?? '', 'base64')
        : readFileSync(from[name] ?? '');
    this.#server = cluster['server'] ?? '';
    this.#namespace = namespace;
    this.#agent = new Agent({
      keepAlive: true,
      maxSockets: 4,
      ca: file(cluster, 'certificate-authority'),
      cert: file(user, 'client-certificate'),
      key: file(user, 'client-key'),
    });
  }

  version(): Promise<Version> {
    return (this.#version ??= this.#send('GET', '/version', '').then(({ body }) => {
      const { gitVersion } = JSON.parse(body) as { gitVersion: string };
      return parseVersion(gitVersion) ?? newestVersion;
    }));
  }

  /**
   * Validates a document, which must not specify a namespace. With `really`, creates and deletes the object
   * instead of doing a dry run. Returns undefined if the kind has no field table, or if the error is specific
   * to this cluster.
   */
  async verdict(text: string, really = false): Promise<Verdict | undefined> {
    const document = parse(text).documents[0];
    const object = document?.objects[0];
    const kind = object && knownKind(object.apiVersion, object.kind);
    if (!object || !kind?.validated) return undefined;
    const path = resourcePath(kind, this.#namespace);
    const dry = really ? '' : '&dryRun=All';
    const own = `${path}/${encodeURIComponent(object.name ?? '')}`;
    const { status, body } = await this.#send('POST', `${path}?fieldValidation=Strict${dry}`, text);
    // An object with this name from an earlier case is still being deleted.
    if (status === 409 && this.#created.has(own)) {
      await delay(50);
      return this.verdict(text, really);
    }
    if (really && status < 300) {
      this.#created.add(own);
      await this.#send('DELETE', `${own}?gracePeriodSeconds=0`, '');
      // Finalizers would prevent the deletion.
      await this.#send('PATCH', own, '{"metadata":{"finalizers":null}}');
    }
    if (status < 300) return { accepted: true, message: '', fields: [], stored: JSON.parse(body) as unknown };
    const failure = JSON.parse(body) as Status;
    const message = failure.message ?? body;
    if (environment.test(message) || status === 404 || status === 409) return undefined;
    return { accepted: false, message, fields: fieldsOf(failure, message) };
  }

  close(): void {
    this.#agent.destroy();
  }

  #send(method: string, path: string, text: string): Promise<{ status: number; body: string }> {
    return new Promise((resolve, reject) => {
      const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/yaml';
      const headers = method === 'GET' ? {} : { 'content-type': type };
      const sent = request(`${this.#server}${path}`, { method, headers, agent: this.#agent }, (response) => {
        let body = '';
        response.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
        response.once('end', () => resolve({ status: response.statusCode ?? 0, body }));
        response.once('error', reject);
      });
      sent.once('error', reject);
      sent.end(text);
    });
  }
}

export function resourcePath(
  kind: { readonly apiVersion: string; readonly kind: string; readonly namespaced: boolean },
  namespace: string,
): string {
  const group = kind.apiVersion.includes('/') ? `/apis/${kind.apiVersion}` : `/api/${kind.apiVersion}`;
  const resource = `${kind.kind.toLowerCase()}${/s$/.test(kind.kind) ? 'es' : 's'}`.replace(/ys$/, 'ies');
  return `${group}${kind.namespaced ? `/namespaces/${namespace}` : ''}/${resource}`;
}

/** Errors that are caused by the cluster and not by the document. */
const environment =
  /namespace of the provided object does not match|not in the valid range|not configured|already allocated|primary ipFamily|no PriorityClass|RuntimeClass|IP families|unable to find|already exists|ensure CRDs|is attempting to grant|serviceAccountName is not set|not allowed to/i;

function fieldsOf({ details }: Status, message: string): readonly string[] {
  const named = (details?.causes ?? []).flatMap(({ field }) => (field ? [field] : []));
  if (named.length > 0) return named;
  const found: string[] = [];
  for (const match of message.matchAll(/(?:unknown|duplicate) field "((?:[^"\\]|\\.)*)"/g))
    found.push(match[1] ?? '');
  for (const match of message.matchAll(/Go struct field (\S+) of type/g)) {
    found.push((match[1] ?? '').replace(/^[A-Za-z0-9]+\./, ''));
  }
  return found;
}
