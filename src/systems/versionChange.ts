import { parseImageVersion } from './imageReference.ts';
import { releaseLineOf, type SystemFacts, systemFacts } from './images.ts';

/** A move to another release series, which can change the format of a system's data. */
export interface VersionChange {
  readonly facts: SystemFacts;
  /** The series, such as `8.0`. A floating tag has only its first number. */
  readonly from: string;
  readonly to: string;
  readonly isUpgrade: boolean;
}

/** Returns undefined for a patch release, another system, and an image or a tag that isn't known. */
export function findVersionChange(before: string, after: string): VersionChange | undefined {
  const facts = systemFacts(after);
  // Two distributions of a system can number their releases differently.
  if (!facts || systemFacts(before)?.image !== facts.image) return undefined;
  const [from, to] = [seriesOf(facts, before), seriesOf(facts, after)];
  // A tag such as 8 may already stand for 8.2.
  const step = to.map((part, i) => part - (from[i] ?? part)).find((difference) => difference !== 0);
  if (step === undefined) return undefined;
  return { facts, from: from.join('.'), to: to.join('.'), isUpgrade: step > 0 };
}

function seriesOf({ image: definition }: SystemFacts, image: string): readonly number[] {
  const version = (definition.findVersion ?? parseImageVersion)(image);
  return version ? releaseLineOf(definition, version).split('.').map(Number) : [];
}
