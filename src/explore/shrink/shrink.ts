import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import type { Verdict, Violation } from '../../../checkers/core/verdict.js';
import type { History } from '../../history/history.js';
import { checkInSimulation } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ddmin } from '../../support/ddmin.js';
import {
  type CandidateBase,
  candidateToDocument,
  candidateToScenario,
  formatScenarioDuration,
  type PlannedOperation,
  type ScenarioFields,
  type ShrinkCandidate,
} from './candidate.js';
import { type CandidateTester, createCandidateTester, type ShrinkLimits, withoutMutants } from './candidate-tester.js';
import { extractOperations, freezeRandomFaults, measureTailNs, selectNodeFaults } from './freeze.js';
import { freezeSchedule, minimizeFaults } from './schedule.js';
import {
  configSimplifications,
  foldOntoFewerNodes,
  networkSimplifications,
  operationSimplifications,
  removeUnusedNodes,
  renumberClients,
  type Simplification,
  valueSimplifications,
} from './simplify.js';

/** A failing run made small. */
export interface ShrunkScenario {
  rule: string;
  /** The scenario as a document; it expects the rules that it breaks. */
  document: ScenarioFields;
  /** One sentence about the violation in the small run. */
  summary: string;
  operations: number;
  /** Faults and delays together. */
  faults: number;
  /** Operations of the run that was shrunk. */
  originalOperations: number;
  /** Runs that it took. */
  runs: number;
}

/** Events of some seconds of work; a long run takes more, as little comes of it before it is short. */
const MIN_BUDGET = 600_000;
const MAX_BUDGET = 1_500_000;
const MIN_RUNS = 60;
/** A second to make what is left easy to read. */
const CLEANUP_LIMITS = { budget: 200_000, maxEventsPerRun: 50_000, maxGrowth: Infinity };
/** So many seeds are tried for a case that is smaller by much, or by little. */
const MANY_SEEDS = 60;
const FEW_SEEDS = 8;
/** So long a system may take to come to rest while it is being shrunk: one that never does would take most of the time. */
const SHORT_SETTLE_NS = 3e9;
/** Few operations that fail by themselves, without any fault, are all that is needed. */
const MAX_PREFIX_LENGTH = 8;

/**
 * Shrinks a run in simulation that violates `rule`: freezes it into explicit operations with their times, deletes
 * what the violation does not need (what came after it, then nodes, faults, operations, clients), freezes what the network
 * did to each message into faults aimed at that message, deletes those, and makes the rest plain. Every step is held only if
 * the same rule is still violated. Deterministic. Undefined where the seed does not violate the rule.
 */
export function shrink(
  original: Scenario,
  rule: string,
  onProgress?: (text: string) => void,
): ShrunkScenario | undefined {
  const quickFailure = reproduceFailure(withShortSettle(original), rule);
  const failure = quickFailure?.isMutantSpecific ? quickFailure : reproduceFailure(original, rule);
  if (failure === undefined) return undefined;
  const { scenario, log, violation, isMutantSpecific: isOfBug } = failure;
  const { checks: requestedChecks } = scenario.source as ScenarioFields;
  const name = `${rule} from ${scenario.name}`.slice(0, 200);
  const base: CandidateBase = {
    name,
    system: scenario.system,
    ...(requestedChecks !== undefined && { checks: requestedChecks }),
  };
  const originalOperations = extractOperations(log).length;
  let runs = 0;
  let smallest: ShrinkCandidate | undefined;
  const testerWithin = (limits: ShrinkLimits): CandidateTester =>
    createCandidateTester(base, { rule, isMutantSpecific: isOfBug }, limits, (last) => {
      runs++;
      smallest = last ?? smallest;
      const [operations, faults] = [smallest?.operations.length ?? originalOperations, smallest?.faults.length ?? 0];
      onProgress?.(`${operations} operations, ${faults} faults, ${runs} runs`);
    });
  const budget = Math.min(Math.max(MIN_BUDGET, log.length * MIN_RUNS), MAX_BUDGET);
  const tester = testerWithin({ budget, maxEventsPerRun: log.length * 2, maxGrowth: 2 });
  const frozen = toCandidate(scenario, log, (violation.events.at(-1) ?? log.length) + 1, tester);
  if (frozen === undefined) return undefined;
  const small = REDUCTION_PASSES.reduce((candidate, pass) => pass(candidate, tester) ?? candidate, frozen);
  const best = cleanUp(small, testerWithin(CLEANUP_LIMITS));
  const result = checkInSimulation(candidateToScenario(base, best));
  return {
    rule,
    document: { ...candidateToDocument(base, best), expect: { fail: violatedRules(result.checks) } },
    summary: findViolation(result.checks, rule)!.summary,
    operations: best.operations.length,
    faults: best.faults.length,
    originalOperations,
    runs,
  };
}

