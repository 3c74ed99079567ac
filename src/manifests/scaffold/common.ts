import * as l10n from '@vscode/l10n';
import { needsQuotes, validateName, type ScaffoldNameKind, pieces, type Piece } from './template.ts';
import type { Objects, ScaffoldQuestion, TextQuestion } from './system.ts';

/**
 * Asks for the name and the namespace. The name must be valid for all `kinds`. `suffixLength` reserves room for the longest suffix that the
 * scaffold appends to the name.
 */
export function destinationQuestions(
  kinds: readonly ScaffoldNameKind[],
  name: string,
  namespace: string,
  suffixLength = 0,
): readonly ScaffoldQuestion[] {
  return [
    {
      type: 'text',
      id: 'name',
      title: l10n.t('Name'),
      default: name,
      validate: (text) => firstProblem(kinds, text, suffixLength),
    },
    {
      type: 'text',
      id: 'namespace',
      title: l10n.t('Namespace'),
      default: namespace,
      suggests: 'Namespace',
      validate: (text) => validateName('Namespace', text),
    },
  ];
}

function firstProblem(
  kinds: readonly ScaffoldNameKind[],
  text: string,
  suffixLength: number,
): string | undefined {
  for (const kind of kinds) {
    const problem = validateName(kind, text, suffixLength);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

export function namespaceScalar(namespace: string): readonly Piece[] {
  return needsQuotes(namespace) ? ['"', namespace, '"'] : [namespace];
}

/** Returns a name for a cluster-wide object. The name includes the namespace, so the same scaffold can be used in several namespaces. */
export function clusterWideName(name: string, namespace: string): readonly Piece[] {
  const parts = [name, '-', namespace];
  return needsQuotes(name) ? ['"', ...parts, '"'] : parts;
}

/** Returns the Namespace object. Built-in namespaces are omitted, because they must never be deleted along with the manifest. */
export function namespaceDocument(namespace: string): Objects {
  if (namespace === 'default' || namespace.startsWith('kube-')) return [];
  return [
    pieces`apiVersion: v1
kind: Namespace
metadata:
  name: ${namespaceScalar(namespace)}
`,
  ];
}

export function imageQuestion(suggestion: string): TextQuestion {
  return {
    type: 'text',
    id: 'image',
    title: l10n.t('Image'),
    default: suggestion,
    validate(text) {
      if (text === '') return l10n.t('Enter an image.');
      if (/\s/.test(text)) return l10n.t("An image name can't contain spaces.");
      if (/^[a-z][a-z0-9+.-]*:\/\//i.test(text)) return l10n.t('Remove the scheme: use registry/name:tag.');
      if (!/^[a-z0-9][\w./:@-]*$/i.test(text)) return l10n.t('Invalid image name. Use registry/name:tag.');
      return undefined;
    },
  };
}

export function portQuestion(suggestion: string): TextQuestion {
  return {
    type: 'text',
    id: 'port',
    title: l10n.t('Container port'),
    default: suggestion,
    validate: (text) =>
      /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65535
        ? undefined
        : l10n.t('Enter a number from 1 to 65535.'),
  };
}

export function pathQuestion(id: string, title: string, suggestion: string): TextQuestion {
  return {
    type: 'text',
    id,
    title,
    default: suggestion,
    validate(text) {
      if (!text.startsWith('/')) return l10n.t('Must start with "/".');
      if (/[\u0000-\u001f\u007f:]/.test(text)) return l10n.t('Can\'t contain ":" or control characters.');
      if (text.split('/').includes('..')) return l10n.t('Can\'t contain "..".');
      return undefined;
    },
  };
}

export function sizeQuestion(suggestion: string): TextQuestion {
  return {
    type: 'text',
    id: 'size',
    title: l10n.t('Size of each volume'),
    default: suggestion,
    validate(text) {
      if (/^\d+(\.\d+)?$/.test(text)) return l10n.t('Add a unit, for example {0}Gi.', text);
      if (!/^\d{1,6}(\.\d{1,3})?(?:[MGTP]i?)$/.test(text))
        return l10n.t('Enter a size such as 500Mi, 10Gi or 1.5Ti.');
      return Number.parseFloat(text) > 0 ? undefined : l10n.t('Must be greater than 0.');
    },
  };
}

/** Asks whether to generate a password or use an existing Secret. The Secret must have these `keys`. */
export function secretQuestions(keys: string): readonly ScaffoldQuestion[] {
  return [
    {
      type: 'choice',
      id: 'password',
      title: l10n.t('Password'),
      default: 'generate',
      options: [
        {
          value: 'generate',
          label: l10n.t('Generate a password'),
          detail: l10n.t("Adds a Secret to the manifest. Don't commit it unencrypted."),
        },
        {
          value: 'existing',
          label: l10n.t('Use an existing Secret'),
          detail: l10n.t('It must have these keys: {0}', keys),
        },
      ],
    },
    {
      type: 'text',
      id: 'secret',
      title: l10n.t('Name of the Secret with the keys {0}', keys),
      default: 'credentials',
      when: ({ password }) => password === 'existing',
      suggests: 'Secret',
      validate: (text) => validateName('Secret', text),
    },
  ];
}

export function layoutQuestion(): ScaffoldQuestion {
  return {
    type: 'choice',
    id: 'layout',
    title: l10n.t('Files'),
    default: 'one',
    options: [
      { value: 'one', label: l10n.t('One file'), detail: l10n.t('Contains all objects') },
      {
        value: 'each',
        label: l10n.t('One file per object'),
        detail: l10n.t('In a new folder, with a kustomization.yaml'),
      },
    ],
  };
}

/** Formats a single-line string as a YAML scalar. */
export function textScalar(text: string): string {
  return /^[\w/][\w./@-]*(?::[\w./@-]+)*$/.test(text) && !/^[\d.+-]+$/.test(text) && isPlainScalar(text)
    ? text
    : JSON.stringify(text);
}

function isPlainScalar(text: string): boolean {
  return !/^(?:true|false|yes|no|on|off|y|n|null|~|0x[\da-f]+|\d[\d_:.e+-]*)$/i.test(text);
}
