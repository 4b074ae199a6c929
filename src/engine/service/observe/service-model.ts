import { CAPTURE_LIMITS } from '../../../runtime/network/capture/traffic-capture.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import { groupByKey } from '../../../support/collections.js';
import { pluralize } from '../../../support/pluralize.js';
import { LEASE_MS } from '../../explore/generate/generate.js';
import { createGroupLookup } from '../model/wire-steps.js';
import type { ScriptInputs } from './script-inputs.js';
import { type ScriptRecorder, type TracedSteps, type TraceProblem, traceSteps } from './trace-steps.js';

/** What a service does without faults: the steps of each operation, the states in which it works, and how long its work goes on. */
export interface ServiceModel extends TracedSteps {
  /** How long members may take to do the work of a request, or to replicate its result. */
  lagMs: number;
  /** What a scenario with a fault adds to its patience, because a job that a crashed worker had taken comes back late. */
  leaseMs: number;
  /** How long a script waits for such a job, in case it then runs twice. */
  leaseWaitMs: number;
}

export interface ServiceObservation {
  /** Absent if even a run without requests did not finish. */
  model?: ServiceModel;
  /** Sentences on what was not seen. */
  omissions: string[];
  /** Why the steps of some operation are unknown, and the remedy. */
  whyUnknown: string | undefined;
}

/** Bounds the cost of waiting for a lease, if idle members poll often. */
const MAX_IDLE_EXCHANGES = 5000;

export async function observeService(inputs: ScriptInputs, record: ScriptRecorder): Promise<ServiceObservation> {
  const traced = await traceSteps(inputs, record, createGroupLookup(inputs.pilot));
  if (typeof traced === 'string') {
    const { what, why } = TRACE_PROBLEMS[traced];
    return { omissions: [`The steps of all operations: a run without requests ${what}.`], whyUnknown: why };
  }
  const { found, incomplete, preparations } = traced;
  const waitedMs = parseDuration(inputs.waits.last)! / 1e6;
  const leaseWaitMs = limitLeaseWait(traced, waitedMs);
  const worker = found.find(({ isLeased }) => isLeased)?.exchange.from;
  // More patience costs time only while a job is missing, so every scenario with a fault gets it.
  const leaseMs = worker === undefined ? 0 : LEASE_MS - waitedMs;
  return {
    model: { ...traced, lagMs: measureLag(traced, inputs), leaseMs, leaseWaitMs },
    omissions: [
      `Work that a timer begins more than ${waitedMs / 1000} s after its request (limits.patience).`,
      ...(worker === undefined ? [] : [describeLongLeases(worker, leaseWaitMs)]),
      ...incomplete.map(({ title, problem }) => `The steps of "${title}": its run ${TRACE_PROBLEMS[problem].what}.`),
      ...[...preparations.ineffective].map(
        ([name, why]) => `The work of "${name}", which never did anything: ${why}. It may need "given" or "from".`,
      ),
    ],
    whyUnknown: explainUnknownSteps(traced),
  };
}

function measureLag({ found, idle }: TracedSteps, { pilot }: ScriptInputs): number {
  const isServing = (machine: string) => pilot.nodes.some(({ id }) => id === machine);
  // Periodic messages may carry an operation and still look idle.
  const periodic = idle.exchanges.find(
    ({ from, to, start }) => start >= idle.start && from !== to && [from, to].every(isServing),
  );
  return [...groupByKey(found, ({ id }) => id).values()].reduce(
    (most, [step]) => Math.max(most, step.lagMs),
    periodic ? (periodic.start - idle.start) / 1e6 : 0,
  );
}

function describeLongLeases(worker: string, waitMs: number): string {
  return `A job that ${worker} takes from a queue, and that comes back only after more than ${Math.floor(waitMs / 1000)} s. If the queue has leases, limits.patience must outlast them.`;
}

function explainUnknownSteps({ incomplete, preparations }: TracedSteps): string | undefined {
  const [[name, why] = []] = preparations.ineffective;
  const [[read, whyFailing] = []] = preparations.failingReads;
  if (name === undefined && read !== undefined)
    return `"${read}" never succeeded, alone or after the updates: ${whyFailing}. Check its path or subject, list the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}.`;
  if (name === undefined) return incomplete[0] && TRACE_PROBLEMS[incomplete[0].problem].why;
  return `"${name}" never did anything, alone or after the other updates: ${why}. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}. If it is not meant to change anything, set "readOnly: true".`;
}

const TRACE_PROBLEMS: Record<TraceProblem, { what: string; why: string }> = {
  unfinished: {
    what: 'did not complete',
    why: 'some steps got no faults, because the run that looks for them was too long. Lower limits.patience, or make idle members poll less often.',
  },
  'too-much-traffic': {
    what: 'had more traffic than can be captured',
    why: `some steps got no faults, because the run that looks for them exceeded the capture limit of ${pluralize(CAPTURE_LIMITS.exchanges, 'exchange')} or ${CAPTURE_LIMITS.jsonBytes / 2 ** 20} MiB of their text. Make the members send less, also while they start, or lower limits.patience.`,
  },
};

function limitLeaseWait({ idle }: TracedSteps, waitedMs: number): number {
  if (idle.isRealTime) return waitedMs;
  const affordableMs = (MAX_IDLE_EXCHANGES * (idle.end - idle.start)) / 1e6 / idle.exchanges.length;
  return Math.max(waitedMs, Math.min(LEASE_MS, affordableMs));
}
