import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { decide, type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import type { ExpectedVerdict } from '../../../../checkers/verdict/expected-verdict.js';
import { decideRuns } from '../../../../checkers/verdict/obligations/many-runs.js';
import { findFaultKind } from '../../../history/fault-kinds.js';
import type { ScenarioExpectation } from '../../../scenario/scenario.js';
import { listViolatedRules, mergedRunsOf, type SeedTally } from './tally.js';

/** The overall outcome of an exploration. */
export interface ExplorationOutcome {
  /** `deferred`: nothing contradicts the scenario, and other seeds may still meet what is open. */
  kind: 'as expected' | 'not as expected' | 'broken' | 'undecided' | 'deferred';
  /** The reason, as one clause. */
  because: string;
  obligations: readonly Obligation[];
}

const ofSearch = (what: string, source = '--seeds') => obligate('search', what, source);

export const SEEDS_RUN = ofSearch('every seed runs');
const RUNS_COMPLETE = obligate('completion', 'every run completes', '--seeds');

/**
 * Decides the merged obligations of many runs, and those that only a search has. An expected failure depends on the schedule,
 * so each expected rule must be violated on at least one seed, and no other rule on any. `isPart` means that the tally has only
 * some of the exploration's seeds. `stop` says why those have not all run.
 */
export function evaluateExploration(
  expect: ScenarioExpectation,
  tally: SeedTally,
  { isPart = false, isGenerated = false, stop = undefined as Obligation | undefined } = {},
): ExplorationOutcome {
  const expected = 'fail' in expect ? expect : expect.verdict;
  const { decided, shared } = decideRuns(mergedRunsOf(tally), { countsThinPasses: isGenerated });
  const ofRuns = shared.filter(({ kind }) => kind !== 'search');
  const lasting = [
    ...requireNoSurprise(expected, tally),
    ...(stop?.kind === 'completion' ? [stop] : []),
    Object.keys(tally.broken).length > 0 ? RUNS_COMPLETE.open('some runs could not be completed') : RUNS_COMPLETE.met(),
    ...(stop?.kind === 'completion'
      ? []
      : [stop ?? (tally.runs === 0 ? SEEDS_RUN.open('no seed ran') : SEEDS_RUN.met())]),
    ...requireVerdicts(expected, tally, decided),
  ];
  // Further seeds could change these.
  const cumulative = [
    ...requireViolations(expected, tally),
    ...(expected === 'pass' && tally.knownRuns > 0 ? [requireOtherRuns(tally)] : []),
    ...(expected === 'pass'
      ? [...shared, ...requireFaultKinds(tally)]
      : ofRuns.map((one) => ({ ...one, required: false }))),
  ];
  const obligations = [...lasting, ...cumulative];
  const soFar = decide(lasting);
  const { verdict, reason } = soFar.verdict === 'pass' ? decide(obligations) : soFar;
  if (reason === undefined) return { kind: 'as expected', because: formatSuccess(expected, tally), obligations };
  const text =
    ofRuns.includes(reason) && verdict === 'unknown'
      ? `on every seed${tally.pass > 0 ? ' that tried it' : ''}, ${reason.why}`
      : reason.why!;
  if (isPart && soFar.verdict === 'pass')
    return { kind: 'deferred', because: `${text}${verdict === 'fail' ? '; the' : '. The'} merge decides`, obligations };
  const kind = verdict === 'fail' ? 'not as expected' : reason.kind === 'completion' ? 'broken' : 'undecided';
  return { kind, because: stop === undefined || stop === reason ? text : `${text}; ${stop.why}`, obligations };
}

const formatSeeds = ({ runs }: SeedTally) => (runs === 1 ? '1 seed' : `${runs} seeds`);
const listViolated = (tally: SeedTally) => [...new Set(listViolatedRules(tally).map(ruleOfFinding))];

function formatSuccess(expected: ExpectedVerdict, tally: SeedTally): string {
  if (typeof expected !== 'string') return `violated: ${expected.fail.join(', ')}`;
  const text = `${expected} on ${tally.asExpected} of ${formatSeeds(tally)}`;
  if (tally.asExpected === tally.runs) return text;
  if (tally.knownRuns > 0) return `${text}; ${tally.knownRuns} had a known failure, and none a new one`;
  return `${text}; the other runs ${Object.keys(tally.starved).length > 0 ? 'were starved' : 'each left out something that another had'}`;
}

function requireNoSurprise(expected: ExpectedVerdict, tally: SeedTally): Obligation[] {
  const expectedRules = typeof expected === 'string' ? [] : expected.fail;
  const unexpected = listViolated(tally).filter((rule) => !expectedRules.includes(rule));
  const suffix = expectedRules.length > 0 ? ', which the scenario does not expect' : '';
  const rules = ofSearch('no run has an unexpected violation');
  const steps = ofSearch('no run misses an expectation');
  return [
    unexpected.length === 0 ? rules.met() : rules.violated(`violated: ${unexpected.join(', ')}${suffix}`),
    Object.keys(tally.unmet).length === 0
      ? steps.met()
      : steps.violated("a step, the final state or a target did not match the scenario's expectations"),
  ];
}

/** Undecided seeds do not count against an expected failure. */
function requireVerdicts(expected: ExpectedVerdict, tally: SeedTally, decided: Obligation): Obligation[] {
  if (typeof expected !== 'string' || Object.keys(tally.broken).length > 0) return [];
  if (expected === 'pass') return [decided];
  const obligation = ofSearch('every run is undecided');
  if (tally.asExpected + tally.knownRuns < tally.runs)
    return [obligation.violated('the scenario expects the verdict unknown, but some seeds were decided')];
  return [obligation.met()];
}

function requireViolations(expected: ExpectedVerdict, tally: SeedTally): Obligation[] {
  if (typeof expected === 'string') return [];
  const obligation = ofSearch('each expected violation occurs', 'expect');
  const violated = listViolated(tally);
  const missing = expected.fail.filter((rule) => !violated.includes(rule));
  const why = `expected violations did not occur in ${formatSeeds(tally)}: ${missing.join(', ')}`;
  return [missing.length === 0 ? obligation.met() : obligation.violated(why)];
}

/** A known bug that ends nearly every run leaves no room for a new one to show. */
function requireOtherRuns({ pass, runs, knownRuns }: SeedTally): Obligation {
  const obligation = ofSearch('a tenth of the runs pass despite the known failures', '--known');
  const why = `only ${pass} of ${runs} runs passed, because ${knownRuns} had a known failure, which may hide a new one. A tenth must pass. Fix that bug, or leave out the faults or operations that it needs`;
  return 10 * pass >= runs ? obligation.met() : obligation.open(why);
}

/** Nodes that send each other nothing are immune to faults on messages, so those need no effect. */
function requireFaultKinds({ fired, talkingRuns }: SeedTally): Obligation[] {
  // `fired` also counts each of an operator's actions by itself, as `action NAME`.
  const planned = Object.keys(fired)
    .filter((kind) => !kind.startsWith('action ') && (talkingRuns > 0 || findFaultKind(kind)?.target !== 'message'))
    .sort();
  if (planned.length === 0) return [];
  const obligation = ofSearch('the faults have an effect in some run', 'faults');
  const missed = [planned, planned.filter((kind) => findFaultKind(kind)?.cutsOffPeers)].find(
    (kinds) => kinds.length > 0 && kinds.every((kind) => fired[kind] === 0),
  );
  const why = `no ${missed?.join(' or ')} fault had an effect in any run, so the search did not test that. Run more seeds, or write a scenario whose faults last until the nodes act`;
  return [missed === undefined ? obligation.met() : obligation.open(why)];
}
