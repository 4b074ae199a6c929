import { faultKindOfEntry } from '../../../history/fault-kinds.js';
import { rolesOf } from '../../../history/groups.js';
import { traitsOf } from '../../../history/traits.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { BUSIEST } from '../../../system/faults/dynamic-targets.js';
import type { SearchSetup } from '../../../system/system.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import { createDraws, toDuration } from './draws.js';
import { CRASHES_IN_STALLS, describeLongStalls, EXCLUSIVE_OUTAGES } from './exclusive-outages.js';
import { type FaultChoice, isAllowedFault, permissionsOf, spareMembers } from './fault-model.js';
import { type FaultContext, type FaultEntry, type Incident, isNonEmpty } from './ingredient.js';
import { drawLargeAmounts, drawWorkload, hasFinalRead, restrictSerialOperations, thinkTimeFor } from './load.js';
import { isFragile, type SystemProfile } from './profile.js';
import { CONTENTION_OPERATIONS } from './run-shape.js';
import { CHECKS_FOR_SILENT_FOLLOWERS, deriveScenario } from './setups.js';
import { drawStorms, type StormContext } from './storms.js';
import { choosePatience, drawStormLength, drawTimeScale } from './time-scales.js';
import { arrangeInWaves } from './waves.js';

/** Everything from which a seed generates a scenario. */
export interface ScenarioSpace {
  /** The scenario of the pilot runs. It names the system and the programs. */
  pilot: Scenario;
  setups: readonly SearchSetup[];
  profile: SystemProfile;
  faults?: FaultChoice;
}

export interface GeneratedScenario {
  scenario: Scenario;
  /** The names of its ingredients, of which the title may list only some. */
  ingredients: string[];
}

export type RunBasis = ReturnType<typeof drawRunBasis>;

/** Draws what the plans of a seed have in common. */
export function drawRunBasis(space: ScenarioSpace, seed: number) {
  const { pilot, profile } = space;
  const draw = createDraws(seed, 'plan');
  const setup = drawSetup(space, seed);
  const scale = drawTimeScale(createDraws(seed, 'time scale'), profile);
  const load = drawWorkload(createDraws(seed, 'workload'), pilot, setup, profile, scale);
  const workload = restrictSerialOperations(load, setup, true);
  const usualDelay = profile.maxDelayMs * Math.min(1, scale / profile.scaleMs) * draw.pick(DELAYS);
  const meanDelay = Math.min(usualDelay, longestMeanDelayOf(space));
  const length = drawStormLength(draw, scale, profile);
  const context: FaultContext = {
    ...describeParticipants(space, setup, workload.clients),
    ...{ draw, scale, hop: meanDelay + HANDLING_MS, profile, sparseness: 1 },
    maxOperations: pilot.definition.model && limitLoadForModel(seed),
    ...{ earliest: 0, start: profile.startupMs, end: profile.startupMs + length },
  };
  const isLeaderCluster = 'lead' in profile.events && pilot.nodes.length > 2;
  return { ...space, seed, setup, workload, meanDelay, length, context, isLeaderCluster };
}

/** A search against a model can seldom refute a long history, so the low seeds, which `conform` uses, get no heavy load. */
function limitLoadForModel(seed: number): number {
  return Math.max(150, 3 * seed);
}

/** A request may need ten hops, and behind a queue each takes five times the mean. Those then use a tenth of the patience. */
const DELAYS_PER_PATIENCE = 500;

/** A patience that the system states is meant for its nodes, so the generated network must not use it up. Returns ms. */
function longestMeanDelayOf({ pilot, profile }: ScenarioSpace): number {
  const patience = parseDuration(pilot.definition.limits?.patience);
  return patience === undefined || profile.shape.subject !== 'nodes' ? Infinity : patience / 1e6 / DELAYS_PER_PATIENCE;
}

export function generateIncident(run: RunBasis, incident: Incident | undefined): GeneratedScenario | undefined {
  const isAllowed = incident?.faults.every((fault) => isAllowedFault(fault, run.context));
  return isAllowed ? generateWithFaults(run, { incident }) : undefined;
}

