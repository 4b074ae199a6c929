import type { History } from '../history/history.js';
import { describeEvent } from './terminal/event-line.js';

/** The point at which a participant's events differ between two histories. */
export interface HistoryDifference {
  participant: string;
  /** The number of the participant's events that are equal in both histories. */
  equalEvents: number;
  /** The participant's next event in each history, or undefined if it has no more. */
  rows: readonly [first: number | undefined, second: number | undefined];
}

/**
 * Finds the earliest event of `first` that differs from the same participant's corresponding event in `second`.
 * Participants are compared separately, because on a broker their events interleave differently in every run.
 */
export function findFirstDifference(first: History, second: History): HistoryDifference | undefined {
  const [firstRows, secondRows] = [rowsByParticipant(first), rowsByParticipant(second)];
  const differences = [...new Set([...firstRows.keys(), ...secondRows.keys()])].flatMap(
    (participant): HistoryDifference[] => {
      const [a, b] = [firstRows.get(participant) ?? [], secondRows.get(participant) ?? []];
      let equalEvents = 0;
      while (
        equalEvents < a.length &&
        equalEvents < b.length &&
        eventSignature(first, a[equalEvents]!) === eventSignature(second, b[equalEvents]!)
      )
        equalEvents++;
      return equalEvents === a.length && equalEvents === b.length
        ? []
        : [{ participant, equalEvents, rows: [a[equalEvents], b[equalEvents]] }];
    },
  );
  const position = ({ rows: [a, b] }: HistoryDifference) => a ?? b ?? 0;
  return differences.sort((a, b) => position(a) - position(b))[0];
}

function rowsByParticipant({ length, process, processes }: History): Map<string, number[]> {
  const rows = new Map<string, number[]>();
  for (let row = 0; row < length; row++) {
    const participant = processes[process[row]!]?.participant;
    if (participant === undefined) continue;
    if (!rows.has(participant)) rows.set(participant, []);
    rows.get(participant)!.push(row);
  }
  return rows;
}

function eventSignature(history: History, row: number): string {
  return `${describeEvent(history, row)}\n${history.bodyText(row)}`;
}
