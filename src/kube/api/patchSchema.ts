import * as l10n from '@vscode/l10n';
import { ExpiringCache } from '../../base/cache.ts';
import { hasCode, UserError } from '../../base/errors.ts';
import { abortable } from '../../base/waiting.ts';
import { type Api, originOf, STRATEGIC_MERGE_PATCH } from './api.ts';
import { apiRoot } from './paths.ts';

/** How a strategic merge patch treats a field. For a list, `field` returns the fields of its items. */
export interface PatchSchema {
  /** Any of `merge`, `replace` and `retainKeys`. Without one, maps are merged and lists are replaced. */
  readonly strategies: readonly string[];
  /** The field that identifies the items of a merged list. A list of strings has none. */
  readonly mergeKey: string | undefined;
  /** The fields that really identify an item, such as `port` and `protocol`, with their defaults. */
  readonly listKeys: readonly (readonly [name: string, byDefault: unknown])[];
  field(name: string): PatchSchema | undefined;
}

interface GroupVersionKind {
  readonly kind?: string;
}

interface Schema {
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly default?: unknown;
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly 'x-kubernetes-patch-strategy'?: string;
  readonly 'x-kubernetes-patch-merge-key'?: string;
  readonly 'x-kubernetes-group-version-kind'?: readonly GroupVersionKind[];
}

interface PatchOperation {
  readonly 'x-kubernetes-group-version-kind'?: GroupVersionKind;
  readonly requestBody?: { readonly content?: object };
}

/** The OpenAPI 3 document of one API version. */
interface OpenApi {
  readonly paths?: Readonly<Record<string, { readonly patch?: PatchOperation }>>;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

/** A document has about 100 KB when compressed. Its strategies change only with an upgrade of the server. */
const cache = new ExpiringCache(3_600_000);

/**
 * Reads the patch strategies of a kind from the server's OpenAPI document, as kubectl does. Returns undefined
 * if the kind takes no strategic merge patch, like all custom resources.
 * @throws UserError if the document can't be read
 */
export async function readPatchSchema(
  client: Api,
  { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
  signal?: AbortSignal,
): Promise<PatchSchema | undefined> {
  const { paths = {}, components: { schemas = {} } = {} } = await abortable(
    readOpenApi(client, apiVersion),
    signal,
  );
  const isStrategic = Object.values(paths).some(
    ({ patch }) =>
      patch?.['x-kubernetes-group-version-kind']?.kind === kind &&
      STRATEGIC_MERGE_PATCH in (patch.requestBody?.content ?? {}),
  );
  const root = Object.values(schemas).find((schema) =>
    schema['x-kubernetes-group-version-kind']?.some((type) => type.kind === kind),
  );
  return isStrategic && root ? toPatchSchema(root, schemas) : undefined;
}

async function readOpenApi(client: Api, apiVersion: string): Promise<OpenApi> {
  try {
    return await cache.get(originOf(client), apiVersion, () =>
      client.json({ path: `/openapi/v3${apiRoot(apiVersion)}` }),
    );
  } catch (error) {
    if (!hasCode(error, 'not-found', 'forbidden', 'server')) throw error;
    // Custom groups have no strategies, and their documents appear only a moment after their definitions.
    if (apiVersion.includes('.') && !apiVersion.includes('.k8s.io/')) return {};
    const message = l10n.t("Can't read the OpenAPI document of {0}: {1}", apiVersion, error.message);
    const remedy = l10n.t('Try again, or use kubectl.');
    throw new UserError({ code: 'server', message, remedy }, { cause: error });
  }
}

function toPatchSchema(schema: Schema, schemas: Readonly<Record<string, Schema>>): PatchSchema {
  const element = schema.items ?? schema;
  const reference = (element.allOf?.[0] ?? element).$ref?.replace('#/components/schemas/', '');
  const { properties = {} } = schemas[reference ?? ''] ?? element;
  return {
    strategies: schema['x-kubernetes-patch-strategy']?.split(',') ?? [],
    mergeKey: schema['x-kubernetes-patch-merge-key'],
    listKeys: (schema['x-kubernetes-list-map-keys'] ?? []).map((name) => [name, properties[name]?.default]),
    field: (name) => properties[name] && toPatchSchema(properties[name], schemas),
  };
}
