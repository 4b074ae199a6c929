import { faultKindOfEntry } from '../../../history/fault-kinds.js';
import { rolesOf } from '../../../history/groups.js';
import { traitsOf } from '../../../history/traits.js';
import { BUSIEST } from '../../../runtime/faults/dynamic-targets.js';
import { nameMembersByGroup } from '../../../runtime/members/api/members.js';
import { parseDuration } from '../../../runtime/node-api/duration.js';
import type { SearchSetup } from '../../../systems/api/system.js';
import type { Scenario } from '../../scenario/scenario.js';
import { createDraws, toDuration } from './draws.js';
import { listServingNodes } from './fault-entries.js';
import { type FaultChoice, isAllowedFault, permissionsOf, spareMembers } from './fault-model.js';
import { chooseIncidentRate, drawIncident } from './incidents.js';
import { type FaultContext, type FaultEntry, isNonEmpty } from './ingredient.js';
import { drawLargeAmounts, drawWorkload, hasFinalRead, restrictSerialOperations, thinkTimeFor } from './load.js';
import { addOperations, hasOperator, type Storm } from './operations.js';
import { drawPrelude, type Prelude } from './preludes.js';
import { isFragile, type SystemProfile } from './profile.js';
import { CONTENTION_OPERATIONS, type SeedInterval } from './run-shape.js';
import { CHECKS_FOR_SILENT_FOLLOWERS, deriveScenario } from './setups.js';
import { drawLaterStorms, drawStorm, type StormContext } from './storms.js';
import { CRASHES_IN_STALLS, describeLongStalls, THEMES } from './themes.js';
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

/** Generates the scenario of a seed. */
export function generateScenario(space: ScenarioSpace, seed: number): Scenario {
  return generateWithIngredients(space, seed).scenario;
}

export interface GeneratedScenario {
  scenario: Scenario;
  /** The names of its ingredients, of which the title may list only some. */
  ingredients: string[];
}

export function generateWithIngredients(space: ScenarioSpace, seed: number): GeneratedScenario {
  const isCalm = isContentionSeed(space, seed) || hasWaves(space, seed);
  return isCalm && findIncident(space, seed, drawBasics(space, seed).fromStartup) === undefined
    ? { scenario: generateContention(space, seed), ingredients: ['concurrent requests'] }
    : generateStorm(space, seed);
}

function isContentionSeed(space: ScenarioSpace, seed: number): boolean {
  const { contention } = space.profile.shape;
  return 'share' in contention
    ? createDraws(seed, 'contention').chance(contention.share)
    : isInInterval(space, contention, seed);
}

function hasWaves(space: ScenarioSpace, seed: number): boolean {
  const { waves } = space.profile.shape;
  return waves !== undefined && isInInterval(space, waves, seed) && drawDeployment(space, seed).clients !== 1;
}

function isInInterval(space: ScenarioSpace, interval: SeedInterval, seed: number): boolean {
  return (seed - interval.first) % (isLeaderCluster(space) ? interval.everyWithLeader : interval.every) === 0;
}

function isLeaderCluster({ pilot, profile }: ScenarioSpace): boolean {
  return 'lead' in profile.events && pilot.nodes.length > 2;
}

/** Returns the incident of a seed that is due for one. */
function findIncident(space: ScenarioSpace, seed: number, context: FaultContext): Prelude | undefined {
  const interval = space.profile.shape.incidentIntervals?.[chooseIncidentRate(context, isLeaderCluster(space))];
  // The first seeds are left to the bugs that need less.
  if (interval === undefined || seed <= interval || seed % interval !== 1) return undefined;
  const others = Object.values(nameMembersByGroup(space.pilot.definition.cluster?.members));
  const groups = [listServingNodes(context), ...others];
  return drawIncident({ ...context, groups, draw: createDraws(seed, 'incident') }, (seed - 1) / interval - 1);
}

/** Draws all of a run but its faults. */
function drawBasics(space: ScenarioSpace, seed: number) {
  const { pilot, profile } = space;
  const draw = createDraws(seed, 'plan');
  const setup = drawSetup(space, seed);
  const scale = drawTimeScale(createDraws(seed, 'time scale'), profile);
  const load = drawWorkload(createDraws(seed, 'workload'), pilot, setup, profile, scale);
  const workload = restrictSerialOperations(load, setup, true);
  const meanDelay = profile.maxDelayMs * Math.min(1, scale / profile.scaleMs) * draw.pick(DELAYS);
  const length = drawStormLength(draw, scale, profile);
  const fromStartup: FaultContext = {
    ...describeParticipants(space, setup, workload.clients),
    ...{ draw, scale, hop: meanDelay + HANDLING_MS, profile, sparseness: 1 },
    ...{ earliest: 0, start: profile.startupMs, end: profile.startupMs + length },
  };
  return { setup, workload, meanDelay, length, fromStartup };
}

