import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrialRequest } from '../../../../history/trials.js';
import type { OperationStep } from '../../../scenario/scenario.js';
import { awaitCallback, type TrialTask } from './task.js';
import { planCrashOf, planFaultAt } from './trial-faults.js';
import type { LoneTrace } from './trial-plans.js';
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
  order: readonly OperationStep[],
  idleTime = 0,
): TrialTask<SerialTrial> {
  const { ports, crossTrial } = runner;
  const { scenario } = ports.run;
  const { firstAnswer } = ports.members;
  const attempt = () => attemptSerialRun(runner, order, idleTime);
  if (!runner.mode().usesFreshMembers) return yield* repeatUntilServed(ports, attempt);

  // A repetition would start fresh members again, and be just as early. So measure once how long they need (`warmUpTime`), and each
  // later reset waits that long. A scenario with setup requests (`given`) does not need this, because those wait for the service.
  const unservedBefore = firstAnswer.countUnserved();
  const trial = yield* attempt();
  const wasServed = firstAnswer.countUnserved() === unservedBefore || scenario.given !== undefined;
  if (wasServed || crossTrial.warmUpTime !== undefined) return trial;
  yield* sendUntilServed(runner, order[0]);
  crossTrial.warmUpTime = ports.context.now() - trial.trace.start;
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
  const { context, members } = runner.ports;
  const { traffic } = runner.crossTrial;
  const { isRealTime } = runner.pace;
  const trial = yield* runner.begin();
  const start = context.now();
  const requests: TrialRequest[] = [];
  let latencyMs = 0;
  let problem = order.length === 0 ? yield* runner.settle(idleTime) : undefined;
  for (const request of order) {
    requests.push(yield* runner.send(request));
    latencyMs = (context.now() - start) / 1e6;
    problem = yield* runner.settle();
    // Unfinished work of the first request would overlap the second, so the run would not be serial.
    if (problem !== undefined) break;
  }
  if (problem !== undefined) throw new TrialError(`a serial run did not settle: ${problem}`);

  if (isRealTime) {
    // A real adapter reports a reply late, by as much as some background work takes. The traffic has the exact time.
    const replied = traffic.sent.findLast(({ from, end }) => from === ADAPTER_NAME && end)?.end;
    if (replied !== undefined) latencyMs = Math.min(latencyMs, (replied - start) / 1e6);
  }
  const trace = {
    isRealTime,
    start,
    end: context.now(),
    // A window says which request caused which traffic. Only runs of one request use it, and that request gets all of the traffic.
    windows: order.slice(0, 1).map(({ operation }) => ({ operation, from: start, to: Infinity })),
    exchanges: collectTrace(traffic.earlier, traffic.sent, { isIdle: order.length === 0 }),
    connections: members.wire.listConnections(),
    latencyMs,
  };
  return { ...trial, requests, trace };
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

/** Crashes and restarts the member that the latest fault hit, without a request. That shows what it writes whenever it starts. */
export function* runRestart(runner: TrialRunner): TrialTask<PerformedTrial> {
  const { context } = runner.ports;
  const trial = yield* runner.begin();
  const crash = runner.addFault(planCrashOf(runner.lastVictim!));
  for (const change of ['begin', 'end'] as const) {
    context.toggleFault(change, crash);
    yield* awaitCallback(context.awaitFaults);
  }
  yield* runner.settle(runner.mode().wait + runner.pace.retry);
  return { ...trial, requests: [] };
}
