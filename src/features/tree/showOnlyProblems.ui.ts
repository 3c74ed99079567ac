import type { Views } from './views.ui.ts';

interface Deps {
  readonly views: Pick<Views, 'showOnlyProblems' | 'expandProblems'>;
}

/** *Show Only Problems* hides the rows of healthy workloads and pods in the Sets view. */
export async function showOnlyProblems({ views }: Deps): Promise<void> {
  views.showOnlyProblems(true);
  await views.expandProblems();
}

/** Undoes {@link showOnlyProblems}. */
export function showAll({ views }: Deps): void {
  views.showOnlyProblems(false);
}
