import type { History } from '../../../history/history.js';
import { traitsOf } from '../../../history/traits.js';
import { hasNativeNodes } from '../../run/native-nodes.js';
import { recordInSimulation } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { PlannedOperation } from '../shrink/candidate.js';
import { extractOperations } from '../shrink/freeze.js';
import { toDuration } from './draws.js';
import { type FaultChoice, selectFaultKinds } from './fault-model.js';
import { findLeadership, generateStorm } from './generate.js';
import {
  countTriggers,
  findCommonFeatures,
  hasIgnoredRequest,
  measureAnsweredShare,
  measureOperations,
  measureReaction,
  measureRetryRate,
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
 * Measures a system's nodes with a few simulated runs: some without faults, one in which the leader is isolated, and some
 * under generated faults. Their verdicts do not matter. Throws NotSimulableError.
 */
export function measureProfile(pilot: Scenario, faults: FaultChoice = {}): SystemProfile {
  const calm = observe({ ...pilot, seed: 1 }, { skipsSettling: false, needsStalls: true });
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
    idleStepsPerSecond: measureIdleRate(pilot, unscaled, calm.log),
    ignoresRequests: traitsOf(pilot.definition.spec).toleratesErrors && probeForSilence(pilot, unscaled, calm.log),
  };
  const { isolation, failoverMs, failoverMessages, retryMs } = observeIsolation(pilot, profile, calm.log, faults);
  // The period of a rare message, such as a nightly repair, must not make every run that long.
  const retries = Math.min(RETRIES_PER_SCALE * retryMs, affordableMs(profile) / FAILOVERS_PER_ISOLATION);
  const scaleMs = Math.round(Math.max(MIN_SCALE_MS, failoverMs, retries, OPERATIONS_PER_SCALE * profile.latencyMs));
  const scaled = {
    ...profile,
    scaleMs,
    maxDelayMs: findMaxDelay(pilot, { ...profile, scaleMs }, calm.log),
    timersMs: summarizeTimers([...calm.timers, ...isolation.timers]),
    retryStepsPerSecond: measureRetryRate(isolation.log),
    failoverMessages,
    ...countTriggers([calm.log, isolation.log]),
  };
  const { config } = pilot.source as { config?: Record<string, unknown> };
  const setups = [{ nodes: pilot.nodes.length, ...(config && { config }), mix: pilot.workload!.mix }];
  const storms = STORM_SEEDS.map(
    (seed) => observe(generateStorm({ pilot, setups, profile: scaled, faults }, seed)).log,
  );
  const stormy = countTriggers(storms);
  return {
    ...scaled,
    answeredShareInFaults: measureAnsweredShare(storms),
    messages: { ...scaled.messages, ...stormy.messages },
    serviceRequests: { ...scaled.serviceRequests, ...stormy.serviceRequests },
    events: { ...scaled.events, ...stormy.events },
    diskCalls: { ...scaled.diskCalls, ...stormy.diskCalls },
  };
}

/** Runs a scenario without its checks. `timers` has the delay of each timer that a node set, in ms. */
function observe(scenario: Scenario, { skipsSettling = true, needsStalls = false } = {}) {
  const timers: number[] = [];
  // Stalls are most of the cost of a native run. Only the runs that measure or limit a latency need them.
  const measured = !needsStalls && hasNativeNodes(scenario) ? { ...scenario, stalls: [] } : scenario;
  const run = recordInSimulation(measured, Infinity, { skipsSettling, onTimer: (ns) => timers.push(ns / 1e6) });
  return { ...run, timers };
}

/**
 * Sends each kind of request to each node, and returns true if one gets no reply. The first run cannot tell, because it may
 * end with the first election, before which nodes treat requests differently.
 */
function probeForSilence(pilot: Scenario, { startupMs, latencyMs }: SystemProfile, calm: History): boolean {
  const pause = { wait: toDuration(IDLE_SAMPLE_MS + 2 * startupMs + OPERATIONS_PER_SCALE * latencyMs) };
  const steps = [pause, ...requestEachKindAtEachNode(calm), pause];
  return hasIgnoredRequest(observe(createStepScenario(pilot, steps)).log);
}

function requestEachKindAtEachNode(calm: History): object[] {
  const byTarget = new Map(extractOperations(calm).map((one) => [`${one.at} ${one.operation}`, one]));
  return [...byTarget.values()].map(toRequestStep);
}

/** The delay of the first run, and the share of the time scale that a delay may reach. */
const MIN_DELAY_MS = 1;
const MAX_DELAY_SHARE = 1 / 15;

/**
 * Lowers the delay until the nodes answer as they do on a fast network. The delay lasts through the calm phase, so nodes with
 * a long lease and a short timeout for their calls would otherwise be blamed for it.
 */
function findMaxDelay(pilot: Scenario, { startupMs, scaleMs }: SystemProfile, calm: History): number {
  const steps = [{ wait: toDuration(2 * (startupMs + scaleMs)) }, ...requestEachKindAtEachNode(calm)];
  const answeredAt = (ms: number) => {
    const settings = { network: { delay: toDuration(ms) }, limits: { timeout: toDuration(4 * scaleMs) } };
    return measureAnsweredShare([observe(createStepScenario(pilot, steps, settings), { needsStalls: true }).log]);
  };
  const usual = answeredAt(MIN_DELAY_MS);
  let delay = scaleMs * MAX_DELAY_SHARE;
  while (delay > MIN_DELAY_MS && answeredAt(delay) < 0.95 * usual) delay /= 3;
  return delay;
}

const IDLE_SAMPLE_MS = 3000;

/** Compares two runs that differ only in how long the nodes are left alone. */
function measureIdleRate(pilot: Scenario, { startupMs, timersMs }: SystemProfile, calm: History): number {
  const sampleMs = Math.max(IDLE_SAMPLE_MS, Math.min(LONGEST_HIDDEN_TIMEOUT_MS, 2 * Math.max(...timersMs)));
  const [short, long] = [1, 1 + sampleMs].map((ms) => {
    const steps = [...repeatRequests(calm, 1), { wait: toDuration(startupMs + ms) }];
    const { log, timers } = observe(createStepScenario(pilot, steps));
    return log.length + timers.length;
  });
  return Math.max(0, (1000 * (long! - short!)) / sampleMs);
}

/** Isolates the leader, and does so again for longer if the reaction was slow or absent. */
function observeIsolation(pilot: Scenario, profile: SystemProfile, calm: History, faults: FaultChoice) {
  const limit = Math.max(MIN_ISOLATION_MS, affordableMs(profile));
  const isolateFor = (ms: number) => {
    const isolation = observe(createIsolationScenario(pilot, profile, calm, ms, faults));
    return { isolation, ...measureReaction(isolation.log) };
  };
  const first = Math.min(limit, Math.max(MIN_ISOLATION_MS, TIMERS_PER_ISOLATION * Math.max(...profile.timersMs)));
  const reaction = isolateFor(first);
  const second = Math.min(2 * limit, FAILOVERS_PER_ISOLATION * (reaction.failoverMs || LONGEST_HIDDEN_TIMEOUT_MS / 4));
  return second > first ? isolateFor(second) : reaction;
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

function toRequestStep({ at, operation, arguments: args }: PlannedOperation, index: number): object {
  return { client: `c${index + 1}`, at, do: Object.keys(args).length === 0 ? operation : { [operation]: args } };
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
