import { isAnsweredByNode } from '../../../../checkers/evidence/availability/node-answers.js';
import { operationClassesOf } from '../../../../checkers/evidence/calls/operation-classes.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { workloadStartTime } from '../../../../checkers/evidence/events/workload-start.js';
import type { History } from '../../../history/history.js';
import { readTrafficRoutes } from '../../../history/traffic-events.js';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { createPilotRuns, type PilotObservation, type PilotRuns } from '../explore/pilot-runs.js';
import { countFailoverLines, type TimedLog } from './failover-lines.js';
import { createStepScenario } from './pilot.js';
import { countTriggers, measureOperationCost, measureOperations, median, type SystemProfile } from './profile.js';
import { listRequestKinds } from './request-faults.js';

/** Servers that have not replaced their leader by then are taken to wait for it. */
const LONGEST_FAILOVER_SECONDS = 90;
/** A split vote can make one failover several times as long as usual, so the shorter of two counts. */
const ISOLATIONS = ['first', 'second'];
/** A failover takes a random time. Coarse steps give a seed the same scenario on most machines. */
const SCALES_MS = [250, 500, 1000, 2000, 4000, 8000, 15_000, 30_000, 60_000];
/** The steps after which a run is cut. Three idle members of etcd take about this many in 90 s. */
const MAX_STEPS = 40_000;

const MANY_MEMBERS = 15;
const NO_FAILOVER = `Note: no isolated leader was replaced in the pilot run, so the search may test no failover. If the members should fail over, they must do so within ${LONGEST_FAILOVER_SECONDS} s.`;
const CUT_FAILOVER =
  'Note: the members are so busy that the pilot run was cut before an isolated leader was replaced, so the search may test no failover. Shorten their election timeout, or use fewer members.';

/**
 * Improves the assumed profile of simulated members with two runs: one without faults, and one in which the leader is
 * isolated. If a run fails, the first seed will report why. `onNotice` receives what the user should know about the search.
 */
export async function measureMemberProfile(
  pilot: Scenario,
  assumed: SystemProfile,
  onNotice: (text: string) => void,
  runs = createPilotRuns(),
  knownCalmRun?: PilotObservation,
): Promise<SystemProfile> {
  if (pilot.nodes.length >= MANY_MEMBERS)
    onNotice(`Note: each run of ${pilot.nodes.length} members can take minutes, and up to two pilot runs come first.`);
  const calmRun = knownCalmRun ?? (await observeMembers({ ...pilot, seed: 1 }, runs));
  if (calmRun === undefined) return assumed;
  const { log: calm, stepCounts } = calmRun;
  const workloadStart = workloadStartTime(calm);
  const hasLeader = 'lead' in { ...assumed.events, ...countTriggers([calm]).events };
  const [shard, members = pilot.nodes] = Object.entries(pilot.definition.spec.members!.shards ?? {})[0] ?? [];
  const canFailOver = members.length > 1 && assumed.faultKinds!.includes('partition');
  const isolation =
    hasLeader && canFailOver
      ? await observeMembers(createFailoverScenario(pilot, shard, members.length), runs)
      : undefined;
  const failoverMs = isolation && measureFailover(isolation);
  if (hasLeader && canFailOver && failoverMs === undefined && clientOperationsOf(calm).count > 0)
    onNotice(isolation?.isCut ? CUT_FAILOVER : NO_FAILOVER);
  const scaleMs = failoverMs && (SCALES_MS.find((ms) => 1.25 * ms >= failoverMs) ?? SCALES_MS.at(-1));
  const idleStepsPerSecond = measureIdleRate(calmRun, workloadStart);
  return {
    ...assumed,
    events: hasLeader ? { lead: 1 } : {},
    connections: listConnections(calm),
    requests: listRequestKinds(calmRun.traffic?.exchanges.filter(({ start }) => start >= workloadStart) ?? []),
    idleStepsPerSecond,
    operationCost: measureOperationCost(calm, idleStepsPerSecond, (row) => stepCounts[row] ?? stepCounts.at(-1) ?? 0),
    memberEvents: listOwnEvents(calm),
    ...(isolation && { failoverLines: countFailoverLines([calmRun, isolation].flatMap(listMemberLogs)) }),
    answeredShare: 1 / Math.round(1 / measureOperations(calm).answeredShare),
    ...(scaleMs && { scaleMs }),
    ...(!hasLeader && allowForWarmUp(assumed, calm)),
  };
}

/** Returns whether the first request after `given` was turned away, as by a service that listens before it serves. */
export function beginsUnavailable(log: History): boolean {
  const { invoke, isGiven } = clientOperationsOf(log);
  const first = invoke.findIndex((_, i) => !isGiven(i));
  return first >= 0 && operationClassesOf(log)[first].cause === 'unavailable';
}

