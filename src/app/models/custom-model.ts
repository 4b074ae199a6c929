import type { Checker, Findings, TimeBudget } from '../../../checkers/base/checker.js';
import { createFindings, uncheckedFindings } from '../../../checkers/base/findings.js';
import { BudgetExhaustedError } from '../../../checkers/base/search-budget.js';
import { checkPartitions } from '../../../checkers/engines/order/check.js';
import { explainWithStates, withGeneralSearch } from '../../../checkers/engines/order/general-partition.js';
import type { TimedOp } from '../../../checkers/engines/order/model.js';
import { requireObservation } from '../../../checkers/engines/order/observations.js';
import { linearizability } from '../../../checkers/more/linearizability/checker.js';
import { type Call, callLogOf } from '../../history/call-log.js';
import type { History } from '../../history/history.js';
import { addIfAbsent } from '../../support/collections.js';
import { fingerprintOf } from '../../support/data/fingerprint.js';
import { runUserCheck, userCallLimitSeconds } from '../../support/user-code/user-code-guards.js';
import { UsageError } from '../usage-error.js';
import { auditModel } from './audit-model.js';
import { abbreviateValue, BrokenModelError, type GuardedModel, guardModel, ProcessNeededError } from './guard-model.js';
import type { CustomModel } from './user-model.js';

/**
 * Returns the linearizability checker for a user's model. `label` identifies the model in messages. If the model
 * breaks its contract, the verdict is unknown. Throws UsageError if `candidate` is not a model.
 */
export function adaptCustomModel(candidate: unknown, label: string): Checker {
  const fields = (candidate ?? {}) as Record<string, unknown>;
  const invalid = [
    ...['init', 'step'].filter((name) => typeof fields[name] !== 'function'),
    ...['partition', 'isRead'].filter((name) => !['function', 'undefined'].includes(typeof fields[name])),
  ];
  if (invalid.length > 0)
    throw new UsageError(
      `${label} is not a model: ${invalid.join(' and ')} must be ${invalid.length > 1 ? 'functions' : 'a function'}. A model is an object such as {init: () => 0, step: (state, input, output) => [true, state]}. See docs/checking.md.`,
    );
  const { options: _, ...checker } = linearizability;
  return {
    ...checker,
    evidence: 'you chose a built-in model, such as --model register (see docs/checking.md)',
    check(history, _options, timeLimit) {
      try {
        const seconds = userCallLimitSeconds(history.length, timeLimit?.seconds);
        return runUserCheck('the model', seconds, () => checkCustomModel(history, candidate as CustomModel, timeLimit));
      } catch (error) {
        if (error instanceof BudgetExhaustedError)
          return { ...uncheckedFindings(checker, 'budget', error.message), needs: {} };
        if (!(error instanceof BrokenModelError)) throw error;
        return uncheckedFindings(checker, 'broken-checker', `${label}: ${error.message}`);
      }
    },
  };
}

function checkCustomModel(history: History, model: CustomModel, timeLimit: TimeBudget | undefined): Findings {
  const log = callLogOf(history);
  if (log === undefined)
    return uncheckedFindings(
      linearizability,
      'unsupported',
      'your own model can check only the path of a Jepsen-style log or a list of operations, not a Touchstone history',
    );
  // The search reads the clock only after many steps, and it cannot know how long a user's function takes.
  const beforeCall = () => {
    if (timeLimit?.isOver())
      throw new BudgetExhaustedError("the budget ran out during the calls of the model's functions");
  };
  try {
    return checkCalls(history, log.calls, guardModel(model, { hidesProcess: true, beforeCall }), timeLimit);
  } catch (error) {
    if (!(error instanceof ProcessNeededError)) throw error;
    return checkCalls(history, log.calls, guardModel(model, { hidesProcess: false, beforeCall }), timeLimit);
  }
}

const MAX_OTHER_OUTPUTS = 8;

function checkCalls(history: History, calls: readonly Call[], guarded: GuardedModel, timeLimit?: TimeBudget): Findings {
  const { sequential, operationOf, partitionOf, callOf } = guarded;
  const completed = calls.filter(({ outcome }) => outcome === 'ok');
  const byFunction = Map.groupBy(completed, ({ f }) => f);
  const probed = new Set<number>();
  // A search tries a call in many states, and one of them is enough for the other outputs.
  const outputsFor = (op: number) =>
    addIfAbsent(probed, op)
      ? (byFunction.get(callOf(op).f) ?? []).slice(-MAX_OTHER_OUTPUTS).map(({ output }) => output)
      : [];
  let hasObservation = false;
  const watched: typeof sequential = {
    ...sequential,
    step(state, op) {
      const next = sequential.step(state, op);
      hasObservation ||=
        callOf(op).output !== undefined &&
        (next.length === 0 || canReject(guarded, state, next[0], op, outputsFor(op)));
      return next;
    },
  };
  const tasksByKey = new Map<string, TimedOp<number>[]>();
  calls.forEach((call, operation) => {
    if (call.outcome === 'fail') return;
    const { invoke, end } = call;
    const tasks = tasksByKey.getOrInsertComputed(partitionOf(call), () => []);
    const op = operationOf(call);
    tasks.push(end >= 0 ? { operation, op, invoke, end } : { operation, op, invoke });
  });
  const format = ({ operation }: TimedOp<number>) => formatCall(calls[operation]);
  const partitions = [...tasksByKey].map(([key, tasks]) => {
    const subject = key === '' ? 'the state' : `the state of ${abbreviateValue(key)}`;
    return withGeneralSearch(history, {
      subject,
      model: watched,
      tasks,
      format,
      findDoubt: (failure) => auditModel(guarded, tasks, failure),
      explain: ({ task, states }) => explainWithStates(history, task, format(task), subject, states.map(formatValue)),
    });
  });
  const findings = createFindings(history);
  checkPartitions(partitions, findings, timeLimit);
  const result = findings.done({ operations: completed.length, objects: partitions.length });
  return requireObservation(result, hasObservation, 'operation with a result that the model checks');
}

/**
 * A model shows that it checks a completion by rejecting another result, such as one of the log's `outputs`, or the same call
 * once more, such as the acquire of a lock.
 */
function canReject(
  { sequential, operationOf, callOf }: GuardedModel,
  before: unknown,
  after: unknown,
  op: number,
  outputs: readonly unknown[],
): boolean {
  const call = callOf(op);
  try {
    const rejects = (output: unknown) => sequential.step(before, operationOf({ ...call, output })).length === 0;
    return (
      [call.output === 0 ? 1 : 0, -1, Number.MAX_SAFE_INTEGER, ...outputs].some(rejects) ||
      sequential.step(after, op).length === 0
    );
  } catch (error) {
    // These calls are not in the log, so the model need not expect them.
    if (error instanceof BrokenModelError) return true;
    throw error;
  }
}

function formatValue(value: unknown): string {
  return abbreviateValue(fingerprintOf(value));
}

function formatCall({ f, key, input, output }: Call): string {
  const values = [key, input].filter((value) => value !== undefined && value !== null);
  const result = output === undefined ? 'no result' : formatValue(output);
  return `calls ${f}(${values.map(formatValue).join(', ')}) and gets ${result}`;
}
