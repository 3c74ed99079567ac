/** A result of `npm run bench`. It may include the result of a comparable tool from the same run. */
export interface BenchResult {
  readonly name: string;
  readonly unit: string;
  readonly ours: number;
  readonly peer?: number;
  readonly peerName?: string;
  /** `ours` divided by the peer's result. */
  readonly ratio?: number;
  /** How the result was measured, in one sentence. */
  readonly note: string;
}
