import type { SnapshotUse } from '../../runtime/hosts/sim/native/snapshots.js';
import { NotSimulableError } from '../../runtime/hosts/sim/not-simulable-error.js';
import { withActivity } from '../../support/activity.js';
import { openCacheEntry } from '../../support/command-cache.js';
import { hasNativeNodes } from '../run/native-nodes.js';
import type { Scenario } from '../scenario/scenario.js';
import { firstDivergence } from './determinism.js';

/**
 * Decides which runs of a command may restore members from snapshots. An undated snapshot changes a run if the program depends on
 * the time of day at which it started. The first run with each kind of them is therefore repeated without, and if the two
 * differ, the command does without that kind. A failure counts only once a run without undated snapshots has shown it.
 */

const allWithdrawn = () => openCacheEntry('snapshots withdrawn');
const withdrawn = (kind: string) => openCacheEntry('snapshots withdrawn', kind);
const trusted = (kind: string) => openCacheEntry('snapshots trusted', kind);

/** Returns what lets one run use snapshots, if it may. With `dated`, the run is the same as without them. */
export function allowSnapshots(scenario: Scenario, which: 'dated' | 'all'): SnapshotUse | undefined {
  if (!hasNativeNodes(scenario) || allWithdrawn().locate() !== undefined) return undefined;
  const allowsUndated = (kind: string) => which === 'all' && withdrawn(kind).locate() === undefined;
  return { allowsUndated, isRestored: false, undatedKinds: new Set() };
}

/** Whether a run must be repeated without undated snapshots. `mustBeExact` asks for that whenever it has used one. */
export function needsExactRun(use: SnapshotUse | undefined, mustBeExact: boolean): boolean {
  return [...(use?.undatedKinds ?? [])].some((kind) => mustBeExact || trusted(kind).locate() === undefined);
}

/** Notes whether a run was the same as its repetition with fewer snapshots. */
export function reviewSnapshots(use: SnapshotUse | undefined, isFaithful: boolean): void {
  for (const kind of use?.undatedKinds ?? []) (isFaithful ? trusted : withdrawn)(kind).write('');
  if (!isFaithful && use?.undatedKinds.size === 0) allWithdrawn().write('');
}

interface SimulatedRun {
  hung?: boolean | undefined;
  serialize(): Uint8Array;
}

export interface SnapshotPolicy<Run> {
  /** Whether the caller repeats the run without snapshots, and calls `reviewSnapshots`. */
  isRepeatedAnyway?(run: Run): boolean;
  mustBeExact?(run: Run): boolean;
}

/** Returns the result of `simulate`, and the snapshots that it has used. */
export function simulateFromSnapshots<Run extends SimulatedRun>(
  scenario: Scenario,
  simulate: (snapshots?: SnapshotUse) => Run,
  { isRepeatedAnyway, mustBeExact }: SnapshotPolicy<Run> = {},
): { result: Run; use?: SnapshotUse | undefined } {
  const use = allowSnapshots(scenario, 'all');
  let result: Run | undefined;
  try {
    result = simulate(use);
  } catch (error) {
    if (!isDueToSnapshots(error, use)) throw error;
  }
  if (result === undefined || (result.hung && use?.isRestored)) {
    reviewSnapshots(use, false);
    return { result: simulate() };
  }
  if (!needsExactRun(use, mustBeExact?.(result) === true) || isRepeatedAnyway?.(result)) return { result, use };
  const dated = allowSnapshots(scenario, 'dated');
  const exact = withActivity('repeating', `seed ${scenario.seed}, to test its snapshots`, () => simulate(dated));
  reviewSnapshots(use, firstDivergence(result.serialize(), exact.serialize()) === undefined);
  return { result: exact, use: dated };
}

/** Whether a run that has thrown `error` deserves another attempt without snapshots. */
export function isDueToSnapshots(error: unknown, use: SnapshotUse | undefined): boolean {
  return error instanceof NotSimulableError && use?.isRestored === true;
}
