/**
 * Work that never finishes leaves no exchange to point at. What shows the cause is how the requests of a member end: it
 * falls silent, it waits for a reply forever, one of its loops stops, or it keeps getting the same error.
 */

import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import { escapeTerminal } from '../../../../report/escape.js';
import { describeExchangeOutcome } from '../../../../report/exchange-text.js';
import { type ExplanationStep, RELEVANCE } from '../../../../report/explanation/step.js';
import { formatElapsed, formatMilliseconds } from '../../../../report/format.js';
import { serverKindOf } from '../../traffic/protocols.js';
import { MIN_ROUTINE_COUNT } from './routine.js';
import {
  abbreviateWireText,
  stripMemberNumber as groupOf,
  isDelivery,
  isEmptyReply,
  isUndecoded,
  maskLiterals,
} from './wire-text.js';

/** A shorter gap may be a poll's interval or a back-off. */
const MIN_SILENCE_NS = 5e9;
const MIN_ROUND_NS = 50e6;
const MAX_STUCK_PER_MEMBER = 2;
const MAX_STEPS = 5;
const MAX_TEXT_LENGTH = 76;

interface Ending {
  exchange: TrafficExchange;
  note: string;
}

/** Returns the requests of the members that use a database, a broker or another service, by sender. Replicas are left out. */
export function groupByCaller(exchanges: readonly TrafficExchange[]): ReadonlyMap<string, TrafficExchange[]> {
  const responders = new Map(
    exchanges.filter(({ outcome }) => outcome === 'ok').map((one) => [one.connection, one.to]),
  );
  const isGreeting = (one: TrafficExchange) =>
    isUndecoded(one) && one.outcome === 'sent' && responders.get(one.connection) === one.from;
  const requests = exchanges.filter((one) => !isDelivery(one) && !isGreeting(one) && one.to !== ADAPTER_NAME);
  const servers = new Set(
    requests
      .filter(
        ({ protocol, role }) => ![undefined, 'service'].includes(serverKindOf(protocol)) && role !== 'housekeeping',
      )
      // A server may also send something unasked, such as its last error.
      .filter(({ outcome, role }) => outcome === 'ok' || role === 'write')
      .map(({ to }) => groupOf(to)),
  );
  const calls = requests.filter(
    ({ from, to }) => from !== ADAPTER_NAME && groupOf(from) !== groupOf(to) && !servers.has(groupOf(from)),
  );
  return Map.groupBy(calls, ({ from }) => from);
}

/** Shows the requests after which a caller made no progress until `end`. The evidence begins at `begin`. */
export function selectLastRequests(
  exchanges: readonly TrafficExchange[],
  begin: number,
  end: number,
): ExplanationStep[] {
  const endings = [...groupByCaller(exchanges.filter(({ start }) => start <= end)).values()].flatMap((sent) => {
    const silence = findSilence(sent, end);
    return silence === undefined ? findStuckRequests(sent, begin, end) : [silence];
  });
  return endings
    .sort((a, b) => Number(hasFailed(b.exchange)) - Number(hasFailed(a.exchange)))
    .slice(0, MAX_STEPS)
    .map(({ exchange, note }, rank) => {
      const { protocol, from, to, start, request, reply } = exchange;
      const texts = [request, reply ?? []].flat().map((text) => abbreviateWireText(text, MAX_TEXT_LENGTH));
      return {
        kind: 'exchange',
        events: [],
        time: start,
        subject: `${from} → ${to}`,
        text: escapeTerminal(texts.join(' ⇒ ')),
        context: [],
        warnings: [describeExchangeOutcome(exchange) ?? [], escapeTerminal(note)].flat(),
        proves: [],
        relevance: RELEVANCE.lastRequest - rank / MAX_STEPS,
        exchange: { index: exchanges.indexOf(exchange), protocol, from, to },
      };
    });
}

function hasFailed({ outcome, arrival }: TrafficExchange): boolean {
  return arrival === undefined || (outcome !== 'ok' && outcome !== 'sent');
}

