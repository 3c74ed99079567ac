import type { TextPosition } from '../../../base/text.ts';
import type { ManifestSelection } from '../../../host/contributions.ts';
import type { FieldCause, ManifestObject } from '../../../kube/api/types.ts';
import type { LintOptions } from '../../../manifests/lint/lint.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import type { BuildResults, FoundIn } from '../../../manifests/lint/sources.ts';
import type { Release, RemoteChart, SkippedSource } from '../../../render/protocol.ts';
import { notification, request } from '../../../rpc/messages.ts';
import type { SetKind } from '../../../state/objects/refs.ts';
import type { Lookup } from '../../../state/protocol.ts';
import type { FactAnswers, FactQuestion } from './facts.ts';

/** What to render. Paths are absolute. */
export interface RenderRequest {
  /** Chosen by the caller. The worker keeps the output under this ID until it is closed. */
  readonly id: number;
  /** A `file` is a plain manifest, or has the values of `chart`. */
  readonly type: 'chart' | 'kustomization' | 'file';
  readonly path: string;
  readonly chart?: RemoteChart | undefined;
  readonly values: readonly string[];
  readonly release?: Release | undefined;
  readonly workspace: readonly string[];
  /** The version of Kubernetes, such as `1.34`. */
  readonly version: string;
}

/** What the editor needs to know about an output. Its size doesn't grow with that of the output. */
export interface OutputSummary {
  readonly error?: string | undefined;
  /** The URIs of the user's files. */
  readonly sources: readonly string[];
  /** The charts that were rendered, with labels such as `db 1.2.3`. */
  readonly charts: readonly (Pick<SkippedSource, 'owner'> & { readonly label: string })[];
  readonly skippedSources: readonly SkippedSource[];
  /** The downloaded charts whose version is a range, which a new download resolves again. */
  readonly ranges: readonly RemoteChart[];
  /** The first sets of a chart, each with its YAML and its start in a template. */
  readonly sets: readonly (ChartSet & {
    readonly text: string;
    readonly uri: string;
    readonly offset: number;
  })[];
  /** For each template with output, its URI and the offset of its first object in the output. */
  readonly templates: readonly (readonly [string, number])[];
}

export interface LintRequest extends Pick<LintOptions, 'severities' | 'version'> {
  readonly id: number;
  readonly facts?: FactAnswers | undefined;
  /** True to include the result of the last comparison with a release. */
  readonly hasRelease: boolean;
}

export interface PositionRange {
  readonly start: TextPosition;
  readonly end: TextPosition;
}

export interface Place {
  readonly uri: string;
  readonly range: PositionRange;
}

/** A command that lets an upgrade succeed. */
export type UpgradeRemedy = Pick<ManifestSelection, 'growth' | 'keepsPods'>;

export interface ReportedFinding
  extends Place, FoundIn, Pick<Finding, 'code' | 'severity' | 'message' | 'tags'> {
  /** Identifies the finding within its output. */
  readonly key: string;
  readonly via?: Place | undefined;
  readonly rendered?: ({ readonly range: PositionRange } & Omit<ObjectName, 'apiVersion'>) | undefined;
  readonly remedy?: UpgradeRemedy | undefined;
}

export interface LintReport {
  /** The most severe findings, except those that the sources have by themselves. */
  readonly findings: readonly ReportedFinding[];
  /** The number of further findings, not counting hints. */
  readonly omitted: number;
  /** By the URI of the source. */
  readonly verdicts: readonly (readonly [string, BuildResults])[];
  readonly questions: readonly FactQuestion[];
}

/** Requests with an ID return null if the worker doesn't have that output, as after a crash. */
export const outputRequests = {
  render: request<RenderRequest, OutputSummary>('output/render'),
  lint: request<LintRequest, LintReport | null>('output/lint'),
  text: request<{ id: number }, string | null>('output/text'),
  /** Returns the replacements for a finding's range. There are none if its source no longer has this text. */
  fixes: request<
    { id: number; key: string; text: string },
    readonly { title: string; text: string }[] | null
  >('output/fixes'),
  /** Returns the URIs of the manifests whose releases name a values file. */
  usersOf: request<Pick<RenderRequest, 'path' | 'workspace'>, readonly string[]>('output/usersOf'),
  /** Downloads charts, so only a command may use it. Returns the distinct reasons of the failures. */
  download: request<{ charts: readonly RemoteChart[] }, readonly string[]>('output/download'),
};

export const closeOutput = notification<{ id: number }>('output/close');

/** A set in a chart that was rendered without a release name. */
export interface ChartSet {
  readonly kind: SetKind;
  readonly name: string;
  /** The label `helm.sh/chart` or `chart`. */
  readonly chart: string | undefined;
}

export interface LiveRelease extends Release {
  /** Changes when one of the release's sets is changed or re-created. */
  readonly revision: string;
}

export type ObjectName = Omit<ManifestObject, 'text'>;

/** What is known about upgrading one object. */
export interface UpgradeResult {
  /** The live object as JSON, without its status and most of its metadata. */
  readonly live?: string;
  /** The reasons why the upgrade would fail. Absent if the server wasn't asked, or couldn't answer. */
  readonly refusals?: readonly FieldCause[];
  /** The risks to the data of its pods. */
  readonly warnings?: readonly FieldCause[];
}

export interface UpgradeCheck {
  /** The first reason why the upgrade would fail, or else its first risk to data. */
  readonly failure: string | undefined;
  /** The number of objects in the chart, and of those that the server has checked. */
  readonly total: number;
  readonly checked: number;
}

/** All use the connected cluster, and return null without one. */
export const releaseRequests = {
  /** Returns the releases that have one of these sets. Uses only the watched sets, not Helm's Secrets. */
  find: request<readonly ChartSet[], Lookup<readonly LiveRelease[]>>('release/find'),
  /** Compares an output with the live objects, without sending anything from the chart. */
  readLive: request<{ id: number; release: Release }, Lookup<UpgradeCheck>>('release/readLive'),
  /** Sends an output to the server as a dry run, so only a command may use it. */
  tryUpgrade: request<{ id: number; release: Release }, Lookup<UpgradeCheck>>('release/tryUpgrade'),
};
