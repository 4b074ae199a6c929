import type { WireMessage } from '../../../../history/traffic/conversation.js';
import { EARLY_REDELIVERY, STEP_NOT_REACHED, type TrialRequest } from '../../../../history/trials.js';
import { isAdapterRequest, listTablesReadSkippingLocks, wereSentInTurn } from '../../model/conflicts.js';
import { awaitCallback, sleep, type TrialTask } from './task.js';
import { type AimedFault, planCrashOf, planFaultAt } from './trial-faults.js';
import type { TrialPlan } from './trial-plans.js';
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
 * - `traffic.onMessage` is a single callback that sees each message before the network passes it on. `traffic.sent` lists the trial's
 *   exchanges so far. The adapter is the program that sends the clients' requests.
 * - `planFaultAt` describes a fault that hits a given message. `addFault` registers it under a number, and `toggleFault` begins or ends it.
 */

/**
 * Runs the trial, and adds two facts from its traffic that the checker needs: whether the adapter sent its two requests one after the
 * other, and which tables were read with SKIP LOCKED.
 */
export function* runPlan(runner: TrialRunner, plan: TrialPlan): TrialTask<PerformedTrial> {
  const trial = yield* plan.fault ? runWithFault(runner, plan, plan.fault) : runAtOnce(runner, plan);
  const { sent } = runner.crossTrial.traffic;
  const wasSentInTurn = plan.requests.length > 1 && wereSentInTurn(sent);
  const skipsLocked = listTablesReadSkippingLocks(sent);
  return { ...trial, ...(wasSentInTurn && { wasSentInTurn }), ...(skipsLocked.length > 0 && { skipsLocked }) };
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
  runner.crossTrial.traffic.onMessage = undefined;
  return { ...trial, requests, problem: yield* runner.settle() };
}

/** Holds the adapter's first request on the wire until it sends another, so that the two overlap. */
function holdUntilSecondRequest(runner: TrialRunner): void {
  const { context } = runner.ports;
  const { traffic } = runner.crossTrial;
  const isRequest = ({ isReply, exchange }: WireMessage) => !isReply && isAdapterRequest(exchange);
  traffic.onMessage = (first) => {
    if (!isRequest(first)) return;
    const hold = runner.addFault(planFaultAt({ kind: 'hold', limit: runner.pace.secondRequest }, first));
    context.toggleFault('begin', hold);
    traffic.onMessage = (second) => {
      if (!isRequest(second)) return;
      traffic.onMessage = undefined;
      context.schedule(context.now(), () => context.toggleFault('end', hold));
    };
  };
}

const isLoss = ({ kind }: AimedFault) => kind === 'lose-reply' || kind === 'lose-request';

/**
 * `offset` delays the second request until a lock of the held one has expired. `crashesSender` tests a crash between a
 * member's reply and a write that it has not awaited: the write is lost, and the member crashes once it has replied.
 */
