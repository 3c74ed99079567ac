import * as l10n from '@vscode/l10n';
import { filledAt, isTrue } from '../../schema/given.ts';
import { keysIn } from '../../workspace/references.ts';
import { mapAt, type MapNode, mapsAt, scalarAt, type ScalarNode, stringAt } from '../../yaml/nodes.ts';
import { changeTo, nearest } from '../fixes.ts';
import { podsOf, probesOf, volumesOf } from '../pods.ts';
import { isWithin, normalize } from '../programs/agents.ts';
import { readConfigData } from '../programs/environment.ts';
import { wordsOf } from '../programs/shell.ts';
import { isPatch, type LintProblem, problemAt, problemAtKey, type Rule, type RuleContext } from '../rule.ts';

/** A file that a container expects in a volume. */
interface FileUse {
  /** The value that ends with the file's name, or contains it. */
  readonly node: ScalarNode;
  readonly mount: MapNode;
  /** The path within the volume. */
  readonly name: string;
}

export const configFileMissing: Rule = {
  code: 'config-file-missing',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    if (isPatch(context)) return;
    for (const pod of podsOf(context)) {
      const volumes = volumesOf(pod);
      if (![...volumes.values()].some((volume) => mapAt(volume, 'configMap'))) continue;
      for (const use of pod.all.flatMap(({ node }) => [...fileUses(node)])) {
        const source = mapAt(volumes.get(stringAt(use.mount, 'name') ?? ''), 'configMap');
        if (source && !isTrue(source, 'optional')) yield* checkFile(context, use, source);
      }
    }
  },
};

function* fileUses(container: MapNode): Generator<FileUse> {
  const mounts = mapsAt(container, 'volumeMounts').map(({ map }) => map);
  for (const mount of mounts) {
    const subPath = filledAt(mount, 'subPath');
    if (subPath) yield { node: subPath, mount, name: normalize(`/${subPath.value}`).slice(1) };
  }
  const folderOf = (mount: MapNode): string => normalize(stringAt(mount, 'mountPath') ?? '');
  const innermostFirst = mounts.toSorted((a, b) => folderOf(b).length - folderOf(a).length);
  for (const node of valuesOf(container)) {
    for (const path of pathsIn(node.text)) {
      const mount = innermostFirst.find((mount) => isWithin(path, folderOf(mount)));
      if (!mount || mount.byKey.has('subPath') || mount.byKey.has('subPathExpr')) continue;
      yield { node, mount, name: path.slice(folderOf(mount).length + 1) };
    }
  }
}

function valuesOf(container: MapNode): readonly ScalarNode[] {
  const commands = probesOf(container).flatMap(({ node }) => mapAt(node, 'exec') ?? []);
  const variables = mapsAt(container, 'env').flatMap(({ map }) => scalarAt(map, 'value') ?? []);
  const lines = [container, ...commands]
    .map(wordsOf)
    .filter(([program]) => !/^(?:test|\[)$/.test(program?.text ?? ''));
  return [...lines.flat(), ...variables];
}

/** Returns the paths of files with an extension. A script with several commands can test or create them. */
function pathsIn(text: string): readonly string[] {
  if (!text.includes('/') || /[\n;&|>[]|^test /.test(text.trim())) return [];
  const values = text.split(/[\s=]/);
  return values.filter((value) => /^\/[\w./-]+$/.test(value) && /\w\.\w\w+$/.test(value)).map(normalize);
}

function* checkFile(context: RuleContext, { node, name }: FileUse, source: MapNode): Generator<LintProblem> {
  const files = filesIn(context, source);
  // The kubelet's own links start with two dots.
  if (name === '' || name.startsWith('..') || files.length === 0) return;
  if (files.some((file) => isWithin(`/${file}`, `/${name}`))) return;
  const configMap = stringAt(source, 'name') ?? '';
  const [sameType, another] = files.filter((file) => typeOf(file) === typeOf(name));
  const meant = nearest(name, files) ?? (another ? undefined : sameType);
  const message = l10n.t('No file "{0}" in the volume of ConfigMap "{1}".', name, configMap);
  if (meant === undefined || !node.text.endsWith(name)) {
    yield problemAt(node, message);
    return;
  }
  const fix = changeTo(node, node.text.slice(0, -name.length) + meant, l10n.t('Change to "{0}"', meant));
  yield problemAt(node, `${message} ${l10n.t('Did you mean "{0}"?', meant)}`, {
    fixes: () => [{ ...fix, caution: 'disturbs' }],
  });
}

function typeOf(file: string): string {
  return file.slice(file.lastIndexOf('.')).replace('.yml', '.yaml');
}

/** Returns the paths in a ConfigMap's volume. Empty if they are unknown. */
function filesIn(context: RuleContext, source: MapNode): readonly string[] {
  const items = mapsAt(source, 'items').map(({ map }) =>
    normalize(`/${stringAt(map, 'path') ?? ''}`).slice(1),
  );
  if (items.length > 0) return items;
  const { scope, object } = context;
  const name = stringAt(source, 'name') ?? '';
  if (readConfigData(context, 'ConfigMap', name).size === 0) return [];
  // A distant ConfigMap may belong to another application.
  const near = scope.named('ConfigMap', object.namespace, name).filter((other) => scope.isTogether(other));
  return near.flatMap(({ object }) => keysIn(object) ?? []);
}

export const scriptLineEndings: Rule = {
  code: 'script-line-endings',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['ConfigMap'],
  *check({ object }) {
    const data = mapAt(object.node, 'data');
    if (!data) return;
    for (const entry of data.entries) {
      // A later line can have a CR on purpose, such as one of an HTTP response.
      const [firstLine = ''] = /^[^\n]*\r\n/.exec(stringAt(entry.value) ?? '') ?? [];
      const isShellScript = /\.(?:ba)?sh$/.test(entry.key) || /^#!.*\b(?:a|ba|da|k|z)?sh\b/.test(firstLine);
      if (firstLine === '' || !isShellScript) continue;
      const message = l10n.t(
        'Script "{0}" has Windows line endings (CR LF). Convert it to LF, and keep that with "text eol=lf" in .gitattributes.',
        entry.key,
      );
      yield problemAtKey(data, entry, message);
    }
  },
};