/** Generates a run with faults: a prelude, storms of short faults or both, and then the calm phase. */
export function generateStorm(space: ScenarioSpace, seed: number): GeneratedScenario {
  const { pilot, profile } = space;
  const { hasBaseDelay, hasPreludes, stallShare = 0, longStallShare = 0 } = profile.shape;
  const { setup, workload, meanDelay, length, fromStartup } = drawBasics(space, seed);
  const { draw, scale } = fromStartup;
  const drawn = hasPreludes
    ? drawPrelude({ ...fromStartup, draw: createDraws(seed, 'prelude') })
    : findIncident(space, seed, fromStartup);
  const prelude = drawn?.faults.every((fault) => isAllowedFault(fault, fromStartup)) ? drawn : undefined;
  const hasLongStalls =
    !prelude?.isAlone &&
    fromStartup.allows('crash') &&
    fromStartup.allows('pause') &&
    createDraws(seed, 'long stalls').chance(longStallShare);
  const context: StormContext = {
    ...fromStartup,
    ...(prelude && { earliest: prelude.end, start: prelude.end, end: prelude.end + length / 2 }),
    ...(hasLongStalls
      ? { themes: [CRASHES_IN_STALLS], themeShare: 1 }
      : { themes: THEMES, themeShare: prelude ? 0 : chooseThemeShare(profile) }),
  };
  const storms = prelude?.isAlone ? [] : drawStorms(space, context, seed);
  const periods = [prelude ?? [], storms].flat().flatMap((part) => part.periods);
  const ends = storms.map(({ end }) => end);
  const duration = (ends.pop() ?? prelude!.end) + chooseRecoveryMs(space, scale);
  const drawnFaults = [prelude ?? [], storms]
    .flat()
    .flatMap((part) => part.faults)
    .flatMap((fault) => spareMembers(fault, context));
  const faults = profile.shape.episodes ? drawnFaults.filter((fault) => beginsBefore(fault, duration)) : drawnFaults;
  const timing =
    profile.shape.episodes && storms.length > 0
      ? { episodes: [...ends, duration].map(toDuration) }
      : { duration: toDuration(duration) };
  // Only a patient client can show a missing reply, but it would spend the whole run waiting for a request that was lost.
  const isPatient = profile.failoverMessages.length === 0 && !faults.some(mayLoseRequests) && draw.chance(0.8);
  const timeout = isPatient ? undefined : Math.max(scale, profile.scaleMs) * draw.pick([2, 4]);
  const names = [...new Set([...(prelude ? [prelude.name] : []), ...storms.flatMap((storm) => storm.names)])];
  // Reads alone would not show that updates never work again. Serial operations need the calm phase that they have.
  const calm = prelude?.mayBlockUpdates && setup.serialOperations === undefined ? 'all' : workload.calm;
  const scenario = deriveScenario(pilot, setup.nodes, {
    scenario: `${formatDeployment(pilot, setup)} with ${formatIngredients(names)}`,
    seed,
    config: setup.config,
    workload: { ...workload, calm, ...timing, ...(periods.length > 0 && { periods }) },
    ...(hasBaseDelay && { network: { delay: { exponential: toDuration(meanDelay) } } }),
    ...(faults.length > 0 && { faults }),
    ...(createDraws(seed, 'stalls').chance(stallShare) && { stalls: 'random' }),
    ...(hasLongStalls && { stalls: describeLongStalls(context) }),
    ...chooseRequirements(space, duration, timeout, prelude?.backoffMs),
  });
  return { scenario, ingredients: names };
}

function drawStorms(space: ScenarioSpace, context: StormContext, seed: number): Storm[] {
  const { shortRuns } = space.profile.shape;
  const first = drawStorm(context, (purpose) => createDraws(seed, purpose));
  const isShort = shortRuns !== undefined && isInInterval(space, shortRuns, seed);
  const later =
    !isShort && (first.faults.length > 0 || hasOperator(context)) ? drawLaterStorms(context, first.end, seed) : [];
  return addOperations([first, ...later], context, seed);
}

/** On nodes that fail over, themes have found fewer planted bugs per CPU second than the usual outages. */
function chooseThemeShare({ shape, failoverMessages }: SystemProfile): number {
  return failoverMessages.length > 0 ? shape.themeShare / 3 : shape.themeShare;
}

/** The later faults of an ingredient may fall after the end of its storm. */
function beginsBefore({ at, when }: FaultEntry, ms: number): boolean {
  return (parseDuration(at ?? (when as FaultEntry | undefined)?.since) ?? 0) < parseDuration(toDuration(ms))!;
}

