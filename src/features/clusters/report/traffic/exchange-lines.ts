import { ADAPTER_NAME, HARNESS } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import { escapeTerminal } from '../../../../report/escape.js';
import { describeExchangeOutcome } from '../../../../report/exchange-text.js';
import type { LineText } from '../../../../report/explanation/step.js';
import { formatMilliseconds } from '../../../../report/format.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { truncateText } from '../../../../support/text/format-text.js';
import { serverKindOf } from '../../traffic/protocols.js';
import type { WireActivity } from './rank-tasks.js';
import type { WireCall } from './tasks.js';
import {
  abbreviateWireText,
  foldColumnLists,
  isDelivery,
  isEmptyReply,
  isUndecoded,
  listResources,
  readWholeReply,
  readWholeRequest,
} from './wire-text.js';

/** An exchange as one line of an explanation, together with the BEGIN, COMMIT, deliveries and repeats that it stands for. */
export interface ExchangeLine extends LineText {
  call: WireCall;
  activity: WireActivity;
  /** The client in place of its machine. */
  from: string;
  time: number;
  /** Relative to the other lines. */
  score: number;
  /** Set if it is a part of the cause of a finding. See `CauseMark`. */
  causeRank?: number | undefined;
}

interface Draft {
  call: WireCall;
  activity: WireActivity;
  time: number;
  score: number;
  begin?: WireCall;
  commit?: WireCall;
  deliveries: WireCall[];
  repeats: WireCall[];
  /** The text of a line that stands for several different calls. */
  summary?: string;
  /** Set if the line is never left out. */
  isPinned: boolean;
}

const WEIGHTS = { suspect: 1, write: 0.8, read: 0.55, boundary: 0.85, minor: 0.2 };
/** Breaks ties, so that a long request keeps the statements next to its last suspect. */
const DECAY_PER_CALL = 0.9999;
const MIN_SUMMARIZED = 3;
/** Lines have their times in whole milliseconds. */
const TICK_NS = 1e6;
/** A longer wait is worth a note. */
const DELAY_NS = 25e6;
/** The lengths of a text that fits on one line of a report and on two, the least room for a reply, that for a count, and that for a reply on a page. */
const LENGTHS = { short: 76, long: 150, reply: 40, summary: 68, replyOnPage: 300 };
/** MULTI, EXEC and as many commands as stay legible on two lines. */
const MAX_QUEUED_CALLS = 5;
/** The second occurrence may be the bug, and the third adds nothing. */
const MAX_OCCURRENCES = 2;
const MAX_LINES = 60;

/** Describes the calls of activities, in the order of time. By default a line has the time at which it was sent. */
export function describeActivities(
  activities: readonly WireActivity[],
  timeOf?: (exchange: TrafficExchange) => number,
  keptColumns: readonly string[] = [],
  pinned: ReadonlySet<WireCall> = new Set(),
): ExchangeLine[] {
  const drafts = activities
    .flatMap((activity) => draftLines(activity, pinned))
    .map((draft) => (timeOf ? { ...draft, time: timeOf(draft.call.exchange) } : draft))
    .sort((a, b) => a.time - b.time || a.call.index - b.call.index);
  const folded = foldTransactions(foldQueuedCommands(foldRepeats(foldMinorCalls(foldDeliveries(drafts)))));
  const best = new Set(folded.toSorted((a, b) => b.score - a.score).slice(0, MAX_LINES));
  const kept = folded.filter((draft) => best.has(draft) || draft.isPinned);
  const shapes = new Set<string>();
  return kept.map((draft) => {
    const { call, activity, time, score } = draft;
    const { from: machine, to } = call.exchange;
    const isFamiliar = !addIfAbsent(shapes, call.shape);
    const from = machine === ADAPTER_NAME ? (activity.operation?.client ?? machine) : machine;
    const line = {
      call,
      activity,
      from,
      time,
      score,
      subject: `${from} → ${to}`,
      ...formatForPage(draft, keptColumns),
    };
    if (draft.summary) return { ...line, text: escapeTerminal(draft.summary), context: [], warnings: [] };
    const text = escapeTerminal(formatDraft(draft, isFamiliar, keptColumns));
    return { ...line, text, context: describeContext(draft, kept), warnings: describeProblems(draft, kept) };
  });
}

