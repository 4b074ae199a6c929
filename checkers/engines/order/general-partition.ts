import type { History } from '../../../src/history/history.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Diagnosis, type Explanation, failingStep, step } from '../../base/findings.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import type { ViolationStep } from '../../base/verdict.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { minimizeCounterexample } from './minimize.js';
import type { LinearizationFailure, ObjectPartition, TimedOp } from './model.js';
import type { PartitionSearch, SearchPartition } from './partition.js';
import { searchAnyModel } from './search/search.js';

/** A violation shows at most this many other operations of the minimized counterexample: the latest ones. */
const MAX_RELATED_OPERATIONS = 8;

/** Gives a partition the general search, which works for any model. */
export function withGeneralSearch<State, Op>(
  history: History,
  partition: ObjectPartition<State, Op>,
): SearchPartition<State, Op> {
  const { subject, model, tasks, format, formatState } = partition;
  return { subject, model, tasks, format, formatState, search: () => searchAndExplain(history, partition) };
}

function* searchAndExplain<State, Op>(history: History, partition: ObjectPartition<State, Op>): PartitionSearch {
  const { model, tasks } = partition;
  const result = yield* searchAnyModel(model, tasks);
  if ('order' in result) return { is: 'linearizable', order: result.order };
  const doubt = partition.findDoubt?.(result);
  if (doubt !== undefined) return { is: 'undecided', ...doubt };
  return { is: 'violation', explain: () => explainFailure(history, partition, result) };
}

function explainFailure<State, Op>(
  history: History,
  { model, tasks, explain, format, findSources }: ObjectPartition<State, Op>,
  failure: LinearizationFailure<State, Op>,
): Diagnosis {
  const minimal = (unlessOutOfBudget(() => minimizeCounterexample(model, tasks, failure)) ?? [])
    .filter((task) => task.operation !== failure.task.operation)
    .slice(-MAX_RELATED_OPERATIONS);
  // The counterexample fails from every state, so it need not contain the source of a state that the summary names.
  const related = [...(findSources?.(failure, minimal) ?? []), ...minimal].map((task) =>
    step(`${nodeAt(history, task.invoke)} ${format(task)}`, task.invoke, task.end),
  );
  const [summary, ...own] = explain(failure);
  const isNew = ({ events }: ViolationStep) => !own.some((one) => one.events[0] === events[0]);
  return [summary, ...[...own, ...related.filter(isNew)].sort((a, b) => a.events.at(-1)! - b.events.at(-1)!)];
}

const MAX_STATES_SHOWN = 4;

/** Explains a failure as "CLIENT PREDICATE, but SUBJECT was STATES". The states are already formatted. */
export function explainWithStates(
  history: History,
  task: TimedOp<unknown>,
  predicate: string,
  subject: string,
  states: readonly string[],
): Explanation {
  const distinct = [...new Set(states)];
  const others =
    distinct.length > MAX_STATES_SHOWN ? ` or ${pluralize(distinct.length - MAX_STATES_SHOWN, 'other')}` : '';
  const action = `${nodeAt(history, task.invoke)} ${predicate}`;
  return [
    `${action}, but ${subject} was ${distinct.slice(0, MAX_STATES_SHOWN).join(' or ')}${others}.`,
    failingStep(`${action}, which is not possible at any point during the call`, task.invoke, task.end),
  ];
}
