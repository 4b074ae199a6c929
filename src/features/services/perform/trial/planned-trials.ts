import type { TrialRequest } from '../../../../history/trial-events.js';
import type { WireMessage } from '../../../simulators/network/wire.js';
import { isAdapterRequest, listTablesReadSkippingLocks, wereSentInTurn } from '../../model/conflicts.js';
import { STEP_NOT_REACHED } from '../../model/trials.js';
import { settleAfterFault } from './fault-recovery.js';
import { awaitCallback, sleep, type TrialTask } from './task.js';
import { type AimedFault, isLoss, planCrashOf, planFaultAt } from './trial-faults.js';
import { isRacePlan, listTestedSteps, type SerialRequest, type TrialPlan, type WorkHold } from './trial-plans.js';
import type { PerformedTrial, TrialRunner } from './trial-runner.js';

/**
 * Performs one race, or one trial with a fault. A plan without a fault sends two requests at once. A plan with a fault sends its first
 * request and watches the traffic, and the fault begins when the chosen step appears. A hold counts as a fault here: to race two
 * bookings, the first is held at its `UPDATE seats`, the second is sent meanwhile, and the first goes on when the second has ended.
 * The network releases a hold by itself, at that moment or at the hold's limit.
 *
 * The plan of that race is `{requests: [book, book], fault: {kind: 'hold', limit: 4e8, matches}}`, where `matches` recognizes the UPDATE
 * and `limit` is the longest hold. Times are in ns. The trial is built from these parts:
 *
 * - `runner.begin` resets the stores. `runner.send` sends at once, and its result is awaited later. `runner.settle` waits until the
 *   service has finished its work, and returns a `problem` if the state may still change.
 * - `traffic.listenOnce` waits for one message, and acts before the network passes it on. `traffic.sent` lists the trial's exchanges
 *   so far. The adapter is the program that sends the clients' requests.
 * - `planFaultAt` describes a fault that hits a given message. `addFault` registers it under a number, and `toggleFault` begins or ends it.
 *
 * The trial "crash after COMMIT" of `book` runs like this. Only one function listens to the traffic at a time.
 *
 *   1. `injectAtStep` listens for the COMMIT, and `book` is sent.
 *   2. n1 sends the COMMIT. That ends the listening and begins the fault, so n1 crashes when the COMMIT has arrived.
 *   3. `book` ends with an error or a timeout. The trial stops listening, in case the COMMIT never came.
 *   4. The trial ends the fault, and `settleAfterFault` waits for the service to recover.
 *
 * With `crashesSender`, the fault of step 2 is a lost write, and `crashAfterReply` then listens for n1's reply to the client.
 */

/** A delay of 1 ns. It lets everything that is due at the current time happen first, such as the sending of a reply. */
const NEXT_INSTANT = 1;

const isClientRequest = ({ isReply, exchange }: WireMessage) => !isReply && isAdapterRequest(exchange);
const isReplyToClient = ({ isReply, exchange }: WireMessage) => isReply && isAdapterRequest(exchange);

/**
 * Runs the trial, and adds two facts from its traffic that the checker needs: whether the adapter sent its two requests one after the
 * other, and which tables were read with SKIP LOCKED.
 */
export function* runPlan(runner: TrialRunner, plan: TrialPlan): TrialTask<PerformedTrial> {
  const runWithoutFault = plan.workHold || plan.requests[1]?.follows ? runDuringWork : runAtOnce;
  const trial = yield* plan.fault ? runWithFault(runner, plan, plan.fault) : runWithoutFault(runner, plan);
  const { sent } = runner.crossTrial.traffic;
  const wasSentInTurn = isRacePlan(plan) && wereSentInTurn(sent);
  const skipsLocked = listTablesReadSkippingLocks(sent);
  return { ...trial, ...(wasSentInTurn && { wasSentInTurn }), ...(skipsLocked.length > 0 && { skipsLocked }) };
}

/** Call after a race. Returns whether the second request has waited until the hold of the first ended. In real time, it may just have been slow. */
export function wasSecondBlocked({ crossTrial, pace }: TrialRunner, { fault }: TrialPlan): boolean {
  const [, second] = crossTrial.traffic.sent.filter(isAdapterRequest);
  if (pace.isRealTime || fault?.kind !== 'hold' || second?.replied === undefined) return false;
  return second.replied - second.start >= fault.limit!;
}