function draftLines(activity: WireActivity, pinned: ReadonlySet<WireCall>): Draft[] {
  const { calls, suspects, score } = activity;
  const weigh = (call: WireCall) => {
    if (isMinor(call, activity)) return WEIGHTS.minor;
    return suspects.has(call) ? WEIGHTS.suspect : call.exchange.role === 'read' ? WEIGHTS.read : WEIGHTS.write;
  };
  const suspect = calls.findLastIndex((call) => suspects.has(call));
  // A statement misleads without the request that it serves, and without the bounds of its transaction.
  const best = calls.reduce((max, call) => Math.max(max, weigh(call)), 0);
  return calls.map((call, i) => {
    const { from, role, start, replied = start } = call.exchange;
    const isBoundary = role === 'transaction' && !suspects.has(call) && !isMinor(call, activity);
    const weight = from === ADAPTER_NAME ? best * 1.01 : isBoundary ? best * WEIGHTS.boundary : weigh(call);
    // A blocking read of a queue matters when it returns.
    const isWait =
      (i === 0 || replied - start > DELAY_NS) &&
      activity.operation === undefined &&
      serverKindOf(call.exchange.protocol) === 'key-value';
    const decay =
      suspect < 0 || from === ADAPTER_NAME || suspects.has(call) ? 1 : DECAY_PER_CALL ** Math.abs(suspect - i);
    return {
      call,
      activity,
      time: isWait ? replied : start,
      score: score * weight * decay,
      deliveries: [],
      repeats: [],
      isPinned: pinned.has(call),
    };
  });
}

/** Whether a call is bookkeeping or not decoded, and nothing happened to it. A transaction counts as a whole. */
function isMinor(call: WireCall, { bookkeeping, suspects }: WireActivity): boolean {
  const calls = call.transaction ?? [call];
  const saysLittle = (one: WireCall) => bookkeeping.has(one) || isUndecoded(one.exchange);
  return (
    calls.every((one) => !suspects.has(one) && (saysLittle(one) || one.exchange.role === 'transaction')) &&
    calls.some(saysLittle)
  );
}

/** Minor calls on one route share a line, until their sender does something else. */
function foldMinorCalls(drafts: readonly Draft[]): Draft[] {
  const runs: Draft[][] = [];
  const open = new Map<string, Draft[]>();
  for (const draft of drafts) {
    const { from, to } = draft.call.exchange;
    const [first] = open.get(from) ?? [];
    if (!isMinor(draft.call, draft.activity)) open.delete(from);
    else if (first?.call.exchange.to === to && first.activity.operation === draft.activity.operation)
      open.get(from)!.push(draft);
    else {
      runs.push([draft]);
      open.set(from, runs.at(-1)!);
    }
  }
  const folded = new Set<Draft>();
  for (const run of runs) {
    const statements = run.filter(({ call }) => call.exchange.role !== 'transaction');
    if (statements.length < MIN_SUMMARIZED) continue;
    statements[0]!.summary = summarizeCalls(statements.map(({ call }) => call));
    for (const draft of run) if (draft !== statements[0]) folded.add(draft);
  }
  return drafts.filter((draft) => !folded.has(draft));
}

function summarizeCalls(calls: readonly WireCall[]): string {
  if (isUndecoded(calls[0]!.exchange)) return `${calls.length} exchanges that are not decoded`;
  const labels = new Set(calls.map(({ exchange }) => exchange.label ?? exchange.request));
  return truncateText(`${calls.length} exchanges of bookkeeping: ${[...labels].join(', ')}`, LENGTHS.summary);
}

/** A message that the broker passes on at once needs no second line. */
function foldDeliveries(drafts: readonly Draft[]): Draft[] {
  const folded = new Set<WireCall>();
  for (const draft of drafts) {
    const { start } = draft.call.exchange;
    draft.deliveries = (draft.call.deliveries ?? []).filter(
      ({ exchange }) => (exchange.arrival ?? Infinity) - start <= DELAY_NS,
    );
    for (const delivery of draft.deliveries) folded.add(delivery);
  }
  return drafts.filter(({ call, isPinned }) => isPinned || !folded.has(call));
}

function foldRepeats(drafts: readonly Draft[]): Draft[] {
  const groups = new Map<string, Draft[]>();
  const numbers = new Map<readonly WireCall[] | undefined, number>();
  const texts = new Map<string, number>();
  const numberTransaction = (calls: readonly WireCall[] | undefined) =>
    numbers.getOrInsertComputed(calls, () => {
      const text = calls
        ?.map(({ exchange }) => `${exchange.topic} ${exchange.request} ${exchange.reply} ${exchange.outcome}`)
        .join();
      return texts.getOrInsertComputed(text ?? '', () => texts.size);
    });
  return drafts.filter((draft) => {
    const { call, activity, deliveries } = draft;
    if (draft.summary || draft.isPinned) return true;
    const { from, to, request, reply, outcome } = call.exchange;
    const { client, start } = activity.operation ?? {};
    // The harness asks each member the same.
    const owner = client === HARNESS ? [client] : [client, start, from, to];
    const key = [owner, isDelivery(call.exchange), call.exchange.content ?? request, reply, outcome];
    // A transaction is repeated only as a whole.
    const group = groups.getOrInsertComputed(
      JSON.stringify([...key, deliveries.length, numberTransaction(call.transaction)]),
      () => [],
    );
    const isShownOnce =
      client === HARNESS || (client !== undefined && !call.transaction && isEmptyReply(call.exchange));
    if (group.length < (isShownOnce ? 1 : MAX_OCCURRENCES)) return group.push(draft) > 0;
    const last = group.at(-1)!;
    last.score = Math.max(last.score, draft.score);
    if (client !== HARNESS) last.repeats.push(call);
    return false;
  });
}