/**
 * Returns what a profile needs for a service that turns requests away after it has started. `log` is a run that has waited for service.
 * The time counts from the start of the members, because a restarted one needs it again.
 */
export function allowForWarmUp({ shape }: SystemProfile, log: History): Partial<SystemProfile> {
  if (!beginsUnavailable(log)) return {};
  const { invoke, args, isGiven } = clientOperationsOf(log);
  const wasAnswered = (i: number) =>
    !isGiven(i) && isAnsweredByNode(log, i) && operationClassesOf(log)[i].cause !== 'unavailable';
  const first = invoke.findIndex((_, i) => !isGiven(i));
  const served = invoke.findIndex((_, i) => args(i).do === args(first).do && wasAnswered(i));
  if (served < 0) return {};
  const warmUpMs = 1000 * Math.ceil(log.time[invoke[served]] / 1e9);
  return { warmUpMs, shape: { ...shape, patienceMs: shape.patienceMs! + warmUpMs } };
}

/** A shorter time between two events may be filled with the work of a request. */
const MIN_IDLE_NS = 50e6;

/** Returns the median rate of steps between events, as a power of two, which is the same on most machines. */
function measureIdleRate({ log: { time }, stepCounts }: PilotObservation, since: number): number {
  const rates = stepCounts.slice(1).flatMap((steps, row) => {
    const gap = time[row + 1]! - time[row]!;
    return time[row]! >= since && gap >= MIN_IDLE_NS ? ((steps - stepCounts[row]!) * 1e9) / gap : [];
  });
  // Members that report events all the time are never idle.
  const overall = ((stepCounts.at(-1) ?? 0) * 1e9) / Math.max(MIN_IDLE_NS, (time[stepCounts.length - 1] ?? 0) - since);
  return 2 ** Math.floor(Math.log2(Math.max(1, rates.length > 0 ? median(rates) : overall)));
}

function listOwnEvents(history: History): string[] {
  const rows = [...rowsOfKind(history, 'run', 'member-event')];
  const reported = new Set(rows.map((row) => (history.body(row).event as { kind?: string } | undefined)?.kind));
  return Object.keys(history.header.spec.events).filter((kind) => reported.has(kind));
}

function listMemberLogs({ log: history, output = [] }: PilotObservation): TimedLog[] {
  const [cut] = rowsOfKind(history, 'fault', 'begin');
  const times = { start: workloadStartTime(history), cut: cut && history.time[cut] };
  return output.flatMap(({ file, text }) => (file === undefined ? [] : { text, ...times }));
}

export function listConnections(history: History): [string, string][] {
  const routes = [...rowsOfKind(history, 'run', 'traffic')].flatMap((row) => readTrafficRoutes(history, row));
  const pairs = routes.flatMap(({ from, to, connects }) => (connects && from !== to ? `${from} ${to}` : []));
  return [...new Set(pairs)].sort().map((pair) => pair.split(' ') as [string, string]);
}

function createFailoverScenario(pilot: Scenario, shard: string | undefined, size: number): Scenario {
  const role = shard === undefined ? 'leader' : `leader of ${shard}`;
  const steps = ISOLATIONS.flatMap((name) => {
    const others = Array.from({ length: size - 1 }, (_, index) => `${name}-follower${index}`);
    return [
      { until: role, as: `${name}-leader`, others },
      { fault: { partition: { isolate: `${name}-leader` } }, as: name },
      { until: role, among: others },
      { heal: name },
    ];
  });
  return createStepScenario(pilot, steps, { limits: { settle: `${LONGEST_FAILOVER_SECONDS}s` } });
}

/** Returns the time until an isolated leader is replaced, in ms. */
function measureFailover({ log: history }: PilotObservation): number | undefined {
  const { process, time } = history;
  const leads = rowsOfKind(history, 'node', 'lead');
  const failovers = [...rowsOfKind(history, 'fault', 'begin')].flatMap((cut) => {
    const old = leads.findLast((row) => row < cut);
    const next = leads.find((row) => row > cut && process[row] !== process[old!]);
    return next === undefined ? [] : (time[next]! - time[cut]!) / 1e6;
  });
  return failovers.length === 0 ? undefined : Math.min(...failovers);
}

/** Returns undefined if the run is refused or interrupted. */
export async function observeMembers(scenario: Scenario, runs: PilotRuns): Promise<PilotObservation | undefined> {
  try {
    return await runs.observeInterruptibly(scenario, MAX_STEPS);
  } catch (error) {
    // After a LinkLimitError, the search starts again with a native adapter, so that no seed pays for a refused attempt.
    if (error instanceof NotSimulableError && !(error instanceof LinkLimitError)) return undefined;
    throw error;
  }
}
