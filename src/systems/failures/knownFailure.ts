/** Gets the named groups of the pattern that has matched. */
type Text = (values: Readonly<Record<string, string | undefined>>) => string;

/** Patterns apply to the masked output of any image. The group `option` is text in the configuration. */
export interface OutputPatterns {
  /** For the whole tail of a run that has ended. Must not match an error that the program survives. */
  readonly endedLog?: readonly RegExp[];
  /** For the error that is chosen if no tail matches, without its time and level. */
  readonly errorLine?: readonly RegExp[];
  /** For the tail of a run that isn't ready, or that a probe has stopped. */
  readonly runningLog?: readonly RegExp[];
  readonly probe?: readonly RegExp[];
}

/** A way in which a well-known program fails. Its key is the code of its cause. */
export interface KnownFailure extends OutputPatterns {
  /** The first 40 characters name the cause. */
  readonly summary: Text;
  /** Never endangers intact data. */
  readonly remedy: Text;
  /** What *Fix in Editor* opens. */
  readonly fix?: 'configuration' | 'image' | 'fsGroup';
  readonly command?: 'repairPod';
  /** A workload that is down, or pods that OrderedReady holds back, can be the deeper cause. */
  readonly isSymptom?: true;
  /** A page or source file about this failure. */
  readonly source: string;
}
