import type { TrafficExchange } from '../../../history/exchange.js';
import { isBlockingRead, serverKindOf } from '../../clusters/traffic/protocols.js';

/**
 * Separates the exchanges that requests cause from those that members send anyway. An exchange is one statement,
 * command or message with its reply. The traffic does not show why one was sent, so a run is compared with an idle run,
 * which has no requests.
 *
 * Suppose that a worker polls a table of jobs every second, and gets no rows while idle. After `book`, one poll returns
 * a row. That poll is caused, because the idle run has no such reply, and so is the rest of its transaction. The empty
 * polls around it are not.
 *
 * The poll that finds the job may look like this:
 *
 *   {from: 'worker1', to: 'db1', request: 'UPDATE jobs SET taken = 17', message: ..., reply: 'UPDATE 1', role: 'write'}
 *
 * `request` is its full text, and `message` is a pattern that all requests of its kind share. An exchange has four times: the request
 * leaves at `start` and arrives at `arrival`, and the reply leaves at `replied` and arrives at `end`. Its `transaction` is set if it
 * begins or ends one. A command such as BEGIN or COMMIT also has the `role` 'transaction'.
 *
 * Exchanges with the same `from`, `to` and `message` have the same signature, and may come from one timer. The rhythm of a signature
 * is the gaps between its exchanges in the idle run. An exchange is caused if its text or its reply is new for its signature. One that
 * looks the same as when idle is still caused if it is out of rhythm, if it follows caused work at once, or if it belongs to a caused
 * transaction. In doubt it counts as caused, because a needless step only costs a run.
 *
 * In real time, no timer keeps its rhythm, and a needless step may never occur again. So only the simulator tests for rhythm.
 *
 * A periodic job that passes through a queue keeps no rhythm, and its messages have new IDs each time. It is recognized as a whole: a burst of
 * several kinds of exchange is not caused if the idle run has each of them, with the same text and reply apart from IDs.
 *
 * A worker may also wait at its server instead of polling, as with Redis's BLPOP. It sends that read before `book`, and
 * `book` wakes it by pushing a job. Such a woken exchange is dated by its reply, so that it is attributed to `book`.
 */

/** The traffic of a run without faults. Times are in ns. */
export interface TracedTraffic {
  /** In order. They include those that were still open when the workload began. */
  exchanges: readonly TrafficExchange[];
  /** When the workload began. What happens earlier, such as the start of the members, is not under test. */
  start: number;
  end: number;
  isRealTime?: boolean | undefined;
}

export interface CausedExchange {
  exchange: TrafficExchange;
  /** Whether it waited at its server for something to do, as a blocking read does. */
  wasWoken: boolean;
  /** When it was sent. If it was woken, this is when its server replied. */
  time: number;
}

/** A program that does not sleep reacts to an input within this time. */
const REACTION_NS = 3e6;
/** A server that takes longer to answer may have been waiting. */
const WAIT_NS = 5e6;
/** A reply that takes this long probably reports that a blocking read has timed out. */
const TIMEOUT_NS = 500e6;
/** An exchange that recurs this often follows any work at once by chance, so that is no evidence of a cause. */
const BUSY_GAP_NS = 10e6;
/** A silence of this length ends a burst. */
const BURST_GAP_NS = 100e6;
/** A burst with fewer kinds of exchange may be a request's late write that merely looks like a timer's. */
const MIN_JOB_KINDS = 3;
/** Long texts are clipped at a place that depends on the length of their IDs, so only this many characters are compared. */
const COMPARED_LENGTH = 60;
/** How many of a machine's latest caused events are compared with each exchange. */
const MAX_RECENT_ACTIVITY = 64;

/**
 * Returns the exchanges of `trace` that its requests have caused, in the order of `time`. `idle` is the run without requests.
 * `sideOf` returns the same name for all members of a group, so that it does not matter which of them sent an exchange.
 */
