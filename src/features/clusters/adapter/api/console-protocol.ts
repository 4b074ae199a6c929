/** The JSON lines with which a process of the adapter uses the members' consoles. The run orders and answers them. */

export type ConsoleAction =
  | { do: 'send'; text: string }
  /** `after` is the `end` of the session's latest match. `readsEarlier` admits all that the incarnation has printed. */
  | { do: 'wait'; source: string; flags: string; after: number; readsEarlier: boolean }
  /** The request has run out of time. If it has typed, it keeps the console in order to finish its dialogue. */
  | { do: 'overdue' }
  /** `isUnanswered` is set if the member may still reply. */
  | { do: 'end'; isUnanswered: boolean };

/** `console` names the member, and must be the first key. A session is one call of one of the adapter's functions. */
export type ConsoleCall = { console: string; session: string; id: number } & ConsoleAction;

export interface ConsoleReply {
  /** The `id` of a `send` or a `wait`. */
  consoleReply: number;
  /** The text that matched, and the position after it. */
  match?: { text: string; end: number };
  error?: string;
  /** If set, the error is the request's, and the wait goes on. */
  isOverdue?: boolean;
}

/** Returns undefined for any other line. */
export function parseConsoleCall(line: string): ConsoleCall | undefined {
  try {
    return line.startsWith('{"console":') ? JSON.parse(line) : undefined;
  } catch {
    return undefined;
  }
}
