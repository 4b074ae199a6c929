import type { History } from '../../../history/history.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { repeatRun } from '../../../run/determinism.js';
import { firstDivergence } from '../../../run/divergence.js';
import type { SnapshotKind, SnapshotUse } from '../../../run/launcher.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withActivity } from '../../../support/activity.js';
import { openCacheEntry } from '../../../support/files/command-cache.js';
import { hasNativeNodes } from './native-nodes.js';

/**
 * Decides which runs of a command may restore members from snapshots. A snapshot changes a run if it lacks something, or if it is
 * undated and the program depends on the time at which it started. The first run with each kind of snapshot is therefore repeated
 * without, at least in part, and if the two differ, the command does without that kind.
 *
 * That test cannot show that the time never matters. Only a search and the shrinker use undated snapshots, because they confirm
 * what they find, and have many runs in which to find it.
 */

const withdrawn = (kind: SnapshotKind) => openCacheEntry('snapshots withdrawn', kind);
const trusted = (kind: SnapshotKind) => openCacheEntry('snapshots trusted', kind);
const isTrusted = (kind: SnapshotKind) => trusted(kind).locate() !== undefined;

/** Returns what lets one run use snapshots, if it may. */
export function allowSnapshots(
  scenario: Scenario,
  choice: 'all' | 'dated',
  { onlyTested = false } = {},
): SnapshotUse | undefined {
  if (!hasNativeNodes(scenario) || process.env.TOUCHSTONE_NO_SNAPSHOTS) return undefined;
  return {
    allowsWrongDate: choice === 'all',
    allows: (kind) => (!onlyTested || isTrusted(kind)) && withdrawn(kind).locate() === undefined,
    restored: [],
  };
}

export function isRestored(use: SnapshotUse | undefined): boolean {
  return use !== undefined && use.restored.length > 0;
}

export function hasWrongDate(use: SnapshotUse | undefined): boolean {
  return use?.restored.some(({ isDated }) => !isDated) === true;
}

export function hasUntestedSnapshot(use: SnapshotUse | undefined): boolean {
  return use?.restored.every(isTrusted) === false;
}

/** Notes whether a run was the same as its repetition. Of the snapshots that may have changed it, the undated ones go first. */
export function reviewSnapshots(use: SnapshotUse | undefined, isFaithful: boolean): void {
  for (const kind of use?.restored ?? [])
    if (isFaithful) trusted(kind).write('');
    else if (!kind.isDated || !hasWrongDate(use)) withdrawn(kind).write('');
}

interface SimulatedRun {
  log?: History | undefined;
  hung?: boolean | undefined;
  serialize(): Uint8Array;
}

export interface SnapshotPolicy<Run> {
  /** Whether the caller repeats the run without snapshots, and calls `reviewSnapshots`. */
  isRepeatedAnyway?(run: Run): boolean;
  choice?: 'all' | 'dated';
  /** Generated runs are costly to repeat. Only those with one episode test snapshots, and only their start if that suffices. */
  isGenerated?: boolean | undefined;
}

/** Returns the result of `simulate`, and the snapshots that it has used. */
export function simulateFromSnapshots<Run extends SimulatedRun>(
  scenario: Scenario,
  simulate: (snapshots?: SnapshotUse) => Run,
  { isRepeatedAnyway, choice = 'all', isGenerated = false }: SnapshotPolicy<Run> = {},
): { result: Run; use?: SnapshotUse | undefined } {
  const isLong = (scenario.workload?.episodes?.length ?? 1) > 1;
  const use = allowSnapshots(scenario, choice, { onlyTested: isGenerated && isLong });
  let result: Run | undefined;
  try {
    result = simulate(use);
  } catch (error) {
    if (!isDueToSnapshots(error, use)) throw error;
  }
  if (result === undefined || (result.hung && isRestored(use))) {
    reviewSnapshots(use, false);
    return { result: simulate() };
  }
  if (!hasUntestedSnapshot(use) || isRepeatedAnyway?.(result)) return { result, use };
  if (isGenerated && passesShortTest(scenario, result, use!)) {
    reviewSnapshots(use, true);
    return { result, use };
  }
  const tested = allowSnapshots(scenario, 'dated', { onlyTested: true });
  const exact = withActivity('repeating', `seed ${scenario.seed}, to test its snapshots`, () => simulate(tested));
  reviewSnapshots(use, firstDivergence(result.serialize(), exact.serialize()) === undefined);
  return { result: exact, use: tested };
}

/** Repeats the start of a run. That cannot test the snapshot of a restart, which may come later. */
function passesShortTest(scenario: Scenario, run: SimulatedRun, { restored }: SnapshotUse): boolean {
  if (restored.some((kind) => kind.isRestart && !isTrusted(kind))) return false;
  const events = run.log && countEventsToRepeat(scenario, run.log.length);
  return events !== undefined && repeatRun(scenario, run.serialize(), { events }) === undefined;
}

/** Whether a run that has thrown `error` deserves another attempt without snapshots. */
export function isDueToSnapshots(error: unknown, use: SnapshotUse | undefined): boolean {
  return error instanceof NotSimulableError && isRestored(use);
}

/** The share of a passing native run that is repeated, and the least number of its events. */
const REPEATED_START = { share: 0.25, minEvents: 500 };

/**
 * Returns how many events of a passing first seed must be repeated, or undefined for all. Native runs are slow, and what
 * escapes that simulator mostly does so at once. The rest shows in the repetitions of failures and of the sample.
 */
export function countEventsToRepeat(scenario: Scenario, events: number): number | undefined {
  const start = Math.max(REPEATED_START.minEvents, Math.ceil(REPEATED_START.share * events));
  return hasNativeNodes(scenario) && start < events ? start : undefined;
}
