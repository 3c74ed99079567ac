import { parse } from '../yaml/parse.ts';
import type { Objects } from './system.ts';
import { toSnippet, toText } from './template.ts';

export interface ScaffoldFile extends Scaffold {
  /** The file's relative path, such as `mongodb.yaml` or `mongodb/statefulset.yaml`. */
  readonly path: string;
  /** True for the file that contains the StatefulSet or DaemonSet. VS Code opens this file. */
  readonly main: boolean;
}

export interface Scaffold {
  readonly text: string;
  /** The same text with tab stops, in VS Code's snippet syntax. */
  readonly snippet: string;
}

export interface ObjectName {
  readonly kind: string;
  readonly name: string;
  /** The object's namespace. Undefined for cluster-wide objects. */
  readonly namespace: string | undefined;
}

/** Returns the name of the first object in a manifest. */
export function nameOf(text: string): ObjectName {
  const object = parse(text).documents[0]?.objects[0];
  return { kind: object?.kind ?? '', name: object?.name ?? '', namespace: object?.namespace };
}

/**
 * Returns the files to create in `folder`. Each object gets its own file, and `kustomization.yaml` lists the files in apply order.
 * `namespace` must already be formatted as a YAML scalar.
 */
export function toFiles(
  objects: Objects,
  main: string,
  folder: string,
  namespace: string,
): readonly ScaffoldFile[] {
  const texts = objects.map((template) => ({
    template,
    text: toText(template),
    ...nameOf(toText(template)),
  }));
  const first = texts.findIndex(({ kind }) => kind === main);
  const files = texts.map(({ template, text, kind, name }, index): ScaffoldFile => {
    const several = texts.filter((other) => other.kind === kind).length > 1;
    const file = `${kind.toLowerCase()}${several ? `-${name}` : ''}.yaml`;
    return { path: `${folder}/${file}`, main: index === first, text, snippet: toSnippet(template) };
  });
  const lines = files.map(({ path }) => `  - ${path.slice(folder.length + 1)}\n`).join('');
  const kustomization = `# Apply all files: kubectl apply -k .
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ${namespace}
# Keeps the order of the resources.
sortOptions:
  order: fifo
resources:
${lines}`;
  return [
    ...files,
    {
      path: `${folder}/kustomization.yaml`,
      main: false,
      text: kustomization,
      snippet: toSnippet([kustomization]),
    },
  ];
}
