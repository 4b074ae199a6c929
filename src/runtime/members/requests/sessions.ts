/**
 * What clients remember between requests. Each has the cookies that `given` has received, overlaid with its own, and all share
 * the results of `given`. In real time, each member's requests have a process of their own. Every change therefore goes
 * through a journal, which all processes apply in the same order.
 */
import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { GIVEN_CLIENT } from '../../../history/event.js';
import type { StateCall } from '../api/adapter-protocol.js';
import type { SessionCookie } from './cookies.js';

type Change = { client: string; cookie: SessionCookie } | { operation: string; result: unknown } | StateCall;

export interface RequestSessions {
  record(change: Change): void;
  cookiesOf(client: string | undefined): SessionCookie[];
  givenResults(): ReadonlyMap<string, unknown>;
}

const createState = () => ({
  jars: new Map<string | undefined, Record<string, SessionCookie>>(),
  results: new Map<string, unknown>(),
});

export function createRequestSessions(journalFile?: string): RequestSessions {
  let state = createState();
  let saved = createState();
  const marks: (typeof state)[] = [];
  let position = 0;

  function apply(change: Change): void {
    if ('cookie' in change) {
      const { client, cookie } = change;
      state.jars.set(client, { ...state.jars.get(client), [`${cookie.name};${cookie.path}`]: cookie });
    } else if ('operation' in change) state.results.set(change.operation, change.result);
    else if (change.hook === 'save-state') saved = structuredClone(state);
    else if (change.hook === 'restore-state') state = structuredClone(saved);
    else if (change.hook === 'mark-state') marks.push(structuredClone(state));
    else if (change.hook === 'rewind-state' && change.mark in marks) {
      marks.length = change.mark + 1;
      state = structuredClone(marks[change.mark]);
    } else if (change.hook === 'reset-state') {
      marks.length = 0;
      state = createState();
    }
  }

  function catchUp(): typeof state {
    if (journalFile === undefined) return state;
    const file = openSync(journalFile, 'a+', 0o600);
    const bytes = Buffer.alloc(fstatSync(file).size - position);
    readSync(file, bytes, 0, bytes.length, position);
    closeSync(file);
    position += bytes.lastIndexOf('\n') + 1;
    for (const line of bytes.toString().split('\n').slice(0, -1)) apply(JSON.parse(line));
    return state;
  }

  return {
    record(change) {
      if (journalFile === undefined) apply(change);
      else appendFileSync(journalFile, `${JSON.stringify(change)}\n`, { mode: 0o600 });
    },
    cookiesOf(client) {
      const { jars } = catchUp();
      return Object.values({ ...jars.get(GIVEN_CLIENT), ...jars.get(client) }).filter(({ value }) => value !== null);
    },
    givenResults: () => catchUp().results,
  };
}