/** Redis runs a transaction at its EXEC, so a short one that went well is one line. */
function foldQueuedCommands(drafts: readonly Draft[]): Draft[] {
  return drafts.filter((draft) => {
    const { transaction: calls = [], exchange } = draft.call;
    const exec = calls.at(-1)?.exchange;
    if (exec?.transaction !== 'end' || serverKindOf(exec.protocol) !== 'key-value' || calls.length > MAX_QUEUED_CALLS)
      return true;
    const isTroubled = calls.some((one) => one.exchange.outcome !== 'ok' || draft.activity.suspects.has(one));
    if (isTroubled || draft.summary || draft.repeats.length > 0) return true;
    if (exchange !== exec) return false;
    const room = Math.floor(LENGTHS.long / (calls.length - 1));
    const requests = calls.map((one) => abbreviateWireText(one.exchange.request, room));
    draft.summary = `${requests.join('; ')} ⇒ ${abbreviateWireText(exec.reply ?? '', LENGTHS.reply)}`;
    return true;
  });
}

/** BEGIN joins the next statement. COMMIT joins the previous one, unless it failed or another line comes between them. */
function foldTransactions(drafts: readonly Draft[]): Draft[] {
  const begins = new Map<WireCall[] | undefined, Draft>();
  const kept: Draft[] = [];
  for (const draft of drafts) {
    const { exchange, transaction } = draft.call;
    const isPlain = exchange.role === 'transaction' && exchange.outcome === 'ok' && transaction !== undefined;
    const begin = begins.get(transaction);
    const previous = kept.at(-1);
    begins.delete(transaction);
    if (begin !== undefined) Object.assign(draft, { begin: begin.call, score: Math.max(draft.score, begin.score) });
    if (isPlain && exchange.transaction === 'begin') begins.set(transaction, draft);
    else if (
      isPlain &&
      isAsRequested(exchange) &&
      previous?.call.transaction === transaction &&
      previous.call.exchange.outcome === 'ok' &&
      draft.time - previous.time <= DELAY_NS
    )
      Object.assign(previous, { commit: draft.call, score: Math.max(previous.score, draft.score) });
    else kept.push(draft);
  }
  return kept;
}

/** PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK. */
function isAsRequested({ request, reply }: TrafficExchange): boolean {
  return reply === undefined || request.toUpperCase().replace(/;$/, '') === reply.toUpperCase();
}

/** A statement of a form that the reader has seen needs less room, unless it is suspect. */
function formatDraft(
  { call, activity, begin, commit, isPinned }: Draft,
  isFamiliar: boolean,
  keptColumns: readonly string[],
): string {
  const { exchange } = call;
  const goal = isFamiliar && !activity.suspects.has(call) ? LENGTHS.short : LENGTHS.long;
  const fullReply = isAsRequested(exchange) ? '' : isPinned ? readWholeReply(exchange) : exchange.reply!;
  const replyRoom = Math.max(LENGTHS.reply, goal - exchange.request.length);
  // The reply to a final read has the rows again.
  const isRepeated = activity.operation?.client === HARNESS && exchange.from !== ADAPTER_NAME;
  const reply = abbreviateWireText(
    fullReply,
    isRepeated ? LENGTHS.reply : replyRoom,
    Math.max(replyRoom, LENGTHS.short),
    keptColumns,
  );
  const { type = '' } = (call === activity.calls[0] && exchange.from === ADAPTER_NAME && activity.operation) || {};
  return [
    exchange.request.includes(type) ? '' : `${type}: `,
    begin === undefined ? '' : `${abbreviateWireText(begin.exchange.request.replace(/;$/, ''), LENGTHS.short)}; `,
    abbreviateWireText(
      isPinned ? readWholeRequest(exchange) : exchange.request,
      goal - reply.length,
      LENGTHS.long - Math.min(reply.length, LENGTHS.reply),
      keptColumns,
    ),
    reply === '' ? '' : ` ⇒ ${reply}`,
    commit === undefined ? '' : `; ${commit.exchange.request}`,
  ].join('');
}

