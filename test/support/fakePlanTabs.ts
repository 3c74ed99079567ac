import type { PlanTabs } from '../../src/operations/planTabs.ui.ts';
import { fake } from './fakeVscode.ts';

/** Replaces the tabs of Show Plan. A plan is confirmed if the next answer is the label of its button. */
export function fakePlanTabs(onOpen: (text: string) => unknown): Pick<PlanTabs, 'ask'> {
  return {
    ask({ title, text, action }) {
      fake.shown.push({ what: 'tab', text: title });
      onOpen(text);
      return Promise.resolve(action !== undefined && fake.answers.shift() === action);
    },
  };
}
