import { ADAPTER_NAME } from '../../../history/event.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { PendingWorkReport } from '../../../history/pending-work.js';
import { revisionOf } from '../../../history/revisions.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { STEP_NOT_REACHED, type TrialEvent, type TrialRequest } from '../../../history/trials.js';
import { getOrCreate } from '../../../support/collections.js';
import type { OperationStep } from '../../scenario/scenario.js';
import { isAdapterRequest, wereSentInTurn } from '../model/conflicts.js';
import { type AimedFault, planCrashOf, planFaultAt } from '../plan/aim.js';
import type { LoneTrace, TrialPlan } from '../plan/plan-tests.js';
import { EARLY_REDELIVERY, type TrialPace } from '../waits.js';
import { createServiceState, TrialError, type TrialPorts, toTrialRequest } from './service-state.js';
import { awaitCallback, type TrialTask } from './task.js';

/** Performs single trials: resets the state, sends the requests, injects the fault, and waits until the members have settled. */

export interface TrialMode {
  /** See `ServiceState.reset`. */
  restarts: boolean;
  /** For how many ns a request may cause work that no traffic announces. */
  wait: number;
}

export type PerformedTrial = Pick<TrialEvent, 'number' | 'since' | 'requests' | 'problem' | 'wasSentInTurn'>;
export type TrialRunner = ReturnType<typeof createTrialRunner>;

/** A member that watches a store reacts to its restoration. */
const PAUSE_AFTER_RESET = 20e6;
/** A hurried trial takes a delivery for abandoned this long after its usual work would be done. */
const ABANDONED_AFTER = 1e9;
const HURRY_INTERVAL = 200e6;
/** Long enough for a busy machine, and too short to make a client time out. */
const MAX_WAIT_FOR_SECOND_REQUEST = 400e6;
/** Idle traffic from before a trial shows when the next poll is due. */
const MAX_EARLIER_EXCHANGES = 500;

