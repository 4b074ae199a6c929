import type { History } from '../../../src/history/history.js';
import { createWipeCounter, readOperatorStep, type WipeCounter } from '../../../src/history/operator-steps.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';

/** What a member of a cluster has written to its event file, or printed. */
export interface MemberEvent {
  row: number;
  member: string;
  life: number;
  /** Undefined if the event could not be read. The row's `why` then has the reason. */
  body: Record<string, unknown> | undefined;
  /** The earliest time at which its action may have happened, in ns. */
  notBefore: number;
  /** Whether it is a line that matched a pattern of `members.prints`. */
  isPrinted: boolean;
  /** Whether the simulator read it from the traffic. `body` is then a `CapturedMessage`. */
  isCaptured: boolean;
}

/** In real time, an event that has no `notBefore` is assumed to be at most this many ns late. */
const MAX_POLL_GAP = 1e9;

export const memberEventsOf = oncePerHistory((history: History): MemberEvent[] =>
  Array.from(rowsOfKind(history, 'run', 'member-event'), (row) => {
    const { member, life, event, notBefore, printed, captured } = Object(history.body(row));
    const isValid = typeof member === 'string' && Number.isInteger(life) && typeof event?.kind === 'string';
    return {
      row,
      member: typeof member === 'string' ? member : 'a member',
      life,
      body: isValid ? event : undefined,
      notBefore:
        typeof notBefore === 'number'
          ? notBefore
          : history.time[row] - (history.header.host === 'sim' ? 0 : MAX_POLL_GAP),
      isPrinted: printed === true,
      isCaptured: captured === true,
    };
  }),
);

/** Counts the wipes before an event, or by default all. */
export function countWipes(history: History, before = Infinity): WipeCounter {
  const wipes = createWipeCounter();
  for (const row of rowsOfKind(history, 'run', 'operator')) if (row < before) wipes.add(readOperatorStep(history, row));
  return wipes;
}

/** Returns the distinct files that the members executed when the workload began, or after an upgrade. */
export function memberExecutablesOf(history: History): string[] {
  const files = [...rowsOfKind(history, 'run', 'member-ready')].flatMap((row) => history.body(row).executables);
  return [...new Set(files)].filter((file) => typeof file === 'string');
}