/** Generates an incident, storms or both, and then the calm phase. A short run has only one storm. */
export function generateWithFaults(
  run: RunBasis,
  { incident, isShort, wantsLongStalls }: { incident?: Incident; isShort?: boolean; wantsLongStalls?: boolean } = {},
): GeneratedScenario {
  const { pilot, profile, seed, setup, workload, meanDelay, length } = run;
  const { subject } = profile.shape;
  const { draw, scale, allows } = run.context;
  const hasLongStalls = wantsLongStalls && allows('crash') && allows('pause');
  const context: StormContext = {
    ...run.context,
    ...(incident && { earliest: incident.end, start: incident.end, end: incident.end + length / 2 }),
    ...(hasLongStalls
      ? { exclusives: [CRASHES_IN_STALLS], exclusiveShare: 1 }
      : { exclusives: EXCLUSIVE_OUTAGES, exclusiveShare: incident ? 0 : chooseExclusiveShare(profile) }),
  };
  const storms = incident?.isAlone ? [] : drawStorms(context, seed, isShort);
  const parts = [incident ?? [], storms].flat();
  const periods = parts.flatMap((part) => part.periods);
  const ends = storms.map(({ end }) => end);
  const duration = (ends.pop() ?? incident!.end) + chooseRecoveryMs(run, scale);
  const drawnFaults = parts.flatMap((part) => part.faults).flatMap((fault) => spareMembers(fault, context));
  const faults = profile.shape.episodes ? drawnFaults.filter((fault) => beginsBefore(fault, duration)) : drawnFaults;
  const timing =
    profile.shape.episodes && storms.length > 0
      ? { episodes: [...ends, duration].map(toDuration) }
      : { duration: toDuration(duration) };
  // Only a patient client can show a missing reply, but it would spend the whole run waiting for a request that was lost.
  const isPatient = profile.failoverMessages.length === 0 && !faults.some(mayLoseRequests) && draw.chance(0.8);
  const timeout = isPatient ? undefined : Math.max(scale, profile.scaleMs) * draw.pick([2, 4]);
  const names = [...new Set([...(incident ? [incident.name] : []), ...storms.flatMap((storm) => storm.names)])];
  // Reads alone would not show that updates never work again. Serial operations need the calm phase that they have.
  const calm = incident?.mayBlockUpdates && setup.serialOperations === undefined ? 'all' : workload.calm;
  const scenario = deriveScenario(pilot, setup.nodes, {
    scenario: `${formatDeployment(pilot, setup)} with ${formatIngredients(names)}`,
    seed,
    config: setup.config,
    workload: { ...workload, calm, ...timing, ...(periods.length > 0 && { periods }) },
    ...(subject === 'nodes' && { network: { delay: { exponential: toDuration(meanDelay) } } }),
    ...(faults.length > 0 && { faults }),
    ...(subject === 'simulatedMembers' && createDraws(seed, 'stalls').chance(0.1) && { stalls: 'random' }),
    ...(hasLongStalls && { stalls: describeLongStalls(context) }),
    ...chooseRequirements(run, { durationMs: duration, timeoutMs: timeout, backoffMs: incident?.backoffMs }),
  });
  return { scenario, ingredients: names };
}

/** On nodes that fail over, exclusive outages have found fewer planted bugs per CPU second than the others. */
function chooseExclusiveShare({ shape, failoverMessages }: SystemProfile): number {
  return failoverMessages.length > 0 ? shape.exclusiveShare / 3 : shape.exclusiveShare;
}

/** The later faults of an ingredient may fall after the end of its storm. */
function beginsBefore({ at, when }: FaultEntry, ms: number): boolean {
  return (parseDuration(at ?? (when as FaultEntry | undefined)?.since) ?? 0) < parseDuration(toDuration(ms))!;
}

/** A failure may be due to a size that the system file only claims to allow. */
function formatDeployment({ definition, nodes }: Scenario, setup: SearchSetup): string {
  const { name } = definition;
  const isOtherSize = clusterOf(definition)?.members.otherCounts !== undefined && setup.nodes !== nodes.length;
  return isOtherSize ? `${name} on ${setup.nodes} members (otherCounts)` : name;
}

function formatIngredients(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED_INGREDIENTS).join(', ') || 'no faults';
  return names.length > MAX_LISTED_INGREDIENTS ? `${listed} and ${names.length - MAX_LISTED_INGREDIENTS} more` : listed;
}

/** Returns how long the workload outlasts the last storm. An episode waits for the recovery by itself. */
function chooseRecoveryMs({ pilot, profile }: ScenarioSpace, scale: number): number {
  if (!hasFinalRead(pilot) || isFragile(profile)) return scale * RECOVERY_LENGTH;
  return profile.shape.episodes ? 0 : scale;
}

function mayLoseRequests(fault: FaultEntry): boolean {
  return fault.drop === true || faultKindOfEntry(fault)?.losesRequests === true;
}

/**
 * Generates a short run without faults, in which every node handles several requests at once. Goroutines race only within
 * the few milliseconds of a stall, and the other scenarios spread their operations over many failovers.
 */
