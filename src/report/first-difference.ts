import type { History } from '../history/history.js';
import { describeEvent } from './terminal/event-line.js';

/** Where two runs come apart: a participant, how much it did alike in both, and its next event in each, if there is one. */
export interface HistoryDifference {
  participant: string;
  equalEvents: number;
  rows: readonly [first: number | undefined, second: number | undefined];
}

/**
 * The first event, by the order of the first history, that a participant did or was given otherwise in the second one. What others did
 * in between does not count: on a broker it comes in another order each time.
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
