import type { Host } from '../../../hosts/host.js';
import { findFirstMatch, matchWithinLimit, SLOW_PATTERN_ADVICE } from '../../../support/patterns/bounded-match.js';
import { truncateText } from '../../../support/text/format-text.js';
import type { ConsoleCall, ConsoleReply } from '../adapter/api/console-protocol.js';
import { type LineSplitter, listLineTexts, type TerminalLine } from './terminal-lines.js';

/**
 * The console of one incarnation. A reply does not say which command it answers, so the sessions take turns: each has the
 * console from its first `send` to its end. One that ends without its reply keeps it until the reply comes.
 */
export interface SharedConsole {
  serve(call: ConsoleCall, reply: (reply: ConsoleReply) => void): void;
  /** Must be called after each output, also if it completes no line. */
  read(lines: readonly TerminalLine[]): void;
  /** Fails all present and later calls. */
  close(): void;
}

export interface SharedConsolePorts extends Pick<Host, 'now' | 'schedule'> {
  member: string;
  splitter: LineSplitter;
  type(text: string): void;
  /** How long after its last `send` a session can keep others waiting, in ns. */
  maxTurn: number;
}

type Outcome = Omit<ConsoleReply, 'consoleReply'>;

interface Wait {
  regexp: RegExp;
  from: number;
  settle(outcome: Outcome): void;
}

interface Session {
  /** The calls that wait for the session's turn. */
  queued: { call: ConsoleCall; settle: Wait['settle'] }[];
  waits: Set<Wait>;
  /** The position at the first of its latest run of sends. */
  typedFrom?: number;
  typedAt: number;
  isTyping: boolean;
  hasEnded: boolean;
}

const KEPT_LINES = 5000;
const QUOTED_LINES = 3;
const MAX_QUOTED_LENGTH = 80;
/** Text without a line break counts as a prompt after this many ns without output. Until then, it may be half a line. */
const PROMPT_DELAY = 20e6;

