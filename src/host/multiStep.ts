import * as vscode from 'vscode';
import { cancelled } from '../base/errors.ts';
import { withoutIcons, withoutLinks } from '../base/visible.ts';
import { toItem } from './quickInput.ts';

interface StepBase {
  /** Identifies the step's answer when the user moves between steps. */
  readonly id: string;
  readonly title: string;
}

interface Option {
  readonly value: string;
  readonly label: string;
  readonly detail?: string;
  readonly description?: string;
  /** Heading above consecutive options of the same group. */
  readonly group?: string;
}

export interface TextStep extends StepBase {
  readonly type: 'text';
  readonly value: string;
  /** Values to choose from. Users can also type a different value. */
  readonly suggestions?: readonly { readonly value: string; readonly detail: string }[];
  /** Returns the error that prevents the text from being accepted, if any. */
  validate(text: string): string | undefined;
  /** Returns a warning, if any, for input that passed validation. Never rejects. */
  warn?(text: string): Promise<string | undefined>;
}

export interface ChoiceStep extends StepBase {
  readonly type: 'choice';
  readonly value: string | undefined;
  readonly options: readonly Option[];
}

export type InputStep = TextStep | ChoiceStep;

const BACK = Symbol('back');

interface Heading {
  readonly title: string;
  readonly step: number;
  readonly total: number;
}

/**
 * Asks questions one by one, with `1/3` in the title and a back button. Returns the answers by step ID.
 * `next` gets the answers so far, and returns the next question, or undefined if there are no more. `total`
 * estimates the number of questions.
 * @throws `cancelled`
 */
export async function askAll(
  title: string,
  total: (answers: ReadonlyMap<string, string>) => number,
  next: (answers: ReadonlyMap<string, string>) => Promise<InputStep | undefined>,
): Promise<ReadonlyMap<string, string>> {
  const kept = new Map<string, string>();
  let answers: readonly (readonly [string, string])[] = [];
  for (;;) {
    const given = new Map(answers);
    const step = await next(given);
    if (!step) return given;
    const shown = { ...step, value: kept.get(step.id) ?? step.value } as InputStep;
    const heading = { title, step: answers.length + 1, total: Math.max(total(given), answers.length + 1) };
    const answer = await ask(shown, heading);
    if (answer === BACK) {
      answers = answers.slice(0, -1);
    } else {
      kept.set(step.id, answer);
      answers = [...answers, [step.id, answer]];
    }
  }
}

function ask(step: InputStep, heading: Heading): Promise<string | typeof BACK> {
  if (step.type === 'choice') return askChoice(step, heading);
  return step.suggestions?.length ? askSuggestion(step, heading) : askText(step, heading);
}

function askText(step: TextStep, heading: Heading): Promise<string | typeof BACK> {
  const input = vscode.window.createInputBox();
  input.value = step.value;
  input.prompt = withoutLinks(step.title);
  const validate = (): boolean => {
    const error = step.validate(input.value);
    input.validationMessage = error && withoutLinks(error);
    return error === undefined;
  };
  const update = async (): Promise<void> => {
    const { value } = input;
    const message = validate() ? await step.warn?.(value) : undefined;
    if (message === undefined || input.value !== value) return;
    input.validationMessage = {
      message: withoutLinks(message),
      severity: vscode.InputBoxValidationSeverity.Warning,
    };
  };
  input.onDidChangeValue(() => void update());
  void update();
  return show(input, heading, (done) => {
    if (validate()) done(input.value);
  });
}

type Item = vscode.QuickPickItem & { readonly value?: string };

/** Asks for a suggestion or a typed value. The typed value is the first item, with its error or warning. */
function askSuggestion(step: TextStep, heading: Heading): Promise<string | typeof BACK> {
  const pick = vscode.window.createQuickPick<Item>();
  pick.placeholder = step.title;
  const { suggestions = [] } = step;
  const warnings = new Map<string, string | undefined>();
  const item = (value: string, detail?: string): Item => {
    const problem = step.validate(value) ?? warnings.get(value);
    const description = [problem && `$(warning) ${withoutIcons(problem)}`, detail && withoutIcons(detail)];
    return { value, label: withoutIcons(value), description: description.filter(Boolean).join(' · ') };
  };
  const fill = (active?: string): void => {
    const typed = pick.value || step.value;
    const rest = suggestions.filter(({ value }) => value !== typed);
    const same = suggestions.find(({ value }) => value === typed);
    pick.items = [item(typed, same?.detail), ...rest.map(({ value, detail }) => item(value, detail))];
    pick.activeItems = [pick.items.find(({ value }) => value === active) ?? pick.items[0]!];
  };
  const warn = async (value: string | undefined): Promise<void> => {
    if (value === undefined || warnings.has(value) || step.validate(value) !== undefined) return;
    warnings.set(value, undefined);
    const warning = await step.warn?.(value);
    if (warning === undefined) return;
    warnings.set(value, warning);
    fill(pick.activeItems[0]?.value);
  };
  pick.onDidChangeValue(() => fill());
  pick.onDidChangeActive(([first]) => void warn(first?.value));
  fill();
  return show(pick, heading, (done) => {
    const chosen = pick.activeItems[0]?.value;
    if (chosen !== undefined && step.validate(chosen) === undefined) done(chosen);
  });
}

function askChoice(step: ChoiceStep, heading: Heading): Promise<string | typeof BACK> {
  const pick = vscode.window.createQuickPick<Item>();
  pick.placeholder = step.title;
  pick.matchOnDetail = true;
  pick.matchOnDescription = true;
  pick.items = step.options.flatMap(({ group, ...option }, i): Item[] => {
    const first = group !== undefined && step.options[i - 1]?.group !== group;
    return first
      ? [{ kind: vscode.QuickPickItemKind.Separator, label: group }, toItem(option)]
      : [toItem(option)];
  });
  const choices = pick.items.filter((item) => item.value !== undefined);
  const active = choices.filter((item) => item.value === step.value);
  // Without an active item, Enter does nothing.
  pick.activeItems = active.length > 0 ? active : choices.slice(0, 1);
  return show(pick, heading, (done) => {
    const chosen = pick.activeItems[0]?.value;
    if (chosen !== undefined) done(chosen);
  });
}

function show(
  input: vscode.InputBox | vscode.QuickPick<Item>,
  { title, step, total }: Heading,
  accept: (done: (value: string) => void) => void,
): Promise<string | typeof BACK> {
  input.title = title;
  input.step = step;
  input.totalSteps = total;
  input.ignoreFocusOut = true;
  input.buttons = step > 1 ? [vscode.QuickInputButtons.Back] : [];
  return new Promise((resolve, reject) => {
    const done = (value: string | typeof BACK): void => {
      resolve(value);
      input.dispose();
    };
    input.onDidAccept(() => accept(done));
    input.onDidTriggerButton(() => done(BACK));
    input.onDidHide(() => {
      reject(cancelled());
      input.dispose();
    });
    input.show();
  });
}
