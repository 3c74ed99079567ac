import type { V1Container, V1Pod, V1Service } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import { visibleLine } from '../../base/visible.ts';
import { compareNames } from '../../domain/names.ts';
import type { Json } from '../../kube/api/types.ts';
import { containerStatus } from '../../state/members/podState.ts';
import { lastRestarts } from '../../state/members/recentEvents.ts';
import { hasClaim } from '../../state/needs/claims.ts';
import type { ContainerFacts, Pod } from '../../state/objects/objects.ts';
import { STOPPED_REASON } from '../../state/objects/repair.ts';
import type { Usage } from '../../state/objects/usage.ts';
import type { Row } from '../../views/rows/rows.ts';
import { present } from '../../views/text/present.ts';
import { ageText } from '../../views/text/remarkText.ts';
import { join, restartsText } from '../../views/text/rowText.ts';
import { usageLines } from '../../views/text/usageText.ts';
import { fullnessLines } from '../../views/text/volumeText.ts';
import type { Fact } from './page.ts';

/** Returns a fact with the lines that aren't empty, or none if all of them are. */
export function fact(label: string, ...lines: readonly (string | undefined)[]): readonly Fact[] {
  const shown = lines.map((line = '') => visibleLine(line)).filter(Boolean);
  return shown.length > 0 ? [{ label: visibleLine(label), lines: shown }] : [];
}

/** Describes a container. `spec` is absent until the pod has been read, and `now` is in ms since 1970. */
export function containerFact(
  container: ContainerFacts,
  spec: Json<V1Container> | undefined,
  usage: Usage | undefined,
  now: number,
): readonly Fact[] {
  const { name, init, sidecar, state, message, restarts, resources } = container;
  const status = state === 'absent' ? l10n.t('Not started') : containerStatus(container);
  return fact(
    init && !sidecar ? l10n.t('Init container {0}', name) : l10n.t('Container {0}', name),
    join(status === STOPPED_REASON ? '' : spec?.image, status, restartsText(restarts)),
    message,
    lastExitText(container, now),
    container.lastMessage,
    // The usage already includes requests and limits.
    usage ? join(...usageLines(usage)) : resourcesText(resources),
  );
}

/** Like kubectl's column RESTARTS, such as `2 (7h ago)`. */
export function restartCountText(count: number, pod: Pod | undefined, now: number): string {
  const last = Math.max(...lastRestarts(pod ? [pod] : []).map(({ at }) => at));
  return count > 0 && last > 0 ? `${count} (${ageText(now - last)})` : String(count);
}

function lastExitText(
  { lastExitCode, lastReason = 'Error', lastFinished }: ContainerFacts,
  now: number,
): string {
  if (lastExitCode === undefined) return '';
  return join(
    l10n.t('Last exit: {0}, exit code {1}', lastReason, lastExitCode),
    lastFinished === undefined ? '' : l10n.t('{0} ago', formatDuration(Math.max(0, now - lastFinished))),
  );
}

function resourcesText({ requests = {}, limits = {} }: ContainerFacts['resources'] = {}): string {
  const [requested, limited] = [requests, limits].map((amounts) =>
    Object.entries(amounts)
      .map((entry) => entry.join(' '))
      .join(', '),
  );
  return join(requested && l10n.t('Requests: {0}', requested), limited && l10n.t('Limits: {0}', limited));
}

/** Describes the row of a claim, or the row that says why claims can't be listed. */
export function claimFact(row: Row): readonly Fact[] {
  const { label, description } = present(row);
  if (row.type === 'problem') return fact(label, description);
  if (row.type !== 'claim') return [];
  return fact(l10n.t('Claim {0}', label), description, join(...fullnessLines(row.fullness)));
}

/** Describes the volumes of a pod. Omits its claims, and the service account token that every pod has. */
export function volumeLines({ spec }: Json<V1Pod>): readonly string[] {
  return (spec?.volumes ?? []).flatMap(({ name = '', ...sources }) => {
    const [source = '', value] = Object.entries(sources)[0] ?? [];
    if (hasClaim(sources) || name.startsWith('kube-api-access-')) return [];
    const fields = (value ?? {}) as Readonly<Record<string, unknown>>;
    const from = ['name', 'secretName', 'path', 'driver', 'server']
      .map((field) => fields[field])
      .find((field) => typeof field === 'string');
    return `${name}: ${source} ${from ?? ''}`.trim();
  });
}

/** Returns the DNS names of a pod, starting with its own. */
export function dnsNames(
  { metadata, spec }: Json<V1Pod>,
  services: readonly Json<V1Service>[],
): readonly string[] {
  const labels = metadata?.labels ?? {};
  return services
    .filter(({ spec: { selector } = {} }) => {
      const wanted = Object.entries(selector ?? {});
      return wanted.length > 0 && wanted.every(([key, value]) => labels[key] === value);
    })
    .flatMap(({ metadata: { name = '', namespace = '' } = {}, spec: { clusterIP } = {} }) => {
      const service = `${name}.${namespace}.svc`;
      const hasOwn = clusterIP === 'None' && spec?.hostname !== undefined && spec.subdomain === name;
      return hasOwn ? [`${spec.hostname}.${service}`, service] : [service];
    })
    .sort((a, b) => b.split('.').length - a.split('.').length || compareNames(a, b));
}
