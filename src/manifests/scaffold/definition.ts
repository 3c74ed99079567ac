import type { RandomBytes } from './template.ts';
import type { Fragment } from './yamlTag.ts';

export interface Destination {
  readonly name: string;
  readonly namespace: string;
  /** The cluster's DNS domain. */
  readonly domain: string;
}

/** The answers by question ID. Missing ones get their defaults. `domain` comes from the settings. */
export type Answers = Readonly<Record<string, string>>;

/** The kinds whose existing objects are suggested as answers. */
export type SuggestedKind = 'Secret' | 'Namespace';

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
  /** The answer locates a StatefulSet that runs `system`. The question `nameFrom` asks for its name. */
  readonly refersTo?: { readonly system: string; readonly nameFrom: string };
  /** Returns an error message, or undefined if the text is valid. */
  validate(text: string): string | undefined;
}

export interface ChoiceQuestion extends QuestionBase {
  readonly type: 'choice';
  /** True if each option has its own entry in the list of systems, so that the question takes no step. */
  readonly isTopology?: boolean;
  readonly options: readonly { readonly value: string; readonly label: string; readonly detail: string }[];
}

export type ScaffoldQuestion = TextQuestion | ChoiceQuestion;

/** The objects of a manifest in the order in which they are applied. `false` stands for none. */
export type Objects = readonly (Fragment | false)[];

export interface ScaffoldInput {
  readonly destination: Destination;
  readonly random: RandomBytes;
  readonly answer: (id: string) => string;
}

/** A Secret that exists only in the cluster. */
export interface GeneratedSecret {
  readonly name: string;
  /** The keys that the pods read. */
  readonly keys: readonly string[];
}

/** A system that can be scaffolded. Each system has its own file and is listed in `catalogue.ts`. */
export interface ScaffoldDefinition {
  readonly id: string;
  readonly kind: 'StatefulSet' | 'DaemonSet';
  readonly title: string;
  /** Absent if the system has topologies, which have their own descriptions. */
  readonly description?: string;
  /** The questions to ask the user. They must include `destinationQuestions`. */
  readonly questions: readonly ScaffoldQuestion[];
  /** Returns another scaffold's namespace if the objects must be in it. Overrides the answer `namespace`. */
  readonly sharedNamespace?: (answers: Answers) => string | undefined;
  /** A comment that says why the namespace needs the Pod Security level `privileged`, if it does. */
  readonly whyPrivileged?: Fragment;
  /** Returns the Secret that the workload's annotation names. */
  readonly secret?: (input: ScaffoldInput) => GeneratedSecret;
  /** Returns all objects except the Namespace. */
  render(input: ScaffoldInput): Objects;
}