export function findCausedExchanges(
  trace: TracedTraffic,
  idle: TracedTraffic,
  sideOf: (machine: string) => string,
): CausedExchange[] {
  const isCaused = createCauseTest(trace, idle, sideOf);
  const wasWoken = createWakeTest(trace);
  /** When each machine sent or received something that was caused. */
  const activityTimes = new Map<string, number[]>();
  /** By connection, while that has an open transaction. */
  const isTransactionCaused = new Map<number, boolean>();

  function followsCausedWork({ from, start }: TrafficExchange): boolean {
    const recent = activityTimes.get(from)?.slice(-MAX_RECENT_ACTIVITY) ?? [];
    return recent.some((time) => time <= start && start - time <= REACTION_NS);
  }

  const caused: TrafficExchange[] = [];
  for (const one of trace.exchanges) {
    const { from, to, connection, transaction } = one;
    const isOneCaused = isCaused(one, isTransactionCaused.get(connection) === true, followsCausedWork);
    if (transaction === 'end') isTransactionCaused.delete(connection);
    // A bare BEGIN does not show what the transaction is for, so it does not make the later statements count as caused.
    else if (transaction === 'begin') isTransactionCaused.set(connection, isOneCaused && one.role !== 'transaction');
    else if (isOneCaused && isTransactionCaused.has(connection)) isTransactionCaused.set(connection, true);
    if (!isOneCaused) continue;
    caused.push(one);
    activityTimes.getOrInsertComputed(from, () => []).push(one.start, one.end ?? one.start);
    activityTimes.getOrInsertComputed(to, () => []).push(one.arrival ?? one.start);
  }
  const periodic = findPeriodicJobs(trace, idle, sideOf);
  return caused
    .filter((one) => !periodic.has(one))
    .map((exchange) => ({ exchange, wasWoken: wasWoken(exchange) }))
    .map((one) => ({ ...one, time: one.wasWoken ? one.exchange.replied! : one.exchange.start }))
    .sort((a, b) => a.time - b.time);
}

/**
 * Returns a test for whether an exchange is caused, by the rules at the top of this file. The test must be called once for each
 * exchange of the trace, in order, because it remembers when each timer last fired. Within it, the first rule that applies decides.
 */
function createCauseTest(trace: TracedTraffic, idle: TracedTraffic, sideOf: (machine: string) => string) {
  // Two exchanges have the same key if they connect the same groups, and their replies differ at most in nonzero numbers.
  const replyKeyOf = (one: TrafficExchange) => `${sideOf(one.from)} ${sideOf(one.to)} ${outlineExchange(one)}`;
  const idleReplies = new Set(idle.exchanges.map(replyKeyOf));
  const idleTimeoutReplies = new Set(idle.exchanges.filter(isTimedOutWait).map(replyKeyOf));
  const idleBySignature = Map.groupBy(idle.exchanges, signatureOf);
  const rhythms = new Map([...idleBySignature].map(([signature, all]) => [signature, learnRhythm(all, idle)]));
  const hasNewText = createNewTextTest(idle);
  const ticks = findTimerTicks(trace, idle);
  /** For each signature, the latest exchange that came when its timer was expected to fire. */
  const latestExpected = new Map<string, TrafficExchange>();

  return (
    one: TrafficExchange,
    isInCausedTransaction: boolean,
    followsCausedWork: (exchange: TrafficExchange) => boolean,
  ): boolean => {
    if (hasNewText(one) && one.start >= trace.start && !isTimedOutWait(one)) return true;
    const signature = signatureOf(one);
    const time = one.start - trace.start;
    const rhythm = rhythms.get(signature);
    const previous = latestExpected.get(signature);
    const previousTime = previous && previous.start - trace.start;
    const fitsRhythm = rhythm !== undefined && (trace.isRealTime || rhythm.expects(time, previousTime));
    // Expected means that the members might send it now without any request. No request precedes the workload, so all is expected then.
    const isExpected = time < 0 || fitsRhythm;
    // In real time, the end of the trace may cut off the reply to an ordinary poll, so a missing reply is not a new one.
    if (trace.isRealTime && isExpected && one.outcome === 'unanswered') return false;
    if (isExpected) latestExpected.set(signature, one);
    // Once a request has changed some data, every later poll returns it. Only the first of those is caused.
    const repeatsPreviousPoll =
      isExpected && one.role !== 'write' && one.request === previous?.request && one.reply === previous.reply;
    const hasNewReply = !idleReplies.has(replyKeyOf(one)) && !repeatsPreviousPoll;
    if (hasNewReply) return true;
    // A worker goes back to waiting whenever it has finished a job, so such a wait has no rhythm and its time proves nothing.
    if (isTimedOutWait(one) && idleTimeoutReplies.has(replyKeyOf(one))) return false;
    if (!isExpected || isInCausedTransaction) return true;
    // It looks like idle traffic and is on time. It is still caused if it follows caused work at once, unless that is by chance.
    return !trace.isRealTime && rhythm?.isBusy === false && followsCausedWork(one) && !ticks.has(one);
  };
}

