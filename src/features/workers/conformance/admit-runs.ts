import { randomUUID } from 'node:crypto';
import { toPortableScenario } from '../../../run/open-system.js';
import { withSeed } from '../../../scenario/overrides.js';
import { closedRecord } from '../../../support/data/closed-record.js';
import { isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import { admitJobs, type JobAdmission, type WorkerPrograms } from '../job/admit-job.js';
import { watchJobFiles } from '../job/file-changes.js';
import type { AdmittedWork } from '../queue/job-session.js';
import type { QueuedJob } from '../queue/queued-job.js';
import type { RecordTask, RecordTaskResult } from './record-worker.js';

/** Each scenario runs on this many consecutive seeds, starting at its own. Each run is one task. */
export interface RunPlan {
  seeds: number;
  /** False if only the coordinator can check the runs, for example with a checker from its own command line. */
  checkOnWorkers: boolean;
}

const PLAN_SCHEMA = closedRecord({ seeds: { type: 'integer', minimum: 1 }, checkOnWorkers: { type: 'boolean' } });

/** Reading an object takes several requests, so a passing run up to this size travels in its result instead. */
const MAX_INLINE_BYTES = 32 * 1024;

/** The worker's side of `conform --workers`. */
export function admitRuns(
  descriptions: unknown,
  plan: unknown,
  programs: WorkerPrograms,
): AdmittedWork<RecordTask, RecordTaskResult> | { refusal: string } {
  if (!Array.isArray(descriptions) || !isCertainlyValid(plan, PLAN_SCHEMA))
    return { refusal: 'the runs of the job are malformed. Start the job with Touchstone.' };
  const { seeds, checkOnWorkers } = plan as RunPlan;
  const scenarios: Exclude<JobAdmission, { refusal: string }>[] = [];
  for (const admission of admitJobs(descriptions, programs)) {
    if ('refusal' in admission) return admission;
    scenarios.push(admission);
  }
  return {
    entry: 'src/features/workers/conformance/record-worker.ts',
    tasks: scenarios.length * seeds,
    findChangedFile: watchJobFiles(scenarios.map(({ scenario }) => scenario)),
    createTask(index) {
      const { scenario, requirements } = scenarios[Math.floor(index / seeds)]!;
      return {
        scenario: toPortableScenario(withSeed(scenario, scenario.seed + (index % seeds))),
        requirements: checkOnWorkers ? requirements : undefined,
      };
    },
    toOutput({ encoded, hasPassed }) {
      if (hasPassed && encoded.length <= MAX_INLINE_BYTES)
        return { result: { inline: Buffer.from(encoded).toString('base64') } };
      // A redelivered task must not replace a file that the coordinator is reading.
      const name = `run-${randomUUID()}`;
      return { result: { file: name }, files: { [name]: encoded } };
    },
  };
}

/** Returns the encoded recording that a task's result holds or names, or undefined if there is none. */
export async function fetchRecording(
  result: unknown,
  job: Pick<QueuedJob, 'readFile'>,
): Promise<Uint8Array | undefined> {
  const { inline, file } = (result ?? {}) as Record<string, unknown>;
  if (typeof inline === 'string') return Buffer.from(inline, 'base64');
  return typeof file === 'string' && /^run-[0-9a-f-]{36}$/.test(file) ? job.readFile(file) : undefined;
}
