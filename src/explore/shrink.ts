import type { Verdict, Violation } from '../../checkers/verdict/verdict.js';
import { ddmin } from '../ddmin.js';
import type { History } from '../history/history.js';
import { brokenRules } from '../run/judge-run.js';
import { judgeInSimulation } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';
import {
  type Case,
  documentOf,
  type Frame,
  type Given,
  type PlannedOperation,
  scenarioOf,
  spellDuration,
} from './draft-case.js';
import { faultsOfNodes, lingerOf, operationsOf, plannedFaults } from './freeze.js';
import { fewerFaults, frozenSchedule } from './schedule.js';
import {
  onFewNodes,
  type Plainer,
  simplerOperations,
  simplerSchedules,
  simplerSurroundings,
  simplerValues,
  withNewClients,
  withoutSpareNodes,
} from './simplify.js';
import { type Allowance, createTrial, type Trial, withReference } from './trial.js';

/** A failing run made small. */
export interface Shrunk {
  rule: string;
  /** The scenario as a document; it expects the rules that it breaks. */
  document: Given;
  /** One sentence about the violation in the small run. */
  summary: string;
  operations: number;
  /** Faults and delays together. */
  faults: number;
  /** Operations of the run that was shrunk. */
  from: number;
  /** Runs that it took. */
  runs: number;
}

/** Events of some seconds of work; a long run takes more, as little comes of it before it is short. */
const LEAST_BUDGET = 600_000;
const MOST_BUDGET = 1_500_000;
const LEAST_RUNS = 60;
/** A second to make what is left easy to read. */
const TO_MAKE_PLAINER = { budget: 200_000, longest: 50_000, longer: Infinity };
/** So many seeds are tried for a case that is smaller by much, or by little. */
const MANY_SEEDS = 60;
const FEW_SEEDS = 8;
/** So long a system may take to come to rest while it is being shrunk: one that never does would take most of the time. */
const SETTLE = 3e9;
/** Few operations that fail by themselves, without any fault, are all that is needed. */
const MOST_FIRST = 8;

/**
 * Shrinks a run in simulation that violates `rule`: freezes it into explicit operations with their times, deletes
 * what the violation does not need (what came after it, then nodes, faults, operations, clients), freezes what the network
 * did to each message into faults aimed at that message, deletes those, and makes the rest plain. Every step is held only if
 * the same rule is still violated. Deterministic. Undefined where the seed does not violate the rule.
 */
export function shrink(planned: Scenario, rule: string, onProgress?: (text: string) => void): Shrunk | undefined {
  const early = failureOf(impatient(planned), rule);
  const failure = early?.isOfBug ? early : failureOf(planned, rule);
  if (failure === undefined) return undefined;
  const { scenario, log, violation, isOfBug } = failure;
  const { checks: asked } = scenario.source as Given;
  const name = `${rule} from ${scenario.name}`.slice(0, 200);
  const frame: Frame = { name, system: scenario.system, ...(asked !== undefined && { checks: asked }) };
  const from = operationsOf(log).length;
  let runs = 0;
  let smallest: Case | undefined;
  const trialWithin = (allowance: Allowance): Trial =>
    createTrial(frame, { rule, isOfBug }, allowance, (last) => {
      runs++;
      smallest = last ?? smallest;
      const [operations, faults] = [smallest?.operations.length ?? from, smallest?.faults.length ?? 0];
      onProgress?.(`${operations} operations, ${faults} faults, ${runs} runs`);
    });
  const budget = Math.min(Math.max(LEAST_BUDGET, log.length * LEAST_RUNS), MOST_BUDGET);
  const trial = trialWithin({ budget, longest: log.length * 2, longer: 2 });
  const frozen = inExplicitSteps(scenario, log, (violation.events.at(-1) ?? log.length) + 1, trial);
  if (frozen === undefined) return undefined;
  const small = SMALLER.reduce((draft, smaller) => smaller(draft, trial) ?? draft, frozen);
  const best = plainest(small, trialWithin(TO_MAKE_PLAINER));
  const result = judgeInSimulation(scenarioOf(frame, best));
  return {
    rule,
    document: { ...documentOf(frame, best), expect: { fail: brokenRules(result.checks) } },
    summary: violationOf(result.checks, rule)!.summary,
    operations: best.operations.length,
    faults: best.faults.length,
    from,
    runs,
  };
}

interface Failure {
  scenario: Scenario;
  log: History;
  violation: Violation;
  /** A planted bug fails where the reference does not. */
  isOfBug: boolean;
}

/** The run of a scenario that violates the rule; undefined where it does not. */
function failureOf(scenario: Scenario, rule: string): Failure | undefined {
  const { log, checks } = judgeInSimulation(scenario);
  const violation = violationOf(checks, rule);
  if (violation === undefined) return undefined;
  const reference = withReference(scenario);
  const isOfBug = reference !== undefined && violationOf(judgeInSimulation(reference).checks, rule) === undefined;
  return { scenario, log: log!, violation, isOfBug };
}

/** The scenario with no more time to come to rest than most need. */
function impatient(scenario: Scenario): Scenario {
  const { limits, source } = scenario;
  if (limits.settle <= SETTLE) return scenario;
  const given = {
    ...(source as Given),
    limits: { ...((source as Given).limits as Given), settle: spellDuration(SETTLE) },
  };
  return { ...scenario, limits: { ...limits, settle: SETTLE }, source: given };
}

