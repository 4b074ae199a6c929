import type { History } from '../../../history/history.js';
import { traitsOf } from '../../../history/traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { withListedStalls } from '../../simulators/stalls/section.js';
import { createPilotRuns, type PilotObservation, type PilotRuns } from '../explore/pilot-runs.js';
import type { PlannedOperation } from '../shrink/candidate.js';
import { extractOperations } from '../shrink/freeze.js';
import { withSources } from '../shrink/sources.js';
import { toDuration } from './draws.js';
import { type FaultChoice, selectFaultKinds } from './fault-model.js';
import { drawRunBasis, findLeadership, generateWithFaults } from './generate.js';
import {
  countTriggers,
  findCommonFeatures,
  hasIgnoredRequest,
  measureAnsweredShare,
  measureOperationCost,
  measureOperations,
  measureReaction,
  measureRetryRate,
  measureWriteShares,
  type SystemProfile,
  summarizeTimers,
} from './profile.js';
import { shapeNodeRuns } from './run-shape.js';
import { deriveScenario } from './setups.js';
import { affordableMs, LONGEST_HIDDEN_TIMEOUT_MS } from './time-scales.js';

/** The time scale of nodes that have no timers. */
const MIN_SCALE_MS = 20;
/** A fault must outlast a few retransmissions or operations to matter. */
const RETRIES_PER_SCALE = 3;
const OPERATIONS_PER_SCALE = 5;
/** Runs under faults show the rare messages, such as those of elections and state transfers. */
const STORM_SEEDS = [1, 2, 3, 4];
/** How long an isolation lasts at first: this many ms, or this many of the nodes' longest timers. */
const MIN_ISOLATION_MS = 8000;
const TIMERS_PER_ISOLATION = 30;
/** An isolation must last this many failovers, for the heartbeats after one to outnumber its own messages. */
const FAILOVERS_PER_ISOLATION = 10;
/**
 * The steps after which a run is cut. A native step costs about ten times as much as another. A storm is useful however early
 * it is cut. The run without faults is never cut, because it has a verdict, and every seed would take at least as long.
 */
const MAX_STEPS = { portable: { probe: 60_000, storm: 30_000 }, native: { probe: 10_000, storm: 2000 } };

/** Runs a scenario up to the end of its workload, or to its limit in `MAX_STEPS`. */
type Observe = (scenario: Scenario, options?: { isStorm?: boolean; needsStalls?: boolean }) => PilotObservation;

/** Returns the first pilot run, which has no faults. */
export const observeCalmRun = (pilot: Scenario, runs: PilotRuns) => runs.observe({ ...pilot, seed: 1 });

/**
 * Measures a system's nodes with a few simulated runs: some without faults, one in which the leader is isolated, and some
 * under generated faults. It does not check them. Throws NotSimulableError.
 */
