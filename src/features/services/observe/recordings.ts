import { toDuration } from '../../search/generate/draws.js';
import type { OperationScript } from '../../search/scripts/lone-scripts.js';
import type { TracedRun, TraceSettings } from '../model/traced-run.js';
import type { WireTrace } from '../model/wire-steps.js';
import { readTrace } from './read-trace.js';

/**
 * Runs scripts without faults, and remembers what later scripts can reuse: runs that are under way or finished, and what the
 * members do while they are idle. For example, if an idle run changes the table `heartbeats`, a change of that table during
 * the script of `book` is not attributed to `book`.
 *
 * The caller, trace-steps.ts, uses the functions like this:
 *
 *   1. `captureIdle` records the members without requests.
 *   2. `capture` records each script. The caller drops from the run's `changed` tables and keys those for which `changesWhileIdle` holds.
 *      In real time it calls `startAhead` first, so that the scripts run concurrently.
 *   3. On shared members in the simulator, work that comes long after its request may stem from a slow timer, such as a cleanup every
 *      minute. If there is such work, the caller calls `watchTimers`. It then calls `capture` again, which returns the same runs
 *      unchanged. The caller passes each with `getTimerWatch()` to `readScriptTrace`, which drops the traffic that both have.
 */

/** Runs a script and captures its traffic. Returns undefined if the run did not reach the end of the script. */
export type ScriptRecorder = (
  title: string,
  entries: object[],
  settings?: TraceSettings,
) => Promise<TracedRun | undefined>;

/**
 * Why a run cannot serve as a trace. Either it did not reach the end of its script, or its traffic exceeded the capture limit.
 * In the second case the earliest exchanges were dropped, so steps would be missing and counts would be wrong.
 */
export type TraceProblem = 'unfinished' | 'too-much-traffic';

export type Recordings = ReturnType<typeof createRecordings>;

/** `sharesMembers` is set if all scripts run on the same members, one after another. */
export function createRecordings(record: ScriptRecorder, sharesMembers: boolean | undefined) {
  /** By script: the runs that were started ahead. Runs on shared members are kept too, so that asking again does not run them again. */
  const started = new Map<string, Promise<TracedRun | undefined>>();
  const changedWhileIdle = new Set<string>();
  let membersAgeNs = 0;
  let timerWatch: WireTrace | undefined;

  /** Returns the run of a script. It is recorded now, unless there is one to reuse. */
  async function capture(
    title: string,
    entries: object[],
    settings?: TraceSettings,
  ): Promise<TracedRun | TraceProblem> {
    const key = JSON.stringify(entries);
    const run = await (started.get(key) ?? record(title, entries, settings));
    if (sharesMembers) started.set(key, Promise.resolve(run));
    // On shared members, `window.end` is when the script ended, measured from the start of the members. So it is their age.
    membersAgeNs = Math.max(membersAgeNs, run?.window?.end ?? 0);
    if (run === undefined) return 'unfinished';
    return run.traffic?.omitted ? 'too-much-traffic' : run;
  }

  /** Records the members for `ms` without sending any request. */
  async function captureIdle(ms: number): Promise<TracedRun | TraceProblem> {
    const run = await capture('idle members', [{ wait: toDuration(ms) }]);
    if (typeof run !== 'string') for (const name of run.changed ?? []) changedWhileIdle.add(name);
    return run;
  }

  /** Starts all the scripts at once. A later `capture` of one of them returns its run. */
  function startAhead(scripts: readonly OperationScript[]): Promise<unknown> {
    return Promise.all(
      scripts.map(({ title, entries }) =>
        started.getOrInsertComputed(JSON.stringify(entries), () => record(title, entries)),
      ),
    );
  }

  /** Records idle shared members for long enough to see their slow timers. Returns whether that has succeeded. */
  async function watchTimers(limitNs: number): Promise<boolean> {
    // A timer that has already fired has a period of at most the members' age, so a watch of that length sees it again.
    const run = await captureIdle(Math.ceil(Math.min(membersAgeNs, limitNs) / 1e6));
    if (typeof run === 'string') return false;
    timerWatch = readTrace(run);
    return true;
  }

  return {
    capture,
    captureIdle,
    startAhead,
    watchTimers,
    hasCaptured: (entries: object[]) => started.has(JSON.stringify(entries)),
    /** Returns the traffic that `watchTimers` has recorded, if any. */
    getTimerWatch: () => timerWatch,
    /** `name` is that of a table, key or stream. */
    changesWhileIdle: (name: string) => changedWhileIdle.has(name),
  };
}
