import { setImmediate } from 'node:timers/promises';
import type { AppContext } from '../../../app/context.js';
import { withSignal } from '../../../app/context.js';
import type { RunExecutor } from '../../../app/run/execute-runs.js';
import { ensureParallel, needsWorkers } from '../../../app/run/execute-runs.js';
import type { RunSink } from '../../../app/run/run-task.js';
import { performRunTask } from '../../../app/run/run-task.js';
import { occupiesFixedPorts } from '../../clusters/setup/proxy-use.js';
import type { SessionPool } from '../perform/sessions/session-pool.js';
import { canShareMembers } from '../perform/sessions/session-pool.js';
import type { TrialHooks, TrialSharing } from '../perform/sessions/trial-hooks.js';

export interface SharedExecution {
  /** The members of this process. Each worker gets its own. */
  sessions: SessionPool;
  context: AppContext;
  /** Called after each run in this process. */
  afterLocalRun(): Promise<void>;
}

/** Returns an executor that lets scenarios with trials share their members. `jobs` is as in `executeRuns`. */
export function createSharedExecutor(
  jobs: number | RunExecutor,
  { sessions, context, afterLocalRun }: SharedExecution,
): RunExecutor {
  return async (given) => {
    const sink: RunSink = {
      ...given,
      sharingOf: (index): TrialSharing => ({ ...given.sharingOf(index), sharesMembers: true, isQuiet: true }),
    };
    const { tasks } = sink;
    const runElsewhere = async (count: number) =>
      (await import('../../../app/run/run-in-workers.js')).runInWorkers(sink, count, context);

    async function runHere(): Promise<void> {
      const shared = withSignal(context, sink.signal);
      for (let task = sink.take(); task !== undefined; task = sink.take()) {
        const hooks: TrialHooks = { ...sink.sharingOf(task.index), sessions };
        const { result, run } = await performRunTask(task, shared, hooks);
        sink.finish(result, run?.log);
        // A simulation never returns to the event loop, where an interrupt is handled.
        await setImmediate();
        await afterLocalRun();
      }
    }

    if (typeof jobs === 'function') {
      await sessions.close();
      return jobs(given);
    }
    if (jobs > 1) ensureParallel(tasks);
    if (tasks.every(({ scenario }) => canShareMembers(scenario))) {
      // The members that were observed serve one of the jobs. A simulation needs a process for each, but real members mostly wait.
      const isSimulated = tasks[0].hostChoice.kind === 'sim';
      const lanes = isSimulated || occupiesFixedPorts(tasks[0].scenario) ? 1 : jobs;
      await Promise.all([
        ...Array.from({ length: lanes }, runHere),
        ...(isSimulated && jobs > 1 ? [runElsewhere(jobs - 1)] : []),
      ]);
    } else if (needsWorkers(tasks, jobs)) {
      await sessions.close();
      await runElsewhere(jobs);
    } else await runHere();
    return { isCutShort: false };
  };
}
