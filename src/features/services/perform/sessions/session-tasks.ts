import { findGivenFailure } from '../../../../../checkers/evidence/calls/operations.js';
import { runCheckers, withInvariantsCheck } from '../../../../../checkers/verdict/run-checkers.js';
import type { CapturedTraffic } from '../../../../history/exchange.js';
import { parseHistory } from '../../../../history/io/read.js';
import type { RecordedSimulation } from '../../../../run/run-options.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { listBeforeRequests } from '../../model/routine.js';
import type { TracedRun, TraceSettings } from '../../model/traced-run.js';
import type { EventRange } from '../trial/excerpt.js';
import { collectTrace, keepRecentExchanges } from '../trial/trial-traffic.js';
import type { MemberSessionOptions, Session } from './session.js';
import type { SessionTask } from './session-driver.js';
import type { SharedOutcome } from './shared-members.js';

/**
 * Runs one scenario on a session, whose members also serve others. The result has the form that a run of its own would give: only the
 * events, the traffic and the output that belong to this scenario.
 *
 * `traceOnSession` records what a script, such as `book` and then `cancel`, causes without faults. `compareOnSession` runs the trials
 * of a scenario. Both leave the sending to a task of shared-members.ts, and then cut their result out of the session's records.
 *
 * The task returns `ranges` of indexes in the session's history. For example, `[[0, 10], [10, 14], [500, 600]]` are the
 * events of the members' start, of `given` (the requests that set up the service, such as a login), and of the scenario itself.
 * `session.excerpt` makes a history of those events. The traffic has no such indexes, so it is cut by time.
 */

export interface SharedTraceOptions extends MemberSessionOptions, Pick<TraceSettings, 'changesFrom'> {
  /**
   * Gets each script's run, even if it has not finished, so that the caller can examine the start of the members and `given`. The
   * traffic that it gets ends where the script begins.
   */
  onPreparation?(run: Partial<TracedRun>): void;
}

export const FAILED_ASSERTION = 'a member has failed an assertion, or has exited';

/** Runs a task, and stops the members if they cannot serve another. `ranges` are the events of the task's scenario. */
export async function runSessionTask(
  session: Session,
  options: MemberSessionOptions,
  task: SessionTask<SharedOutcome>,
) {
  const { ranges, ...outcome }: SharedOutcome = (await session.perform(task, options)) ?? {};
  // A task returns no ranges if its scenario must be the last. They are then listed after closing, to include the end of the run.
  if (ranges !== undefined && session.isOpen()) return { ...outcome, ranges };
  await session.close(outcome.whySpent);
  return { ...outcome, ranges: session.listEventRanges() };
}

/** Sends the steps of a scenario, and captures their traffic. Returns the reason if they did not finish. */
export async function traceOnSession(
  session: Session,
  scenario: Scenario,
  options: SharedTraceOptions,
): Promise<TracedRun | string> {
  // `window` is the time span of the script, and is absent if the script did not finish. `changed` names tables and keys.
  const { ranges, window, changed } = await runSessionTask(session, options, (shared) =>
    shared.trace(scenario, options.changesFrom),
  );
  // If the run has ended, `broken` says why it was aborted, and `silent` says who stopped responding.
  const { broken, silent } = session.stopped();
  const output = session.takeTraceOutput();
  if (!session.hasStarted()) {
    options.onPreparation?.({ output });
    return broken ?? silent ?? 'the members did not start';
  }
  const log = parseHistory(session.excerpt(scenario, ranges), scenario.name);
  const { exchanges, omitted } = session.readTraffic();
  const before = exchanges.filter(({ start }) => start < (window?.start ?? Infinity));
  options.onPreparation?.({ log, output, traffic: { exchanges: before, omitted } });
  if (window === undefined) return findGivenFailure(log) ?? broken ?? silent ?? 'the members stopped';

  // A member may report a failed assertion of its own only once. A trace gives no verdict, so the failure would be lost. The members
  // are therefore stopped, and a later scenario can hit the assertion again on new ones.
  const hasFailedAssertion = runCheckers(log, withInvariantsCheck([], log)).some(({ verdict }) => verdict === 'fail');
  if (hasFailedAssertion) await session.close(FAILED_ASSERTION);
  const traffic = selectScriptTraffic(scenario, { exchanges, omitted }, window);
  const startup = listBeforeRequests(before);
  return { log, traffic, startup, connections: session.listConnections(), window, changed, output };
}

/**
 * Returns the exchanges that began during a script, after the members' latest earlier ones. Those help to tell a worker's next poll, or the
 * reply to a read that was already blocking, from work that the script has caused.
 */
function selectScriptTraffic(
  scenario: Scenario,
  all: CapturedTraffic,
  window: { start: number; end: number },
): CapturedTraffic {
  const earlier = keepRecentExchanges(all.exchanges.filter(({ start }) => start < window.start));
  const sent = all.exchanges.filter(({ start }) => start >= window.start && start < window.end);
  const isIdle = scenario.steps!.every((step) => 'wait' in step);
  // `omitted` counts the exchanges that the capture has dropped because it was full.
  return { exchanges: collectTrace(earlier, sent, { isIdle }), omitted: countOmittedSince(window.start, all) };
}

/** Runs the trials of a scenario. Returns undefined if the members did not start. */
export async function compareOnSession(
  session: Session,
  scenario: Scenario,
  options: MemberSessionOptions,
): Promise<RecordedSimulation | undefined> {
  const { ranges } = await runSessionTask(session, options, (shared) => shared.compare(scenario));
  if (!session.hasStarted()) return undefined;
  return {
    history: session.excerpt(scenario, ranges),
    outcome: { ...session.stopped(), stepRows: [], output: session.takeOutput(), isExcerpt: true },
    seconds: 0,
    readRest: () => ({ traffic: selectTraffic(session, ranges) }),
  };
}

/** Returns the exchanges that overlap these ranges of events in time. The last range is the scenario's own. */
function selectTraffic(session: Session, ranges: readonly EventRange[]): CapturedTraffic {
  // An exchange may precede the first event that records it, so a span begins at the event before its range.
  const spans = ranges.map(([start, end]) => ({
    from: session.timeOf(Math.max(0, start - 1)),
    to: session.timeOf(end),
  }));
  const traffic = session.readTraffic();
  return {
    exchanges: traffic.exchanges.filter(({ start, replied = start }) =>
      spans.some(({ from, to }) => replied >= from && start <= to),
    ),
    omitted: countOmittedSince(spans.at(-1)!.from, traffic),
  };
}

/** A full capture drops its oldest exchanges. Returns how many it has dropped, or 0 if all of those began by `time`. */
function countOmittedSince(time: number, { exchanges, omitted }: CapturedTraffic): CapturedTraffic['omitted'] {
  return exchanges[0]?.start > time ? omitted : 0;
}
