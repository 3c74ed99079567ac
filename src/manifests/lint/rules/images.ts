import * as l10n from '@vscode/l10n';
import { anyOf, inSequence } from '../../../base/patterns.ts';
import { isLatest, parseImageReference } from '../../../systems/imageReference.ts';
import { type ImageFacts, imageFacts } from '../../../systems/images.ts';
import { isEmptyDir } from '../../../systems/mounts.ts';
import { isInPod } from '../../schema/typed.ts';
import { at, type MapNode, mapsAt, scalarAt, stringAt, toJs } from '../../yaml/nodes.ts';
import { changeIfKnown, changeTo } from '../fixes.ts';
import { type PodParts, podsOf, volumesOf } from '../pods.ts';
import { isWithin } from '../programs/agents.ts';
import { problemAt, type Rule, type Severity } from '../rule.ts';

function* imagesIn<T extends { readonly node: MapNode }>(containers: readonly T[]) {
  for (const container of containers) {
    const image = scalarAt(container.node, 'image');
    if (typeof image?.value === 'string') yield { container, image, text: image.value };
  }
}

/** Has no quick fix, because a newer release may not be able to read the data. */
export const imageEndOfLife: Rule = {
  code: 'image-end-of-life',
  severity: 'hint',
  basis: 'policy',
  kinds: 'any',
  *check(context) {
    for (const { image, text } of imagesIn(context.typed('Container'))) {
      const facts = imageFacts(text);
      if (!facts?.endOfLife) continue;
      const { line, day } = facts.endOfLife;
      yield problemAt(image, l10n.t('{0} {1} reached its end of life on {2}.', facts.title, line, day), {
        tags: ['deprecated'],
      });
    }
  },
};

interface Move {
  /** The full name of a repository. A name that ends with a slash matches all repositories below it. */
  readonly from: string;
  /** The new repository. Undefined unless it is known to have the same tags. */
  readonly to?: string;
  readonly message: () => string;
  readonly severity?: Severity;
  /** True if only versioned images moved. Unversioned images are still in the old repository. */
  readonly pinned?: boolean;
  /** The repositories that haven't moved. */
  readonly except?: RegExp;
}

const renamed = (name: string, since: string): Move => ({
  severity: 'hint',
  from: `docker.io/library/${name}`,
  message: () => l10n.t('Image not updated since {0}. Use {1}.', since, `hashicorp/${name}`),
});

const frozen = (from: string): Move => ({
  severity: 'hint',
  from,
  to: 'registry.k8s.io/',
  message: () => l10n.t('This registry is frozen. Use registry.k8s.io.'),
});

// registry.k8s.io: kubernetes.io/blog/2023/02/06/k8s-gcr-io-freeze-announcement. Bitnami:
// bitnami/charts#35164.
const moves: readonly Move[] = [
  frozen('k8s.gcr.io/'),
  frozen('gcr.io/google-containers/'),
  frozen('gcr.io/google_containers/'),
  {
    from: 'docker.io/bitnami/',
    to: 'bitnamilegacy/',
    pinned: true,
    except: /\/(?:sealed-secrets[\w-]*|charts-syncer|minideb)$/,
    message: () =>
      l10n.t('Removed by Bitnami. Use an official image, or "bitnamilegacy", which gets no updates.'),
  },
  renamed('consul', '2023-07'),
  renamed('vault', '2023-07'),
];

