import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { isBlockingRead, serverKindOf } from '../../../history/traffic/protocols.js';
import { getOrCreate, groupByKey } from '../../../support/collections.js';

/**
 * Separates what requests cause from what members do anyway. The wire does not say why something was sent, so a run is compared
 * with one that has no requests. An exchange is caused if the idle run has none like it, with such a text and reply. One that
 * looks the same is still caused if it is out of the idle rhythm, if it follows caused work at once, or if it belongs to a caused
 * transaction. A doubt counts as caused, because a needless step only costs a run.
 *
 * In real time, no timer keeps its rhythm, and a needless step may never come again. So only the content counts there.
 */

/** The traffic of a run without faults. Times are in ns. */
export interface TracedTraffic {
  /** In order. They include those that were still open when the workload began. */
  exchanges: readonly TrafficExchange[];
  start: number;
  end: number;
  isRealTime?: boolean | undefined;
}

export interface CausedExchange {
  exchange: TrafficExchange;
  /** Whether it waited at its server for something to do, as a blocking read does. */
  wasWoken: boolean;
  /** When it was sent, or else when it was woken. */
  time: number;
}

/** A program that does not sleep reacts to an input within this time. */
const REACTION_NS = 3e6;
/** A server that takes longer to answer may have been waiting. */
const WAIT_NS = 5e6;
/** A reply that takes this long, and is the idle one, reports a timeout. */
const TIMEOUT_NS = 500e6;
/** What is sent this often follows everything at once. */
const BUSY_GAP_NS = 10e6;
/** Bounds the inputs of a machine that are compared with each exchange. */
const MAX_RECENT_INPUTS = 64;

/** `sideOf` returns the same name for all members of a group. The result is in the order of `time`. */
export function findCausedExchanges(
  trace: TracedTraffic,
  idle: TracedTraffic,
  sideOf: (machine: string) => string,
): CausedExchange[] {
  const signatureOf = (one: TrafficExchange) => `${sideOf(one.from)} ${sideOf(one.to)} ${outlineExchange(one)}`;
  const routine = new Set(idle.exchanges.map(signatureOf));
  const idleWaits = new Set(idle.exchanges.filter(waitsInVain).map(signatureOf));
  const rhythms = new Map([...groupByKey(idle.exchanges, seriesOf)].map(([key, all]) => [key, learnRhythm(all, idle)]));
  const wasWoken = createWakeTest(trace);
  const hasNewText = createNewTextTest(idle);
  const ticks = findTimerTicks(trace, idle);
  const latestDue = new Map<string, TrafficExchange>();
  /** When each machine sent or received something that was caused. */
  const inputs = new Map<string, number[]>();
  /** Whether the open transaction of a connection has been caused. */
  const transactions = new Map<number, boolean>();

  function followsWork({ from, start }: TrafficExchange): boolean {
    const recent = inputs.get(from)?.slice(-MAX_RECENT_INPUTS) ?? [];
    return recent.some((time) => time <= start && start - time <= REACTION_NS);
  }

  function isCaused(one: TrafficExchange): boolean {
    if (hasNewText(one) && one.start >= trace.start && !waitsInVain(one)) return true;
    const series = seriesOf(one);
    const time = one.start - trace.start;
    const rhythm = rhythms.get(series);
    const previous = latestDue.get(series);
    const isDue =
      time < 0 ||
      (rhythm !== undefined && (trace.isRealTime || rhythm.expects(time, previous && previous.start - trace.start)));
    // A real poll takes long enough for the end of the trace to cut off its reply.
    if (trace.isRealTime && isDue && one.outcome === 'unanswered') return false;
    if (isDue) latestDue.set(series, one);
    // A poll goes on to return what a request has changed.
    const isRepeated =
      isDue && one.role !== 'write' && one.request === previous?.request && one.reply === previous.reply;
    if (!routine.has(signatureOf(one)) && !isRepeated) return true;
    if (waitsInVain(one) && idleWaits.has(signatureOf(one))) return false;
    if (!isDue || transactions.get(one.connection)) return true;
    return !trace.isRealTime && rhythm?.isBusy === false && followsWork(one) && !ticks.has(one);
  }

  const caused = trace.exchanges.filter((one) => {
    const { from, to, connection, transaction } = one;
    const result = isCaused(one);
    if (transaction === 'end') transactions.delete(connection);
    else if (transaction === 'begin') transactions.set(connection, result && one.role !== 'transaction');
    else if (result && transactions.has(connection)) transactions.set(connection, true);
    if (result) {
      getOrCreate(inputs, from, () => []).push(one.start, one.end ?? one.start);
      getOrCreate(inputs, to, () => []).push(one.arrival ?? one.start);
    }
    return result;
  });
  return caused
    .map((exchange) => ({ exchange, wasWoken: wasWoken(exchange) }))
    .map((one) => ({ ...one, time: one.wasWoken ? one.exchange.replied! : one.exchange.start }))
    .sort((a, b) => a.time - b.time);
}

/** Numbers and UUIDs. The digits in `stage2` are part of a name. */
const COUNTED_VALUE = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|(?<![a-z\d])\d+/gi;

export function withoutCounters(request: string): string {
  return request.replace(COUNTED_VALUE, '0');
}

