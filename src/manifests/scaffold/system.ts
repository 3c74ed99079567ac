import type { RandomBytes, Piece } from './template.ts';

export interface Destination {
  readonly name: string;
  readonly namespace: string;
  /** The cluster's DNS domain. */
  readonly domain: string;
}

/** The answers by question ID. Unanswered questions use their defaults. `domain` comes from the settings instead of a question. */
export type Answers = Readonly<Record<string, string>>;

/** The kinds whose existing objects are suggested as answers. */
export type SuggestedKind = 'Secret' | 'Namespace' | 'StorageClass';

interface QuestionBase {
  readonly id: string;
  readonly title: string;
  readonly default: string;
  /** Whether the question applies, given these answers. If undefined, it always applies. */
  readonly when?: (answers: Answers) => boolean;
}

export interface TextQuestion extends QuestionBase {
  readonly type: 'text';
  /** The kind of object whose existing names are offered as answers. */
  readonly suggests?: SuggestedKind;
  /** The answer is the name or namespace of a StatefulSet that runs `system`. `nameFrom` is the ID of the question for its name. */
  readonly refersTo?: { readonly system: string; readonly nameFrom: string };
  /** Returns an error message, or undefined if the text is valid. */
  validate(text: string): string | undefined;
}

export interface ChoiceQuestion extends QuestionBase {
  readonly type: 'choice';
  readonly options: readonly { readonly value: string; readonly label: string; readonly detail: string }[];
}

export type ScaffoldQuestion = TextQuestion | ChoiceQuestion;

/** The objects of a manifest in the order in which they are applied. Each ends with a line break. */
export type Objects = readonly (readonly Piece[])[];

export interface ScaffoldInput {
  readonly destination: Destination;
  readonly random: RandomBytes;
  readonly answer: (id: string) => string;
}

/** A system that can be scaffolded. Each system has its own file and is listed in `catalogue.ts`. */
export interface System {
  readonly id: string;
  readonly kind: 'StatefulSet' | 'DaemonSet';
  readonly title: string;
  readonly description: string;
  /** The questions to ask the user. They must include `destinationQuestions`. */
  readonly questions: readonly ScaffoldQuestion[];
  /** Returns the namespace of another scaffold if the objects must be in it. It replaces the answer `namespace`. */
  readonly sharedNamespace?: (answers: Answers) => string | undefined;
  /** Returns all objects except the Namespace. */
  render(input: ScaffoldInput): Objects;
}