interface Failure {
  scenario: Scenario;
  log: History;
  violation: Violation;
  /** A planted bug fails where the reference does not. */
  isMutantSpecific: boolean;
}

/** The run of a scenario that violates the rule; undefined where it does not. */
function reproduceFailure(scenario: Scenario, rule: string): Failure | undefined {
  const { log, checks } = checkInSimulation(scenario);
  const violation = findViolation(checks, rule);
  if (violation === undefined) return undefined;
  const reference = withoutMutants(scenario);
  const isOfBug = reference !== undefined && findViolation(checkInSimulation(reference).checks, rule) === undefined;
  return { scenario, log: log!, violation, isMutantSpecific: isOfBug };
}

/** The scenario with no more time to come to rest than most need. */
function withShortSettle(scenario: Scenario): Scenario {
  const { limits, source } = scenario;
  if (limits.settle <= SHORT_SETTLE_NS) return scenario;
  const shortened = {
    ...(source as ScenarioFields),
    limits: {
      ...((source as ScenarioFields).limits as ScenarioFields),
      settle: formatScenarioDuration(SHORT_SETTLE_NS),
    },
  };
  return { ...scenario, limits: { ...limits, settle: SHORT_SETTLE_NS }, source: shortened };
}

/** The run as a case that fails: few of its operations without any fault, or all until `end`, a row, or all. */
function toCandidate(
  scenario: Scenario,
  log: History,
  end: number,
  tester: CandidateTester,
): ShrinkCandidate | undefined {
  const source = scenario.source as ScenarioFields;
  const declaredFaults = (source.faults as ScenarioFields[]) ?? [];
  const whole: ShrinkCandidate = {
    seed: scenario.seed,
    nodes: scenario.nodes,
    operations: extractOperations(log),
    inSequence: false,
    network: (source.network as ScenarioFields) ?? {},
    // Where steps began and ended faults, these have to come at their times from the start.
    faults: scenario.steps === undefined ? declaredFaults : freezeRandomFaults(declaredFaults, log),
    config: (source.config as ScenarioFields) ?? {},
    limits: (source.limits as ScenarioFields) ?? {},
  };
  const operations = whole.operations.map((operation): PlannedOperation => {
    return tester.isValid({ ...whole, operations: [operation], faults: [] })
      ? operation
      : { ...operation, isInvalid: true };
  });
  const before = operations.slice(0, Math.max(1, extractOperations(log, end).length));
  const faults = freezeRandomFaults(declaredFaults, log, end);
  const tailNs = measureTailNs(log);
  return (
    findFailingPrefix({ ...whole, operations, faults: [] }, tester) ??
    (tailNs > 0 ? tester.search({ ...whole, operations: before, faults }, 0) : undefined) ??
    (tailNs > 0 ? tester.search({ ...whole, operations, tailNs }, 0) : undefined) ??
    tester.search({ ...whole, operations: before, faults }, MANY_SEEDS) ??
    tester.search({ ...whole, operations, faults: freezeRandomFaults(declaredFaults, log) }, MANY_SEEDS) ??
    tester.search({ ...whole, operations }, MANY_SEEDS)
  );
}

/** What may make a case smaller. What makes runs short comes first: all that follows takes less time. */
const REDUCTION_PASSES: readonly ((
  candidate: ShrinkCandidate,
  tester: CandidateTester,
) => ShrinkCandidate | undefined)[] = [
  (candidate, tester) => foldOntoFewerNodes(candidate, tester, FEW_SEEDS),
  removeLargeChunks,
  (candidate, tester) => reduceToFixpoint(candidate, tester, 1),
  (candidate, tester) => reduceToFixpoint(candidate, tester, FEW_SEEDS),
  (candidate, tester) => applySimplifications(candidate, networkSimplifications(candidate), tester, FEW_SEEDS),
  removeRandomness,
  removeUnusedNodes,
  (candidate, tester) => minimizeOperations(candidate, tester, FEW_SEEDS),
  // Runs are short by now, and what takes several faults is rare.
  (candidate, tester) => minimizeFaults(candidate, tester, candidate.faults.length > 2 ? MANY_SEEDS : 0),
  freezeSchedule,
  (candidate, tester) => reduceToFixpoint(candidate, tester, 0),
];

