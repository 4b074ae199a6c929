import type { History } from '../../../history/history.js';
import { checkInSimulation } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import { extractOperations } from '../shrink/freeze.js';
import { toDuration } from './draws.js';
import { findLeadership, generateScenario } from './generate.js';
import {
  countTriggers,
  findCommonFeatures,
  measureOperations,
  measureReaction,
  type SystemProfile,
} from './profile.js';
import { deriveScenario } from './setups.js';

/** The longest reaction that a pilot waits for, and the time scale of nodes that have no timers. */
const MAX_SCALE_MS = 8000;
const MIN_SCALE_MS = 20;
/** A fault must outlast a few retransmissions or operations to matter. */
const RETRIES_PER_SCALE = 3;
const OPERATIONS_PER_SCALE = 5;
/** Runs under faults show the rare messages, such as those of elections and state transfers. */
const STORM_SEEDS = [1, 2, 3, 4];

/**
 * Measures a system's nodes with a few simulated runs: a calm one, one in which the leader is isolated, and some under
 * generated faults. Their verdicts do not matter. Throws NotSimulableError.
 */
export function measureProfile(pilot: Scenario): SystemProfile {
  const { log, broken, hung } = checkInSimulation({ ...pilot, seed: 1, checks: [] });
  const calm = log!;
  const { startupMs, latencyMs } = measureOperations(calm);
  const profile = {
    scaleMs: MIN_SCALE_MS,
    failoverMessages: [],
    startupMs: Math.round(startupMs),
    features: findCommonFeatures(calm),
    ...countTriggers([calm]),
  };
  // The search will report this failure, and further runs would only repeat it.
  if (broken !== undefined || hung) return profile;
  const isolation = pilot.nodes.length < 2 ? calm : simulate(createIsolationScenario(pilot, profile, calm));
  const { failoverMs, failoverMessages, retryMs } = measureReaction(isolation);
  const longest = Math.max(MIN_SCALE_MS, failoverMs, RETRIES_PER_SCALE * retryMs, OPERATIONS_PER_SCALE * latencyMs);
  const scaled = {
    ...profile,
    scaleMs: Math.round(Math.min(longest, MAX_SCALE_MS)),
    failoverMessages,
    ...countTriggers([calm, isolation]),
  };
  const { config } = pilot.source as { config?: Record<string, unknown> };
  const setups = [{ nodes: pilot.nodes.length, ...(config && { config }), mix: pilot.workload!.mix }];
  const storms = STORM_SEEDS.map((seed) => simulate(generateScenario({ pilot, setups, profile: scaled }, seed)));
  const stormy = countTriggers(storms);
  return {
    ...scaled,
    messages: { ...scaled.messages, ...stormy.messages },
    events: { ...scaled.events, ...stormy.events },
    diskCalls: { ...scaled.diskCalls, ...stormy.diskCalls },
  };
}

function simulate(scenario: Scenario): History {
  return checkInSimulation({ ...scenario, checks: [] }).log!;
}

/** Isolates the leader of an idle system, waits for the reaction, and then repeats some of the calm run's operations. */
function createIsolationScenario(pilot: Scenario, profile: SystemProfile, calm: History): Scenario {
  const operations = extractOperations(calm).slice(0, 2 * pilot.nodes.length);
  const { config } = pilot.source as { config?: unknown };
  const requests = operations.map(({ at, operation, arguments: args }, index) => ({
    client: `c${index + 1}`,
    at,
    do: Object.keys(args).length === 0 ? operation : { [operation]: args },
  }));
  return deriveScenario(pilot, pilot.nodes.length, {
    scenario: 'pilot',
    seed: 1,
    config,
    steps: [
      { wait: toDuration(2 * profile.startupMs + 500) },
      {
        fault: {
          partition: { isolate: findLeadership(pilot, profile).leaders[0] },
          drop: pilot.definition.spec.tolerates.loss,
        },
      },
      { wait: toDuration(MAX_SCALE_MS) },
      ...(requests.length > 0 ? [{ together: requests }] : []),
    ],
    limits: { timeout: '3s' },
  });
}
