import type { Checker } from '../../../../checkers/base/checker.js';
import { operationStepsOf } from '../../../../checkers/evidence/calls/operation-steps.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import { quoteDeadEnds } from '../../../../checkers/evidence/members/member-output.js';
import { examinesRefusals } from '../../../../checkers/verdict/obligations/checked-refusals.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { readExitStatus } from '../../../history/recorded-why.js';
import { listConnections } from '../../search/generate/member-pilot.js';
import { listBeforeRequests } from '../model/routine.js';
import type { GroupLookup } from '../model/step-address.js';
import { omitTimerWork } from '../model/timer-work.js';
import type { TracedRun } from '../model/traced-run.js';
import { findWireSteps, type WireTrace } from '../model/wire-steps.js';
import type { ScriptToTrace } from './operation-scripts.js';
import type { ScriptTrace } from './preparations.js';
import { readTracedRequest } from './request-effects.js';

/**
 * Reads the recorded run of a script: how each request under test ended, and which statements and messages (steps) it caused.
 * A script is a short list of requests and waits that runs without faults. Its `subjects` are the operations under test, and its
 * first `preparingCount` entries only prepare the state. If the script is `book`, wait, `cancel`, and its subject is `cancel`,
 * then the result has only the request and the steps of `cancel`.
 *
 * A recording has the `traffic` between the machines, and the `log` of events. The requests in the log are numbered in the order in
 * which they were sent. For request `i`, `args(i).do` is its operation, and `log.time[invoke[i]]` is when it was sent.
 *
 * `readTrace` gives each request under test a window, the time until the next request: `{operation: 'cancel', from: 2e9, to: 3e9}`.
 * `findWireSteps` then picks the traffic in each window that the request has caused, and `readTracedRequest` decides from those steps
 * and the reply whether the request has done its work.
 */

export type TracedScript = ScriptTrace & { trace: WireTrace };

/**
 * Returns the requests under test and their steps. `idle` and `timerWatch` are the traffic of members without requests, which shows
 * what no request has caused. The second is longer, and shows slow timers. `checkers` are the user's checks. If one of them
 * asserts on the refusal of these requests, the result has `isCheckedRefusal`, because the refusal may be intended.
 */
export function readScriptTrace(
  recording: TracedRun,
  { subjects, preparingCount = 0 }: ScriptToTrace,
  { idle, timerWatch, groupOf }: { idle: WireTrace; timerWatch?: WireTrace | undefined; groupOf: GroupLookup },
  checkers: readonly Checker[] = [],
): TracedScript {
  const { log } = recording;
  // The numbers of the requests under test. The others only prepare or read the state. `index` is a request's position in the script.
  const tested = [...operationStepsOf(log)].flatMap(([i, { index }]) =>
    index >= preparingCount && subjects.includes(String(clientOperationsOf(log).args(i).do)) ? i : [],
  );
  const whole = readTrace(recording, tested);
  const trace = timerWatch ? omitTimerWork(whole, timerWatch) : whole;
  const steps = findWireSteps(trace, idle, groupOf);
  const requests = trace.windows.map(({ from, to }, i) => {
    const caused = steps.flatMap(({ exchange }) => (from <= exchange.start && exchange.start < to ? exchange : []));
    return readTracedRequest(log, tested[i], caused);
  });
  // This event records that a request was not sent, because no earlier result supplied one of its arguments.
  // `rowsOfKind` returns the indexes of the events of a kind, and `log.why` the text of one.
  const [unresolved] = rowsOfKind(log, 'run', 'unresolved');
  const isCheckedRefusal = checkers.some((checker) => examinesRefusals(log, checker, tested));
  return {
    requests,
    steps,
    trace,
    isCheckedRefusal,
    output: recording.output,
    exit: describeExit(log),
    deadEnd: quoteDeadEnds(log).at(0)?.text,
    unsent: unresolved === undefined ? undefined : log.why(unresolved),
  };
}

function describeExit(log: History): string | undefined {
  const exit = ['member-exit', 'member-restart'].flatMap((kind) => [...rowsOfKind(log, 'run', kind)]).at(0);
  return exit === undefined ? undefined : `${log.body(exit).member} exited with ${readExitStatus(log.why(exit))}`;
}

/** Returns the traffic from the start of the workload on. `tested` are the numbers of the requests under test, if there are any. */
export function readTrace(
  {
    log,
    traffic,
    startup = listBeforeRequests(traffic?.exchanges ?? []),
    window: sharedPart,
    connections = listConnections(log),
  }: TracedRun,
  tested: readonly number[] = [],
): WireTrace {
  // `sharedPart` is set if the members serve many scripts. It is the part of their run that belongs to this script.
  const { start, end } = sharedPart ?? { start: workloadStartTime(log), end: log.time[log.length - 1] };
  const { invoke, args } = clientOperationsOf(log);
  const windows = tested.map((i) => ({
    operation: String(args(i).do),
    from: log.time[invoke[i]],
    to: log.time[invoke[i + 1]] ?? Infinity,
  }));
  // An exchange from before the workload is kept if it was still open, because a request may wake such a blocking read.
  const outlastsStartup = (one: TrafficExchange) =>
    (one.replied ?? (one.outcome === 'unanswered' ? Infinity : one.start)) >= start;
  const exchanges = (traffic?.exchanges ?? []).filter((one) => sharedPart !== undefined || outlastsStartup(one));
  return { start, end, windows, exchanges, startup, connections, isRealTime: log.header.host !== 'sim' };
}
