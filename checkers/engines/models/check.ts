/**
 * The models engine checks any system against a user's sequential model (base/user-model.ts). It adapts the model to the general search
 * of the order engine (guard-model.ts), and poses one search or several for each property (linearize.ts, level-search.ts).
 *
 * A model is new code with bugs of its own. One that throws or breaks its contract gives no verdict, and before a failed search
 * accuses the system, audit-model.ts looks for the mistakes that would explain it.
 */

import { type Call, callLogOf } from '../../../src/history/call-log.js';
import type { History } from '../../../src/history/history.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { runUserCheck, userCallLimitSeconds } from '../../../src/support/user-code/user-code-guards.js';
import type { Checker, Findings, ModelMethod, TimeBudget } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, uncheckedFindings } from '../../base/findings.js';
import { BudgetExhaustedError } from '../../base/search-budget.js';
import type { LoadedModel } from '../../base/user-model.js';
import { readModelCalls } from '../../evidence/calls/model-calls.js';
import type { LinearizationFailure, TimedOp } from '../order/model.js';
import { DEFAULT_SEARCH_LIMITS } from '../order/take-turns.js';
import { type GuardedModel, guardModel } from './guard-model.js';
import { BrokenModelError, type ModelAssumptions, WrongAssumptionError } from './model-caller.js';

/** An operation for the search. `operation` is its index in `calls`. */
export type ModelTask = TimedOp<number>;

export type ModelFailure = Pick<LinearizationFailure<unknown, number>, 'task' | 'states' | 'seen'>;

/** A history and a model, ready for a search. */
export interface ModelProblem {
  history: History;
  label: string;
  /** Whether the calls come from another tool's log. */
  isImported: boolean;
  calls: readonly Call[];
  guarded: GuardedModel;
  /** The calls that may have had an effect or a result, in the order of invocation. */
  tasks: readonly ModelTask[];
  timeLimit: TimeBudget | undefined;
  /** The steps that a search may take. The model's own work is limited to as many. */
  steps: number;
  /** Allows the model this many further steps of work, after which its calls throw BudgetExhaustedError. */
  allowWork(steps: number): void;
  /** Returns a new collector, which has the notes that apply to any result. */
  createFindings(): FindingsBuilder;
  /** Records whether the order that was found needs a move of `anytime`, if the model has that. */
  noteAnytime(findings: Findings, usedAnytime: boolean): Findings;
}

/** Returns the method of a property for a user's model. `checker` returns that property's checker, and `decide` decides it. */
export function createModelMethod(
  checker: () => Checker,
  decide: (problem: ModelProblem, options: Record<string, unknown>) => Findings,
): ModelMethod {
  return {
    evidence: "any operations, with the user's model",
    check: (history, model, options, timeLimit) =>
      checkWithModel(checker(), history, model, timeLimit, (problem) => decide(problem, options)),
  };
}

/** Runs `check` so that nothing that the model does can end the process or accuse the system. */
function checkWithModel(
  checker: Checker,
  history: History,
  loaded: LoadedModel,
  timeLimit: TimeBudget | undefined,
  check: (problem: ModelProblem) => Findings,
): Findings {
  const imported = callLogOf(history)?.calls;
  const calls = imported ?? readModelCalls(history, loaded.plainOperations ?? []);
  const isRead = (name: string) => !isUpdateIn(history.header.spec, { do: name });
  const reads = imported === undefined ? [...new Set(calls.map(({ f }) => f))].filter(isRead) : [];

  function attempt(assumptions: ModelAssumptions): Findings {
    try {
      return check(
        poseProblem({ history, calls, isImported: imported !== undefined, timeLimit }, loaded, reads, assumptions),
      );
    } catch (error) {
      if (!(error instanceof WrongAssumptionError)) throw error;
      return attempt({ ...assumptions, ...error.correction });
    }
  }

  try {
    const seconds = userCallLimitSeconds(history.length, timeLimit?.seconds);
    return runUserCheck('the model', seconds, () => attempt({ ignoresProcess: true, ignoresCall: true, reads }));
  } catch (error) {
    if (error instanceof BudgetExhaustedError)
      return { ...uncheckedFindings(checker, 'budget', error.message), needs: {} };
    if (!(error instanceof BrokenModelError)) throw error;
    return uncheckedFindings(checker, 'broken-checker', `${loaded.label}: ${error.message}`);
  }
}