export function measureProfile(pilot: Scenario, faults: FaultChoice = {}, runs = createPilotRuns()): SystemProfile {
  const isNative = hasNativeNodes(pilot);
  const observe: Observe = (scenario, { isStorm, needsStalls } = {}) =>
    runs.observe(
      // Stalls are most of the cost of a native run. Only the runs that measure or limit a latency need them.
      isNative && !needsStalls ? withListedStalls(scenario, []) : scenario,
      MAX_STEPS[isNative ? 'native' : 'portable'][isStorm ? 'storm' : 'probe'],
    );
  const calm = observeCalmRun(pilot, runs);
  const triggers = countTriggers([calm.log]);
  const unscaled: SystemProfile = {
    ...measureOperations(calm.log),
    ...triggers,
    scaleMs: MIN_SCALE_MS,
    maxDelayMs: MIN_DELAY_MS,
    timersMs: summarizeTimers(calm.timers),
    idleStepsPerSecond: 0,
    retryStepsPerSecond: 0,
    failoverMessages: [],
    routineMessages: triggers.messages,
    ignoresRequests: false,
    answeredShareInFaults: 1,
    features: findCommonFeatures(calm.log),
    shape: shapeNodeRuns(pilot),
  };
  // The search will report this failure, and further runs would only repeat it.
  if (calm.broken !== undefined) return unscaled;
  const profile = {
    ...unscaled,
    idleStepsPerSecond: measureIdleRate(pilot, unscaled, calm.log, observe),
    ignoresRequests:
      traitsOf(pilot.definition.spec).toleratesErrors && probeForSilence(pilot, unscaled, calm.log, observe),
  };
  const { isolation, failoverMs, failoverMessages, retryMs } = observeIsolation(
    pilot,
    profile,
    calm.log,
    faults,
    observe,
  );
  // The period of a rare message, such as a nightly repair, must not make every run that long.
  const retries = Math.min(RETRIES_PER_SCALE * retryMs, affordableMs(profile) / FAILOVERS_PER_ISOLATION);
  const scaleMs = Math.round(Math.max(MIN_SCALE_MS, failoverMs, retries, OPERATIONS_PER_SCALE * profile.latencyMs));
  const scaled = {
    ...profile,
    ...(isSlowToStart(pilot, profile, scaleMs) && { startupMs: 0, warmUpMs: profile.startupMs }),
    scaleMs,
    maxDelayMs: findMaxDelay(pilot, { ...profile, scaleMs }, calm.log, observe),
    timersMs: summarizeTimers([...calm.timers, ...isolation.timers]),
    retryStepsPerSecond: measureRetryRate(isolation.log),
    failoverMessages,
    ...countTriggers([calm.log, isolation.log]),
  };
  const { config } = pilot.source as { config?: Record<string, unknown> };
  const setups = [{ nodes: pilot.nodes.length, ...(config && { config }), mix: pilot.workload!.mix }];
  const plain = { ...scaled, shape: { ...scaled.shape, exclusiveShare: 0 } };
  const bases = STORM_SEEDS.map((seed) => drawRunBasis({ pilot, setups, profile: plain, faults }, seed));
  const storms = bases.map((run) => observe(generateWithFaults(run).scenario, { isStorm: true }).log);
  const stormy = countTriggers(storms);
  return {
    ...scaled,
    answeredShareInFaults: measureAnsweredShare(storms),
    operationCost: measureOperationCost(calm.log, profile.idleStepsPerSecond),
    writeShares: measureWriteShares([calm.log, ...storms]),
    messages: { ...scaled.messages, ...stormy.messages },
    serviceRequests: { ...scaled.serviceRequests, ...stormy.serviceRequests },
    events: { ...scaled.events, ...stormy.events },
    diskCalls: { ...scaled.diskCalls, ...stormy.diskCalls },
  };
}

/** A few elections in a row take less than this many time scales. The pilot's clients alone may pause for 400 ms. */
const SLOW_START = { scales: 10, ms: 1000 };

function isSlowToStart({ definition }: Scenario, { startupMs }: SystemProfile, scaleMs: number): boolean {
  return (
    !traitsOf(definition.spec).prescribesProtocol && startupMs > Math.max(SLOW_START.ms, SLOW_START.scales * scaleMs)
  );
}

/**
 * Sends each kind of request to each node, and returns true if one gets no reply. The first run cannot tell, because it may
 * end with the first election, before which nodes treat requests differently. A run that is cut cannot rule it out.
 */
function probeForSilence(
  pilot: Scenario,
  { startupMs, latencyMs }: SystemProfile,
  calm: History,
  observe: Observe,
): boolean {
  const pause = { wait: toDuration(IDLE_SAMPLE_MS + 2 * startupMs + OPERATIONS_PER_SCALE * latencyMs) };
  const steps = [pause, ...requestEachKindAtEachNode(calm), pause];
  const { log, isCut } = observe(createStepScenario(pilot, steps));
  return isCut || hasIgnoredRequest(log);
}

function requestEachKindAtEachNode(calm: History): object[] {
  const all = extractOperations(calm);
  const byTarget = new Map(all.map((one) => [`${one.at} ${one.operation}`, one]));
  return withSources([...byTarget.values()], all).map(toRequestStep);
}

/** The delay of the first run, and the share of the time scale that a delay may reach. */
const MIN_DELAY_MS = 1;
const MAX_DELAY_SHARE = 1 / 15;

/**
 * Lowers the delay until the nodes answer as they do on a fast network. The delay lasts through the calm phase, so nodes with
 * a long lease and a short timeout for their calls would otherwise be blamed for it.
 */
function findMaxDelay(pilot: Scenario, { startupMs, scaleMs }: SystemProfile, calm: History, observe: Observe): number {
  const steps = [{ wait: toDuration(2 * (startupMs + scaleMs)) }, ...requestEachKindAtEachNode(calm)];
  const answeredAt = (ms: number) => {
    const settings = { network: { delay: toDuration(ms) }, limits: { timeout: toDuration(4 * scaleMs) } };
    const { log, isCut } = observe(createStepScenario(pilot, steps, settings), { needsStalls: true });
    return isCut ? undefined : measureAnsweredShare([log]);
  };
  const usual = answeredAt(MIN_DELAY_MS);
  let delay = scaleMs * MAX_DELAY_SHARE;
  for (; delay > MIN_DELAY_MS; delay /= 3) {
    const answered = usual && answeredAt(delay);
    if (usual === undefined || answered === undefined) return MIN_DELAY_MS;
    if (answered >= 0.95 * usual) break;
  }
  return delay;
}

