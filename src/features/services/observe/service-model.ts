import { parseDuration } from '../../../hosts/node-api/duration.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { CAPTURE_LIMITS } from '../../clusters/capture/traffic-capture.js';
import { LEASE_MS } from '../../search/generate/generate.js';
import { createGroupLookup } from '../model/wire-steps.js';
import { serviceWaitsOf } from '../waits.js';
import type { ScriptRecorder, TraceProblem } from './recordings.js';
import type { ScriptInputs } from './script-inputs.js';
import { type TracedSteps, traceSteps } from './trace-steps.js';

/**
 * Builds the model of a service from runs without faults, and lists what those runs could not show. trace-steps.ts does
 * the runs: it sends each operation in a script, a short list of requests and waits, and finds the steps that it causes. This
 * file adds the times to wait, and the sentences for the report.
 *
 * The model includes how long to wait. A worker may take a job, such as sending a receipt, under a lease. If it
 * crashes, no other worker gets the job until the lease ends. A scenario with a fault must outlast the lease, or the
 * receipt would seem to be lost.
 */

/** What a service does without faults: the steps of each operation, the states in which it works, and how long its work goes on. */
export interface ServiceModel extends TracedSteps {
  /** How long members may take to do the work of a request, or to replicate its result. */
  lagMs: number;
  /** The extra time that a scenario with a fault allows for recovery. It is 0 unless a worker leases jobs. */
  leaseMs: number;
  /** How long a script waits for a leased job to be delivered again, in case the job then runs twice. It includes `waits.last`. */
  leaseWaitMs: number;
}

export interface ObservedService {
  /** Absent if even a run without requests did not finish. */
  model?: ServiceModel;
  /** For the report: sentences that say what was not observed. */
  omissions: string[];
  /** Why the steps of some operation are unknown, and the remedy. */
  whyUnknown: string | undefined;
}

/** Bounds the cost of waiting for a lease, if idle members poll often. */
const MAX_IDLE_EXCHANGES = 5000;

/** Returns the model of the service, and what it lacks. `record` runs one script without faults and captures its traffic. */
export async function observeService(inputs: ScriptInputs, record: ScriptRecorder): Promise<ObservedService> {
  const traced = await traceSteps(inputs, record, createGroupLookup(inputs.pilot));
  if (typeof traced === 'string') {
    const { what, why } = TRACE_PROBLEMS[traced];
    return { omissions: [`The steps of all operations: a run without requests ${what}.`], whyUnknown: why };
  }
  const { found, incomplete, preparations } = traced;
  // The longest wait of a script after its last request under test. Work that begins later is not seen.
  const waitedMs = parseDuration(inputs.waits.last)! / 1e6;
  const leaseWaitMs = limitLeaseWait(traced, waitedMs);
  const worker = found.find(({ isLeased }) => isLeased)?.exchange.from;
  // More patience costs time only while a job is missing, so every scenario with a fault gets it.
  // `LEASE_MS` is a time that outlasts the default leases of common job queues.
  const leaseMs = worker === undefined ? 0 : LEASE_MS - waitedMs;
  return {
    model: { ...traced, lagMs: measureLag(traced, inputs), leaseMs, leaseWaitMs },
    omissions: [
      `Work that a timer begins more than ${waitedMs / 1000} s after its request (limits.patience, up to ${serviceWaitsOf().longest / 1e9} s).`,
      ...(worker === undefined ? [] : [describeLongLeases(worker, leaseWaitMs, inputs)]),
      ...incomplete.map(({ title, problem }) => `The steps of "${title}": its run ${TRACE_PROBLEMS[problem].what}.`),
      ...[...preparations.ineffective].map(
        ([name, why]) => `The work of "${name}", which never did anything: ${why}. It may need "given" or "from".`,
      ),
    ],
    whyUnknown: explainUnknownSteps(traced),
  };
}

/** Returns the longest time in ms from a request to one of its steps, or until idle serving members first send each other a message. */
function measureLag({ found, idle }: TracedSteps, { pilot }: ScriptInputs): number {
  const isServing = (machine: string) => pilot.nodes.some(({ id }) => id === machine);
  // A periodic message, such as gossip, may replicate a request's result and still look like idle traffic. It is then no
  // step, but must be waited for.
  const periodic = idle.exchanges.find(
    ({ from, to, start }) => start >= idle.start && from !== to && [from, to].every(isServing),
  );
  const periodicLagMs = periodic ? (periodic.start - idle.start) / 1e6 : 0;
  const distinctSteps = [...Map.groupBy(found, ({ id }) => id).values()].map((same) => same[0]);
  return distinctSteps.reduce((longest, step) => Math.max(longest, step.lagMs), periodicLagMs);
}

function describeLongLeases(worker: string, waitMs: number, { isComparedOnly }: ScriptInputs): string {
  if (isComparedOnly) return `A job that ${worker} repeats long after its work, unless its job queue is a known one.`;
  return `A job that ${worker} takes from a queue, and that comes back only after more than ${Math.floor(waitMs / 1000)} s. If the queue has leases, limits.patience must outlast them.`;
}

/** Describes only the first problem: an update that never did anything, else a read that never succeeded, else an unusable run. */
function explainUnknownSteps({ incomplete, preparations }: TracedSteps): string | undefined {
  const [ineffectiveUpdate] = preparations.ineffective;
  if (ineffectiveUpdate !== undefined) {
    const [name, why] = ineffectiveUpdate;
    return `"${name}" never did anything, alone or after the other updates: ${why}. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}. If it is not meant to change anything, set "readOnly: true".`;
  }
  const [failingRead] = preparations.failingReads;
  if (failingRead !== undefined) {
    const [name, why] = failingRead;
    return `"${name}" never succeeded, alone or after the updates: ${why}. Check its path or subject, list the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}.`;
  }
  return incomplete[0] && TRACE_PROBLEMS[incomplete[0].problem].why;
}

/** For each kind of unusable run: `what` completes a sentence about the run, and `why` gives the consequence and the remedy. */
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

/** In the simulator, a script waits for a whole lease, unless idle members would send too many exchanges meanwhile. */
function limitLeaseWait({ idle }: TracedSteps, waitedMs: number): number {
  if (idle.isRealTime) return waitedMs;
  const affordableMs = (MAX_IDLE_EXCHANGES * (idle.end - idle.start)) / 1e6 / idle.exchanges.length;
  return Math.max(waitedMs, Math.min(LEASE_MS, affordableMs));
}
