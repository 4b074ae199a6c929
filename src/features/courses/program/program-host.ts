export interface ProgramEnd {
  code: number | null;
  signal: string | null;
  /** What it printed, or the contents of its output file. Undefined if that exceeds MAX_PROGRAM_OUTPUT. */
  output: string | undefined;
  /** The last lines of its stdout and stderr. */
  tail: string;
}

/** In bytes. The output is a part of the history. */
export const MAX_PROGRAM_OUTPUT = 8 * 2 ** 20;

/** Runs a whole program once. */
export interface ProgramHost {
  /** `onEnd` is called later, when the program has exited and its remaining processes have been killed. */
  start(onEnd: (end: ProgramEnd) => void): void;
  kill(): void;
}