function listFinalFailures(sent: readonly TrafficExchange[]): TrafficExchange[] {
  const { outcome, reply = '' } = sent.at(-1)!;
  const isSame = (one: TrafficExchange) =>
    hasFailed(one) && one.outcome === outcome && maskLiterals(one.reply ?? '') === maskLiterals(reply);
  return sent.slice(sent.findLastIndex((one) => !isSame(one)) + 1);
}

function findSilence(sent: readonly TrafficExchange[], end: number): Ending | undefined {
  const work = sent.filter((one) => one.role !== 'housekeeping' || hasFailed(one));
  const exchange = work.at(-1) ?? sent.at(-1)!;
  const length = end - exchange.start;
  if (length < MIN_SILENCE_NS || isWithinRhythm(work, end) || isPulling(sent, end)) return undefined;
  const failures = listFinalFailures(work.length > 0 ? work : sent);
  const attempts =
    failures.length > 1 ? `${failures.length} times since ${formatMilliseconds(failures[0]!.start)}; ` : '';
  const rest = exchange === sent.at(-1) ? 'nothing' : 'only handshakes and pings';
  return { exchange, note: `${attempts}then ${exchange.from} sends ${rest} for the last ${formatElapsed(length)}` };
}

/** A JetStream consumer that waits for messages renews its pull when that expires. */
function isPulling(sent: readonly TrafficExchange[], end: number): boolean {
  const pull = sent.findLast(({ topic }) => topic?.includes('.CONSUMER.MSG.NEXT.'));
  if (pull === undefined || sent.slice(sent.indexOf(pull)).some(hasFailed)) return false;
  const expiresNs = Number(/"expires": ?(\d+)/.exec(pull.request)?.[1] ?? 0);
  return end - pull.start < expiresNs + MIN_SILENCE_NS;
}

/** Whether the next of these requests may simply not be due yet, because the last two like it came as slowly. */
function isWithinRhythm(sent: readonly TrafficExchange[], end: number): boolean {
  const alike = sent.filter((one) => kindOf(one) === kindOf(sent.at(-1)!));
  const [first, second, last] = alike.slice(-3).map(({ start }) => start);
  return last !== undefined && end - last < 2 * Math.min(last - second!, second! - first!);
}

function kindOf({ to, label, request }: TrafficExchange): string {
  return `${groupOf(to)} ${maskLiterals(label ?? request)}`;
}

/** A burst of requests, as when a library starts, is one round. */
function countRounds(sent: readonly TrafficExchange[]): number {
  let count = 0;
  let begin = -Infinity;
  for (const { start } of sent) if (start - begin >= MIN_ROUND_NS) [count, begin] = [count + 1, start];
  return count;
}

/** A member may have several loops, of which only one is stuck. */
function findStuckRequests(sent: readonly TrafficExchange[], begin: number, end: number): Ending[] {
  // The capture omits the connects that succeed, so a failed one counts only if that server never answers again.
  const lastSuccesses = new Map(sent.flatMap((one, i) => (hasFailed(one) ? [] : [[groupOf(one.to), i] as const])));
  const work = sent.filter(({ role, to }, i) => role !== 'housekeeping' || i > (lastSuccesses.get(groupOf(to)) ?? -1));
  return [...Map.groupBy(work, kindOf).values()]
    .flatMap((alike) => {
      const last = alike.at(-1)!;
      const failures = listFinalFailures(alike);
      if (failures.length >= MIN_ROUTINE_COUNT) {
        const connection = failures[0]!.connection === last.connection ? ' on one connection' : '';
        const note = `${last.from} tries ${failures.length} times${connection} until ${formatMilliseconds(last.start)}, and never succeeds again`;
        return { exchange: failures[0]!, note };
      }
      const empty = alike.filter(isEmptyReply);
      const isPoll = empty.length >= alike.length / 2 && countRounds(empty) >= MIN_ROUTINE_COUNT && last.start < begin;
      const hasStopped = end - last.start >= MIN_SILENCE_NS && !isWithinRhythm(alike, end);
      const note = `${last.from} sends no such request for the last ${formatElapsed(end - last.start)}`;
      return hasStopped && (isPoll || (hasFailed(last) && last.outcome !== 'error')) ? { exchange: last, note } : [];
    })
    .sort((a, b) => b.exchange.start - a.exchange.start)
    .slice(0, MAX_STUCK_PER_MEMBER);
}