function* runAtOnce(runner: TrialRunner, plan: TrialPlan): TrialTask<PerformedTrial> {
  const { offset = 0 } = plan;
  const trial = yield* runner.begin();
  if (plan.awaitsSecond) holdUntilSecondRequest(runner);
  const first = runner.send(plan.requests[0]);
  // Even the shortest real timer would give the first request a lead.
  if (offset > 0 || !runner.pace.isRealTime) yield* sleep(runner.ports, offset);
  const second = runner.send(plan.requests[1]);
  const requests = [yield* first, yield* second];
  runner.crossTrial.traffic.stopListening();
  return { ...trial, requests, problem: yield* runner.settle() };
}

function* runDuringWork(
  runner: TrialRunner,
  { requests: [first, second], workHold }: TrialPlan,
): TrialTask<PerformedTrial> {
  const trial = yield* runner.begin();
  const { requests, held } = yield* sendDuringWork(runner, first, second, workHold);
  const problem = yield* runner.settle();
  return { ...trial, requests, problem: workHold && !held ? STEP_NOT_REACHED : problem };
}

/**
 * Sends the second request when the first has its reply, and its background work has reached the hold, if there is one. Returns once that
 * hold has ended. `start` and `end` are the times of the second request, and `held` is the exchange that was held `until` some time.
 */
export function* sendDuringWork(runner: TrialRunner, first: SerialRequest, second: SerialRequest, hold?: WorkHold) {
  const { context } = runner.ports;
  const { request, held, outlastHold } = yield* startWork(runner, first, hold);
  const start = context.now();
  const requests = [request, yield* runner.send(second)];
  const end = context.now();
  yield* outlastHold();
  return { requests, start, end, held };
}

/** Sends a request, and returns when it has its reply and its background work has reached the hold. The caller must then outlast that. */
function* startWork(runner: TrialRunner, first: SerialRequest, hold: WorkHold | undefined) {
  const { run, context } = runner.ports;
  const { traffic } = runner.crossTrial;
  let held: { exchange: WireMessage['exchange']; until: number } | undefined;
  let onHeld: (() => void) | undefined;
  function stopWaiting(): void {
    onHeld?.();
    onHeld = undefined;
  }
  const stopHolding =
    hold &&
    traffic.watch((message) => {
      const { isReply, exchange } = message;
      const now = context.now();
      const isHeld = held
        ? !isReply && now < held.until && hold.isOtherJob(exchange)
        : hold.matches(message, traffic.sent);
      if (!isHeld) return;
      held ??= { exchange, until: now + hold.limit };
      context.toggleFault('begin', runner.addFault(planFaultAt({ kind: 'delay', limit: held.until - now }, message)));
      stopWaiting();
    });

  const request = yield* runner.send(first);
  if (hold !== undefined && held === undefined) {
    run.scheduleTimeout(context.now() + runner.mode().wait + runner.pace.backgroundHold, stopWaiting);
    yield* awaitCallback((then) => (onHeld = then));
  }
  // The second request may send a statement like the awaited one.
  if (held === undefined) stopHolding?.();
  function* outlastHold(): TrialTask {
    if (held !== undefined) yield* sleep(runner.ports, Math.max(0, held.until - context.now()));
    stopHolding?.();
  }
  return { request, held, outlastHold };
}

/** Holds the adapter's first request on the wire until it sends another, so that the two overlap. */
function holdUntilSecondRequest(runner: TrialRunner): void {
  const { context } = runner.ports;
  const { traffic } = runner.crossTrial;
  traffic.listenOnce(isClientRequest, (first) => {
    const hold = runner.addFault(planFaultAt({ kind: 'hold', limit: runner.pace.secondRequest }, first));
    context.toggleFault('begin', hold);
    const release = () => context.toggleFault('end', hold);
    traffic.listenOnce(isClientRequest, () => context.schedule(context.now(), release));
  });
}

/**
 * `offset` delays the second request until a lock of the held one has expired. `crashesSender` tests a crash between a
 * member's reply and a write that it has not awaited: the write is lost, and the member crashes once it has replied.
 */
