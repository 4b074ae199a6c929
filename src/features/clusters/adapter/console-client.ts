import { AsyncLocalStorage } from 'node:async_hooks';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { inspect, types } from 'node:util';
import { type Adapter, AdapterMistakeError, ConsoleError, type MemberConsole, UnsentRequestError } from './adapter.js';
import type { ConsoleAction, ConsoleCall, ConsoleReply } from './api/console-protocol.js';

/** The adapter's side of the members' consoles. terminal/shared-console.ts is the run's. */
export interface ConsoleClient {
  consoleOf(member: string): MemberConsole;
  /** Returns an adapter in which each call of a function is one session. */
  withSessions(adapter: Adapter): Adapter;
  receive(reply: ConsoleReply): void;
}

export interface ConsoleClientOptions {
  requestTimeoutMs: number;
  /** The path of the run's socket. Without one, calls go to `send`. */
  consoleSocket?: string | undefined;
  send(call: ConsoleCall): void;
  /** Gets what a function throws after its request has timed out. */
  onLateError?(error: unknown): void;
}

interface Session {
  name: string;
  readsEarlier: boolean;
  /** The end of the latest match, for each console that the session has used. */
  positions: Map<string, number>;
  sends: Promise<unknown>[];
  /** The number of sends that were refused, and so will never be typed. */
  refusedSends: number;
  hasEnded: boolean;
  isOverdue: boolean;
  /** Fails the request, while the adapter's function goes on. */
  giveUp(error: Error): void;
}

/** A wait must fail before its request does, because only its error says what was printed. */
const SHARE_OF_TIMEOUT = 0.95;
const HOOK_TIMEOUT_MS = 4500;
/** The line buffer of a terminal on Linux. */
const MAX_LINE_BYTES = 4095;

