import { availableParallelism } from 'node:os';
import type { Performer } from '../../../app/run/performer.js';
import { hasFailedRun } from '../../../run/result.js';
import { countNearbySchedules } from './nearby-schedule.js';

/** A fix may only have moved a kept failure, so its simulation is followed by those of nearby schedules. */
export const keptPerformer: Performer = {
  name: 'kept',
  appliesTo: ({ scenario, isSimulated }) => isSimulated && countNearbySchedules(scenario) !== undefined,
  startsWorkers: true,
  async confirm(run, performed, usual) {
    const { options, request, hooks } = run;
    const exact = await usual(run, performed);
    if (hasFailedRun(exact.result)) return exact;
    const { runNearbySchedules } = await import('./run-nearby.js');
    // The runs of a command share the cores.
    const jobs = Math.ceil(availableParallelism() / (request.jobs ?? 1));
    const result = await runNearbySchedules(exact.result, options, jobs);
    if (!hasFailedRun(result)) return { ...exact, result };
    // What other runs have confirmed does not count for a new schedule.
    return usual({ ...run, hooks: {} }, { ...exact, result, options, isConfirmed: hooks.isConfirmed === true });
  },
};
