import { createHmac, randomBytes } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import type { ManifestObject, RawObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { toYaml } from '../../manifests/yaml/scalars.ts';
import { generationClauses } from '../../plans/dialog/effectsText.ts';
import type { DescribedRisk } from '../../plans/dialog/riskTypes.ts';
import { LAST_APPLIED } from '../../plans/model/lastApplied.ts';
import { merged, SERVER_METADATA } from '../../plans/model/mergePatch.ts';
import { findRefusal } from '../../plans/planFacts.ts';
import { parseDocument } from '../../plans/steps/helpers/parseDocument.ts';
import { makePlan } from '../planners.worker.ts';
import { firstFailure } from './applyOutcomes.ts';
import type { ManifestDiff } from './protocol.ts';

interface DiffOptions {
  readonly defaultNamespace: string;
  readonly signal?: AbortSignal;
  readonly readSecrets?: boolean | undefined;
}

/** Compares each live object with what the plan of an apply makes of it. @throws like `makePlan` */
export async function diffAll(
  client: Client,
  objects: readonly ManifestObject[],
  { defaultNamespace, signal, readSecrets }: DiffOptions,
): Promise<ManifestDiff> {
  const operation = { type: 'apply', objects, namespace: defaultNamespace } as const;
  const plan = await makePlan(client, operation, signal, readSecrets, { isPreview: true });
  const mask = secretMask();
  const comparisons = (plan.trials ?? []).map(({ object, outcome, before, after }) => {
    // The server can't validate an object until its namespace and kind exist, so it is shown as written.
    const result = outcome.type === 'deferred' ? parseDocument(object) : after;
    return {
      outcome,
      ...(before && { live: diffText(before, mask) }),
      ...(result && { after: diffText(result, mask) }),
    };
  });
  const refusal = findRefusal(plan);
  return {
    comparisons,
    refusal:
      refusal &&
      (firstFailure(objects, plan.outcomes ?? []) ?? { code: 'invalid', message: refusal.message }),
    remarks: [
      ...generationClauses(plan).map((clause) => l10n.t('Applying {0}.', clause)),
      ...plan.risks.filter(qualifiesDiff).map(({ message }) => message),
    ],
  };
}

/** Returns whether a risk says that the apply does more or less than the diff shows. */
function qualifiesDiff(risk: DescribedRisk): boolean {
  if (risk.code === 'unchecked') return risk.type === 'admission' || risk.type === 'secret';
  return ['only-recorded', 'not-applied', 'immutable'].includes(risk.code);
}

/**
 * Replaces a value with its length and a hash, e.g. `12 bytes, 9f3c01de`. Each comparison uses a new random
 * key for the hash, so that nobody can check a guessed value against it.
 */
function secretMask(): Mask {
  const key = randomBytes(32);
  return (value, encoding) => {
    const bytes = Buffer.from(value, encoding);
    const mark = createHmac('sha256', key).update(bytes).digest('hex').slice(0, 8);
    if (bytes.length === 1) return l10n.t('1 byte, hash {0}', mark);
    return l10n.t('{0} bytes, hash {1}', bytes.length, mark);
  };
}

/** Masks a secret value. Within one comparison, equal values get the same mask. */
type Mask = (value: string, encoding: 'base64' | 'utf8') => string;

/** Formats an object as YAML, without its status and server-managed fields. Masks Secret values. */
export function diffText(object: RawObject, mask: Mask): string {
  const { apiVersion, kind, metadata, status: _status, ...rest } = object;
  const shown = { apiVersion, kind, metadata: cleanMetadata(metadata ?? {}), ...rest };
  return toYaml(kind === 'Secret' ? masked(shown, mask) : shown);
}

function cleanMetadata(metadata: NonNullable<RawObject['metadata']>): object {
  const hidden = { ...SERVER_METADATA, selfLink: null, annotations: { [LAST_APPLIED]: null } };
  const { annotations = {}, ...meta } = merged(metadata, hidden) as typeof metadata;
  return Object.keys(annotations).length > 0 ? { ...meta, annotations } : meta;
}

function masked(secret: Record<string, unknown>, mask: Mask): Record<string, unknown> {
  const values = (map: unknown, encoding: 'base64' | 'utf8'): object =>
    Object.fromEntries(
      Object.entries(map ?? {}).map(([key, value]) => [key, mask(String(value ?? ''), encoding)]),
    );
  const { apiVersion, kind, metadata, type, immutable, ...contents } = secret;
  // Some tools copy the whole object into an annotation, even compressed.
  const { annotations, ...rest } = metadata as Record<string, unknown>;
  // A document that is shown as written can have its values under a misspelled key.
  const fields = Object.entries(contents).map(([key, map]): [string, object] => [
    key,
    values(map, key === 'data' ? 'base64' : 'utf8'),
  ]);
  return {
    apiVersion,
    kind,
    metadata: annotations === undefined ? rest : { ...rest, annotations: values(annotations, 'utf8') },
    ...(type === undefined ? {} : { type }),
    ...(immutable === undefined ? {} : { immutable }),
    ...Object.fromEntries(fields),
  };
}