/** A failure may be due to a size that the system file only claims to allow. */
function formatDeployment({ definition: { name, cluster }, nodes }: Scenario, setup: SearchSetup): string {
  const isOtherSize = cluster?.members.otherCounts !== undefined && setup.nodes !== nodes.length;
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
function generateContention(space: ScenarioSpace, seed: number): Scenario {
  const { pilot, profile } = space;
  const isInWaves = hasWaves(space, seed);
  // Large amounts would empty the accounts at once, and leave no transfers for later waves or a snapshot's markers.
  const setup = isInWaves || pilot.definition.spec.snapshots ? drawDeployment(space, seed) : drawSetup(space, seed);
  const draw = createDraws(seed, 'concurrent requests');
  const { startupMs, scaleMs, failoverMessages } = profile;
  // Nodes with a leader may need several elections before they serve a request. Others may have periodic work.
  const duration = 2 * startupMs + draw.pick(failoverMessages.length > 0 ? [3 * scaleMs] : [100, 300, 2 * scaleMs]);
  const clients = setup.clients ?? setup.nodes * draw.pick([3, 5]);
  const load = drawWorkload(draw, pilot, setup, profile, scaleMs);
  const workload = restrictSerialOperations({ ...load, clients }, setup, false);
  const { contentionOperations: operations = CONTENTION_OPERATIONS } = profile.shape;
  // Transfers must go on while slow markers travel, so clients neither finish early nor queue at the initiator's console.
  const hasSlowMarkers = pilot.definition.spec.snapshots !== undefined && profile.shape.minLimitsMs !== undefined;
  const think = thinkTimeFor(hasSlowMarkers ? scaleMs / 4 : (workload.clients * duration) / operations);
  const { nodes, allows } = describeParticipants(space, setup, clients);
  const slowPair = nodes.length > 2 && allows('delay') ? draw.sample(nodes, 2) : [];
  return deriveScenario(pilot, setup.nodes, {
    scenario: `${formatDeployment(pilot, setup)} with concurrent requests${isInWaves ? ' in waves' : ''}`,
    seed,
    config: setup.config,
    workload: { ...workload, think, operations, ...(hasSlowMarkers && { route: 'own' }) },
    ...(isInWaves &&
      workload.clients > 1 &&
      arrangeInWaves(workload, { ...pilot, nodes: nodes.slice(0, setup.nodes) }, scaleMs, slowPair)),
    network: { delay: { exponential: '1ms' } },
    ...(profile.shape.stallShare !== undefined && { stalls: 'random' }),
    ...chooseRequirements(space, duration),
  });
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

function drawDeployment({ pilot, setups, profile }: ScenarioSpace, seed: number): SearchSetup {
  const { operations, searchSettings } = pilot.definition;
  const supported = setups.filter(({ mix = {} }) =>
    Object.keys(mix).every((name) => [undefined, ...profile.features].includes(operations[name]?.feature)),
  );
  const setup = createDraws(seed, 'setup').sample(supported, 1, ({ weight = 1 }) => weight)[0] ?? setups[0]!;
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

/**
 * Returns the `limits` and `checks` of a scenario. Without `timeoutMs`, clients are patient. The system's limits win, but
 * `backoffMs` is added to any patience.
 */
export function chooseRequirements(
  { pilot, profile }: Pick<ScenarioSpace, 'pilot' | 'profile'>,
  durationMs: number,
  timeoutMs?: number,
  backoffMs = 0,
) {
  const { spec, limits: stated } = pilot.definition;
  const { scaleMs, ignoresRequests } = profile;
  const patience = stated?.patience ?? `${choosePatience(profile, durationMs) / 1000}s`;
  const raised = Object.entries(profile.shape.minLimitsMs ?? {})
    .filter(([name, ms]) => ms * 1e6 > (parseDuration(stated?.[name as keyof typeof stated]) ?? 0))
    .map(([name, ms]) => [name, toDuration(ms)]);
  if (!profile.shape.scalesTimeouts) {
    const limits = { patience, ...stated, ...Object.fromEntries(raised) };
    if (backoffMs > 0) limits.patience = `${Math.ceil(parseDuration(limits.patience)! / 1e9 + backoffMs / 1000)}s`;
    const hasJobQueue = profile.requests?.some(({ waitsForJob }) => waitsForJob);
    if (hasJobQueue && parseDuration(limits.patience)! < LEASE_MS * 1e6) limits.patience = `${LEASE_MS / 1000}s`;
    return { limits };
  }
  // Where no reply is owed, a longer wait would prove nothing.
  const patientTimeout = traitsOf(spec).toleratesErrors ? toDuration(Math.max(1000, 10 * scaleMs)) : patience;
  const limits = {
    timeout: timeoutMs === undefined ? patientTimeout : toDuration(timeoutMs),
    patience,
    ...(scaleMs * 1e6 > 2 * pilot.limits.quiet && { quiet: toDuration(scaleMs) }),
  };
  return { limits: { ...limits, ...stated }, ...(ignoresRequests && { checks: CHECKS_FOR_SILENT_FOLLOWERS }) };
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
