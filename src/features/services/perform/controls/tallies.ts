import type { TrialEvent } from '../../../../history/trial-events.js';
import { isAcknowledged, type SerialRuns } from '../../compare/serial-runs.js';
import { pathOfCell } from '../../compare/state/rows.js';
import type { CrossTrialState } from '../trial/cross-trial-state.js';

/**
 * A tally is a number that a member counts up in memory, and writes over its earlier value. It may be the position in a log of changes,
 * which is noise. It may also be a count of likes, in which a race can lose an update. Serial runs cannot distinguish the two.
 *
 * So a tally is masked, but the engine follows how far each run advances it:
 *
 *   like    like, like    like + like    like + like
 *   7       9             11             12             the last race has advanced it by 1, and a serial run by 2
 *
 * A race that falls short ends the round. Fresh members then show whether an update was lost.
 */

/** Call for the first observation of each run. */
export function followTallies({ tallies }: CrossTrialState, serial: SerialRuns, run: TrialEvent): void {
  for (const [path, tally] of tallies) {
    const written = listCells(serial, run, path, 1);
    if (written.length === 0) continue;
    const highest = Math.max(...written.map(({ value }) => Number(value)));
    if (tally.latest !== undefined) tally.advances.set(run.number, highest - tally.latest);
    tally.latest = highest;
  }
}

/** Returns the values that a run has written to a column, or with the sign -1, those that it has overwritten. */
function listCells(serial: SerialRuns, run: TrialEvent, path: string, sign: number) {
  return serial
    .rowsOf(run)
    .flatMap((row) => (row.sign === sign ? row.cells.filter((cell) => pathOfCell(row, cell) === path) : []));
}

/** Returns the tallies that a race has advanced less than every serial run of its requests has. With no such run, that cannot be ruled out. */
export function listShortTallies({ tallies }: CrossTrialState, serial: SerialRuns, race: TrialEvent): string[] {
  const served = race.requests.filter(isAcknowledged);
  if (served.length < 2) return [];
  const serialRuns = [served, served.toReversed()].flatMap((order) => serial.find(order));
  return [...tallies].flatMap(([path, { advances }]) => {
    // If only the race stores the tally, and leaves more rows with it, its state differs despite the mask.
    const count = (run: TrialEvent, sign: number) => listCells(serial, run, path, sign).length;
    const countGain = (run: TrialEvent) => count(run, 1) - count(run, -1);
    const lacksRow = (run: TrialEvent) => count(run, 1) === 0 && countGain(run) < countGain(race);
    if (serialRuns.length > 0 && serialRuns.every(lacksRow)) return [];
    const usual = Math.min(...serialRuns.map(({ number }) => advances.get(number) ?? Infinity));
    return (advances.get(race.number) ?? Infinity) < usual ? path : [];
  });
}