export function generateContention(run: RunBasis, isInWaves: boolean): GeneratedScenario {
  const { pilot, profile, seed } = run;
  // Large amounts would empty the accounts at once, and leave no transfers for later waves or a snapshot's markers.
  const setup = isInWaves || pilot.definition.spec.snapshots ? drawDeployment(run, seed) : run.setup;
  const draw = createDraws(seed, 'concurrent requests');
  const { startupMs, scaleMs, failoverMessages } = profile;
  // Nodes with a leader may need several elections before they serve a request. Others may have periodic work.
  const duration = 2 * startupMs + draw.pick(failoverMessages.length > 0 ? [3 * scaleMs] : [100, 300, 2 * scaleMs]);
  const clients = setup.clients ?? setup.nodes * draw.pick([3, 5]);
  const load = drawWorkload(draw, pilot, setup, profile, scaleMs);
  const workload = restrictSerialOperations({ ...load, clients }, setup, false);
  const { contentionOperations = CONTENTION_OPERATIONS } = profile.shape;
  const operations = setup.isEdge ? contentionOperations / 5 : contentionOperations;
  // Transfers must go on while slow markers travel, so clients neither finish early nor queue at the initiator's console.
  const hasSlowMarkers = pilot.definition.spec.snapshots !== undefined && profile.shape.minLimitsMs !== undefined;
  const think = thinkTimeFor(hasSlowMarkers ? scaleMs / 4 : (workload.clients * duration) / operations);
  const { nodes, allows } = run.context;
  const slowPair = nodes.length > 2 && allows('delay') ? draw.sample(nodes, 2) : [];
  const scenario = deriveScenario(pilot, setup.nodes, {
    scenario: `${formatDeployment(pilot, setup)} with concurrent requests${isInWaves ? ' in waves' : ''}`,
    seed,
    config: setup.config,
    workload: { ...workload, think, operations, ...(hasSlowMarkers && { route: 'own' }) },
    ...(isInWaves &&
      workload.clients > 1 &&
      arrangeInWaves(workload, { ...pilot, nodes: nodes.slice(0, setup.nodes) }, scaleMs, slowPair)),
    network: { delay: { exponential: '1ms' } },
    ...(profile.shape.subject === 'simulatedMembers' && { stalls: 'random' }),
    ...chooseRequirements(run, { durationMs: duration }),
  });
  return { scenario, ingredients: ['concurrent requests'] };
}

function drawSetup(space: ScenarioSpace, seed: number): SearchSetup {
  const setup = drawDeployment(space, seed);
  if (setup.amount !== undefined) return setup;
  const { definition } = space.pilot;
  const { nodes, config } = configureSetup(definition, setup);
  const balances = Object.values(definition.accounts(config, nodes));
  const amount = drawLargeAmounts(createDraws(seed, 'amounts'), balances, space.profile);
  return amount === undefined ? setup : { ...setup, amount };
}

function configureSetup(definition: Scenario['definition'], setup: SearchSetup) {
  const first = traitsOf(definition.spec).firstNodeNumber;
  const nodes = Array.from({ length: setup.nodes }, (_, i) => `n${first + i}`);
  return { nodes, config: definition.configure(setup.config ?? {}, nodes) };
}

const SEEDS_PER_EDGE = 10;

function drawDeployment({ pilot, setups, profile }: ScenarioSpace, seed: number): SearchSetup {
  const { operations, searchSettings } = pilot.definition;
  const supported = setups.filter(({ mix = {} }) =>
    Object.keys(mix).every((name) => [undefined, ...profile.features].includes(operations[name]?.feature)),
  );
  const wantsEdge = seed % SEEDS_PER_EDGE === 0 && supported.some(({ isEdge }) => isEdge);
  const candidates = supported.filter(({ isEdge = false, isQuiet }) => isEdge === wantsEdge && !isQuiet);
  const setup = createDraws(seed, 'setup').sample(candidates, 1, ({ weight = 1 }) => weight)[0] ?? setups[0]!;
  if (searchSettings === undefined) return setup;
  const drawn = Object.entries(searchSettings).map(([key, values]) => [
    key,
    createDraws(seed, `setting ${key}`).pick(values),
  ]);
  return { ...setup, config: { ...Object.fromEntries(drawn), ...setup.config } };
}

function describeParticipants(
  { pilot: { definition }, profile, faults }: ScenarioSpace,
  setup: SearchSetup,
  clients: number,
) {
  const { nodes, config } = configureSetup(definition, setup);
  const backends = definition.spec.members?.others ?? [];
  return {
    nodes: [...nodes, ...backends],
    backends,
    clients: Array.from({ length: clients }, (_, i) => `c${i + 1}`),
    ...findLeadership({ definition, config, nodes: nodes.map((id) => ({ id })) }, profile),
    ...permissionsOf(definition, setup, { profile, faults }),
  };
}