/** Returns the exchanges of the bursts that only repeat what idle members do. */
function findPeriodicJobs(
  trace: TracedTraffic,
  idle: TracedTraffic,
  sideOf: (machine: string) => string,
): Set<TrafficExchange> {
  // Each word with a digit may be an ID or a time. A lone 0 stays, because it shows that a poll has found nothing.
  const withoutIds = (text = '') =>
    text.replace(/[\w.+/-]+/g, (word) => (word !== '0' && /\d/.test(word) ? '1' : word)).slice(0, COMPARED_LENGTH);
  const keyOf = ({ from, to, message, request, reply }: TrafficExchange) =>
    `${sideOf(from)} ${sideOf(to)} ${message} ${withoutIds(request)} ${withoutIds(reply)}`;
  const idleKeys = new Set(idle.exchanges.map(keyOf));
  const idleOutlines = new Set(idle.exchanges.map(outlineExchange));
  const isKnown = (one: TrafficExchange) =>
    one.outcome === 'unanswered' ? isBlockingRead(one) : idleKeys.has(keyOf(one));
  const timeOf = (one: TrafficExchange) => (isBlockingRead(one) ? (one.replied ?? one.start) : one.start);
  const bursts: TrafficExchange[][] = [];
  for (const one of trace.exchanges.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    const burst = bursts.at(-1);
    if (burst !== undefined && timeOf(one) - timeOf(burst.at(-1)!) < BURST_GAP_NS) burst.push(one);
    else bursts.push([one]);
  }
  const isPeriodicJob = (burst: readonly TrafficExchange[]) => {
    const kinds = new Set(burst.filter(({ role }) => role !== 'transaction').map(signatureOf));
    // Other work of timers is recognized by its rhythm, which is more exact.
    const usesQueue = burst.some((one) => isBlockingRead(one) || !idleOutlines.has(outlineExchange(one)));
    return kinds.size >= MIN_JOB_KINDS && usesQueue && burst.every(isKnown);
  };
  return new Set(bursts.filter(isPeriodicJob).flat());
}

/** Numbers and UUIDs. The digits in `stage2` are part of a name. */
const COUNTED_VALUE = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|(?<![a-z\d])\d+/gi;

/** Replaces each number and UUID with 0, so that `GET /jobs/7` and `GET /jobs/8` have the same text. */
export function withoutCounters(request: string): string {
  return request.replace(COUNTED_VALUE, '0');
}

/**
 * If idle members repeat only a few texts under a signature, the first exchange with any other text is new. The
 * returned test remembers each text that it is given.
 */
function createNewTextTest(idle: TracedTraffic): (exchange: TrafficExchange) => boolean {
  const known = new Map<string, Set<string>>();
  for (const [signature, all] of Map.groupBy(idle.exchanges, signatureOf)) {
    const texts = new Set(all.map(({ request }) => withoutCounters(request)));
    // The texts are few if each occurs at least twice on average.
    if (2 * texts.size <= all.length) known.set(signature, texts);
  }
  return (one) => {
    const texts = known.get(signatureOf(one));
    if (texts === undefined) return false;
    const text = withoutCounters(one.request);
    const isNew = !texts.has(text);
    texts.add(text);
    return isNew;
  };
}

/**
 * Returns the exchanges of `trace` that come from a timer, even if they happen to follow work at once. There are two conditions. In
 * the idle run, most exchanges with the signature are unprompted: their sender had not just sent or received something. And in `trace`,
 * the exchange is one period away from the previous and the next with its signature. The period is the mean gap in the idle run.
 */
function findTimerTicks(trace: TracedTraffic, idle: TracedTraffic): Set<TrafficExchange> {
  const lastActive = new Map<string, number>();
  const unprompted = new Set<TrafficExchange>();
  for (const one of idle.exchanges) {
    if (one.start - (lastActive.get(one.from) ?? -Infinity) > REACTION_NS) unprompted.add(one);
    lastActive.set(one.from, isTimedOutWait(one) ? one.start : (one.end ?? one.start));
    lastActive.set(one.to, one.arrival ?? one.start);
  }
  const idleBySignature = Map.groupBy(idle.exchanges, signatureOf);
  const ticks = [...Map.groupBy(trace.exchanges, signatureOf)].flatMap(([signature, all]) => {
    const usual = idleBySignature.get(signature) ?? [];
    const isMostlyUnprompted = 2 * usual.filter((one) => unprompted.has(one)).length > usual.length;
    if (usual.length < 3 || all.length < 2 || !isMostlyUnprompted) return [];
    const period = (usual.at(-1)!.start - usual[0]!.start) / (usual.length - 1);
    const isInPeriod = ({ start }: TrafficExchange, other: TrafficExchange | undefined) =>
      other === undefined || Math.abs(Math.abs(start - other.start) - period) <= slackOf(period);
    return all.filter((one, i) => isInPeriod(one, all[i - 1]) && isInPeriod(one, all[i + 1]));
  });
  return new Set(ticks);
}