export function createSharedConsole({
  member,
  splitter,
  type,
  maxTurn,
  now,
  schedule,
}: SharedConsolePorts): SharedConsole {
  const sessions = new Map<string, Session>();
  /** The first has the console. */
  let turns: string[] = [];
  const lines: TerminalLine[] = [];
  let typedUpTo = 0;
  let printedAt = 0;
  let promptTimer: ReturnType<Host['schedule']> | undefined;
  let isClosed = false;

  function release(name: string): void {
    sessions.delete(name);
    turns = turns.filter((one) => one !== name);
  }

  function fail({ queued, waits }: Session, error: string): void {
    for (const { settle } of [...queued.splice(0), ...waits]) settle({ error });
  }

  /** Settles a wait if one of these lines matches it. */
  function offer(name: string, wait: Wait, offered: readonly TerminalLine[], areFinished = true): void {
    const later = offered.filter(({ start, text }) => start + text.length + Number(areFinished) > wait.from);
    if (later.length === 0) return;
    const outcome = matchWithinLimit(() => findAwaited(wait, later, areFinished));
    if (outcome !== undefined && outcome.result === undefined) return;
    const session = sessions.get(name);
    session?.waits.delete(wait);
    wait.settle(outcome?.result ?? { error: `${wait.regexp} did not finish on a line. ${SLOW_PATTERN_ADVICE}` });
    if (session?.hasEnded) release(name);
  }

  function offerToAll(offered: readonly TerminalLine[], areFinished: boolean): void {
    for (const [name, { waits }] of sessions) for (const wait of waits) offer(name, wait, offered, areFinished);
  }

  function perform(name: string, session: Session, { call, settle }: Session['queued'][number]): void {
    if (call.do === 'send') {
      typedUpTo = splitter.markTyping();
      if (!session.isTyping) session.typedFrom = typedUpTo;
      session.typedAt = now();
      type(`${call.text}\n`);
      settle({});
    } else if (call.do === 'wait') {
      const earliest = call.readsEarlier ? 0 : call.after || Math.max(typedUpTo, splitter.unfinished().start);
      const from = Math.max(call.after, session.typedFrom ?? earliest);
      const wait = { regexp: new RegExp(call.source, call.flags), from, settle };
      session.waits.add(wait);
      offer(name, wait, lines);
    }
    session.isTyping = call.do === 'send';
  }

  function advance(): void {
    const holder = sessions.get(turns[0]!);
    if (turns.length > 1 && holder!.typedFrom !== undefined && now() - holder!.typedAt > maxTurn) {
      fail(holder!, `another request has taken over the console of ${member} (members.timeout)`);
      release(turns[0]!);
    }
    for (const [name, session] of sessions)
      if (turns.indexOf(name) <= 0) for (const queued of session.queued.splice(0)) perform(name, session, queued);
    promptTimer?.cancel();
    if (splitter.unfinished().text === '' || ![...sessions.values()].some(({ waits }) => waits.size > 0)) return;
    promptTimer = schedule(Math.max(now(), printedAt + PROMPT_DELAY), () => {
      const [first] = turns;
      offerToAll([splitter.unfinished()], false);
      if (turns[0] !== first) advance();
    });
  }

  function describeSilence({ waits }: Session): string {
    const [wait] = waits;
    if (wait === undefined) return '';
    const printed = [...lines.slice(-QUOTED_LINES), splitter.unfinished()]
      .map(({ text, start }) => truncateText(text.slice(Math.max(0, wait.from - start)), MAX_QUOTED_LENGTH))
      .filter((text) => text.trim() !== '');
    const instead = printed.length === 0 ? '' : `, but last ${printed.map((text) => `"${text}"`).join(', ')}`;
    return `${member} printed nothing that matches ${wait.regexp}${instead}`;
  }

  function end(name: string, session: Session, isUnanswered: boolean): void {
    const holder = sessions.get(turns[0]!);
    const busy = `the console of ${member} was busy with an earlier request`;
    const cause = session.queued.length > 0 ? [busy, describeSilence(holder!)] : [describeSilence(session)];
    if (isUnanswered) fail(session, cause.filter(Boolean).join(': '));
    session.hasEnded = true;
    if (!isUnanswered || session !== holder || session.waits.size === 0) release(name);
  }

  /** A program that was left at an inner prompt would take the next request's line for the answer. */
  function expire(name: string, session: Session): void {
    if (turns[0] !== name || session.typedFrom === undefined) return end(name, session, true);
    const error = `the request timed out (limits.timeout): ${describeSilence(session)}`;
    for (const { settle } of session.waits) settle({ error, isOverdue: true });
  }

  return {
    serve(call, reply) {
      const settle = (outcome: Outcome) => reply({ consoleReply: call.id, ...outcome });
      if (isClosed)
        return call.do === 'send' || call.do === 'wait' ? settle({ error: `${member} is down` }) : undefined;
      const session = sessions.getOrInsertComputed(call.session, () => ({
        ...{ queued: [], waits: new Set<Wait>() },
        ...{ typedAt: 0, isTyping: false, hasEnded: false },
      }));
      if (call.do === 'end') end(call.session, session, call.isUnanswered);
      else if (call.do === 'overdue') expire(call.session, session);
      else session.queued.push({ call, settle });
      if (call.do === 'send' && !turns.includes(call.session)) turns.push(call.session);
      advance();
    },
    read(added) {
      printedAt = now();
      for (const line of added) lines.push(line);
      if (lines.length > 2 * KEPT_LINES) lines.splice(0, lines.length - KEPT_LINES);
      offerToAll(added, true);
      advance();
    },
    close() {
      isClosed = true;
      promptTimer?.cancel();
      for (const session of sessions.values()) fail(session, `${member} went down`);
      sessions.clear();
      turns = [];
      lines.length = 0;
    },
  };
}

function findAwaited(
  { regexp, from }: Wait,
  lines: readonly TerminalLine[],
  areFinished: boolean,
): Outcome | undefined {
  for (const line of lines) {
    const offset = Math.max(0, from - line.start);
    // Another thread may have printed a line behind the prompt.
    for (const end of [line.text.length, ...line.promptEnds.filter((one) => one > offset)]) {
      const match = findFirstMatch(regexp, listLineTexts({ ...line, text: line.text.slice(0, end) }, offset));
      const hasBreak = areFinished && end === line.text.length;
      if (match !== undefined) return { match: { text: match.input, end: line.start + end + Number(hasBreak) } };
    }
  }
  return undefined;
}
