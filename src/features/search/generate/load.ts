import { countContendingClients } from '../../../history/lock-spec.js';
import { CHECKS_OF_ONE_CLIENT } from '../../../history/meaning.js';
import { traitsOf } from '../../../history/traits.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { sum } from '../../../support/numbers.js';
import { splitMix } from '../../../system/clients/mix.js';
import type { SearchSetup } from '../../../system/system.js';
import { type Draws, toDuration } from './draws.js';
import type { FaultContext, FaultEntry, PeriodEntry } from './ingredient.js';
import type { SystemProfile } from './profile.js';

/** Nodes that reject most requests, as followers may, get up to this many times as many. */
const MAX_EXTRA_LOAD = 3;
/**
 * An update can overwrite a lost value or make a node send its state again, and so hide the damage from the final reads. This
 * share of the calm phases therefore has only reads.
 */
const READ_ONLY_CALM_SHARE = 0.3;

/**
 * Draws a workload without its length. A client that waits for a reply sends nothing to a deposed leader or to its
 * successor, so there are several per node.
 */
export function drawWorkload(draw: Draws, pilot: Scenario, setup: SearchSetup, profile: SystemProfile, scale: number) {
  const { operationsPerScale, longestScaleMs = Infinity, minClients, assumesFailover, redirects } = profile.shape.load;
  const perNode = draw.pick(profile.failoverMessages.length > 0 || assumesFailover ? [2, 3, 4] : [1, 2, 3]);
  const contending = countContendingClients(pilot.definition.spec.mutualExclusion);
  const clients = setup.clients ?? Math.max(setup.nodes * perNode, minClients, contending);
  const usual = draw.pick(operationsPerScale) * Math.max(1, scale / longestScaleMs);
  const mayMove = setup.anyNode === true || !pilot.checks.some(({ name }) => CHECKS_OF_ONE_CLIENT.includes(name));
  const redirect = redirects === true && mayMove && profile.answeredShare < 1;
  const operations = redirect ? usual : usual * Math.min(MAX_EXTRA_LOAD, 1 / profile.answeredShare);
  const weights = setup.mix ?? pilot.workload!.mix;
  // A lone client tests session guarantees only if it moves. A setup keeps it in place just for its serial operations.
  const mustMove = clients === 1 && setup.serialOperations?.every((name) => setup.anyNode || !weights[name]);
  return {
    clients,
    think: thinkTimeFor((clients * scale) / operations),
    mix: Object.fromEntries(Object.entries(weights).map(([name, weight]) => [name, weight * draw.pick([1, 1, 3])])),
    ...(setup.amount && { amount: setup.amount }),
    ...(hasAmbiguousAmounts(pilot, setup, profile) && { maxInDoubt: MAX_IN_DOUBT }),
    route: (setup.anyNode && draw.chance(0.8)) || mustMove ? 'any' : 'own',
    ...(redirect && { redirect }),
    ...(profile.shape.load.isAdaptive && canLearn(pilot) && { adaptive: true }),
    ...(profile.warmUpMs !== undefined && { awaitService: true }),
    ...(needsReadBack(pilot, profile) && { readBack: true }),
    calm: hasFinalRead(pilot) && draw.chance(READ_ONLY_CALM_SHARE) ? 'reads' : 'all',
  };
}

/**
 * The checks of a ledger without evidence must find out which transfers in doubt took effect. If many subsets have the same sum,
 * as with the small default amounts, that work grows exponentially.
 */
function hasAmbiguousAmounts(
  { definition: { spec } }: Scenario,
  setup: SearchSetup,
  { shape }: SystemProfile,
): boolean {
  return spec.totals !== undefined && setup.amount === undefined && shape.subject === 'nodes';
}

const MAX_IN_DOUBT = 16;

/** A final read shows each replica's state, but not to the session that wrote it. A built-in system's own reads cover both. */
function needsReadBack(pilot: Scenario, { shape }: SystemProfile): boolean {
  const { file, inheritsScenariosOf, movesClients } = pilot.definition;
  const isOwn = shape.subject === 'nodes' && file !== undefined && inheritsScenariosOf === undefined;
  return isOwn && (movesClients === true || !hasFinalRead(pilot));
}

