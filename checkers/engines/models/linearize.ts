import type { Call } from '../../../src/history/call-log.js';
import { truncateText } from '../../../src/support/text/format-text.js';
import type { Findings } from '../../base/checker.js';
import type { Explanation } from '../../base/findings.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import { checkPartitions } from '../order/check.js';
import { explainWithStates, withGeneralSearch } from '../order/general-partition.js';
import type { SearchDoubt } from '../order/model.js';
import { requireObservation } from '../order/observations.js';
import type { SearchPartition } from '../order/partition.js';
import { auditModel } from './audit-model.js';
import { type ModelFailure, type ModelProblem, type ModelTask, shareOfVariant, withoutLostReads } from './check.js';
import {
  contrastWithModel,
  describeCircumstances,
  formatModelCall,
  listLikelySources,
  stepOfModelCall,
} from './explain-model.js';
import type { NumberedModel } from './guard-model.js';
import { searchLevel } from './level-search.js';
import { formatModelValue, probeModel } from './model-caller.js';
import { dependsOnModelState, watchRejections } from './model-observations.js';

/** Checks that a history is linearizable, each key by itself. */
export function linearizeWithModel(problem: ModelProblem): Findings {
  const { calls, guarded, tasks, isImported, timeLimit } = problem;
  const { variants } = guarded;
  const tasksByKey = Map.groupBy(tasks, ({ operation }) => guarded.partitionOf(calls[operation]));
  const counts = { operations: tasks.filter(({ end }) => end !== undefined).length, objects: tasksByKey.size };
  const watcher = isImported && guarded.predict === undefined ? watchRejections(problem) : undefined;

  /** Only a refuted search without moves shows that one was made. An undecided one may have had too few steps. */
  let usedAnytime = false;

  function search(variant: number): Findings {
    const isLast = variant === variants.length - 1;
    const model = watcher?.watch(variants[variant]) ?? variants[variant];
    function findDoubt(own: readonly ModelTask[], failure: ModelFailure) {
      usedAnytime = true;
      return isLast ? auditModel(problem, own, failure) : NEEDS_MORE_MOVES;
    }
    const partitions = [...tasksByKey].map(([key, own]) =>
      toPartition(problem, model, key, own, (failure) => findDoubt(own, failure)),
    );
    const findings = problem.createFindings();
    const steps = problem.steps * shareOfVariant(problem, variant);
    problem.allowWork(steps);
    checkPartitions(partitions, findings, isLast ? timeLimit : undefined, steps);
    const found = findings.done(counts);
    if (found.unjudged!.length > 0) return isLast ? found : search(variant + 1);
    return found.violations.length > 0 ? found : problem.noteAnytime(found, usedAnytime || showsDeadline(problem));
  }

  const found = search(0);
  if (found.violations.length > 0 || found.unjudged!.length > 0) return found;
  problem.allowWork(Infinity);
  const hasObservation = watcher?.hasRejected() ?? tasks.some((task) => dependsOnModelState(problem, task));
  return requireObservation(found, hasObservation, "operation whose result depends on the model's state");
}

/** An operation of the model may itself end what is overdue. The history shows that if it has no order once the clock stands still. */
function showsDeadline(problem: ModelProblem): boolean {
  const { guarded, calls, tasks } = problem;
  if (guarded.variants.length === 1 || !guarded.readsTimes) return false;
  const atStart = (call: Call) => guarded.operationOf({ ...call, invoke: 0, end: Math.min(call.end, 0) });
  const timeless = withoutLostReads(problem, tasks).map((task) => ({ ...task, op: atStart(calls[task.operation]) }));
  const withoutMoves = { ...problem, guarded: { ...guarded, variants: [guarded.plain] } };
  const result = probeModel(() => searchLevel(withoutMoves, timeless, 0.2));
  if (result?.is !== 'refuted') return false;
  // The model may use the clock for something else, so a move must explain the difference. A call that never ends allows every move.
  const { task, states } = result.failure;
  const endless = guarded.operationOf({ ...calls[task.operation], invoke: 0, end: -1 });
  const needsMove = (state: unknown) =>
    guarded.plain.step(state, endless).length === 0 && guarded.variants[1].step(state, endless).length > 0;
  problem.allowWork(problem.steps);
  return unlessOutOfBudget(() => probeModel(() => states.some(needsMove))) ?? false;
}

const MAX_KEY_LENGTH = 100;
const NEEDS_MORE_MOVES = { reason: 'budget', why: 'further moves of anytime() may explain it' } as const;

function toPartition(
  problem: ModelProblem,
  model: NumberedModel,
  key: string,
  tasks: readonly ModelTask[],
  findDoubt: (failure: ModelFailure) => SearchDoubt | undefined,
): SearchPartition<unknown, number> {
  const { history, calls, guarded, isImported } = problem;
  const subject = key === '' ? 'the state' : `the state of ${truncateText(key, MAX_KEY_LENGTH, '...')}`;
  const format = ({ operation }: ModelTask) => formatModelCall(calls[operation]);

  function explain({ task, states }: ModelFailure): Explanation {
    if (isImported && guarded.predict === undefined)
      return explainWithStates(
        history,
        task,
        format(task),
        subject,
        states.map((state) => formatModelValue(state)),
      );
    return [
      `${contrastWithModel(problem, task, states)} ${describeCircumstances(problem, task)}`.trim(),
      stepOfModelCall(calls[task.operation], 'which is not possible at any point during the call'),
    ];
  }

  return withGeneralSearch(history, {
    ...{ subject, model, format, explain, formatState: (state) => formatModelValue(state) },
    tasks: withoutLostReads(problem, tasks),
    findDoubt,
    findSources: ({ task }, listed) =>
      listLikelySources(problem, tasks, task).filter(({ invoke }) => listed.every((one) => one.invoke !== invoke)),
  });
}
