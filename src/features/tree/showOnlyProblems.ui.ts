import type { MakeCommand } from '../../host/command.ts';

/** *Show Only Problems* hides the rows of healthy workloads and pods in the Sets view. */
export const showOnlyProblems: MakeCommand = ({ views }) => ({
  id: 'kubesets.showOnlyProblems',
  run: () => Promise.resolve(views.showOnlyProblems(true)),
});

export const showAll: MakeCommand = ({ views }) => ({
  id: 'kubesets.showAll',
  run: () => Promise.resolve(views.showOnlyProblems(false)),
});
