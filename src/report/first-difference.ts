import type { History } from '../history/history.js';
import { describeEvent } from './describe-event.js';

/** The point at which a participant's events differ between two histories. */
export interface HistoryDifference {
  participant: string;
  /** The number of the participant's events that are equal in both histories. */
  equalEvents: number;
  /** The participant's next event in each history, or undefined if it has no more. */
  rows: readonly [first: number | undefined, second: number | undefined];
}

export interface ComparedEvents {
  rows: Iterable<number>;
  signatureOf(row: number): string;
}

/**
 * Finds the earliest event of `first` that differs from the same participant's corresponding event in `second`.
 * Participants are compared separately, because on a broker their events interleave differently in every run.
 * `select` returns the events that count, each with the text by which it is compared. By default all do.
 */
export function findFirstDifference(
  first: History,
  second: History,
  select = selectAll,
): HistoryDifference | undefined {
  const firstEvents = select(first);
  const secondEvents = select(second);
  const firstRows = rowsByParticipant(first, firstEvents.rows);
  const secondRows = rowsByParticipant(second, secondEvents.rows);
  const differences = [...new Set([...firstRows.keys(), ...secondRows.keys()])].flatMap(
    (participant): HistoryDifference[] => {
      const a = firstRows.get(participant) ?? [];
      const b = secondRows.get(participant) ?? [];
      let equalEvents = 0;
      while (
        equalEvents < a.length &&
        equalEvents < b.length &&
        firstEvents.signatureOf(a[equalEvents]!) === secondEvents.signatureOf(b[equalEvents]!)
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

function rowsByParticipant({ process, processes }: History, selected: Iterable<number>): Map<string, number[]> {
  const rows = new Map<string, number[]>();
  for (const row of selected) {
    const participant = processes[process[row]!]?.participant;
    if (participant === undefined) continue;
    if (!rows.has(participant)) rows.set(participant, []);
    rows.get(participant)!.push(row);
  }
  return rows;
}

function selectAll(history: History): ComparedEvents {
  return {
    rows: history.kind.keys(),
    signatureOf: (row) => `${describeEvent(history, row)}\n${history.bodyText(row)}`,
  };
}
