/**
 * Returns the fields that differ between the `data` of two ControllerRevisions, such as
 * `containers[db].env[LEVEL].value`. Only images have their values, because others can be credentials.
 */
export function changedFields(before: unknown, after: unknown): readonly string[] {
  const [old, now] = [before, after].map((data) => new Map(leaves(data, '')));
  const paths = new Set([...(now?.keys() ?? []), ...(old?.keys() ?? [])]);
  const changes = [...paths].flatMap((path) => {
    const [from, to] = [old?.get(path), now?.get(path)];
    if (from === to) return [];
    const field = path.replace(/^\.spec\.template\.(?:spec\.)?/, '');
    return field.endsWith('.image') && from && to ? `${field} ${from} → ${to}` : field;
  });
  return changes.toSorted((a, b) => Number(b.includes('→')) - Number(a.includes('→')));
}

export const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';

function* leaves(value: unknown, path: string): Generator<readonly [path: string, value: string]> {
  if (typeof value !== 'object' || value === null) {
    yield [path, String(value)];
  } else if (!Array.isArray(value)) {
    for (const [key, field] of Object.entries(value))
      if (key !== 'name') yield* leaves(field, `${path}.${key}`);
    // The name of an item is part of its path.
    if ('name' in value && !path.endsWith(']')) yield [`${path}.name`, String(value.name)];
  } else if (value.every(hasName)) {
    for (const item of value) {
      const itemPath = `${path}[${item.name}]`;
      const fields = [...leaves(item, itemPath)];
      // An item can consist of its name, as those of imagePullSecrets do.
      yield* fields.length > 0 ? fields : [[itemPath, ''] as const];
    }
  } else {
    yield [path, JSON.stringify(value)];
  }
}

function hasName(item: unknown): item is { readonly name: string } {
  return typeof item === 'object' && item !== null && 'name' in item && typeof item.name === 'string';
}
