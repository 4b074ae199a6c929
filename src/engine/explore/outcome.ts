import { ruleOfFinding } from '../../../checkers/core/finding-id.js';
import { findFaultKind } from '../../history/fault-kinds.js';
import type { ScenarioExpectation } from '../scenario/scenario.js';
import { listViolatedRules, type SeedTally } from './tally.js';

/** The overall outcome of an exploration. */
export interface ExplorationOutcome {
  /** `deferred`: nothing contradicts the scenario, and an expected violation may still occur on other seeds. */
  kind: 'as expected' | 'not as expected' | 'broken' | 'undecided' | 'deferred';
  /** The reason, as one clause. */
  because: string;
}

/**
 * Compares the results of many seeds with the scenario's expectation for a single run. An expected `pass` or `unknown`
 * must hold on every seed. An expected failure depends on the schedule, so each expected rule must be violated on at
 * least one seed, and no other rule on any seed. Undecided seeds make an expected `pass` undecided, but do not count
 * against an expected failure. `isPart` means that the tally has only some of the exploration's seeds.
 *
 * The starved runs of generated scenarios, and runs with an idle rule, do not count as undecided, provided that they are at
 * most half of all runs.
 */
export function evaluateExploration(
  expect: ScenarioExpectation,
  tally: SeedTally,
  { isPart = false, isGenerated = false } = {},
): ExplorationOutcome {
  if (tally.runs === 0) return { kind: 'undecided', because: 'no seed ran' };
  const expectedRules = 'fail' in expect ? expect.fail : [];
  const violated = [...new Set(listViolatedRules(tally).map(ruleOfFinding))];
  const unexpected = violated.filter((rule) => !expectedRules.includes(rule));
  const missing = expectedRules.filter((rule) => !violated.includes(rule));
  const seeds = tally.runs === 1 ? '1 seed' : `${tally.runs} seeds`;
  if (unexpected.length > 0) {
    const suffix = expectedRules.length > 0 ? ', which the scenario does not expect' : '';
    return { kind: 'not as expected', because: `violated: ${unexpected.join(', ')}${suffix}` };
  }
  if (Object.keys(tally.unmet).length > 0) {
    return {
      kind: 'not as expected',
      because: "a step, the final state or a target did not match the scenario's expectations",
    };
  }
  if (Object.keys(tally.broken).length > 0) return { kind: 'broken', because: 'some runs could not be completed' };
  if (missing.length > 0) {
    const because = `expected violations did not occur in ${seeds}: ${missing.join(', ')}`;
    return isPart
      ? { kind: 'deferred', because: `${because}; the merge decides` }
      : { kind: 'not as expected', because };
  }
  if (expectedRules.length > 0) return { kind: 'as expected', because: `violated: ${expectedRules.join(', ')}` };
  const expectedVerdict = 'verdict' in expect ? expect.verdict : 'pass';
  const mayPass = expectedVerdict === 'pass' && tally.unknown === 0;
  const excusesStarved = isGenerated || Object.keys(tally.starved).length > 0;
  const doubt = mayPass
    ? ((excusesStarved ? whyTooLittleExercise(tally) : undefined) ?? whyFaultsMissed(tally))
    : undefined;
  if (doubt !== undefined)
    return isPart
      ? { kind: 'deferred', because: `${doubt}. The merge decides` }
      : { kind: 'undecided', because: doubt };
  if (tally.asExpected === tally.runs) {
    return { kind: 'as expected', because: `${expectedVerdict} on ${tally.runs} of ${seeds}` };
  }
  if (expectedVerdict === 'unknown')
    return {
      kind: 'not as expected',
      because: 'the scenario expects the verdict unknown, but some seeds were decided',
    };
  if (tally.unknown > 0) return { kind: 'undecided', because: `undecided on ${tally.unknown} of ${seeds}` };
  return { kind: 'as expected', because: `pass on ${tally.pass} of ${seeds}; the other runs were starved` };
}

/** In a shorter search, most runs may be starved by chance, so only the undecided ones count. */
const MIN_RUNS_FOR_SHARE = 10;

export function isMostlyStarved({ starvedRuns, starved, pass, runs }: SeedTally): boolean {
  if (runs < MIN_RUNS_FOR_SHARE) return Object.keys(starved).length > 0 && 2 * pass < runs;
  return 2 * starvedRuns > runs;
}

function whyTooLittleExercise(tally: SeedTally): string | undefined {
  if (!isMostlyStarved(tally)) return undefined;
  return `${tally.starvedRuns} of ${tally.runs} runs exercised too little to show a bug. If a rule had nothing to examine, correct it or the workload. If few operations succeed, find out why, raise limits.timeout in a system file, or leave out kinds of fault with --without-faults`;
}

/** Nodes that send each other nothing are immune to faults on messages, so those need no effect. */
function whyFaultsMissed({ fired, talkingRuns }: SeedTally): string | undefined {
  const planned = Object.keys(fired)
    .filter((kind) => talkingRuns > 0 || findFaultKind(kind)?.target !== 'message')
    .sort();
  const missed = [planned, planned.filter((kind) => findFaultKind(kind)?.cutsOffPeers)].find(
    (kinds) => kinds.length > 0 && kinds.every((kind) => fired[kind] === 0),
  );
  if (missed === undefined) return undefined;
  // `fired` also counts each of an operator's actions by itself, as `action NAME`.
  const kinds = missed.filter((kind) => !kind.startsWith('action '));
  return `no ${kinds.join(' or ')} fault had an effect in any run, so the search did not test that. Run more seeds, or write a scenario whose faults last until the nodes act`;
}