function* runWithFault(runner: TrialRunner, plan: TrialPlan, fault: AimedFault): TrialTask<PerformedTrial> {
  const { context } = runner.ports;
  const { isInBackground, offset = 0, crashesSender } = plan;
  const [first, second] = listTestedSteps(plan);
  const trial = yield* runner.begin();
  const work = plan.isEarlyFault && (yield* startWork(runner, plan.requests[0], plan.workHold));

  // The second request is sent when the fault has begun. If the step never comes, it is sent after the first request.
  let secondReply: TrialTask<TrialRequest> | undefined;
  const sendSecond = () => (secondReply ??= runner.send(second));
  let senderCrash: number | undefined;
  const { number, hasHit } = injectAtStep(runner, fault, (victim) => {
    if (crashesSender) senderCrash = crashAfterReply(runner, victim);
    if (second !== undefined) context.schedule(context.now() + offset, sendSecond);
  });

  const requests = [yield* runner.send(first)];
  if (work) yield* work.outlastHold();
  // The step may belong to work that follows the reply.
  if (!hasHit()) yield* runner.settle();
  runner.crossTrial.traffic.stopListening();
  // A delay must run out before the faults are ended. Any other fault needs only the next instant to fire.
  yield* sleep(runner.ports, fault.kind === 'delay' ? fault.limit! : NEXT_INSTANT);
  const wasStepReached = hasHit() && (plan.workHold === undefined || work?.held !== undefined);
  if (second !== undefined) requests.push(yield* sendSecond());

  context.toggleFault('end', number);
  if (senderCrash !== undefined) context.toggleFault('end', senderCrash);
  yield* awaitCallback(context.awaitFaults);
  const problem = yield* settleAfterFault(runner, plan, fault, requests[0]);
  return {
    ...trial,
    requests: work ? [work.request, ...requests] : requests,
    problem: wasStepReached ? problem : STEP_NOT_REACHED,
    // The checker is more lenient with these two kinds of trials, because they can make a correct service give up or skip a write.
    ...(offset > 0 && { outlastsLock: true }),
    ...(fault.kind === 'lose-request' && !isInBackground && !crashesSender && { losesAwaitedStep: true }),
    ...(plan.outlastsClients && { outlastsClients: true }),
  };
}

/**
 * Begins the fault at the first message that matches its step, and then calls `onStep` with the member at which the fault is aimed.
 * Returns at once, with the fault's number and a function that says whether the fault has taken effect yet.
 */
function injectAtStep(runner: TrialRunner, fault: AimedFault, onStep: (victim: string) => void) {
  const { run, context, members } = runner.ports;
  const { traffic } = runner.crossTrial;
  // The caller needs the number now, although the fault can be described only when its message is known.
  const number = ++runner.crossTrial.faultCount;
  // This count includes lost requests.
  const lostBefore = members.wire.countLostReplies();
  // A step is counted among the exchanges of its own request, which an early fault's trial does not begin with.
  const earlier = traffic.sent.length;
  const isStep = (message: WireMessage) => fault.matches(message, traffic.sent.slice(earlier));
  traffic.listenOnce(isStep, (message) => {
    const victim = message.exchange[fault.victim ?? 'from'];
    runner.lastVictim = victim;
    context.addFault({ number, ...planFaultAt(fault, message) });
    const begin = () => context.toggleFault('begin', number);
    // A reply must leave before its sender crashes. In real time, the proxy ensures that.
    const mustLetReplyLeave = message.isReply && fault.kind === 'crash' && !runner.pace.isRealTime;
    if (mustLetReplyLeave) context.schedule(context.now() + NEXT_INSTANT, begin);
    else begin();
    onStep(victim);
  });
  const hasHit = () => (isLoss(fault) ? members.wire.countLostReplies() > lostBefore : run.firedFaults.has(number));
  return { number, hasHit };
}

/** Crashes a member as soon as its reply to the client has left. Returns the number of that fault. */
function crashAfterReply(runner: TrialRunner, member: string): number {
  const { context } = runner.ports;
  const { traffic } = runner.crossTrial;
  const number = runner.addFault({ ...planCrashOf(member), lasts: runner.pace.downtime });
  const crash = () => context.schedule(context.now() + NEXT_INSTANT, () => context.toggleFault('begin', number));
  const hasReplied = traffic.sent.findLast(isAdapterRequest)?.replied !== undefined;
  if (hasReplied) crash();
  else traffic.listenOnce(isReplyToClient, crash);
  return number;
}