/** Returns how far a timer may deviate from a gap, in ns: 2 ms, plus the smaller of 10% of the gap and 10 ms + 1% of it. */
function slackOf(gap: number): number {
  return 2e6 + Math.min(gap / 10, 10e6 + gap / 100);
}

/** Returns whether the exchange seems to be a blocking read that got nothing: its reply came very late, or never. */
function isTimedOutWait({ outcome, start, replied = Infinity }: TrafficExchange): boolean {
  return outcome !== 'sent' && replied - start >= TIMEOUT_NS;
}

function signatureOf({ from, to, message = '' }: TrafficExchange): string {
  return `${from} ${to} ${message}`;
}

/**
 * Returns the kind of message and its reply, in which every number but 0 becomes 1. A poll that finds work (`UPDATE 3`)
 * thus differs from an idle one (`UPDATE 0`), but not from another that finds work. For an unknown protocol, it returns
 * the sizes.
 */
export function outlineExchange({ message, request, reply }: TrafficExchange): string {
  return message === undefined ? `${request} ${reply}` : `${message} ${reply?.replace(/[1-9]\d*/g, '1')}`;
}

/** When idle members send the exchanges with one signature. Times count from the start of the workload. */
interface Rhythm {
  /** Returns whether the timer may fire at `time`. `previous` is the time of the last exchange that was expected. */
  expects(time: number, previous: number | undefined): boolean;
  /** Whether the gaps are all shorter than `BUSY_GAP_NS`. */
  isBusy: boolean;
}

/** `exchanges` are those of the idle run that have one signature. */
function learnRhythm(exchanges: readonly TrafficExchange[], { start, end }: TracedTraffic): Rhythm {
  const times = exchanges.map((one) => one.start - start);
  const gaps = times.slice(1).map((time, i) => time - times[i]!);
  // The distinct gaps, rounded to milliseconds.
  const usual = [...new Set(gaps.map((gap) => Math.round(gap / 1e6) * 1e6))].sort((a, b) => a - b);
  // The longest silence includes the one at the end. Otherwise what happens once, while a member starts, would look like a timer.
  const longest = Math.max(times[0]!, usual.at(-1) ?? 0, end - start - times.at(-1)!);
  return {
    isBusy: longest < BUSY_GAP_NS,
    expects(time, previous) {
      const gap = time - (previous ?? 0);
      const slack = slackOf(gap);
      // Work may postpone a poll, so no gap is too long to be expected.
      if (gap >= longest - slack) return true;
      if (previous === undefined) return Math.abs(time - times[0]!) <= slack;
      // A signature may have short and long gaps, so this gap is compared only with the idle gaps within a factor of two of it.
      const similar = usual.filter((one) => one >= gap / 2 - slack && one <= 2 * gap + slack);
      if (similar.length === 0) return false;
      // If the gaps are random, the idle run has not seen their extremes, so twice the range that it has seen is
      // accepted.
      const min = similar[0]!;
      const max = similar.at(-1)!;
      return Math.abs(gap - (min + max) / 2) <= max - min + slack;
    },
  };
}

/**
 * Returns a test for whether an exchange waited at its server until something woke it, as a BLPOP waits for an LPUSH.
 * It did if it was sent before the workload, or if its late reply closely follows a request on another connection.
 */
function createWakeTest({ exchanges, start, isRealTime }: TracedTraffic): (exchange: TrafficExchange) => boolean {
  const byServer = Map.groupBy(exchanges, ({ to }) => to);
  return (one) => {
    const { arrival, replied } = one;
    if (arrival === undefined || replied === undefined) return false;
    if (one.start < start) return true;
    // A real server may be slow for any reason, so only the kind of command counts there.
    if (isRealTime) return isBlockingRead(one);
    // A broker passes a request on at once, and it is the responder that takes time. So a late reply is no sign of waiting.
    if (serverKindOf(one.protocol) === 'broker' || replied - arrival < WAIT_NS) return false;
    const earliestWake = Math.max(arrival, replied - 2 * WAIT_NS);
    return byServer
      .get(one.to)!
      .some(
        ({ connection, arrival = -1 }) => connection !== one.connection && earliestWake < arrival && arrival <= replied,
      );
  };
}
