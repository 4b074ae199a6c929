import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import type { TrialRequest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { listTrialRequests, trialsOf } from '../../definition/trials.js';
import { outlineExchange } from '../../model/caused-exchanges.js';
import { createGroupLookup, hasWritten } from '../../model/wire-steps.js';
import { createSameDataTest, findLostClaim, hasGivenUp, mayDecline } from '../../plan/background-work.js';
import { sendDuringWork } from './planned-trials.js';
import { awaitCallback, type TrialTask } from './task.js';
import { planCrashOf, planFaultAt } from './trial-faults.js';
import type { LoneTrace, SerialRequest } from './trial-plans.js';
import { TrialError } from './trial-ports.js';
import type { PerformedTrial, TrialRunner } from './trial-runner.js';
import { collectTrace } from './trial-traffic.js';
import { repeatUntilServed } from './unserved-requests.js';

/**
 * The trials that show what the service does normally. Races and faults are compared with them. The main one is the serial run: it
 * sends `book`, lets the service settle, sends `cancel`, and lets it settle again. The other three each show one harmless effect:
 * that of not settling between two requests, of a slow request, and of a restart.
 *
 * Each function that runs a trial begins with a reset of the state. It does not read the stores afterwards, which is left to its caller.
 */

export type SerialTrial = PerformedTrial & { trace: LoneTrace };

/**
 * Sends the requests in `order` one at a time, and records their traffic. Without requests, it watches the idle members for `idleTime`
 * ns. The run is repeated if its first request was unserved: it got no reply, or 502, 503 or 504, because the service was still
 * starting.
 */
export function* runSerially(
  runner: TrialRunner,
  order: readonly SerialRequest[],
  idleTime = 0,
): TrialTask<SerialTrial> {
  const { ports, crossTrial } = runner;
  const { scenario } = ports.run;
  const { firstAnswer } = ports.members;
  const isEarly = order.length === 2 && order[1].overtakes !== undefined;
  const attempt = () => (isEarly ? runEarly(runner, order[0], order[1]) : attemptSerialRun(runner, order, idleTime));
  if (!runner.mode().usesFreshMembers) return yield* repeatUntilServed(ports, attempt);

  // A repetition would start fresh members again, and be just as early. So measure once how long they need (`warmUpTime`), and each
  // later reset waits that long. A scenario with setup requests (`given`) does not need this, because those wait for the service.
  const unservedBefore = firstAnswer.countUnserved();
  const trial = yield* attempt();
  const wasServed = firstAnswer.countUnserved() === unservedBefore || scenario.given !== undefined;
  if (wasServed || crossTrial.warmUpTime !== undefined) return trial;
  // In an idle run, it was a request of the preparation that came too early.
  yield* sendUntilServed(runner, order[0] ?? listTrialRequests(trialsOf(scenario))[0]);
  crossTrial.warmUpTime = ports.context.now() - (crossTrial.freshStartTime ?? trial.trace.start);
  return yield* attempt();
}

/** Sends a request without a reset, and repeats it while the service is still starting. */
export function sendUntilServed(runner: TrialRunner, request: OperationStep): TrialTask<TrialRequest> {
  return repeatUntilServed(runner.ports, () => runner.send(request));
}

function* attemptSerialRun(
  runner: TrialRunner,
  order: readonly OperationStep[],
  idleTime: number,
): TrialTask<SerialTrial> {
  const { context } = runner.ports;
  const { traffic } = runner.crossTrial;
  const { isRealTime } = runner.pace;
  const trial = yield* runner.begin();
  const start = context.now();
  const requests: TrialRequest[] = [];
  let lastStart = start;
  let latencyMs = 0;
  let problem = order.length === 0 ? yield* runner.settle(idleTime) : undefined;
  for (const request of order) {
    lastStart = context.now();
    requests.push(yield* runner.send(request));
    latencyMs = (context.now() - lastStart) / 1e6;
    problem = yield* runner.settle();
    // Unfinished work of the first request would overlap the second, so the run would not be serial.
    if (problem !== undefined) break;
  }
  if (problem !== undefined) throw new TrialError(`a serial run did not settle: ${problem}`);

  if (isRealTime) {
    // A real adapter reports a reply late, by as much as some background work takes. The traffic has the exact time.
    const replied = traffic.sent.findLast(({ from, end }) => from === ADAPTER_NAME && end)?.end;
    if (replied !== undefined) latencyMs = Math.min(latencyMs, (replied - lastStart) / 1e6);
  }
  const windows = order.slice(-1).map(({ operation }) => ({ operation, from: lastStart, to: Infinity }));
  return { ...trial, requests, trace: readSerialTrace(runner, { start, windows, latencyMs }) };
}

/** Returns the trace of the run that has just ended. Its window says which traffic the last request has caused. */
function readSerialTrace(runner: TrialRunner, facts: Pick<LoneTrace, 'start' | 'windows' | 'latencyMs'>): LoneTrace {
  const { context, members } = runner.ports;
  const { traffic } = runner.crossTrial;
  return {
    ...facts,
    isRealTime: runner.pace.isRealTime,
    end: context.now(),
    exchanges: collectTrace(traffic.earlier, traffic.sent, { isIdle: facts.windows.length === 0 }),
    connections: members.wire.listConnections(),
  };
}

/** A request may be slow by chance, and a poll may make a hold miss its step. */
const EARLY_RUN_ATTEMPTS = 5;

function* runEarly(runner: TrialRunner, first: OperationStep, second: SerialRequest): TrialTask<SerialTrial> {
  for (let attempt = 0; attempt < EARLY_RUN_ATTEMPTS; attempt++) {
    const run = yield* attemptEarlyRun(runner, first, second);
    if (run !== undefined) return run;
  }
  throw new TrialError(
    `"${second.operation}" once ended before the background work of "${first.operation}", but then no longer did`,
  );
}

/** Sends a request that `overtakes` the background work of the first. Returns undefined if the two have overlapped. */
export function* attemptEarlyRun(
  runner: TrialRunner,
  first: OperationStep,
  second: SerialRequest,
): TrialTask<SerialTrial | undefined> {
  const { step, hold, mustGiveUp, isWithinJob, usualSteps } = second.overtakes!;
  const trial = yield* runner.begin();
  const start = runner.ports.context.now();
  const sent = yield* sendDuringWork(runner, first, second, hold);
  const problem = yield* runner.settle();
  if (problem !== undefined) throw new TrialError(`a serial run did not settle: ${problem}`);

  const { requests, held } = sent;
  const latencyMs = (sent.end - sent.start) / 1e6;
  const later = runner.crossTrial.traffic.sent.filter((one) => one === held?.exchange || one.start > sent.end);
  const laterOnData = later.filter(({ from }) => from !== ADAPTER_NAME).filter(createSameDataTest([step]));
  const isInTime = hold ? sent.end < (held?.until ?? 0) : latencyMs < step.afterReplyMs && laterOnData.length > 0;
  // A conditional command of Redis counts no rows, but it gets another reply if it has done nothing.
  const wasDeclined = (one: TrafficExchange) =>
    one === held?.exchange && mayDecline(one) && outlineExchange(one) !== outlineExchange(step.exchange);
  const hasChangedData = (one: TrafficExchange) => hasWritten(one) && !wasDeclined(one);
  const ofMembers = runner.crossTrial.traffic.sent.filter((one) => one.from !== ADAPTER_NAME && one.start >= start);
  const isOfSecond = (one: TrafficExchange) =>
    one.start >= sent.start && !later.includes(one) && !hold?.isOtherJob(one);
  const carriesOn = laterOnData.some(hasChangedData) && (isWithinJob || !hasGivenUp(usualSteps, ofMembers, isOfSecond));
  // If the first request has failed, it has no work. The caller then sees that its outcome has changed.
  const hasWork = requests[0].outcome === 'acknowledged';
  if (hasWork && (!isInTime || (mustGiveUp && carriesOn))) return undefined;
  const groupOf = createGroupLookup(runner.ports.run.scenario);
  const nameData = (write: TrafficExchange) => write.resources ?? [`${groupOf(write.to)} ${write.message}`];
  const lostClaim = findLostClaim(
    usualSteps,
    ofMembers.filter((one) => !isOfSecond(one)),
    nameData,
  );
  if (lostClaim) requests[1].overtakes!.lostClaim = lostClaim;
  const windows = [{ operation: second.operation, from: sent.start, to: sent.end }];
  return { ...trial, requests, trace: readSerialTrace(runner, { start, windows, latencyMs }) };
}

/** Sends the second request as soon as the first has its reply, without waiting for the background work of the first. */
export function* runBackToBack(
  runner: TrialRunner,
  [first, second]: readonly OperationStep[],
): TrialTask<PerformedTrial> {
  const trial = yield* runner.begin();
  const requests = [yield* runner.send(first), yield* runner.send(second)];
  yield* runner.settle();
  return { ...trial, requests };
}

/**
 * Sends one request, and delays the first `count` messages that the members send, such as SQL statements. Each delay is the fraction
 * `share` of the longest one that is allowed. A stored number that grows with the delay is a duration.
 */
export function* runSlowed(
  runner: TrialRunner,
  request: OperationStep,
  count: number,
  share: number,
): TrialTask<PerformedTrial> {
  const { run, context } = runner.ports;
  const { traffic } = runner.crossTrial;
  const trial = yield* runner.begin();
  // All delays together take at most a quarter of the client's timeout, so that the request still succeeds.
  const longestDelay = Math.min(runner.pace.slowdown, run.scenario.limits.timeout / (4 * count));
  const delay = Math.round(share * longestDelay);
  let delaysLeft = count;
  traffic.listen((message) => {
    const { from, role, message: name } = message.exchange;
    const isMemberRequest = !message.isReply && from !== ADAPTER_NAME && role !== 'housekeeping' && name !== undefined;
    if (!isMemberRequest || delaysLeft <= 0) return;
    delaysLeft--;
    context.toggleFault('begin', runner.addFault(planFaultAt({ kind: 'delay', limit: delay }, message)));
  });
  const requests = [yield* runner.send(request)];
  yield* runner.settle(runner.mode().wait + count * delay);
  traffic.stopListening();
  yield* runner.settle();
  return { ...trial, requests };
}

/** Crashes and restarts a member, by default the one that the latest fault hit, without a request. That shows what it writes whenever it starts. */
export function* runRestart(runner: TrialRunner, member = runner.lastVictim!): TrialTask<PerformedTrial> {
  const { context } = runner.ports;
  const trial = yield* runner.begin();
  const crash = runner.addFault(planCrashOf(member));
  for (const change of ['begin', 'end'] as const) {
    context.toggleFault(change, crash);
    yield* awaitCallback(context.awaitFaults);
  }
  yield* runner.settle(runner.mode().wait + runner.pace.retry);
  return { ...trial, requests: [] };
}