export function createConsoleClient(options: ConsoleClientOptions): ConsoleClient {
  const { requestTimeoutMs, consoleSocket, send, onLateError } = options;
  const sessions = new AsyncLocalStorage<Session>();
  const pending = new Map<number, { session: Session; settle(reply: ConsoleReply): void }>();
  const socket = consoleSocket === undefined ? undefined : connect(consoleSocket).on('error', () => {});
  if (socket)
    createInterface({ input: socket })
      .on('line', (line) => receive(JSON.parse(line)))
      .on('error', () => {});
  let lastId = 0;

  function receive(reply: ConsoleReply): void {
    const call = pending.get(reply.consoleReply);
    if (reply.isOverdue) return call?.session.giveUp(new ConsoleError(reply.error));
    call?.settle(reply);
    pending.delete(reply.consoleReply);
  }

  function post(member: string, session: Session, action: ConsoleAction): number {
    const call = { console: member, session: session.name, id: ++lastId, ...action };
    if (socket) socket.write(`${JSON.stringify(call)}\n`);
    else send(call);
    return call.id;
  }

  function ask(member: string, session: Session, action: ConsoleAction): Promise<ConsoleReply> {
    if (!session.positions.has(member)) session.positions.set(member, 0);
    return new Promise((resolve, reject) => {
      function settle(reply: ConsoleReply): void {
        if (reply.error === undefined) return resolve(reply);
        if (action.do === 'send') session.refusedSends++;
        reject(new ConsoleError(reply.error));
      }
      pending.set(post(member, session, action), { session, settle });
    });
  }

  function requireSession(): Session {
    const session = sessions.getStore();
    // A dialogue whose beginning was refused must not go on.
    if (session?.hasEnded === false && !(session.isOverdue && session.refusedSends > 0)) return session;
    throw new Error('a console was used after the request, or the function of the adapter, had ended or timed out');
  }

  function end(session: Session, isUnanswered: boolean): void {
    if (session.hasEnded) return;
    session.hasEnded = true;
    for (const member of session.positions.keys()) post(member, session, { do: 'end', isUnanswered });
  }

  function startSession(hook: string, work: () => unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      let hasGivenUp = false;
      const session: Session = {
        name: `${process.pid}.${++lastId}`,
        readsEarlier: hook !== 'invoke',
        positions: new Map(),
        sends: [],
        refusedSends: 0,
        hasEnded: false,
        isOverdue: false,
        giveUp(error) {
          hasGivenUp = true;
          reject(error);
        },
      };
      runSession(session, hook, work).then(resolve, (error) => (hasGivenUp ? onLateError?.(error) : reject(error)));
    });
  }

  function expire(session: Session, hook: string): void {
    if (hook !== 'invoke' || session.sends.length === 0) return end(session, true);
    session.isOverdue = true;
    for (const member of session.positions.keys()) post(member, session, { do: 'overdue' });
  }

  async function runSession(session: Session, hook: string, work: () => unknown): Promise<unknown> {
    const timeoutMs = hook === 'invoke' || hook === 'open' ? requestTimeoutMs * SHARE_OF_TIMEOUT : HOOK_TIMEOUT_MS;
    const timer = hook === 'prepare' ? undefined : setTimeout(() => expire(session, hook), timeoutMs);
    try {
      const result = await sessions.run(session, work);
      // A request has not been made until its lines have been typed.
      await Promise.all(session.sends);
      end(session, Object(result).error === 'unknown');
      return result;
    } catch (error) {
      const isUntyped = session.refusedSends > 0 && session.refusedSends === session.sends.length;
      throw isUntyped && error instanceof ConsoleError ? new UnsentRequestError(error.message) : error;
    } finally {
      clearTimeout(timer);
      end(session, true);
      // What still waits has lost a race, and nobody would handle its error.
      for (const [id, call] of pending) if (call.session === session) pending.delete(id);
    }
  }

  function inSession(hook: string, owner: object, value: unknown): unknown {
    if (typeof value !== 'function') return value;
    return (...args: unknown[]) => startSession(hook, () => value.apply(owner, args));
  }

  return {
    receive,
    withSessions: (adapter) =>
      new Proxy({} as Adapter, {
        ownKeys: () => Object.keys(adapter),
        getOwnPropertyDescriptor: (_, key) => ({
          ...Object.getOwnPropertyDescriptor(adapter, key),
          configurable: true,
        }),
        get(_, hook: string) {
          const value = Reflect.get(adapter, hook);
          if (hook !== 'actions' || value?.constructor !== Object) return inSession(hook, adapter, value);
          return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, inSession(hook, value, one)]));
        },
      }),
    consoleOf: (member) => ({
      send(text) {
        const action = { do: 'send', text: validateTypedText(text) } as const;
        const session = requireSession();
        const typed = ask(member, session, action);
        // The error is thrown when the session ends.
        typed.catch(() => {});
        session.sends.push(typed);
      },
      async waitFor(regexp) {
        if (!types.isRegExp(regexp))
          throw new AdapterMistakeError(`"waitFor" needs a regular expression, but got ${inspect(regexp)}`);
        // A `send` that directly follows the call goes first.
        await undefined;
        const session = requireSession();
        const { source } = regexp;
        const flags = regexp.flags.replace(/[gy]/g, '');
        const after = session.positions.get(member) ?? 0;
        const { match } = await ask(member, session, {
          do: 'wait',
          source,
          flags,
          after,
          readsEarlier: session.readsEarlier,
        });
        session.positions.set(member, Math.max(session.positions.get(member)!, match!.end));
        return new RegExp(source, flags).exec(match!.text)!;
      },
    }),
  };
}

/** A real terminal would act on control characters and cut a long line, and the simulated one would not. */
function validateTypedText(text: unknown): string {
  const lines = ['string', 'number'].includes(typeof text)
    ? String(text)
        .replace(/\r?\n$/, '')
        .split(/\r?\n/)
    : undefined;
  if (lines?.every((line) => !/(?!\t)\p{Cc}/u.test(line) && Buffer.byteLength(line) <= MAX_LINE_BYTES))
    return lines.join('\n');
  const expected = `text without control characters, in lines of at most ${MAX_LINE_BYTES} bytes`;
  throw new AdapterMistakeError(
    `"send" needs ${expected}, but got ${inspect(text, { maxStringLength: null, depth: 0 })}`,
  );
}
