import { isFinalAnswerCode } from '../../history/error-codes.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import { splitMix } from '../../system/clients/mix.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';
import type { DriverContext } from './driver.js';

export type EpisodePorts = Pick<
  DriverContext,
  'now' | 'schedule' | 'operations' | 'patience' | 'beginEpisode' | 'endEpisode' | 'stopIfViolated'
>;

/**
 * Runs a workload's episodes one after another. The schedule of faults and periods stands still at the end of each, until
 * the system serves requests again. Faults are cheapest while it is down, but they find nothing then.
 */
export interface RunningEpisodes {
  /** Returns the position in the schedule, in ns, or BETWEEN_EPISODES while the schedule stands still. */
  position(): number;
  /** Returns the least think time, in ns. Requests to a system that stays down only cost time, so they become rarer. */
  shortestPause(): number;
  /** Call when an operation that began at the time `since` has completed. */
  observe(request: OperationRequest, completion: OperationCompletion, since: number): void;
  stage(): string;
}

/** No period includes this position. */
export const BETWEEN_EPISODES = -1;

/** Episodes begin at whole milliseconds, so that the times of a shrunk scenario are readable. */
const TIME_UNIT = 1e6;
const VIOLATION_CHECK_INTERVAL = 100e6;
const PAUSES_PER_WAIT = 4;

/** Calls `done` after the last episode, or after one that the system has not recovered from. */
export function runEpisodes(
  { episodes: ends = [], mix }: ScenarioWorkload,
  ports: EpisodePorts,
  done: () => void,
): RunningEpisodes {
  const start = ports.now();
  const { updates } = splitMix(mix, ports.operations);
  const contacted = new Set<string>();
  let index = 0;
  /** The time at which the schedule would have begun, had it never stood still. */
  let origin = start;
  let areFaultsOver = false;
  /** Set between the end of an episode's faults and the recovery from them. */
  let recovery: { since: number; unanswered: Set<string>; isServed: boolean; finish(): void } | undefined;

  function begin(): void {
    const from = ends[index - 1] ?? 0;
    const to = ends[index]!;
    origin = ports.now() - from;
    areFaultsOver = false;
    ports.beginEpisode({ from, to });
    ports.schedule(origin + to, () => {
      ports.endEpisode(() => awaitRecovery(to - from));
      watchForViolation(index);
    });
  }

  /** An episode runs to its end even after a violation, or else a frequent bug would hide all others. */
  function watchForViolation(episode: number): void {
    if (episode !== index || ports.stopIfViolated()) return;
    ports.schedule(ports.now() + VIOLATION_CHECK_INTERVAL, () => watchForViolation(episode));
  }

  function awaitRecovery(limit: number): void {
    areFaultsOver = true;
    const timeout = ports.schedule(ports.now() + limit, () => {
      recovery = undefined;
      done();
    });
    const unanswered = new Set(ports.patience?.needsEveryNode === false ? [] : contacted);
    recovery = { since: ports.now(), unanswered, isServed: false, finish };
    function finish(): void {
      timeout.cancel();
      recovery = undefined;
      ports.schedule(start + (Math.floor((ports.now() - start) / TIME_UNIT) + 1) * TIME_UNIT, () => {
        if (ports.stopIfViolated()) return;
        if (index + 1 === ends.length) return done();
        index++;
        begin();
      });
    }
  }

  begin();
  return {
    position: () => (ports.now() - origin < ends[index]! ? ports.now() - origin : BETWEEN_EPISODES),
    shortestPause() {
      // Once the faults are over, only requests can show the recovery.
      if (areFaultsOver) return 0;
      const length = ends[index]! - (ends[index - 1] ?? 0);
      const overdue = ports.now() - (origin + ends[index]!) - length / 2;
      return Math.max(0, Math.floor(Math.min(overdue, length) / PAUSES_PER_WAIT));
    },
    stage: () => `episode ${index + 1} of ${ends.length}`,
    observe({ at, name }, { kind, timedOut, errorCode }, since) {
      // A node may answer reads from its own state, whether or not it has recovered.
      if (updates.length > 0 && !updates.includes(name)) return;
      contacted.add(at);
      if (recovery === undefined || since < recovery.since || timedOut) return;
      recovery.unanswered.delete(at);
      recovery.isServed ||= kind === 'ok' || isFinalAnswerCode(errorCode);
      if (recovery.isServed && recovery.unanswered.size === 0) recovery.finish();
    },
  };
}
