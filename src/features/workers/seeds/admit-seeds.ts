import { toPortableScenario } from '../../../run/open-system.js';
import { createSeedTally, limitFindings, mergeTally } from '../../search/explore/tally.js';
import type { ExploreTask, ExploreTaskResult } from '../../search/explore/worker.js';
import { admitJob, type WorkerPrograms } from '../job/admit-job.js';
import { watchJobFiles } from '../job/file-changes.js';
import type { AdmittedWork } from '../queue/job-session.js';
import { findFirstSeedDifference } from './first-seed-digest.js';
import { countRanges, historyFileOf, parseRangePlan, rangeAt } from './range-plan.js';

/** The worker's side of `explore --workers`. */
export function admitSeedRanges(
  description: unknown,
  publishedPlan: unknown,
  programs: WorkerPrograms,
): AdmittedWork<ExploreTask, ExploreTaskResult> | { refusal: string } {
  const admission = admitJob(description, programs);
  if ('refusal' in admission) return admission;
  const plan = parseRangePlan(publishedPlan);
  if (plan === undefined) return { refusal: 'the seeds of the job are malformed. Start the job with Touchstone.' };
  const { requirements } = admission;
  const scenario = toPortableScenario(admission.scenario);
  // The lowest failing seeds of the whole job are among the lowest of each worker, so a worker needs only its own results.
  const earlier = createSeedTally();
  const { firstSeed, failFast, firstSeedDigest } = plan;
  return {
    entry: 'src/features/search/explore/worker.ts',
    title: admission.scenario.name,
    tasks: countRanges(plan),
    findChangedFile: watchJobFiles([admission.scenario]),
    trial:
      firstSeedDigest === undefined
        ? undefined
        : {
            task: { scenario, first: firstSeed, count: 1, earlier, requirements, failFast },
            findRefusal: (result) => findFirstSeedDifference(result, firstSeedDigest),
          },
    createTask: (index) => ({
      scenario,
      ...rangeAt(plan, index),
      earlier,
      requirements,
      failFast,
      keepHistories: true,
    }),
    toOutput({ histories, ...batch }) {
      mergeTally(earlier, batch.tally);
      limitFindings(earlier);
      const files = [...(histories ?? [])].map(([seed, history]) => [historyFileOf(seed), history]);
      return { result: batch, files: Object.fromEntries(files) };
    },
  };
}