function canLearn({ definition }: Scenario): boolean {
  return Object.values(definition.operations).some(({ learn }) => learn !== undefined);
}

/** The largest amount of a run, as a multiple of the mean initial balance. */
const AMOUNT_FACTORS = [0.5, 1, 1, 1.5];
/** The sum of all amounts of a run must remain exact. */
const MAX_AMOUNT = 1e12;

/** Draws amounts that empty accounts and get refused, for some of the runs. Returns undefined for the others. */
export function drawLargeAmounts(
  draw: Draws,
  balances: readonly number[],
  { shape }: SystemProfile,
): [number, number] | undefined {
  const mean = sum(balances) / balances.length;
  if (!(mean > 0) || !draw.chance(shape.load.largeAmountShare ?? 0)) return undefined;
  return [1, Math.min(Math.ceil(mean * draw.pick(AMOUNT_FACTORS)), MAX_AMOUNT)];
}

type DrawnWorkload = ReturnType<typeof drawWorkload>;

/**
 * Keeps the `serialOperations` of a setup only if each is certain to see all earlier ones. That takes a single client. Under
 * faults it must also stay with one node, because it loses its session after an unknown outcome.
 */
export function restrictSerialOperations(
  workload: DrawnWorkload,
  { serialOperations }: SearchSetup,
  hasFaults: boolean,
): DrawnWorkload {
  if (serialOperations === undefined) return workload;
  // The calm phase sends requests to every node.
  if (workload.clients === 1 && (workload.route === 'own' || !hasFaults))
    return { ...workload, redirect: undefined, calm: 'reads' };
  const others = Object.entries(workload.mix).filter(([name]) => !serialOperations.includes(name));
  return others.length > 0
    ? { ...workload, mix: Object.fromEntries(others) }
    : { ...workload, clients: 1, route: 'own', redirect: undefined, calm: 'reads' };
}

export function hasFinalRead({ definition: { finalRead, spec } }: Scenario): boolean {
  return finalRead !== undefined || traitsOf(spec).hasStandardFinalRead;
}

const UPDATE_FACTOR = 8;

/** For a run that is about races, which need updates. */
export function favorUpdates(
  mix: Record<string, number>,
  { operations }: Scenario['definition'],
): Record<string, number> {
  const { updates } = splitMix(mix, operations);
  return { ...mix, ...Object.fromEntries(updates.map((name) => [name, UPDATE_FACTOR * mix[name]])) };
}

export function thinkTimeFor(meanMs: number): { uniform: string[] } {
  return { uniform: ['0ms', toDuration(2 * meanMs)] };
}

const BURST_SHARE = 0.3;
const MAX_BURSTS = 4;

/** Draws bursts for some of the faults that begin at a known time. */
export function drawBursts(context: FaultContext, faults: readonly FaultEntry[]): PeriodEntry[] {
  const { draw, start } = context;
  if (!draw.chance(BURST_SHARE)) return [];
  const times = [...new Set(faults.map(({ at }) => (parseDuration(at) ?? 0) / 1e6))].filter((at) => at > start + 1);
  return draw.sample(times, MAX_BURSTS).map((at) => burstAt(context, at));
}

/** Returns when a fault or a period with `at` and `for` begins and ends, in ms. */
export function readPeriod(fault: FaultEntry): { from: number; to: number } {
  const [from, length] = [fault.at, fault.for].map((duration) => parseDuration(duration)! / 1e6);
  return { from: from!, to: from! + length! };
}

/** No client starts a request in this period. */
export function lullAt(at: number, length: number): PeriodEntry {
  return { at: toDuration(at), for: toDuration(length), think: toDuration(2 * length) };
}

/** The clients attempt about this many operations in the period, or fewer if they must wait for replies. */
export function spreadOperations({ clients }: FaultContext, at: number, length: number, count: number): PeriodEntry {
  return { at: toDuration(at), for: toDuration(length), think: thinkTimeFor((clients.length * length) / count) };
}

/** Every idle client sends a request within a few round trips of `at`, so that a fault catches them at every stage. */
export function burstAt({ draw, hop }: FaultContext, at: number): PeriodEntry {
  return {
    at: toDuration(at - 5 * hop),
    for: toDuration(6 * hop),
    think: thinkTimeFor(3 * hop),
    contend: draw.chance(0.7),
  };
}
