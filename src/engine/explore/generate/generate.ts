import { rolesOf } from '../../../history/groups.js';
import { traitsOf } from '../../../history/traits.js';
import { BUSIEST } from '../../../runtime/faults/dynamic-targets.js';
import type { SearchSetup, System } from '../../../systems/api/system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { hasGoroutines } from '../user-programs.js';
import { BACKGROUNDS } from './backgrounds.js';
import { createDraws, type Draws, toDuration } from './draws.js';
import type { FaultContext, FaultEntry, Ingredient, Tolerances } from './ingredient.js';
import { AIMED_FAULTS, OUTAGES } from './outages.js';
import type { SystemProfile } from './profile.js';
import { deriveScenario } from './setups.js';

/** Everything from which a seed generates a scenario. */
export interface ScenarioSpace {
  /** The scenario of the pilot runs. It names the system and the programs. */
  pilot: Scenario;
  setups: readonly SearchSetup[];
  profile: SystemProfile;
}

/**
 * Generates the scenario of a seed. It has only a few ingredients, because faults hide each other: with all of them at once, the
 * nodes get too little done to go wrong.
 */
export function generateScenario({ pilot, setups, profile }: ScenarioSpace, seed: number): Scenario {
  const system = pilot.definition;
  const draw = createDraws(seed, 'plan');
  const supported = setups.filter(({ mix = {} }) =>
    Object.keys(mix).every((name) => [undefined, ...profile.features].includes(system.operations[name]?.feature)),
  );
  const [setup = setups[0]!] = draw.sample(supported, 1, ({ weight = 1 }) => weight);
  if (hasGoroutines(pilot) && createDraws(seed, 'contention').chance(CONTENTION_SHARE))
    return generateContention({ pilot, profile }, setup, seed);
  const first = traitsOf(system.spec).firstNodeNumber;
  const nodes = Array.from({ length: setup.nodes }, (_, i) => `n${first + i}`);
  const config = system.configure(setup.config ?? {}, nodes);
  const { scaleMs: scale, startupMs: start } = profile;
  const end = start + scale * draw.pick(LENGTHS);
  const hasFinalRead = system.finalRead !== undefined || traitsOf(system.spec).hasStandardFinalRead;
  const { workload, limits, isPatient } = drawWorkload(
    createDraws(seed, 'workload'),
    pilot,
    setup,
    profile,
    end + scale * (hasFinalRead ? 1 : RECOVERY_LENGTH),
  );
  const meanDelay = scale * draw.pick(DELAYS);
  const context = {
    ...{ scale, hop: meanDelay + HANDLING_MS, start, end, nodes, profile },
    ...findLeadership({ definition: system, config, nodes: nodes.map((id) => ({ id })) }, profile),
    clients: Array.from({ length: workload.clients }, (_, i) => `c${i + 1}`),
    tolerates: tolerancesOf(system, setup, profile),
  };
  const choose = (ingredients: readonly Ingredient[], count: number) =>
    draw.sample(
      ingredients.filter(({ applies }) => applies?.(context) ?? true),
      count,
      ({ weight = 1 }) => weight,
    );
  const outages = [...choose(OUTAGES, draw.pick(OUTAGE_COUNTS)), ...choose(AIMED_FAULTS, draw.pick(AIMED_COUNTS))];
  const chosen = [...choose(BACKGROUNDS, draw.pick(BACKGROUND_COUNTS)), ...outages];
  const faults = chosen.flatMap(({ name, create }) =>
    create({ ...context, draw: createDraws(seed, name), crowding: outages.length } satisfies FaultContext),
  );
  // An impatient client's timeout says nothing about the nodes. `progress` excuses timeouts while any fault is active.
  const all: FaultEntry[] = isPatient ? faults : [{ at: '0ms', delay: '1us' }, ...faults];
  return deriveScenario(pilot, setup.nodes, {
    scenario: `${system.name} with ${chosen.map(({ name }) => name).join(', ') || 'no faults'}`,
    seed,
    config: setup.config,
    workload,
    network: { delay: { exponential: toDuration(meanDelay) } },
    ...(all.length > 0 && { faults: all }),
    limits,
  });
}

/**
 * Generates a short run without faults, in which every node handles several requests at once. Goroutines race only within
 * the few milliseconds of a stall, and the other scenarios spread their operations over many failovers.
 */
function generateContention(
  { pilot, profile }: Omit<ScenarioSpace, 'setups'>,
  setup: SearchSetup,
  seed: number,
): Scenario {
  const draw = createDraws(seed, 'concurrent requests');
  const { startupMs, scaleMs, failoverMessages } = profile;
  // Nodes with a leader may need several elections before they serve a request. Others may have periodic work.
  const duration = 2 * startupMs + draw.pick(failoverMessages.length > 0 ? [3 * scaleMs] : [100, 300, 2 * scaleMs]);
  const clients = setup.nodes * draw.pick([3, 5]);
  const { duration: _, ...workload } = drawWorkload(draw, pilot, setup, profile, duration).workload;
  const think = { uniform: ['0ms', toDuration((2 * clients * duration) / CONTENTION_OPERATIONS)] };
  return deriveScenario(pilot, setup.nodes, {
    scenario: `${pilot.definition.name} with concurrent requests`,
    seed,
    config: setup.config,
    workload: { ...workload, clients, think, operations: CONTENTION_OPERATIONS },
    network: { delay: { exponential: '1ms' } },
    limits: { timeout: toDuration(patientTimeoutOf(profile)) },
  });
}