const IDLE_SAMPLE_MS = 3000;

/** Compares two runs that differ only in how long the nodes are left alone. */
function measureIdleRate(
  pilot: Scenario,
  { startupMs, timersMs }: SystemProfile,
  calm: History,
  observe: Observe,
): number {
  const sampleMs = Math.max(IDLE_SAMPLE_MS, Math.min(LONGEST_HIDDEN_TIMEOUT_MS, 2 * Math.max(...timersMs)));
  const [short, long] = [1, 1 + sampleMs].map((ms) => {
    const steps = [...repeatRequests(calm, 1), { wait: toDuration(startupMs + ms) }];
    const { log, timers, isCut } = observe(createStepScenario(pilot, steps));
    return { work: log.length + timers.length, seconds: log.time[log.length - 1]! / 1e9, isCut };
  });
  return long!.isCut
    ? long!.work / Math.max(long!.seconds, 0.001)
    : Math.max(0, (1000 * (long!.work - short!.work)) / sampleMs);
}

/** Isolates the leader, and does so again for longer if the reaction was slow or absent. */
function observeIsolation(
  pilot: Scenario,
  profile: SystemProfile,
  calm: History,
  faults: FaultChoice,
  observe: Observe,
) {
  const limit = Math.max(MIN_ISOLATION_MS, affordableMs(profile));
  const isolateFor = (ms: number) => {
    const isolation = observe(createIsolationScenario(pilot, profile, calm, ms, faults));
    return { isolation, ...measureReaction(isolation.log) };
  };
  const first = Math.min(limit, Math.max(MIN_ISOLATION_MS, TIMERS_PER_ISOLATION * Math.max(...profile.timersMs)));
  const reaction = isolateFor(first);
  const second = Math.min(2 * limit, FAILOVERS_PER_ISOLATION * (reaction.failoverMs || LONGEST_HIDDEN_TIMEOUT_MS / 4));
  if (second <= first || reaction.isolation.isCut) return reaction;
  const longer = isolateFor(second);
  // The retries are measured at the end of the run.
  return longer.isolation.isCut && longer.failoverMs === 0 ? reaction : longer;
}

/** Isolates the leader of an idle system and waits. Then it repeats some of the calm run's operations, and waits for retries. */
function createIsolationScenario(
  pilot: Scenario,
  profile: SystemProfile,
  calm: History,
  waitMs: number,
  faults: FaultChoice,
): Scenario {
  const fault = chooseIsolation(pilot, profile, faults);
  return createStepScenario(pilot, [
    { wait: toDuration(2 * profile.startupMs + waitMs / 8) },
    ...(fault ? [{ fault }] : []),
    { wait: toDuration(waitMs) },
    ...repeatRequests(calm, 4 * pilot.nodes.length),
    { wait: toDuration(Math.min(waitMs / 4, Math.max(MIN_ISOLATION_MS, 8 * Math.max(...profile.timersMs)))) },
  ]);
}

/** To the other nodes, a stopped leader looks like an isolated one, so any of these faults shows their reaction. */
function chooseIsolation(pilot: Scenario, profile: SystemProfile, faults: FaultChoice): object | undefined {
  if (pilot.nodes.length === 1) return undefined;
  const [leader] = findLeadership(pilot, profile).leaders;
  const allows = selectFaultKinds(pilot.definition, { nodes: pilot.nodes.length }, { profile, faults });
  if (allows('partition')) return { partition: { isolate: leader }, drop: allows('loss') };
  if (allows('pause')) return { pause: leader };
  return allows('crash') ? { crash: leader } : undefined;
}

/** Returns the steps that perform a run's first operations at once. */
function repeatRequests(history: History, count: number): object[] {
  const requests = extractOperations(history).slice(0, count).map(toRequestStep);
  return requests.length > 0 ? [{ together: requests }] : [];
}

function toRequestStep({ at, operation, arguments: args, name }: PlannedOperation, index: number): object {
  return {
    client: `c${index + 1}`,
    at,
    as: name,
    do: Object.keys(args).length === 0 ? operation : { [operation]: args },
  };
}

export function createStepScenario(pilot: Scenario, steps: readonly object[], settings?: object): Scenario {
  const { config } = pilot.source as { config?: unknown };
  return deriveScenario(pilot, pilot.nodes.length, {
    scenario: 'pilot',
    seed: 1,
    config,
    steps,
    limits: { timeout: '1s' },
    ...settings,
  });
}