/** What a reader would stumble over: crooked numbers, odd names, and what the scenario says though it need not. */
function cleanUp(candidate: ShrinkCandidate, tester: CandidateTester): ShrinkCandidate {
  const best = applySimplifications(candidate, [...valueSimplifications(candidate), renumberClients], tester, 0);
  return applySimplifications(best, configSimplifications(best), tester, 0);
}

function findViolation(checks: readonly Verdict[], rule: string): Violation | undefined {
  const [checker, name] = rule.split('/');
  return checks.find((one) => one.checker === checker)?.violations.find((one) => one.rule === name);
}

/** Fewer faults, operations and nodes, and plainer ones, until nothing more can go. */
function reduceToFixpoint(candidate: ShrinkCandidate, tester: CandidateTester, seeds: number): ShrinkCandidate {
  let best = minimizeOperations(minimizeFaults(candidate, tester, seeds), tester, seeds);
  best = removeUnusedNodes(best, tester) ?? best;
  if (seeds === 0) best = applySimplifications(best, operationSimplifications(best), tester, 0);
  return sizeOf(best) < sizeOf(candidate) ? reduceToFixpoint(best, tester, seeds) : best;
}

function sizeOf({ operations, faults, nodes }: ShrinkCandidate): number {
  return operations.length + faults.length + nodes.length;
}

/** The case with all that can be made plainer, each on top of what went before. */
function applySimplifications(
  candidate: ShrinkCandidate,
  simplifications: readonly Simplification[],
  tester: CandidateTester,
  seeds: number,
): ShrinkCandidate {
  return simplifications.reduce((best, simplify) => {
    const simpler = simplify(best);
    return JSON.stringify(simpler) === JSON.stringify(best) ? best : (tester.search(simpler, seeds) ?? best);
  }, candidate);
}

/** The shortest beginning of the run that will do. */
function findFailingPrefix(candidate: ShrinkCandidate, tester: CandidateTester): ShrinkCandidate | undefined {
  for (let count = 1; count <= candidate.operations.length && count <= MAX_PREFIX_LENGTH; count *= 2) {
    const found = tester.search({ ...candidate, operations: candidate.operations.slice(0, count) }, FEW_SEEDS);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The operations that the failure needs. What would make much of a difference gets more seeds, up to so many. */
function minimizeOperations(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
  minChunk = 1,
): ShrinkCandidate {
  let best = candidate;
  const fails = (operations: PlannedOperation[]): boolean => {
    const removed = best.operations.length - operations.length;
    const found =
      operations.length === 0 ? undefined : tester.search({ ...best, operations }, Math.min(seeds, removed));
    if (found !== undefined) best = found;
    return found !== undefined;
  };
  ddmin(candidate.operations, fails, minChunk);
  return best;
}

/** Much of a long case at a time, before anybody asks for single faults and operations. */
function removeLargeChunks(candidate: ShrinkCandidate, tester: CandidateTester): ShrinkCandidate {
  const fewer = minimizeFaults(candidate, tester, 2, Math.ceil(candidate.faults.length / 4));
  return minimizeOperations(fewer, tester, 2, Math.ceil(fewer.operations.length / 4));
}

/** Without any chance at all: messages take a constant while, nodes consume at once, nothing fails. */
function removeRandomness(candidate: ShrinkCandidate, tester: CandidateTester): ShrinkCandidate | undefined {
  for (const faults of [[], selectNodeFaults(candidate.faults)]) {
    for (const network of [{ inbox: '0ms' }, { delay: '1ms', inbox: '0ms' }]) {
      const quiet = { ...candidate, network, faults, seed: 1 };
      if (tester.fails(quiet)) return quiet;
    }
  }
  return tester.search({ ...candidate, network: { ...candidate.network, inbox: '0ms' } }, MANY_SEEDS);
}