export const imageMoved: Rule = {
  code: 'image-moved',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    for (const { image, text } of imagesIn(context.typed('Container'))) {
      const { repository, tag, digest } = parseImageReference(text);
      const move = moves.find(({ from }) =>
        from.endsWith('/') ? repository.startsWith(from) : repository === from,
      );
      if (!move || (move.pinned && (tag === undefined || tag === 'latest'))) continue;
      if (move.except?.test(repository)) continue;
      const { to, severity } = move;
      yield problemAt(image, move.message(), {
        severity,
        fixes: () => {
          if (to === undefined) return [];
          const name = to + repository.slice(move.from.length);
          const value = `${name}${tag === undefined ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
          return [changeTo(image, value)];
        },
      });
    }
  },
};

/** Has no quick fix, because the existing data decides the version. */
export const imageUntagged: Rule = {
  code: 'image-untagged',
  severity: 'warning',
  basis: 'policy',
  kinds: 'any',
  *check(context) {
    for (const pod of podsOf(context)) {
      for (const { container, image, text } of imagesIn(pod.containers)) {
        const facts = imageFacts(text);
        if (!facts || !isLatest(text) || !keepsData(pod, container.node, facts)) continue;
        const message = l10n.t(
          "The image version isn't pinned. A restart can upgrade {0} and break its data. Pin the version that you use.",
          facts.title,
        );
        yield problemAt(image, message);
      }
    }
  },
};

const temporarySources = ['ephemeral', 'configMap', 'secret', 'projected', 'downwardAPI'];

function keepsData(pod: PodParts, container: MapNode, { dataPaths }: ImageFacts): boolean {
  const volumes = volumesOf(pod);
  return mapsAt(container, 'volumeMounts').some(({ map }) => {
    const name = stringAt(map, 'name') ?? '';
    if (pod.claimTemplates.has(name)) return true;
    const volume = volumes.get(name);
    if (!volume || isEmptyDir(toJs(volume)) || temporarySources.some((key) => at(volume, key))) return false;
    // A client, such as a backup job, mounts its volume elsewhere.
    return dataPaths.some((path) => isWithin(stringAt(map, 'mountPath') ?? '', path));
  });
}

// The grammar of image references (distribution/reference `regexp.go`).
const domainName = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?)*/;
const ipv6Address = /^\[[0-9a-fA-F:]+\]/;
const optionalPort = /(?::[0-9]+)?$/;
const host = inSequence(anyOf(domainName, ipv6Address), optionalPort);
const part = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*$/;
const tag = /^\w[\w.-]{0,127}$/;
const digest = /^[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}$/;

// Images have more kinds of placeholders than `hasPlaceholder` accepts, such as `{tag}`, `%s` and `IMAGE`.
const placeholder = /\$|(?<!\{)\{\w*\}|%[sv(]|@@|^@|@$|__|^[A-Z][A-Z0-9_]*$|^(?:REPLACE|CHANGE|YOUR|TODO)/i;

export const imageUnreadable: Rule = {
  code: 'image-unreadable',
  severity: 'error',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    const containers = [...context.typed('Container'), ...context.typed('EphemeralContainer')];
    for (const { container, image, text } of imagesIn(containers)) {
      if (text === '' || isImageName(text) || placeholder.test(text)) continue;
      // For a Pod, the API server already rejects leading and trailing spaces.
      if (isInPod(container) && text !== text.trim()) continue;
      const meant = text
        .trim()
        .replace(/^[a-z]+:\/\//i, '')
        .split(/([:/@])/)
        .map((piece) => piece.trim())
        .join('');
      const lower = meant.replace(/^[^:@]*/, (path) => path.toLowerCase());
      const better = [meant, lower].find((name) => isImageName(name));
      yield problemAt(image, l10n.t('Invalid image name "{0}".', text), {
        fixes: () => changeIfKnown(image, better),
      });
    }
  },
};

function isImageName(image: string): boolean {
  const [reference = '', sum, ...more] = image.split('@');
  if (more.length > 0 || (sum !== undefined && !digest.test(sum))) return false;
  const colon = reference.lastIndexOf(':');
  const tagged = colon > reference.lastIndexOf('/');
  if (tagged && !tag.test(reference.slice(colon + 1))) return false;
  const parts = (tagged ? reference.slice(0, colon) : reference).split('/');
  const [first = ''] = parts;
  const rest =
    parts.length > 1 && (/[.:A-Z]/.test(first) || first === 'localhost' || first.startsWith('['))
      ? parts.slice(1)
      : parts;
  if (rest.length < parts.length && !host.test(first)) return false;
  return rest.every((name) => part.test(name));
}