/** The run as a case that fails: few of its operations without any fault, or all until `end`, a row, or all. */
function inExplicitSteps(scenario: Scenario, log: History, end: number, trial: Trial): Case | undefined {
  const source = scenario.source as Given;
  const given = (source.faults as Given[]) ?? [];
  const whole: Case = {
    seed: scenario.seed,
    nodes: scenario.nodes,
    operations: operationsOf(log),
    inSequence: false,
    network: (source.network as Given) ?? {},
    // Where steps began and ended faults, these have to come at their times from the start.
    faults: scenario.steps === undefined ? given : plannedFaults(given, log),
    config: (source.config as Given) ?? {},
    limits: (source.limits as Given) ?? {},
  };
  const operations = whole.operations.map((operation): PlannedOperation => {
    return trial.makesSense({ ...whole, operations: [operation], faults: [] })
      ? operation
      : { ...operation, isMistake: true };
  });
  const before = operations.slice(0, Math.max(1, operationsOf(log, end).length));
  const faults = plannedFaults(given, log, end);
  const linger = lingerOf(log);
  return (
    firstOperations({ ...whole, operations, faults: [] }, trial) ??
    (linger > 0 ? trial.search({ ...whole, operations: before, faults }, 0) : undefined) ??
    (linger > 0 ? trial.search({ ...whole, operations, linger }, 0) : undefined) ??
    trial.search({ ...whole, operations: before, faults }, MANY_SEEDS) ??
    trial.search({ ...whole, operations, faults: plannedFaults(given, log) }, MANY_SEEDS) ??
    trial.search({ ...whole, operations }, MANY_SEEDS)
  );
}

/** What may make a case smaller. What makes runs short comes first: all that follows takes less time. */
const SMALLER: readonly ((draft: Case, trial: Trial) => Case | undefined)[] = [
  (draft, trial) => onFewNodes(draft, trial, FEW_SEEDS),
  inLargeParts,
  (draft, trial) => fewerOfAll(draft, trial, 1),
  (draft, trial) => fewerOfAll(draft, trial, FEW_SEEDS),
  (draft, trial) => plainer(draft, simplerSchedules(draft), trial, FEW_SEEDS),
  withoutNoise,
  withoutSpareNodes,
  (draft, trial) => fewerOperations(draft, trial, FEW_SEEDS),
  // Runs are short by now, and what takes several faults is rare.
  (draft, trial) => fewerFaults(draft, trial, draft.faults.length > 2 ? MANY_SEEDS : 0),
  frozenSchedule,
  (draft, trial) => fewerOfAll(draft, trial, 0),
];

/** What a reader would stumble over: crooked numbers, odd names, and what the scenario says though it need not. */
function plainest(draft: Case, trial: Trial): Case {
  const best = plainer(draft, [...simplerValues(draft), withNewClients], trial, 0);
  return plainer(best, simplerSurroundings(best), trial, 0);
}

function violationOf(checks: readonly Verdict[], rule: string): Violation | undefined {
  const [checker, name] = rule.split('/');
  return checks.find((one) => one.checker === checker)?.violations.find((one) => one.rule === name);
}

/** Fewer faults, operations and nodes, and plainer ones, until nothing more can go. */
function fewerOfAll(draft: Case, trial: Trial, seeds: number): Case {
  let best = fewerOperations(fewerFaults(draft, trial, seeds), trial, seeds);
  best = withoutSpareNodes(best, trial) ?? best;
  if (seeds === 0) best = plainer(best, simplerOperations(best), trial, 0);
  return sizeOf(best) < sizeOf(draft) ? fewerOfAll(best, trial, seeds) : best;
}

function sizeOf({ operations, faults, nodes }: Case): number {
  return operations.length + faults.length + nodes.length;
}

/** The case with all that can be made plainer, each on top of what went before. */
function plainer(draft: Case, ways: readonly Plainer[], trial: Trial, seeds: number): Case {
  return ways.reduce((best, way) => {
    const simpler = way(best);
    return JSON.stringify(simpler) === JSON.stringify(best) ? best : (trial.search(simpler, seeds) ?? best);
  }, draft);
}

/** The shortest beginning of the run that will do. */
function firstOperations(draft: Case, trial: Trial): Case | undefined {
  for (let count = 1; count <= draft.operations.length && count <= MOST_FIRST; count *= 2) {
    const found = trial.search({ ...draft, operations: draft.operations.slice(0, count) }, FEW_SEEDS);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The operations that the failure needs. What would make much of a difference gets more seeds, up to so many. */
function fewerOperations(draft: Case, trial: Trial, seeds: number, least = 1): Case {
  let best = draft;
  const fails = (operations: PlannedOperation[]): boolean => {
    const gone = best.operations.length - operations.length;
    const found = operations.length === 0 ? undefined : trial.search({ ...best, operations }, Math.min(seeds, gone));
    if (found !== undefined) best = found;
    return found !== undefined;
  };
  ddmin(draft.operations, fails, least);
  return best;
}

/** Much of a long case at a time, before anybody asks for single faults and operations. */
function inLargeParts(draft: Case, trial: Trial): Case {
  const fewer = fewerFaults(draft, trial, 2, Math.ceil(draft.faults.length / 4));
  return fewerOperations(fewer, trial, 2, Math.ceil(fewer.operations.length / 4));
}

/** Without any chance at all: messages take a constant while, nodes consume at once, nothing fails. */
function withoutNoise(draft: Case, trial: Trial): Case | undefined {
  for (const faults of [[], faultsOfNodes(draft.faults)]) {
    for (const network of [{ inbox: '0ms' }, { delay: '1ms', inbox: '0ms' }]) {
      const quiet = { ...draft, network, faults, seed: 1 };
      if (trial.fails(quiet)) return quiet;
    }
  }
  return trial.search({ ...draft, network: { ...draft.network, inbox: '0ms' } }, MANY_SEEDS);
}
