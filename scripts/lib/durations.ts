import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cache } from './paths.ts';

// Records how long each test file last took on this machine. Slow files start first, so that the run ends sooner.

const path = join(cache, 'durations.json');

let known: Record<string, number> | undefined;

function durations(): Record<string, number> {
  if (known) return known;
  try {
    known = JSON.parse(readFileSync(path, 'utf8')) as Record<string, number>;
  } catch {
    known = {}; // the file is missing or incomplete
  }
  return known;
}

/** Sorts files from slow to fast. New files come first. */
export function slowestFirst(files: readonly string[]): string[] {
  const seconds = (file: string): number => durations()[file] ?? Infinity;
  return files.toSorted((a, b) => seconds(b) - seconds(a) || a.localeCompare(b));
}

export function tookSeconds(file: string, seconds: number): void {
  durations()[file] = Math.round(seconds * 10) / 10;
  mkdirSync(cache, { recursive: true });
  writeFileSync(path, JSON.stringify(known, undefined, 2));
}