const CONTENTION_SHARE = 0.4;
const CONTENTION_OPERATIONS = 200;

/** How long faults go on, in multiples of the time scale. */
const LENGTHS = [12, 18, 24];
/** Without final reads, only the workload can show the damage, so it outlasts the last fault. */
const RECOVERY_LENGTH = 6;
/** The mean delay of a message, in the same unit. */
const DELAYS = [1 / 200, 1 / 40, 1 / 40, 1 / 15];
/** The simulator's own delays for an inbox and a sync. */
const HANDLING_MS = 2;
const OUTAGE_COUNTS = [1, 1, 2];
const AIMED_COUNTS = [0, 1, 1];
const BACKGROUND_COUNTS = [0, 1, 1, 1, 2, 2];

/** Finds the targets that stand for a leader: the roles that the nodes report, or else the busiest node. */
export function findLeadership(
  { definition, config, nodes }: Pick<Scenario, 'definition' | 'config'> & { nodes: readonly { id: string }[] },
  { events, failoverMessages }: SystemProfile,
): Pick<FaultContext, 'leaders' | 'elections'> {
  const groups = definition.groups?.(
    config,
    nodes.map(({ id }) => id),
  );
  const roles = Object.entries(rolesOf({ spec: definition.spec, ...(groups && { groups }) }));
  const reported = roles.filter(([, { gained }]) => Object.hasOwn(events, gained));
  if (reported.length === 0)
    return { leaders: [BUSIEST], elections: failoverMessages.slice(-1).map((message) => ({ message })) };
  return { leaders: reported.map(([name]) => name), elections: reported.map(([, { gained }]) => ({ event: gained })) };
}

/** Returns the keys of `tolerates` whose faults are never generated for the system. */
export function listOmittedFaults(system: System, { setups, profile }: Omit<ScenarioSpace, 'pilot'>): string[] {
  const tolerates = tolerancesOf(system, setups[0]!, profile);
  return (['loss', 'reordering', 'duplication', 'crashes'] as const).filter((kind) => !tolerates[kind]);
}

function tolerancesOf({ spec, operations }: System, setup: SearchSetup, { diskCalls }: SystemProfile): Tolerances {
  const { loss, reordering, duplication, crashes } = spec.tolerates;
  const { assumesOnlyPartitions } = traitsOf(spec);
  const usesDisk = Object.keys(diskCalls).length > 0;
  const survivesCrashes = crashes && (usesDisk || !assumesOnlyPartitions);
  return {
    loss,
    reordering,
    duplication: duplication && !assumesOnlyPartitions,
    crashes: survivesCrashes,
    diskFaults: survivesCrashes && usesDisk,
    clientCrashes: survivesCrashes && Object.values(operations).some((operation) => 'program' in operation),
    retries: setup.idempotent ?? [],
    skew: setup.skew === true,
  };
}

/**
 * A client that waits for a reply sends nothing to a deposed leader or to its successor. Clients are therefore many, and
 * give up after about one failover. Only patient clients can show a missing reply, and they suit nodes that never fail over.
 */
function drawWorkload(draw: Draws, pilot: Scenario, setup: SearchSetup, profile: SystemProfile, duration: number) {
  const scale = profile.scaleMs;
  const failsOver = profile.failoverMessages.length > 0;
  const isPatient = draw.chance(failsOver ? 0.15 : 0.8);
  const clients = setup.nodes * draw.pick(failsOver ? [2, 3, 4] : [1, 2]);
  const weights = setup.mix ?? pilot.workload!.mix;
  const workload = {
    clients,
    duration: toDuration(duration),
    think: { uniform: ['0ms', toDuration((2 * clients * scale) / draw.pick(OPERATIONS_PER_SCALE))] },
    mix: Object.fromEntries(Object.entries(weights).map(([name, weight]) => [name, weight * draw.pick([1, 1, 3])])),
    ...(setup.amount && { amount: setup.amount }),
    route: setup.anyNode && draw.chance(0.8) ? 'any' : 'own',
  };
  const timeout = isPatient ? patientTimeoutOf(profile) : scale * draw.pick([2, 4]);
  return { isPatient, workload, limits: { timeout: toDuration(timeout) } };
}

function patientTimeoutOf({ scaleMs }: SystemProfile): number {
  return Math.max(MIN_PATIENT_TIMEOUT_MS, 20 * scaleMs);
}

/** The load on a system that answers at once. */
const OPERATIONS_PER_SCALE = [4, 8, 16];
const MIN_PATIENT_TIMEOUT_MS = 10_000;
