import type { ResponsibleObject } from '../../state/causes/responsibleObject.ts';
import type { Phase } from '../../state/members/podHistory.ts';
import type { NodeVersions } from '../../state/objects/objects.ts';
import type { NodeRef, SetRef } from '../../state/objects/refs.ts';
import type { Row } from '../../views/rows/rows.ts';
import type { Presentation } from '../../views/text/rowText.ts';
import type { MapChange, MapContent } from '../map/map.ts';

// The content of a page, which the worker computes and the webview shows. Texts are localized, plain text.

export type Subject = SetRef | (NodeRef & { readonly kind: 'Node' });

/** What the user has chosen on a page. */
export interface PageChoices {
  /** The `id` of a member, or ''. */
  readonly selected?: string;
  /** Shows only the members whose name, node or zone contains this text. */
  readonly filter?: string;
  /** The index of the first member to show. */
  readonly offset?: number;
  /** The label to group nodes by, or '' for no grouping. The default is the zone or node pool. */
  readonly groupBy?: string;
}

export interface PageQuery extends PageChoices {
  /** Changes whenever the webview needs the whole content again. */
  readonly id: number;
  /** Absent for the map of all nodes. */
  readonly subject?: Subject | undefined;
}

export type Icon = Pick<Presentation, 'icon' | 'color'>;

/** The number of members that a page shows at once. */
export const PAGE_SIZE = 20;

export interface PageProblem {
  readonly summary: string;
  /** For example `db-1 · Not ready since 14:02 (5m)`. */
  readonly since?: string;
  readonly evidence: string;
  /** Facts about the pod's history and its peers that bear on the cause. */
  readonly circumstances?: readonly string[];
  /** Empty if an earlier cause has the same one. */
  readonly remedy: string;
  /** The node that the cause is about. */
  readonly node?: string;
  /** The end of the log of each container that has started and isn't ready. */
  readonly logs?: readonly PageLog[];
  readonly responsibleObject?: ResponsibleObject | undefined;
  /** A set with a problem that the logs name. `id` is that of its entry in {@link PageRows}. */
  readonly related?: { readonly id: string; readonly name: string; readonly text: string } | undefined;
  /** The other causes of the set. */
  readonly others?: readonly PageProblem[];
}

/** Returns the causes at the top of a page. */
export function topProblems(page: Page | undefined): readonly PageProblem[] {
  return page?.problem ? [page.problem, ...(page.problem.others ?? [])] : [];
}

/** A measured amount. */
export interface Meter {
  /** For example `120m`. */
  readonly text: string;
  /** For example `CPU 120m (request 100m, limit 500m)`. */
  readonly label: string;
  /** The share of the limit. Absent if there is no limit. */
  readonly percent?: number;
  readonly isHigh: boolean;
}

/** A line of the table: an ordinal or a node of a set, or a pod on a node. */
export interface MemberLine extends Icon, NodeVersions {
  /** Stays the same when the pod is re-created, unless it is a node's second pod. */
  readonly id: string;
  readonly name: string;
  /** The end of `name` after the node, for its second pod. It is never cut off. */
  readonly suffix?: string | undefined;
  readonly state: string;
  readonly cause?: string | undefined;
  readonly role?: string | undefined;
  readonly node?: string | undefined;
  readonly zone?: string | undefined;
  /** Set only on the page of a node. */
  readonly namespace?: string | undefined;
  /** The image tag, or the hash of the revision. */
  readonly version?: string | undefined;
  readonly isOutdated: boolean;
  /** For example `2 (7h ago)`. */
  readonly restarts?: string | undefined;
  readonly age?: string | undefined;
  readonly cpu?: Meter | undefined;
  readonly memory?: Meter | undefined;
  readonly volume?: Meter | undefined;
}

/** A labeled value, such as a container with its state. */
export interface Fact {
  readonly label: string;
  readonly lines: readonly string[];
}

/** The end of a log. Several lines are folded. */
export interface PageLog extends Fact {
  /** The one of `lines` that names the failure. */
  readonly decisive?: string | undefined;
  /** True if the summary or the evidence has the words of that line, so that it stays folded, too. */
  readonly isSummarized?: boolean;
}

export interface MemberDetails {
  readonly id: string;
  /** Absent if the header shows the same problem. */
  readonly problem?: PageProblem | undefined;
  readonly facts: readonly Fact[];
  /** Empty if the header shows the logs of this pod. */
  readonly logs: readonly PageLog[];
}

/** Identical events, merged into one. */
export interface EventLine {
  /** `resolved` is a warning about a pod that has since recovered or been replaced. */
  readonly type: 'warning' | 'resolved' | 'normal';
  readonly reason: string;
  readonly message: string;
  readonly objects: string;
  readonly count: number;
  readonly age: string;
}

