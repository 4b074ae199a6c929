import { ERROR_CODES } from '../../history/error-codes.js';
import type { SystemSpec } from '../../history/header.js';
import { isLimitSet } from '../../scenario/overrides.js';
import type { OperationCompletion } from '../../system/clients/session.js';
import { patienceOf } from '../patience.js';
import type { RunComponents } from './dispatch.js';
import type { RunContext } from './run-context.js';
import { createTimerWait } from './timer-wait.js';

/**
 * The final reads of an open system. Its nodes may gossip forever, so silence cannot show that they have caught up.
 * Instead, the harness reads the nodes in rounds, and a RoundReader decides what to read and when to stop.
 */

export interface RoundRequest {
  node: string;
  operation: string;
  arguments: Record<string, unknown>;
}

/** Yields the requests of a round, is given the completion of each, and returns true if the round made progress. */
export type ReadRound = Generator<RoundRequest, boolean, OperationCompletion | undefined>;

/** `standstill` is the time since a round last made progress. All times are in ns. */
export interface RoundReader {
  /** No round is scheduled after this time. */
  timeout: number;
  /** True if checkers must ignore all rounds but the last. */
  supersedesEarlierRounds: boolean;
  /** Must not be a generator function itself: V8 would retain it, and with it the run, until the next full collection. */
  round(standstill: number): ReadRound;
  /** Returns the pause before the next round, or undefined if the reads are over. */
  pauseAfterRound(standstill: number): number | undefined;
}

/** For each node. A queue group that chooses at random misses a subscriber in that many attempts once in over 100,000 times. */
const ATTEMPTS_PER_NODE = 12;

/**
 * While a timer may still change the nodes, a reader is shown no longer standstill than this many times `limits.quiet`. That is enough
 * to give up on a node that refuses reads, but not on one that is behind.
 */
const STANDSTILL_WITH_TIMERS = 10;

function promisesAgreement({ promises = [], optionalChecks = [] }: SystemSpec): boolean {
  const isPromised = promises.some(({ rules }) => rules.includes('replica-agreement/final-reads'));
  return isPromised && !optionalChecks.includes('replica-agreement');
}

/** Performs the reader's rounds, one request at a time, and then calls `onEnd`. */
export function readInRounds(
  run: RunContext,
  { clients, participants }: RunComponents,
  reader: RoundReader,
  onEnd: () => void,
): void {
  const clock = () => run.host.now() - (run.host.lagTime?.() ?? 0);
  const start = clock();
  let lastProgress = start;
  const patience = patienceOf(run.scenario);
  let mayTimersAct = createTimerWait(run.host);
  const mayWarmUp = createTimerWait(run.host);
  const warmUpLimit = patience?.total ?? (isLimitSet(run.scenario, 'settle') ? run.scenario.limits.settle : Infinity);
  /** The time spent on replicas that warm up, which leaves the nodes no less time to agree. */
  let warmUpTime = 0;
  /** For each node: how long its requests have timed out since its last reply. */
  const silences = new Map<string, number>();

  /** With patience, a request that times out is repeated until its node has been silent for all of it. */
  function read(request: RoundRequest, done: (completion?: OperationCompletion) => void): void {
    const { node: at, operation: name, arguments: args } = request;
    const sent = { at, name, operation: run.system.operations[name]!, arguments: args };
    if (patience === undefined) return clients.harness.perform(sent, done);
    const silence = silences.get(at) ?? 0;
    const timeout = Math.max(patience.firstTimeout, Math.min(silence, patience.total - silence));
    clients.harness.perform({ ...sent, timeout }, (completion) => {
      silences.set(at, completion?.timedOut ? silence + timeout : 0);
      if (completion?.timedOut && patience.needsEveryNode && silence < patience.total) read(request, done);
      else done(completion);
    });
  }

  /** A replica that has restarted may refuse requests until it has warmed up. Without its answer, its agreement cannot be checked. */
  function readWhenServing(request: RoundRequest, done: (completion?: OperationCompletion) => void): void {
    read(request, (completion) => {
      const isUnavailable = completion?.errorCode === ERROR_CODES.temporarilyUnavailable.code;
      const mayWait = isUnavailable && promisesAgreement(run.system.spec) && warmUpTime < warmUpLimit;
      if (!mayWait || !mayWarmUp(warmUpTime)) return done(completion);
      const backoff = Math.max(run.scenario.limits.quiet, Math.floor(warmUpTime / 2));
      const pause = Math.min(backoff, warmUpLimit - warmUpTime);
      warmUpTime += pause;
      run.scheduleTimeout(run.host.now() + pause, () => {
        if (run.phase() !== 'final reads') return;
        mayTimersAct = createTimerWait(run.host);
        participants.takeResponders();
        readWhenServing(request, done);
      });
    });
  }

  /** The operations and nodes for which the broker has always chosen another node. */
  const unreachable = new Set<string>();

  /** A broker may pass a request to any node, so it is repeated until the intended one has answered. Checkers use the last attempt. */
  function readAtNode(request: RoundRequest, done: (completion?: OperationCompletion) => void, attempt = 1): void {
    const { nodes } = run.header;
    const target = `${request.operation} ${request.node}`;
    participants.takeResponders();
    readWhenServing(request, (completion) => {
      const [responder, ...others] = participants.takeResponders();
      const wasDiverted = others.length === 0 && responder !== request.node && nodes.includes(responder!);
      if (wasDiverted && attempt >= ATTEMPTS_PER_NODE * nodes.length) unreachable.add(target);
      if (wasDiverted && !unreachable.has(target)) readAtNode(request, done, attempt + 1);
      else done(completion);
    });
  }

  function continueRound(round: ReadRound, completion?: OperationCompletion): void {
    const step = round.next(completion);
    if (step.done) return endRound(step.value);
    readAtNode(step.value, (next) => continueRound(round, next));
  }

  function endRound(hasProgress: boolean): void {
    if (hasProgress) lastProgress = clock();
    const standstill = clock() - lastProgress;
    const shown = STANDSTILL_WITH_TIMERS * run.scenario.limits.quiet;
    const awaitsTimers = patience === undefined && !isLimitSet(run.scenario, 'settle') && mayTimersAct(standstill);
    const pause = reader.pauseAfterRound(awaitsTimers ? Math.min(standstill, shown) : standstill);
    if (pause === undefined || (clock() >= start + warmUpTime + reader.timeout && !awaitsTimers)) return onEnd();
    // A long wait would otherwise fill the history with equal reads.
    const isLong = patience !== undefined || (awaitsTimers && standstill > 2 * shown);
    const backoff = isLong && pause > 0 ? Math.floor((patience === undefined ? standstill : clock() - start) / 4) : 0;
    run.scheduleTimeout(run.host.now() + Math.max(pause, backoff), () => {
      if (run.phase() !== 'final reads') return;
      if (reader.supersedesEarlierRounds) run.record({ v: 'run', k: 'settled' });
      continueRound(reader.round(clock() - lastProgress));
    });
  }

  continueRound(reader.round(0));
}
