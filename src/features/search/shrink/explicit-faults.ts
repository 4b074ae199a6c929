import {
  formatScenarioDuration,
  parseDistribution,
  parseDuration,
  sampleDuration,
} from '../../../hosts/node-api/duration.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';
import { freezeMessageOutcomes } from './freeze.js';
import { minimizeFaults } from './minimize.js';
import { MAX_FROZEN_FAULTS, MAX_READABLE_FAULTS } from './schedule.js';

const PROBABILITY_KEYS = ['loss', 'duplicate', 'reorder'];
const DISTRIBUTION_KEYS = ['delay', 'by'];
/** The quantiles of a distribution that are tried as constants. */
const QUANTILES = [0.5, 0.9, 0.99, 0.2];
const MAX_SINGLE_DELAYS = 64;

/**
 * Replaces each fault that makes random choices about messages, if the failure allows it: with one that treats all
 * messages alike, or else with a few faults on single messages. One added message would change every later choice.
 */
export async function makeFaultsExplicit(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate> {
  let best = candidate;
  for (const fault of candidate.faults.filter(isRandom)) {
    if (!best.faults.includes(fault)) continue;
    best = (await findUniformFault(best, fault, tester)) ?? (await findSingleMessages(best, fault, tester)) ?? best;
  }
  return best;
}

function isRandom(fault: ScenarioFields): boolean {
  return JSON.stringify(toUniformFault(fault, 0)) !== JSON.stringify(fault);
}

function toUniformFault(fault: ScenarioFields, quantile: number): ScenarioFields {
  const fields = Object.entries(fault).map(([key, value]) => {
    if (PROBABILITY_KEYS.includes(key)) return [key, 1];
    const span = DISTRIBUTION_KEYS.includes(key) && typeof value === 'object' ? parseDistribution(value) : undefined;
    return [key, span ? formatScenarioDuration(Math.ceil(sampleDuration(span, () => quantile) / 1e5) * 1e5) : value];
  });
  return Object.fromEntries(fields);
}

async function findUniformFault(candidate: ShrinkCandidate, fault: ScenarioFields, tester: CandidateTester) {
  const hasDistribution = DISTRIBUTION_KEYS.some((key) => typeof fault[key] === 'object');
  const options = QUANTILES.slice(0, hasDistribution ? undefined : 1).map((quantile) =>
    replaceFault(candidate, fault, [toUniformFault(fault, quantile)]),
  );
  for (const [i, option] of options.entries()) if (await tester.fails(option, options.slice(i + 1))) return option;
  return undefined;
}

async function findSingleMessages(candidate: ShrinkCandidate, fault: ScenarioFields, tester: CandidateTester) {
  const run = await tester.fails(candidate);
  if (run === undefined) return undefined;
  const outcomes = freezeMessageOutcomes(run.log, parseDuration(candidate.network.delay) ?? 0);
  const frozen = replaceFault(candidate, fault, selectEffects(fault, outcomes));
  if (frozen.faults.length > MAX_FROZEN_FAULTS || !(await tester.fails(frozen))) return undefined;
  const fewer = await minimizeFaults(frozen, tester);
  return fewer.faults.length < candidate.faults.length + MAX_READABLE_FAULTS ? fewer : undefined;
}

/** Returns those outcomes of single messages that the fault may have caused. */
function selectEffects(fault: ScenarioFields, outcomes: readonly ScenarioFields[]): ScenarioFields[] {
  const kind = ['loss', 'duplicate'].find((key) => key in fault) ?? 'delay';
  const only = Object.entries(fault.only ?? {});
  const matching = outcomes.filter(
    (one) => kind in one && only.every(([key, value]) => (one.when as ScenarioFields)[key] === value),
  );
  if (kind !== 'delay') return matching;
  // A history does not show what has delayed a message, but the longest delays are the likeliest to matter.
  const overtake = 'reorder' in fault || fault.overtake;
  return matching
    .sort((a, b) => parseDuration(b.delay)! - parseDuration(a.delay)!)
    .slice(0, MAX_SINGLE_DELAYS)
    .map((one) => (overtake === undefined ? one : { ...one, overtake }));
}

function replaceFault(candidate: ShrinkCandidate, fault: ScenarioFields, others: ScenarioFields[]): ShrinkCandidate {
  return { ...candidate, faults: candidate.faults.flatMap((one) => (one === fault ? others : [one])) };
}
