import type { MakeVerb } from '../../host/command.ts';

/** *Show Only Problems* hides the rows of healthy workloads and pods in the Sets view. */
export const showOnlyProblems: MakeVerb = ({ views }) => ({
  id: 'kubesets.showOnlyProblems',
  run: () => Promise.resolve(views.showOnlyProblems(true)),
});

export const showAll: MakeVerb = ({ views }) => ({
  id: 'kubesets.showAll',
  run: () => Promise.resolve(views.showOnlyProblems(false)),
});