function* runWithFault(runner: TrialRunner, plan: TrialPlan, fault: AimedFault): TrialTask<PerformedTrial> {
  const { context } = runner.ports;
  const { isInBackground, offset = 0, crashesSender } = plan;
  const [first, second] = plan.requests;
  const trial = yield* runner.begin();

  // The second request is sent when the fault has begun. If the step never comes, it is sent after the first request.
  let secondReply: TrialTask<TrialRequest> | undefined;
  const sendSecond = () => (secondReply ??= runner.send(second));
  let senderCrash: number | undefined;
  const { number, hasHit } = injectAtStep(runner, fault, (victim) => {
    if (crashesSender) senderCrash = crashAfterReply(runner, victim);
    if (second !== undefined) context.schedule(context.now() + offset, sendSecond);
  });

  const requests = [yield* runner.send(first)];
  // The step may belong to work that follows the reply.
  if (!hasHit()) yield* runner.settle();
  runner.crossTrial.traffic.onMessage = undefined;
  // A delay must run out before the faults are ended. Any other fault needs only the next instant to fire.
  yield* sleep(runner.ports, fault.kind === 'delay' ? fault.limit! : 1);
  const wasStepReached = hasHit();
  if (second !== undefined) requests.push(yield* sendSecond());

  context.toggleFault('end', number);
  if (senderCrash !== undefined) context.toggleFault('end', senderCrash);
  yield* awaitCallback(context.awaitFaults);
  const problem = yield* settleAfterFault(runner, plan, fault, requests[0]);
  return {
    ...trial,
    requests,
    problem: wasStepReached ? problem : STEP_NOT_REACHED,
    // The checker is more lenient with these two kinds of trials, because they can make a correct service give up or skip a write.
    ...(offset > 0 && { outlastsLock: true }),
    ...(fault.kind === 'lose-request' && !isInBackground && !crashesSender && { losesAwaitedStep: true }),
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
  traffic.onMessage = (message) => {
    if (!fault.matches(message, traffic.sent)) return;
    traffic.onMessage = undefined;
    const victim = message.exchange[fault.victim ?? 'from'];
    runner.lastVictim = victim;
    context.addFault({ number, ...planFaultAt(fault, message) });
    const begin = () => context.toggleFault('begin', number);
    // A reply must leave before its sender crashes. In real time, the proxy ensures that.
    const mustLetReplyLeave = message.isReply && fault.kind === 'crash' && !runner.pace.isRealTime;
    if (mustLetReplyLeave) context.schedule(context.now() + 1, begin);
    else begin();
    onStep(victim);
  };
  const hasHit = () => (isLoss(fault) ? members.wire.countLostReplies() > lostBefore : run.firedFaults.has(number));
  return { number, hasHit };
}

/** Crashes a member as soon as its reply to the client has left. Returns the number of that fault. */
function crashAfterReply(runner: TrialRunner, member: string): number {
  const { context } = runner.ports;
  const { traffic } = runner.crossTrial;
  const number = runner.addFault({ ...planCrashOf(member), lasts: runner.pace.downtime });
  const crash = () => context.schedule(context.now() + 1, () => context.toggleFault('begin', number));
  const hasReplied = traffic.sent.findLast(isAdapterRequest)?.replied !== undefined;
  if (hasReplied) crash();
  else
    traffic.onMessage = ({ isReply, exchange }) => {
      if (!isReply || !isAdapterRequest(exchange)) return;
      traffic.onMessage = undefined;
      crash();
    };
  return number;
}

/** Waits for the service to recover. Returns the reason if the state may still change. */
function* settleAfterFault(
  runner: TrialRunner,
  plan: TrialPlan,
  fault: AimedFault,
  firstRequest: TrialRequest,
): TrialTask<string | undefined> {
  const { pace } = runner;
  const mayRetry = isLoss(fault) && (plan.isInBackground || firstRequest.outcome === 'timeout');
  // Only a fault makes a consumer abandon a message. A race does not.
  let wantsRedelivery = pace.isHurried && plan.requests.length === 1;
  redeliverEarlyWhile(runner, () => wantsRedelivery);
  let problem = yield* runner.settle(runner.mode().wait + (mayRetry ? pace.retry : 0));
  // A real worker restarts slowly, and may have found its work only now.
  if (pace.isRealTime && (fault.kind === 'crash' || plan.crashesSender)) problem ??= yield* runner.settle();
  wantsRedelivery = false;
  return problem;
}

/** Keeps asking the brokers to redeliver the messages that a consumer has abandoned, which saves the wait for their timeout. */
function redeliverEarlyWhile(runner: TrialRunner, isWanted: () => boolean): void {
  const { pace } = runner;
  const { run, context, members } = runner.ports;
  if (!isWanted() || run.phase() !== 'working') return;
  const checkLater = () =>
    context.schedule(context.now() + pace.redeliveryInterval, () => redeliverEarlyWhile(runner, isWanted));
  const receipts = members.settling.listAbandoned(runner.mode().wait + pace.abandonedAfter);
  if (receipts.length === 0) return void checkLater();
  runner.state.omissions.add(EARLY_REDELIVERY);
  members.callAdapter({ hook: 'hurry-state', receipts }, pace.patience, checkLater);
}