/** A call of the model costs this many steps, and one more for this many bytes of its state. */
const CALL_COST = { steps: 4, bytesPerStep: 64 };

function poseProblem(
  source: Pick<ModelProblem, 'history' | 'calls' | 'isImported' | 'timeLimit'>,
  { model, label }: LoadedModel,
  declaredReads: readonly string[],
  assumptions: ModelAssumptions,
): ModelProblem {
  const { history, calls, isImported, timeLimit } = source;
  const steps = countAllowedSteps(source);
  let workLeft = Infinity;

  // The search reads the clock only after many steps, and it cannot know how long a user's function takes.
  function beforeCall(bytes: number): void {
    workLeft -= CALL_COST.steps + bytes / CALL_COST.bytesPerStep;
    if (workLeft < 0 || timeLimit?.isOver())
      throw new BudgetExhaustedError("the budget ran out during the calls of the model's functions");
  }

  const guarded = guardModel(model, { ...assumptions, history, isImported, beforeCall });
  const omitted = declaredReads.filter(
    (name) => model.operations !== undefined && !Object.hasOwn(model.operations, name),
  );
  const tasks: ModelTask[] = [];
  calls.forEach((call, operation) => {
    if (call.outcome === 'fail' || omitted.includes(call.f)) return;
    const { invoke, end } = call;
    const op = guarded.operationOf(call);
    tasks.push(end >= 0 ? { operation, op, invoke, end } : { operation, op, invoke });
  });
  return {
    ...{ ...source, label, guarded, tasks, steps },
    noteAnytime: (findings, usedAnytime) =>
      model.anytime === undefined ? findings : { ...findings, facts: { ...findings.facts, usedAnytime } },
    allowWork(allowed) {
      // The steps of the search itself suffice to limit `step`, which copies only what it changes.
      workLeft = isImported && model.step !== undefined && model.anytime === undefined ? Infinity : allowed;
    },
    createFindings() {
      const findings = createFindings(history);
      for (const name of omitted)
        findings.qualify(`${label} has no operation "${name}", so its results were not checked`);
      return findings;
    },
  };
}

const STEPS_PER_SECOND = 2e6;

/**
 * A valid history needs work in proportion to its length and the size of its states. Refuting a long one can take any amount.
 * Where Touchstone has chosen the load, a smaller run does that far sooner, so the search gives up after a fraction of a second.
 */
function countAllowedSteps({ history, calls, isImported, timeLimit }: Parameters<typeof poseProblem>[0]): number {
  if (timeLimit !== undefined)
    return Math.max(DEFAULT_SEARCH_LIMITS.steps, STEPS_PER_SECOND * (timeLimit.seconds ?? 0));
  const isGenerated = !isImported && Object(history.header.scenario).generated === true;
  return isGenerated ? 400_000 + 1500 * calls.length : DEFAULT_SEARCH_LIMITS.steps;
}

/** The share of the steps that a variant of the model gets. Without moves of `anytime`, an order is found at once or does not exist. */
export function shareOfVariant({ guarded }: ModelProblem, index: number): number {
  return guarded.variants.length === 1 ? 1 : [0.2, 0.4, 0.4][index];
}

/** A read without a reply shows nothing. The search drops those itself, unless the model has `anytime`. */
export function withoutLostReads({ guarded }: ModelProblem, tasks: readonly ModelTask[]): ModelTask[] {
  return tasks.filter(({ op, end }) => end !== undefined || !guarded.isRead(op));
}
