import { groupOf } from '../../model/item.ts';
import type { StepObject } from '../../model/refs.ts';

/** The arguments of kubectl, without those that select the cluster. `to` redirects the output to a file. */
export type KubectlCommand = readonly (string | { readonly to: string })[];

/** For example `statefulset/db`, or `widgets.example.com/one` for a custom resource. */
export function kubectlPath(object: StepObject): string {
  const group = groupOf(object);
  return `${group === '' || group === 'apps' ? object.kind.toLowerCase() : `${object.resource}.${group}`}/${object.name}`;
}

/** Formats a patch. Avoids double quotes if possible, because cmd.exe and Windows PowerShell drop them. */
export function specPatch(spec: object, metadata?: object): string {
  const json = JSON.stringify({ metadata, spec });
  if (/['\\]|[^ -~]/.test(json)) return json;
  // kubectl reads a patch as YAML unless it starts with a brace.
  return (metadata ? `--- ${json}` : `spec: ${JSON.stringify(spec)}`).replaceAll('"', "'");
}
