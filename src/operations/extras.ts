import type { Step } from '../plans/steps/table.worker.ts';
import type { Operation } from './operation.ts';
import type { Extra } from '../plans/dialog/extrasText.ts';

/** Returns the writes of an operation that go beyond its kubectl equivalent. */
export function extrasOf(operation: Operation, steps: readonly Step[]): readonly Extra[] {
  return [...Map.groupBy(steps, (step) => extraType(operation, step))].flatMap(([type, group]) =>
    type ? { type, names: group.map(({ object }) => object.name).sort() } : [],
  );
}

/** Returns undefined for a step that the user has asked for. */
function extraType(operation: Operation, step: Step): Extra['type'] | undefined {
  const unless = (...types: readonly Operation['type'][]) => !types.includes(operation.type) || undefined;
  const { kind } = step.object;
  switch (step.type) {
    case 'deletePod':
    case 'replacePod':
      return unless('deletePods', 'unblock', 'drill', 'replaceVolume') && 'replacePods';
    case 'deleteClaim':
      return unless('replaceVolume') && 'deleteClaims';
    case 'recreateSet':
      return unless('resume') && 'recreateSets';
    case 'retainClaims':
      return 'detachClaims';
    case 'patch':
      if (kind === 'PersistentVolume') return 'retainVolumes';
      return operation.type === 'discard' ? 'restorePolicy' : undefined;
    case 'apply':
      return step.force ? 'takeOverFields' : undefined;
    default:
      return undefined;
  }
}
