import { flattenChanges, flattenReply, pathOfCell } from '../../../../checkers/compare/rows.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { PendingWorkReport } from '../../../history/pending-work.js';
import { revisionOf } from '../../../history/revisions.js';
import type { StoreChange } from '../../../history/store-changes.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import { EARLY_REDELIVERY, STEP_NOT_REACHED, type TrialEvent, type TrialRequest } from '../../../history/trials.js';
import { EPOCH_SECONDS } from '../../../runtime/hosts/sim/clock.js';
import { epochOfDate } from '../../../support/member-date.js';
import type { OperationStep } from '../../scenario/scenario.js';
import { isAdapterRequest, listTablesReadSkippingLocks, wereSentInTurn } from '../model/conflicts.js';
import type { TrialPace } from '../waits.js';
import { copyExchanges, type TrialLedger } from './ledger.js';
import { createServiceState, TrialError, type TrialPorts, toTrialRequest } from './service-state.js';
import { awaitCallback, type TrialTask } from './task.js';
import { type AimedFault, planCrashOf, planFaultAt } from './trial-faults.js';
import type { LoneTrace, TrialPlan } from './trial-plans.js';
import { repeatUntilServed } from './unserved-requests.js';

/** Performs single trials: resets the state, sends the requests, injects the fault, and waits until the members have settled. */

export interface TrialMode {
  /** See `ServiceState.reset`. */
  restarts: boolean;
  /** For how many ns a request may cause work that no traffic announces. */
  wait: number;
}

export type PerformedTrial = Pick<
  TrialEvent,
  | 'number'
  | 'since'
  | 'clock'
  | 'requests'
  | 'problem'
  | 'wasSentInTurn'
  | 'outlastsLock'
  | 'losesAwaitedStep'
  | 'skipsLocked'
>;
export type SerialTrial = PerformedTrial & { trace: LoneTrace };
export type TrialRunner = ReturnType<typeof createTrialRunner>;

