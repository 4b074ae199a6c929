import type { Header, PromiseSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { UNKNOWN_DIGEST } from '../../../src/history/revision.js';
import type { Checker } from '../../base/checker.js';
import type { Verdict } from '../../base/verdict.js';
import { operationStepsOf } from '../../evidence/calls/operation-steps.js';
import type { RunExercise } from '../../evidence/exercise/exercise.js';
import type { CheckerRequest } from '../run-checkers.js';

/** What the obligations of a run are derived from. A stored history has all of it but the flags. */
export interface RunFacts {
  history: History;
  exercise: RunExercise;
  checks: readonly CheckResult[];
  /** The properties that the system guarantees. */
  promises: readonly PromiseSpec[];
  /** If true, properties that can only be checked with local events of nodes are assumed to hold. */
  blackBox: boolean;
  /** True if the user asked about these checks alone, and not about the scenario. */
  isSelection: boolean;
  author: ScenarioAuthor;
}

/**
 * `touchstone` stands for shipped, shrunk and kept scenarios. Like those of a `search`, they were not written for the program
 * that now runs, so a correct one may never trigger their faults.
 */
export type ScenarioAuthor = 'user' | 'search' | 'touchstone';

export interface CheckResult extends Verdict {
  request: CheckerRequest;
  by: Checker | undefined;
}

export function scenarioFieldsOf({ header }: History): Record<string, unknown> {
  return Object(header.scenario);
}

export function isScenarioRun({ header }: History): boolean {
  return header.scenario !== null && header.host !== 'import';
}

/** Returns what asks for the operations. */
export function operationSourceOf(history: History): string {
  if (!isScenarioRun(history)) return 'the log';
  return scenarioFieldsOf(history).steps === undefined ? 'workload' : 'steps';
}

/** Returns the line of a key of the system file, or else what names the system. */
export function systemSourceOf(history: History, key = ''): string {
  return history.header.spec.definedAt?.[key] ?? (isScenarioRun(history) ? 'system' : 'the log');
}

/** Whether a step expects more than success. Such a scenario may be about a refusal, or about a read that sees no write. */
export function expectsResults(history: History): boolean {
  return [...operationStepsOf(history).values()].some(({ expect }) => expect !== undefined && expect !== 'ok');
}

/** Whether the scenario says what some result must be, in a step or in `finally`. An outcome such as `ok` or `info` is no result. */
export function expectsValues(history: History): boolean {
  const isResult = (one: unknown) => typeof one === 'object' || one === 'refused';
  const steps = [...operationStepsOf(history).values()];
  return (
    scenarioFieldsOf(history).finally !== undefined ||
    steps.some(({ expect }) => [Object(expect).anyOf ?? expect].flat().every(isResult))
  );
}

/** Recognizes what the search and the shrinker write. */
export function findGeneratingAuthor({ scenario }: Pick<Header, 'scenario'>): ScenarioAuthor | undefined {
  const fields = Object(scenario);
  if ('kept' in fields) return 'touchstone';
  // The parser leaves a digest only in a file that was edited.
  if ('digest' in fields && fields.digest !== UNKNOWN_DIGEST) return undefined;
  if (fields.generated !== true) return undefined;
  return 'workload' in fields ? 'search' : 'touchstone';
}

export function sourceOfOperation(history: History, operation: number): string {
  const step = operationStepsOf(history).get(operation);
  return step === undefined ? operationSourceOf(history) : `steps[${step.index}]`;
}

/** Returns the checker and the rule for whose violation the scenario was kept. */
export function keptRuleOf(history: History): [checker?: string, rule?: string] {
  const { rule } = Object(scenarioFieldsOf(history).kept);
  return typeof rule === 'string' ? (rule.split('/', 2) as [string, string]) : [];
}

export function isKeptCrash(history: History): boolean {
  return String(Object(scenarioFieldsOf(history).kept).rule).startsWith('protocol/died');
}