/** If a series of idle members repeats a few texts, the first exchange with any other text is new. */
function createNewTextTest(idle: TracedTraffic): (exchange: TrafficExchange) => boolean {
  const known = new Map<string, Set<string>>();
  for (const [series, all] of groupByKey(idle.exchanges, seriesOf)) {
    const texts = new Set(all.map(({ request }) => withoutCounters(request)));
    if (2 * texts.size <= all.length) known.set(series, texts);
  }
  return (one) => {
    const texts = known.get(seriesOf(one));
    const count = texts?.size;
    return texts?.add(withoutCounters(one.request)).size !== count;
  };
}

/**
 * Returns the exchanges that come from a timer even if they follow work at once. In the idle run, their series usually
 * follows nothing. In this run, each is the idle run's mean period away from both of its neighbours.
 */
function findTimerTicks(trace: TracedTraffic, idle: TracedTraffic): Set<TrafficExchange> {
  const lastActive = new Map<string, number>();
  const unprompted = new Set<TrafficExchange>();
  for (const one of idle.exchanges) {
    if (one.start - (lastActive.get(one.from) ?? -Infinity) > REACTION_NS) unprompted.add(one);
    lastActive.set(one.from, waitsInVain(one) ? one.start : (one.end ?? one.start));
    lastActive.set(one.to, one.arrival ?? one.start);
  }
  const idleSeries = groupByKey(idle.exchanges, seriesOf);
  const ticks = [...groupByKey(trace.exchanges, seriesOf)].flatMap(([series, all]) => {
    const usual = idleSeries.get(series) ?? [];
    if (usual.length < 3 || all.length < 2 || 2 * usual.filter((one) => unprompted.has(one)).length <= usual.length)
      return [];
    const period = (usual.at(-1)!.start - usual[0]!.start) / (usual.length - 1);
    const isInPeriod = ({ start }: TrafficExchange, other: TrafficExchange | undefined) =>
      other === undefined || Math.abs(Math.abs(start - other.start) - period) <= slackOf(period);
    return all.filter((one, i) => isInPeriod(one, all[i - 1]) && isInPeriod(one, all[i + 1]));
  });
  return new Set(ticks);
}

/** Returns how far a timer may deviate from a pause of this length. */
function slackOf(gap: number): number {
  return 2e6 + Math.min(gap / 10, 10e6 + gap / 100);
}

/** A worker goes back to waiting whenever it has finished something. */
function waitsInVain({ outcome, start, replied = Infinity }: TrafficExchange): boolean {
  return outcome !== 'sent' && replied - start >= TIMEOUT_NS;
}

/** The exchanges of a series may come from one timer. */
function seriesOf({ from, to, message = '' }: TrafficExchange): string {
  return `${from} ${to} ${message}`;
}

/** A poll that finds work has another reply than an idle one. Of an unknown protocol, only the sizes are known. */
export function outlineExchange({ message, request, reply }: TrafficExchange): string {
  return message === undefined ? `${request} ${reply}` : `${message} ${reply?.replace(/[1-9]\d*/g, '1')}`;
}

/** When idle members send the exchanges of a series. Times count from the start of the workload. */
interface Rhythm {
  /** `previous` is the time of the last one that was expected. */
  expects(time: number, previous: number | undefined): boolean;
  isBusy: boolean;
}

function learnRhythm(series: readonly TrafficExchange[], { start, end }: TracedTraffic): Rhythm {
  const times = series.map((one) => one.start - start);
  const gaps = times.slice(1).map((time, i) => time - times[i]!);
  const usual = [...new Set(gaps.map((gap) => Math.round(gap / 1e6) * 1e6))].sort((a, b) => a - b);
  // The silence at the end distinguishes a timer from what happens once, while a member starts.
  const longest = Math.max(times[0]!, usual.at(-1) ?? 0, end - start - times.at(-1)!);
  return {
    isBusy: longest < BUSY_GAP_NS,
    expects(time, previous) {
      const gap = time - (previous ?? 0);
      const slack = slackOf(gap);
      // Work may postpone a poll.
      if (gap >= longest - slack) return true;
      if (previous === undefined) return Math.abs(time - times[0]!) <= slack;
      const similar = usual.filter((one) => one >= gap / 2 - slack && one <= 2 * gap + slack);
      if (similar.length === 0) return false;
      // If pauses are random, the idle run has not seen the extremes.
      const least = similar[0]!;
      const most = similar.at(-1)!;
      return Math.abs(gap - (least + most) / 2) <= most - least + slack;
    },
  };
}

/** An exchange is woken if it was open before the workload, or if another connection's request lets its server answer. */
function createWakeTest({ exchanges, start, isRealTime }: TracedTraffic): (exchange: TrafficExchange) => boolean {
  const byServer = groupByKey(exchanges, ({ to }) => to);
  return (one) => {
    const { arrival, replied } = one;
    if (arrival === undefined || replied === undefined) return false;
    if (one.start < start) return true;
    // A real server may be slow for any reason.
    if (isRealTime) return isBlockingRead(one);
    // A broker passes a request on at once, and it is the responder that takes time.
    if (serverKindOf(one.protocol) === 'broker' || replied - arrival < WAIT_NS) return false;
    const since = Math.max(arrival, replied - 2 * WAIT_NS);
    return byServer
      .get(one.to)!
      .some(({ connection, arrival = -1 }) => connection !== one.connection && since < arrival && arrival <= replied);
  };
}
