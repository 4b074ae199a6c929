import type { History } from '../../src/history/history.js';
import { parseExactJson } from '../../src/history/json/exact-json.js';
import { rowsOfKind } from './event-index.js';
import { oncePerHistory } from './once-per-history.js';

/** What a member of a cluster has written to its event file. */
export interface MemberEvent {
  row: number;
  member: string;
  life: number;
  /** Undefined if the event could not be read. The row's `why` then has the reason. */
  body: Record<string, unknown> | undefined;
}

export const memberEventsOf = oncePerHistory((history: History): MemberEvent[] =>
  Array.from(rowsOfKind(history, 'run', 'member-event'), (row) => {
    const { member, life, event } = Object(parseExactJson(history.bodyText(row) || '{}'));
    const isValid = typeof member === 'string' && Number.isInteger(life) && typeof event?.kind === 'string';
    return { row, member: typeof member === 'string' ? member : 'a member', life, body: isValid ? event : undefined };
  }),
);

/** Returns the distinct files that the members executed when the workload began. */
export function memberExecutablesOf(history: History): string[] {
  const files = [...rowsOfKind(history, 'run', 'member-ready')].flatMap((row) => history.body(row).executables);
  return [...new Set(files)].filter((file) => typeof file === 'string');
}