interface RunTimes {
  durationMs?: number;
  timeoutMs?: number | undefined;
  backoffMs?: number | undefined;
}

/**
 * Returns the `limits` and `checks` of a scenario. Without `timeoutMs`, clients are patient. The system's limits win, but
 * `backoffMs` is added to any patience.
 */
export function chooseRequirements(
  { pilot, profile }: Pick<ScenarioSpace, 'pilot' | 'profile'>,
  { durationMs = 0, timeoutMs, backoffMs = 0 }: RunTimes,
) {
  const { spec, limits: stated } = pilot.definition;
  const { scaleMs, ignoresRequests } = profile;
  const patience = stated?.patience ?? `${choosePatience(profile, durationMs) / 1000}s`;
  const raised = Object.entries(profile.shape.minLimitsMs ?? {})
    .filter(([name, ms]) => ms * 1e6 > (parseDuration(stated?.[name as keyof typeof stated]) ?? 0))
    .map(([name, ms]) => [name, toDuration(ms)]);
  const addBackoff = (usual: string) =>
    backoffMs > 0 ? `${Math.ceil(parseDuration(usual)! / 1e9 + backoffMs / 1000)}s` : usual;
  // Timeouts that follow the time scale would make a run of members much longer.
  if (profile.shape.subject !== 'nodes') {
    const limits = { patience, ...stated, ...Object.fromEntries(raised) };
    limits.patience = addBackoff(limits.patience);
    const hasJobQueue = profile.requests?.some(({ waitsForJob }) => waitsForJob);
    if (hasJobQueue && parseDuration(limits.patience)! < LEASE_MS * 1e6) limits.patience = `${LEASE_MS / 1000}s`;
    return { limits };
  }
  // Where no reply is owed, a longer wait would prove nothing.
  const patientTimeout = traitsOf(spec).toleratesErrors
    ? toDuration(Math.max(1000, 10 * scaleMs))
    : addBackoff(patience);
  const raisesQuiet = scaleMs * 1e6 > 2 * pilot.limits.quiet && stated?.quiet === undefined;
  // The default follows `quiet` by itself, but the system's own value was chosen for a shorter one.
  const settleMs = raisesQuiet && stated?.settle !== undefined ? pilot.limits.settle / 1e6 + 2 * scaleMs : undefined;
  const limits = {
    timeout: timeoutMs === undefined ? patientTimeout : toDuration(timeoutMs),
    patience,
    ...(raisesQuiet && { quiet: toDuration(scaleMs) }),
  };
  return {
    limits: { ...limits, ...stated, patience: addBackoff(patience), ...(settleMs && { settle: toDuration(settleMs) }) },
    ...(ignoresRequests && { checks: CHECKS_FOR_SILENT_FOLLOWERS }),
  };
}

/** By default, BullMQ retries a stalled job within 90 s, and Celery looks for expired tasks every 100 s. */
export const LEASE_MS = 120_000;

/** A title has at most 200 characters. */
const MAX_LISTED_INGREDIENTS = 7;

/** The workload outlasts the storm by this many time scales if only it can show the damage, or if the storm stops all work. */
const RECOVERY_LENGTH = 6;
/** The mean delay of a message, as a share of `maxDelayMs`. A longer time scale does not raise it, because the nodes' timeouts still apply. */
const DELAYS = [0.075, 0.375, 0.375, 1];
/** The simulator's own delays for an inbox and a sync. */
const HANDLING_MS = 2;

/** Finds the targets that stand for a leader: the roles that the nodes report, or else the busiest node. */
export function findLeadership(
  { definition, config, nodes }: Pick<Scenario, 'definition' | 'config'> & { nodes: readonly { id: string }[] },
  { events, messages, failoverMessages }: SystemProfile,
): Pick<FaultContext, 'hasLeader' | 'leaders' | 'elections'> {
  const groups = definition.groups?.(
    config,
    nodes.map(({ id }) => id),
  );
  const roles = Object.entries(rolesOf({ spec: definition.spec, ...(groups && { groups }) }));
  const reported = roles.filter(([, { gained }]) => Object.hasOwn(events, gained));
  // Nodes that send each other nothing have no busiest one.
  if (reported.length === 0 && !isNonEmpty(messages))
    return {
      hasLeader: false,
      leaders: [...nodes.map(({ id }) => id), ...(definition.spec.members?.others ?? [])],
      elections: [],
    };
  if (reported.length === 0)
    return {
      hasLeader: true,
      leaders: [BUSIEST],
      elections: failoverMessages.slice(-1).map((message) => ({ message })),
    };
  return {
    hasLeader: true,
    leaders: reported.map(([name]) => name),
    elections: reported.map(([, { gained }]) => ({ event: gained })),
  };
}