export function createTrialRunner(ports: TrialPorts, pace: TrialPace, modeOf: () => TrialMode) {
  const { run, context, members } = ports;
  const { now } = context;
  const state = createServiceState(ports, settle);
  const ids = new Map<string, number>();
  let [trialCount, faultCount] = [0, run.scenario.faults.length];
  let [earlier, sent]: TrafficExchange[][] = [[], []];
  let lastVictim: string;
  let onMessage: ((message: WireMessage) => void) | undefined;
  members.wire.watch((message) => {
    if (!message.isReply) sent.push(message.exchange);
    onMessage?.(message);
  });

  const idOf = ({ operation, arguments: args }: OperationStep) =>
    getOrCreate(ids, canonicalJson([operation, args]), () => ids.size + 1);
  const sleep = (ns: number) => awaitCallback((then) => run.scheduleTimeout(now() + ns, then));

  /** Returns why the state may still change. */
  function* settle(wait = modeOf().wait): TrialTask<string | undefined> {
    yield* sleep(wait);
    const left = yield* awaitCallback<PendingWorkReport | undefined>(members.settling.waitBetweenRequests);
    if (members.hasExit()) throw new TrialError('a member has exited, so the remaining trials did not run');
    return left?.isPremature ? `${left.what}. Raise limits.patience` : undefined;
  }

  /** Saves the wait for a broker's timeout, while `isWanted`. */
  function keepHurrying(isWanted: () => boolean): void {
    if (!isWanted() || run.phase() !== 'working') return;
    const next = () => context.schedule(now() + HURRY_INTERVAL, () => keepHurrying(isWanted));
    const receipts = members.settling.listAbandoned(modeOf().wait + ABANDONED_AFTER);
    if (receipts.length === 0) return void next();
    state.omissions.add(EARLY_REDELIVERY);
    members.callAdapter({ hook: 'hurry-state', receipts }, pace.patience, next);
  }

  /** Sends a request now, and returns a task that waits for its end. */
  function send(step: OperationStep): TrialTask<TrialRequest> {
    let ended: TrialRequest | undefined;
    let onEnd: ((request: TrialRequest) => void) | undefined;
    // A request that is sent again keeps its key. The number has eight digits, so that it is masked like a generated ID.
    const tx = `${step.client}-${1e7 + trialCount}`;
    context.clients.get(step.client)!.perform({ ...state.requestOf(step), tx }, (completion) => {
      ended = toTrialRequest(idOf(step), step.operation, completion!, run);
      onEnd?.(ended);
    });
    return awaitCallback((then) => (ended ? then(ended) : (onEnd = then)));
  }

  function* begin(): TrialTask<Pick<TrialEvent, 'number' | 'since'>> {
    yield* state.reset(modeOf().restarts);
    yield* sleep(PAUSE_AFTER_RESET);
    const all = [...earlier, ...sent].filter(({ from }) => from !== ADAPTER_NAME);
    earlier = all.filter(({ outcome }, i) => outcome === 'unanswered' || i >= all.length - MAX_EARLIER_EXCHANGES);
    sent = [];
    return { number: ++trialCount, since: context.eventCount() };
  }

  /** Without requests, it watches the idle members for `idleTime` ns. */
  function* runSerially(
    order: readonly OperationStep[],
    idleTime = 0,
  ): TrialTask<PerformedTrial & { trace: LoneTrace }> {
    const trial = yield* begin();
    const start = now();
    const requests: TrialRequest[] = [];
    let [latencyMs, problem] = [0, order.length === 0 ? yield* settle(idleTime) : undefined];
    for (const step of order) {
      requests.push(yield* send(step));
      latencyMs = (now() - start) / 1e6;
      problem = yield* settle();
    }
    if (problem !== undefined) throw new TrialError(`a serial run did not settle: ${problem}`);
    const windows = order.slice(0, 1).map(({ operation }) => ({ operation, from: start, to: Infinity }));
    const before = order.length > 0 ? earlier : earlier.filter(({ outcome }) => outcome === 'unanswered');
    // The decoders go on changing an exchange, as when a later trial wakes a blocking read.
    const exchanges = [...before, ...sent].map((one) => ({ ...one }));
    const { isRealTime } = pace;
    // The way back from a real adapter takes as long as some background work.
    const replied = isRealTime ? sent.findLast(({ from, end }) => from === ADAPTER_NAME && end)?.end : undefined;
    if (replied !== undefined) latencyMs = Math.min(latencyMs, (replied - start) / 1e6);
    const trace = {
      isRealTime,
      start,
      end: now(),
      windows,
      exchanges,
      connections: members.wire.listConnections(),
      latencyMs,
    };
    return { ...trial, requests, trace };
  }

  function* runBackToBack([a, b]: readonly OperationStep[]): TrialTask<PerformedTrial> {
    const trial = { ...(yield* begin()), requests: [yield* send(a), yield* send(b)] };
    yield* settle();
    return trial;
  }

  /** Repeats the latest crash without a request. */
  function* runRestart(): TrialTask<PerformedTrial> {
    const [trial, number] = [yield* begin(), ++faultCount];
    context.addFault({ number, ...planCrashOf(lastVictim) });
    for (const change of ['begin', 'end'] as const) {
      context.toggleFault(change, number);
      yield* awaitCallback(context.awaitFaults);
    }
    yield* settle(modeOf().wait + pace.retryTime);
    return { ...trial, requests: [] };
  }

  /** Holds the adapter's first request on the wire until it sends another. */
  function holdUntilSecondRequest(): void {
    const isRequest = ({ isReply, exchange }: WireMessage) => !isReply && isAdapterRequest(exchange);
    onMessage = (first) => {
      if (!isRequest(first)) return;
      const number = ++faultCount;
      context.addFault({ number, ...planFaultAt({ kind: 'hold', limit: MAX_WAIT_FOR_SECOND_REQUEST }, first) });
      context.toggleFault('begin', number);
      onMessage = (second) => {
        if (!isRequest(second)) return;
        onMessage = undefined;
        context.schedule(now(), () => context.toggleFault('end', number));
      };
    };
  }

  function* runAtOnce({ requests: [a, b], offset = 0, awaitsSecond }: TrialPlan): TrialTask<PerformedTrial> {
    const trial = yield* begin();
    if (awaitsSecond) holdUntilSecondRequest();
    const first = send(a);
    // Even the shortest real timer gives the first request a lead.
    if (offset > 0 || !pace.isRealTime) yield* sleep(offset);
    const second = send(b);
    const requests = [yield* first, yield* second];
    onMessage = undefined;
    return { ...trial, requests, problem: yield* settle() };
  }

  function* runWithFault(
    { requests: [a, b], isInBackground }: TrialPlan,
    fault: AimedFault,
  ): TrialTask<PerformedTrial> {
    const trial = yield* begin();
    const [number, lostBefore] = [++faultCount, members.wire.countLostReplies()];
    let second: TrialTask<TrialRequest> | undefined;
    onMessage = (message) => {
      if (!fault.matches(message, sent)) return;
      onMessage = undefined;
      lastVictim = message.exchange[fault.victim ?? 'from'];
      context.addFault({ number, ...planFaultAt(fault, message) });
      const start = () => context.toggleFault('begin', number);
      // The reply must leave before its sender crashes. A proxy sees to that.
      if (message.isReply && fault.kind === 'crash' && !pace.isRealTime) context.schedule(now() + 1, start);
      else start();
      if (b !== undefined) context.schedule(now(), () => (second = send(b)));
    };
    const requests = [yield* send(a)];
    const hasHit = () =>
      fault.kind === 'lose-reply' ? members.wire.countLostReplies() > lostBefore : run.firedFaults.has(number);
    if (!hasHit()) yield* settle();
    onMessage = undefined;
    yield* sleep(fault.kind === 'delay' ? fault.limit! : 1);
    const isReached = hasHit();
    if (b !== undefined) requests.push(yield* second ?? send(b));
    context.toggleFault('end', number);
    yield* awaitCallback(context.awaitFaults);
    const mayRetry = fault.kind === 'lose-reply' && (isInBackground || requests[0].outcome === 'timeout');
    let isHurrying = pace.isHurried && b === undefined;
    keepHurrying(() => isHurrying);
    let problem = yield* settle(modeOf().wait + (mayRetry ? pace.retryTime : 0));
    // A real worker restarts slowly, and may have found its work only now.
    if (pace.isRealTime && fault.kind === 'crash') problem ??= yield* settle();
    isHurrying = false;
    return { ...trial, requests, problem: isReached ? problem : STEP_NOT_REACHED };
  }

  function* runPlan(plan: TrialPlan): TrialTask<PerformedTrial> {
    const trial = yield* plan.fault ? runWithFault(plan, plan.fault) : runAtOnce(plan);
    const isRecorded = plan.requests.length > 1 && revisionOf(run.scenario).forcedOverlaps;
    return isRecorded && wereSentInTurn(sent) ? { ...trial, wasSentInTurn: true } : trial;
  }

  return {
    state,
    idOf,
    settle,
    send,
    runSerially,
    runBackToBack,
    runRestart,
    runPlan,
  };
}