/** A restart or a revision. */
export interface ChangeLine {
  /** If the line has a button, this is the ID of its entry in {@link PageRows}. */
  readonly id: string;
  readonly icon: string;
  readonly title: string;
  readonly lines: readonly string[];
  readonly remedy?: string | undefined;
  /** Both are absent if the time isn't recorded. */
  readonly age?: string;
  readonly time?: string;
}

export interface RecentChanges {
  /** For example `Last changed by helm 3h ago`. */
  readonly writer: string | undefined;
  readonly lines: readonly ChangeLine[];
  /** Why lines are missing. */
  readonly notes: readonly string[];
  readonly isLoading: boolean;
}

/** The recent history of an ordinal, across re-creations. */
export interface Timeline {
  readonly name: string;
  /** At least one phase, in chronological order. */
  readonly phases: readonly Phase[];
}

export interface History {
  readonly timelines: readonly Timeline[];
  /** The revision that the pods should have. */
  readonly revision: string;
  /** The image tag or hash of each revision. */
  readonly versions: Readonly<Record<string, string>>;
  /** The server's time (ms since 1970), in whole seconds. The local clock can be wrong. */
  readonly now: number;
}

export interface Page extends Icon {
  readonly kind: Subject['kind'];
  readonly name: string;
  /** For example `2/3 ready · 1/3 updated`. */
  readonly status: string;
  /** The namespace or zone, the context, and the manager. */
  readonly origin: readonly string[];
  /** The name of the context, if `origin` has only its short name. */
  readonly fullContext?: string | undefined;
  readonly problem?: PageProblem | undefined;
  /** The faults of a set's Services, budgets and placement. Absent until the first two have been read. */
  readonly findings?: readonly { readonly message: string; readonly remedy: string }[] | undefined;
  readonly facts: readonly Fact[];
  /** The facts at the end of the page. */
  readonly footnotes?: readonly Fact[];
  readonly configMaps?: readonly string[] | undefined;
  readonly members: readonly MemberLine[];
  /** The text to show if `members` is empty. */
  readonly noMembers: string;
  /** The number of members, and of those that match the filter. */
  readonly total: number;
  readonly matching: number;
  readonly offset: number;
  readonly filter: string;
  readonly selected?: MemberDetails | undefined;
  readonly history?: History | undefined;
  readonly changes?: RecentChanges | undefined;
  /** For a set, only warnings. Absent until they have been read. */
  readonly events?: readonly EventLine[] | undefined;
  /** Why events are missing. */
  readonly eventNotes: readonly string[];
}

/** The rows on which the buttons of a page run commands, by the `id` of their member. '' is the subject. */
export type PageRows = readonly (readonly [id: string, row: Row])[];

export interface PageUpdate {
  readonly id: number;
  readonly page?: Page;
  readonly rows?: PageRows;
  /** Replaces the page, for example because the set was deleted. */
  readonly notice?: string;
  readonly content?: MapContent;
  readonly change?: MapChange;
}

export interface Button {
  /** The ID of a command, without `kubesets.`. */
  readonly command: string;
  readonly title: string;
  readonly icon: string;
  /** Tools are in the header or the member's line. The others belong to the banner of a cause. */
  readonly place: 'tools' | 'banner' | 'bannerMenu';
}

/** A message to the webview. A new `id` clears the page. */
export interface PageMessage extends Omit<PageUpdate, 'rows'> {
  /** By the `id` of their member. '' is the subject. */
  readonly buttons?: readonly (readonly [id: string, buttons: readonly Button[]])[];
  /** The tree's context value for each member, by its `id`. It selects the entries of the menu. */
  readonly menus?: readonly (readonly [id: string, contextValue: string])[];
  /** The state of the connection, or '' while the page is live. */
  readonly status?: string;
}

/** A message from the webview. The extension doesn't trust it. */
export type PageRequest =
  | { readonly type: 'load' | 'copy' }
  | ({ readonly type: 'choose' } & PageChoices)
  | { readonly type: 'run'; readonly command: string; readonly member: string }
  | { readonly type: 'copyKubectl'; readonly kubectl: string }
  | { readonly type: 'showNode' | 'editConfigMap'; readonly name: string }
  | { readonly type: 'showSet' | 'focus'; readonly member: string };

/** The data that the webview needs to start. Embedded in its HTML as JSON. */
export interface PageStart {
  /** The translated strings. Undefined if the display language is English. */
  readonly texts?: Readonly<Record<string, string>> | undefined;
  readonly language: string;
  readonly isMap: boolean;
}
