import { clientOperationsOf, ENDED_OK } from '../../../../checkers/evidence/calls/operations.js';
import { memberEventsOf } from '../../../../checkers/evidence/members/member-events.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { SearchSetup } from '../../../system/system.js';
import { membersOf } from '../../clusters/members/section.js';
import type { PilotObservation, PilotRuns } from '../explore/pilot-runs.js';
import { scriptEachAlone } from '../scripts/lone-scripts.js';
import { toDuration } from './draws.js';
import { observeMembers } from './member-pilot.js';
import { createStepScenario } from './pilot.js';
import type { SystemProfile } from './profile.js';
import { CONTENTION_OPERATIONS } from './run-shape.js';

/**
 * A server answers in milliseconds, but a course program may sleep for seconds at each step. Each of its operations therefore
 * first runs alone, and the timeouts and sizes of a search follow from that. Only virtual time and the simulator's steps are
 * measured, so that a seed generates the same scenario on every machine.
 */

/** One request, and what followed until the next. */
export interface LoneOperation {
  name: string;
  member: string;
  run: PilotObservation;
  /** In ns. */
  from: number;
  until: number;
  /** Set if it did not succeed. */
  error?: string | undefined;
  latencyMs: number;
  /** How long members went on reporting events after the reply. */
  tailMs: number;
  steps: number;
  /** Whether its client came straight from another member, so that it may have waited for propagation. */
  hasMoved?: boolean;
}

const MIN_TIMEOUT_MS = 120_000;
/** Three messages in a row, with the usual delay of 3 s. */
const WAIT = '10s';

/** Returns nothing for servers, whose start is too costly to repeat for each operation. */
export async function runEachOperationAlone(
  pilot: Scenario,
  setup: SearchSetup,
  hasLeader: boolean,
  runs: PilotRuns,
): Promise<LoneOperation[]> {
  if (!membersOf(pilot)!.members.terminal && pilot.definition.spec.evidence === undefined) return [];
  const statedMs = pilot.definition.limits?.timeout === undefined ? 0 : pilot.limits.timeout / 1e6;
  const settings = {
    limits: { ...pilot.definition.limits, timeout: toDuration(Math.max(MIN_TIMEOUT_MS, statedMs)) },
    network: { delay: '1ms' },
  };
  const measured: LoneOperation[] = [];
  const scripts = scriptEachAlone({ pilot, setup, hasLeader, waits: { between: WAIT, last: WAIT } });
  for (const { subjects, entries } of scripts) {
    if (measured.some(({ name }) => subjects.includes(name))) continue;
    const run = await observeMembers(createStepScenario(pilot, entries, settings), runs);
    const operations = run === undefined ? [] : measureRequests(run);
    measured.push(...operations);
    // Further runs would be as costly, or fail in the same way.
    if (operations.length === 0 || run!.isCut) return measured;
  }
  if (!setup.anyNode || setup.clients !== 1 || scripts.length === 0) return measured;
  const requests = scripts[0].entries.filter((entry) => !('wait' in entry));
  const run = await observeMembers(createStepScenario(pilot, requests, settings), runs);
  return [...measured, ...(run ? measureRequests(run) : []).map((one) => ({ ...one, hasMoved: true }))];
}

function measureRequests(run: PilotObservation): LoneOperation[] {
  const { log, stepCounts, isCut } = run;
  const { invoke, end, ending, args, isHarness, isGiven } = clientOperationsOf(log);
  return [...invoke].flatMap((row, i) => {
    if (isHarness(i) || isGiven(i)) return [];
    const next = invoke[i + 1] ?? log.length - 1;
    const reply = end[i] < 0 ? next : end[i];
    const last = Math.max(reply, memberEventsOf(log).findLast((event) => event.row < next)?.row ?? -1);
    const wasCut = isCut && i === invoke.length - 1;
    return {
      ...{ name: String(args(i).do), member: String(args(i).at), run, from: log.time[row], until: log.time[next] },
      error: ending[i] === ENDED_OK || wasCut ? undefined : log.why(reply),
      latencyMs: (log.time[reply] - log.time[row]) / 1e6,
      tailMs: (log.time[last] - log.time[reply]) / 1e6,
      steps: (stepCounts[last] ?? stepCounts.at(-1)) - stepCounts[row],
    };
  });
}

/** What the operations of one run may take together. */
const RUN_BUDGET = { steps: 30_000, ms: 100_000 };

/** Coarse values are the same on most machines. */
const roundUp = (value: number) => 2 ** Math.ceil(Math.log2(Math.max(1, value)));

/** Returns the profile of a program whose operations are too slow or too costly for the usual runs, and otherwise undefined. */
export function fitProfileToOperations(
  profile: SystemProfile,
  operations: readonly LoneOperation[],
  members: number,
): SystemProfile | undefined {
  const succeeded = operations.filter(({ error }) => error === undefined);
  const maxOf = (measure: (operation: LoneOperation) => number) => roundUp(Math.max(...succeeded.map(measure)));
  const lengthMs = maxOf((one) => one.latencyMs + one.tailMs);
  const tailMs = maxOf((one) => one.tailMs);
  const affordable = Math.min(RUN_BUDGET.steps / maxOf(({ steps }) => steps), RUN_BUDGET.ms / lengthMs);
  if (affordable >= CONTENTION_OPERATIONS) return undefined;
  const { shape } = profile;
  // Updates that are answered sooner than they propagate pile up, and one request may then wait for those of a whole storm.
  const mayPileUp = maxOf((one) => one.latencyMs) > 2 * maxOf((one) => (one.hasMoved ? 0 : one.latencyMs));
  const count = Math.max(4 * members, Math.min(Math.floor(affordable), mayPileUp ? 10 * members : Infinity));
  // A request may wait for all others, even for those that have been answered.
  const timeout = Math.max(5000, 2 * lengthMs * (mayPileUp ? 20 * members : Math.min(count, 10 * members)));
  const perScale = Math.max(1.5 * members, count / 10);
  return {
    ...profile,
    scaleMs: Math.max(profile.scaleMs, lengthMs),
    shape: {
      ...shape,
      episodes: [1, 2],
      hasCheapTime: false,
      contentionOperations: count,
      minLimitsMs: {
        timeout,
        patience: Math.max(shape.patienceMs!, timeout),
        settle: 30_000 + 2 * timeout,
        quiet: Math.max(500, 2 * tailMs),
      },
      load: {
        ...shape.load,
        operationsPerScale: [perScale, 2 * perScale],
        longestScaleMs: undefined,
        backlog: undefined,
      },
    },
  };
}