export function createTrialRunner(ports: TrialPorts, ledger: TrialLedger, pace: TrialPace, modeOf: () => TrialMode) {
  const { run, context, members } = ports;
  const { now } = context;
  const { idOf, traffic } = ledger;
  const state = createServiceState(ports, ledger, settle);
  let lastVictim: string;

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
    const next = () => context.schedule(now() + pace.redeliveryInterval, () => keepHurrying(isWanted));
    const receipts = members.settling.listAbandoned(modeOf().wait + pace.abandonedAfter);
    if (receipts.length === 0) return void next();
    state.omissions.add(EARLY_REDELIVERY);
    members.callAdapter({ hook: 'hurry-state', receipts }, pace.patience, next);
  }

  /**
   * A request that is sent again keeps its key. The number has eight digits, so that it is masked like a generated ID. The rest must
   * not name the client, because equal requests of two clients share their serial runs.
   */
  function keyOf({ client }: OperationStep): string {
    if (!revisionOf(run.scenario).anonymousKeys) return `${client}-${1e7 + ledger.trialCount}`;
    const clients = [...context.clients.keys()];
    return `tx-${1e7 + ledger.trialCount * clients.length + clients.indexOf(client)}`;
  }

  /** Sends a request now, and returns a task that waits for its end. */
  function send(step: OperationStep): TrialTask<TrialRequest> {
    let ended: TrialRequest | undefined;
    let onEnd: ((request: TrialRequest) => void) | undefined;
    const tx = keyOf(step);
    context.clients.get(step.client)!.perform({ ...state.requestOf(step), tx }, (completion) => {
      ended = toTrialRequest(idOf(step), step.operation, completion!, run);
      onEnd?.(ended);
    });
    return awaitCallback((then) => (ended ? then(ended) : (onEnd = then)));
  }

  /** Returns the ms since 1970 on the members' clock. */
  function readClock(): number {
    return pace.isRealTime
      ? Date.now()
      : Math.round(1000 * (epochOfDate(run.header.date) ?? EPOCH_SECONDS) + now() / 1e6);
  }

  /** A shorter value may be a flag or a count that is equal by chance. */
  function findGivenColumns(changes: readonly StoreChange[]): string[] {
    const values = flattenReply('given', context.results!.given).cells.map(({ value }) => value);
    const given = new Set(
      values.flatMap((value) => (typeof value !== 'boolean' && `${value}`.length > 2 ? `${value}` : [])),
    );
    const stored = flattenChanges(changes).filter(({ sign }) => sign > 0);
    return [
      ...new Set(
        stored.flatMap((row) => row.cells.flatMap((cell) => (given.has(`${cell.value}`) ? pathOfCell(row, cell) : []))),
      ),
    ];
  }

  function* begin(): TrialTask<Pick<TrialEvent, 'number' | 'since' | 'clock'>> {
    yield* state.reset(modeOf().restarts);
    yield* sleep(pace.afterRestore);
    traffic.beginTrial();
    return { number: ++ledger.trialCount, since: context.eventCount(), clock: [readClock(), readClock()] };
  }

  /** Without requests, it watches the idle members for `idleTime` ns. */
  function* runSerially(order: readonly OperationStep[], idleTime = 0): TrialTask<SerialTrial> {
    const attempt = () => attemptSerially(order, idleTime);
    if (!modeOf().restarts) return yield* repeatUntilServed(ports, attempt);
    // Fresh members would only begin to start again, so the trials learn how long to wait after each start.
    const unserved = members.firstAnswer.countUnserved();
    const trial = yield* attempt();
    const wasServed = members.firstAnswer.countUnserved() === unserved || run.scenario.given !== undefined;
    if (wasServed || ledger.warmUpTime !== undefined || !revisionOf(run.scenario).awaitedAnswers) return trial;
    yield* repeatUntilServed(ports, () => send(order[0]));
    ledger.warmUpTime = now() - trial.trace.start;
    return yield* attempt();
  }

  function* attemptSerially(order: readonly OperationStep[], idleTime: number): TrialTask<SerialTrial> {
    const trial = yield* begin();
    const start = now();
    const requests: TrialRequest[] = [];
    let latencyMs = 0;
    let problem = order.length === 0 ? yield* settle(idleTime) : undefined;
    for (const step of order) {
      requests.push(yield* send(step));
      latencyMs = (now() - start) / 1e6;
      problem = yield* settle();
    }
    if (problem !== undefined) throw new TrialError(`a serial run did not settle: ${problem}`);
    const windows = order.slice(0, 1).map(({ operation }) => ({ operation, from: start, to: Infinity }));
    const exchanges = copyExchanges(traffic.earlier, traffic.sent, order.length > 0);
    const { isRealTime } = pace;
    // The way back from a real adapter takes as long as some background work.
    const replied = isRealTime
      ? traffic.sent.findLast(({ from, end }) => from === ADAPTER_NAME && end)?.end
      : undefined;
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

  /** Delays the first `count` requests of the members by `share` of the longest delay that the client's timeout allows. */
  function* runSlowed(step: OperationStep, count: number, share: number): TrialTask<PerformedTrial> {
    const trial = yield* begin();
    const limit = Math.round(share * Math.min(pace.slowdown, run.scenario.limits.timeout / (4 * count)));
    let left = count;
    traffic.onMessage = (message) => {
      const { from, role, message: name } = message.exchange;
      if (message.isReply || from === ADAPTER_NAME || role === 'housekeeping' || name === undefined || left-- <= 0)
        return;
      const number = ++ledger.faultCount;
      context.addFault({ number, ...planFaultAt({ kind: 'delay', limit }, message) });
      context.toggleFault('begin', number);
    };
    const requests = [yield* send(step)];
    yield* settle(modeOf().wait + count * limit);
    traffic.onMessage = undefined;
    yield* settle();
    return { ...trial, requests };
  }

  /** Repeats the latest crash without a request. */
  function* runRestart(): TrialTask<PerformedTrial> {
    const trial = yield* begin();
    const number = ++ledger.faultCount;
    context.addFault({ number, ...planCrashOf(lastVictim) });
    for (const change of ['begin', 'end'] as const) {
      context.toggleFault(change, number);
      yield* awaitCallback(context.awaitFaults);
    }
    yield* settle(modeOf().wait + pace.retry);
    return { ...trial, requests: [] };
  }

  /** Holds the adapter's first request on the wire until it sends another. */
  function holdUntilSecondRequest(): void {
    const isRequest = ({ isReply, exchange }: WireMessage) => !isReply && isAdapterRequest(exchange);
    traffic.onMessage = (first) => {
      if (!isRequest(first)) return;
      const number = ++ledger.faultCount;
      context.addFault({ number, ...planFaultAt({ kind: 'hold', limit: pace.secondRequest }, first) });
      context.toggleFault('begin', number);
      traffic.onMessage = (second) => {
        if (!isRequest(second)) return;
        traffic.onMessage = undefined;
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
    traffic.onMessage = undefined;
    return { ...trial, requests, problem: yield* settle() };
  }

  /** Crashes a member as soon as its reply to the client has left. Returns the number of that fault. */
  function crashAfterReply(member: string): number {
    const number = ++ledger.faultCount;
    context.addFault({ number, ...planCrashOf(member), lasts: pace.downtime });
    const crash = () => context.schedule(now() + 1, () => context.toggleFault('begin', number));
    if (traffic.sent.findLast(isAdapterRequest)?.replied !== undefined) crash();
    else
      traffic.onMessage = ({ isReply, exchange }) => {
        if (!isReply || !isAdapterRequest(exchange)) return;
        traffic.onMessage = undefined;
        crash();
      };
    return number;
  }

  function* runWithFault(
    { requests: [a, b], isInBackground, offset = 0, crashesSender }: TrialPlan,
    fault: AimedFault,
  ): TrialTask<PerformedTrial> {
    const trial = yield* begin();
    const number = ++ledger.faultCount;
    const lostBefore = members.wire.countLostReplies();
    let second: TrialTask<TrialRequest> | undefined;
    let crash: number | undefined;
    traffic.onMessage = (message) => {
      if (!fault.matches(message, traffic.sent)) return;
      traffic.onMessage = undefined;
      lastVictim = message.exchange[fault.victim ?? 'from'];
      context.addFault({ number, ...planFaultAt(fault, message) });
      const start = () => context.toggleFault('begin', number);
      // The reply must leave before its sender crashes. A proxy sees to that.
      if (message.isReply && fault.kind === 'crash' && !pace.isRealTime) context.schedule(now() + 1, start);
      else start();
      if (crashesSender) crash = crashAfterReply(lastVictim);
      if (b !== undefined) context.schedule(now() + offset, () => (second ??= send(b)));
    };
    const requests = [yield* send(a)];
    const isLoss = fault.kind === 'lose-reply' || fault.kind === 'lose-request';
    const hasHit = () => (isLoss ? members.wire.countLostReplies() > lostBefore : run.firedFaults.has(number));
    if (!hasHit()) yield* settle();
    traffic.onMessage = undefined;
    yield* sleep(fault.kind === 'delay' ? fault.limit! : 1);
    const isReached = hasHit();
    if (b !== undefined) requests.push(yield* (second ??= send(b)));
    context.toggleFault('end', number);
    if (crash !== undefined) context.toggleFault('end', crash);
    yield* awaitCallback(context.awaitFaults);
    const mayRetry = isLoss && (isInBackground || requests[0].outcome === 'timeout');
    let isHurrying = pace.isHurried && b === undefined;
    keepHurrying(() => isHurrying);
    let problem = yield* settle(modeOf().wait + (mayRetry ? pace.retry : 0));
    // A real worker restarts slowly, and may have found its work only now.
    if (pace.isRealTime && (fault.kind === 'crash' || crashesSender)) problem ??= yield* settle();
    isHurrying = false;
    return {
      ...trial,
      requests,
      problem: isReached ? problem : STEP_NOT_REACHED,
      ...(offset > 0 && { outlastsLock: true }),
      ...(fault.kind === 'lose-request' && !isInBackground && !crashesSender && { losesAwaitedStep: true }),
    };
  }

  function* runPlan(plan: TrialPlan): TrialTask<PerformedTrial> {
    const trial = yield* plan.fault ? runWithFault(plan, plan.fault) : runAtOnce(plan);
    const { forcedOverlaps, widerTrials } = revisionOf(run.scenario);
    const wasSentInTurn = forcedOverlaps && plan.requests.length > 1 && wereSentInTurn(traffic.sent);
    const skipsLocked = widerTrials ? listTablesReadSkippingLocks(traffic.sent) : [];
    return { ...trial, ...(wasSentInTurn && { wasSentInTurn }), ...(skipsLocked.length > 0 && { skipsLocked }) };
  }

  return {
    state,
    idOf,
    settle,
    send: (step: OperationStep) => repeatUntilServed(ports, () => send(step)),
    readClock,
    findGivenColumns,
    runSerially,
    runBackToBack,
    runSlowed,
    runRestart,
    runPlan,
  };
}
