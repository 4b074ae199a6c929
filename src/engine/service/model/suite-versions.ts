/**
 * The version of the derived suite that introduced each kind of scenario. A scenario carries its version as `since`. A user's baseline,
 * the saved list of accepted findings, is not expected to list the findings of a scenario that is newer than the baseline. A new
 * kind gets the next number. Version 3 added only further pairs, whose positions give their version.
 */
export const INTRODUCED_IN = {
  firstSuite: 1,
  /** Scripts that first send other updates, such as `book` before `cancel`. */
  preparations: 2,
  /** A pair with other arguments. */
  raceVariants: 2,
  holds: 2,
  /** Faults at the steps that the first suite skipped. */
  furtherSteps: 2,
  comparison: 2,
  /** Races in particular states, such as near a limit or before any read. */
  specialRaces: 4,
  /** Races with the background work of the request that supplies an argument, and races between two users. */
  furtherRaces: 5,
  /** These add no scenario, but change how a finding is reported. */
  sharedCrashesAndQueues: 5,
};
