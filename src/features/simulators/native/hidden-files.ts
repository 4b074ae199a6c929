/**
 * Decides whether a program has failed for lack of a file that the simulator hides. Runtimes look for many such files and do
 * without them, so a lookup must not excuse a failure that merely follows it.
 */

export interface HiddenLookup {
  path: string;
  program: string;
  /** By the machine's monotonic clock. */
  time: number;
  /** A crash handler reads such files for its report. */
  followsCrash: boolean;
}

/** How long after a lookup an exit may stem from it, in ns, if the last output names the file and if it does not. */
const WINDOWS = { named: 1e9, silent: 2e6 };

/** `lookups` has the first for each file, in order, and none for a file that an earlier incarnation has done without. */
export function findFatalLookup(
  lookups: readonly HiddenLookup[],
  exitTime: number,
  outputTail: string,
): HiddenLookup | undefined {
  const output = outputTail.replace(/\/proc\/(\d+|self|thread-self)(\/task\/\d+)?/g, '/proc/self');
  const within = (window: number) =>
    lookups.filter(({ time, followsCrash }) => !followsCrash && exitTime - time <= window);
  return within(WINDOWS.named).findLast(({ path }) => output.includes(path)) ?? within(WINDOWS.silent).at(-1);
}