/** A page has the room for all clauses of a statement. */
function formatForPage({ call: { exchange }, begin, commit, summary }: Draft, keptColumns: readonly string[]) {
  if (summary !== undefined || serverKindOf(exchange.protocol) !== 'database') return {};
  const reply = isAsRequested(exchange) ? '' : foldColumnLists(readWholeReply(exchange), keptColumns);
  const statement = foldColumnLists(readWholeRequest(exchange), keptColumns);
  const parts = [
    begin?.exchange.request.replace(/;$/, ''),
    reply === '' ? statement : `${statement} ⇒ ${truncateText(reply, LENGTHS.replyOnPage)}`,
    commit?.exchange.request,
  ];
  return { pageText: escapeTerminal(parts.filter(Boolean).join('; ')) };
}

function describeContext(draft: Draft, all: readonly Draft[]): string[] {
  const { call, activity, deliveries, repeats } = draft;
  const { from, end } = call.exchange;
  const isRival = ({ call: other, activity: theirs }: Draft) =>
    theirs !== activity && other.exchange.from === from && theirs.start < activity.end && activity.start < theirs.end;
  // What a member does after its reply may be for anyone.
  const isAwaited = from !== ADAPTER_NAME && call.exchange.start <= (activity.operation?.end ?? -1);
  const client = isAwaited && all.some(isRival) ? activity.operation!.client : undefined;
  return [
    client !== undefined && `for ${client}`,
    lacksTransaction(draft) && 'no transaction',
    deliveries.length > 0 && `delivered to ${deliveries.map(({ exchange }) => exchange.to).join(', ')}`,
    isAnsweredLate(draft, all) && `answered at ${formatMilliseconds(end!)}`,
    repeats.length > 0 && `${repeats.length + 1} times until ${formatMilliseconds(repeats.at(-1)!.exchange.start)}`,
  ].filter((note) => typeof note === 'string');
}

/** Whether it is a task's first write outside a transaction, and the task also writes elsewhere or has read the same table. */
function lacksTransaction({ call, activity }: Draft): boolean {
  const { calls = [] } = activity.tasks.find((task) => task.calls.includes(call)) ?? {};
  const statements = calls.filter(({ exchange }) => serverKindOf(exchange.protocol) === 'database');
  if (call !== statements.find(({ exchange, transaction }) => exchange.role === 'write' && !transaction)) return false;
  const tables = listResources(call.exchange);
  return statements.some(
    ({ exchange }) =>
      exchange !== call.exchange &&
      (exchange.role === 'write' || listResources(exchange).some((table) => tables.includes(table))),
  );
}

/** A line has the time of its request, which misleads if the reply took long, or came before or after something that matters. */
function isAnsweredLate({ call, activity, time }: Draft, all: readonly Draft[]): boolean {
  const { from, protocol, start, arrival = start, replied = arrival, end } = call.exchange;
  if (end === undefined || time !== start) return false;
  const meanwhile = all.filter((other) => other.activity !== activity && other.time > arrival && other.time < replied);
  // A statement may have waited for the locks of another transaction.
  const isOvertaken = meanwhile.some(
    (other) => serverKindOf(protocol) === 'service' || other.commit || other.call.exchange.transaction === 'end',
  );
  const precedesWork =
    from === ADAPTER_NAME && activity.calls.some(({ exchange }) => exchange.from !== from && exchange.start >= replied);
  return end - arrival > DELAY_NS || isOvertaken || precedesWork;
}

function describeProblems({ call, time }: Draft, all: readonly Draft[]): string[] {
  const { exchange, transaction, deliveries } = call;
  const { to, arrival } = exchange;
  const isOvertaken = all.some(
    ({ call: { exchange: other } }) => other.to === to && other.start > time && other.arrival! <= arrival! - TICK_NS,
  );
  const original = all.find((other) => isChangedRetry(other.call.exchange, exchange));
  const isOpen = transaction?.at(-1) === call && exchange.transaction !== 'end';
  return [
    describeExchangeOutcome(exchange),
    arrival !== undefined && (isOvertaken || arrival - time > DELAY_NS) && `arrives at ${formatMilliseconds(arrival)}`,
    arrival !== undefined && deliveries?.length === 0 && 'never delivered',
    isOpen && 'never committed',
    original !== undefined && `repeats the write at ${formatMilliseconds(original.time)}`,
  ].filter((note) => typeof note === 'string');
}

/** Whether a write took effect without its sender learning of it, so that a second attempt finds nothing to change. */
function isChangedRetry(first: TrafficExchange, second: TrafficExchange): boolean {
  const isRetry = first.to === second.to && first.request === second.request && first.start < second.start;
  return (
    isRetry && first.role === 'write' && first.outcome === 'reply-lost' && !isEmptyReply(first) && isEmptyReply(second)
  );
}
