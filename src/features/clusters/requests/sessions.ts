/**
 * What clients remember between requests. If `given` logs in, every client gets its cookies and can refer to its
 * result, such as a token. A client's own cookies take precedence over those. A session must match the stores, so it is
 * saved and restored whenever they are.
 *
 * A named user has one set of cookies, whichever client sends the request, and shares none: two users must not begin in the same anonymous
 * session. A user's results of `given` take precedence over those of the entries without a user.
 *
 * In real time, the requests to each member are sent by a separate process. Every change is therefore appended to a
 * journal file, which all processes apply in the same order.
 */

import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { GIVEN_CLIENT } from '../../../history/event.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import type { StateCall } from '../adapter/api/adapter-protocol.js';
import type { SessionCookie } from './cookies.js';

type Change =
  | (({ client: string; cookie: SessionCookie } | { operation: string; result: unknown }) & {
      user?: string | undefined;
    })
  | StateCall;

export interface RequestSessions {
  record(change: Change): void;
  cookiesOf(client: string | undefined, user?: string): SessionCookie[];
  givenResults(user?: string): ReadonlyMap<string, unknown>;
  /** Returns the named users who have a result of `given`, or one of this operation. */
  listUsers(operation?: string): string[];
}

/** The name of a client has no space. */
const ownerOf = (client: string | undefined, user: string | undefined) =>
  user === undefined ? client : `user ${user}`;

const createState = () => ({
  cookiesByOwner: new Map<string | undefined, Record<string, SessionCookie>>(),
  resultsByUser: new Map<string | undefined, Map<string, unknown>>(),
});

export function createRequestSessions(journalFile?: string): RequestSessions {
  let state = createState();
  let saved = createState();
  const marks: (typeof state)[] = [];
  /** How many bytes of the journal have been applied. */
  let position = 0;

  function apply(change: Change): void {
    if ('cookie' in change) {
      const { client, user, cookie } = change;
      const owner = ownerOf(client, user);
      state.cookiesByOwner.set(owner, {
        ...state.cookiesByOwner.get(owner),
        [`${cookie.name};${cookie.path}`]: cookie,
      });
    } else if ('operation' in change)
      state.resultsByUser.getOrInsertComputed(change.user, () => new Map()).set(change.operation, change.result);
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
    // Another process may still be writing the last line.
    position += bytes.lastIndexOf('\n') + 1;
    for (const line of bytes.toString().split('\n').slice(0, -1)) apply(parseExactJson(line));
    return state;
  }

  return {
    record(change) {
      if (journalFile === undefined) apply(change);
      else appendFileSync(journalFile, `${JSON.stringify(change)}\n`, { mode: 0o600 });
    },
    cookiesOf(client, user) {
      const { cookiesByOwner } = catchUp();
      const [given, own] = [GIVEN_CLIENT, client].map((one) => cookiesByOwner.get(ownerOf(one, user)));
      return Object.values({ ...given, ...own }).filter(({ value }) => value !== null);
    },
    givenResults(user) {
      const { resultsByUser } = catchUp();
      return new Map([undefined, user].flatMap((one) => [...(resultsByUser.get(one) ?? [])]));
    },
    listUsers: (operation) =>
      [...catchUp().resultsByUser].flatMap(([user, results]) =>
        user !== undefined && (operation === undefined || results.has(operation)) ? user : [],
      ),
  };
}
