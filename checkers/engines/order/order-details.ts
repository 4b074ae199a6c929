import type { History } from '../../../src/history/history.js';
import { listDistinctData } from '../../../src/support/data/data-set.js';
import { truncateMessage } from '../../base/findings.js';
import { unlessOutOfBudget } from '../../base/search-budget.js';
import type { OrderDetails, OrderedOperation } from '../../base/violation-details.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import type { TimedOp } from './model.js';
import { type PartitionSearch, runSearchWithin, type SearchPartition } from './partition.js';
import { searchAnyModel } from './search/search.js';

type Task = TimedOp<unknown>;

/** A prefix only illustrates a verdict, so its searches get little work. */
const MAX_STEPS = { perSearch: 100_000, perCheck: 400_000 };
const MAX_SEARCHED_OPERATIONS = 5000;

/** How many operations are listed: from the end of the prefix, from the witness, and concurrent with the stuck one. */
const MAX_LISTED = { prefix: 4, witness: 6, concurrent: 3 };
const MAX_STATES = 3;

/** The work that the searches for all prefixes of one check have done. */
export interface PrefixEffort {
  steps: number;
}

/** Lists the operations around a violation and, if a short search finds it, the longest linearizable prefix. */
export function describeOrder(
  history: History,
  partition: SearchPartition,
  witness: readonly number[],
  effort: PrefixEffort,
): OrderDetails | undefined {
  const { subject, tasks, format } = partition;
  if (format === undefined) return undefined;
  const events = new Set(witness);
  const cited = tasks.filter(({ invoke }) => events.has(invoke));
  if (cited.length === 0) return undefined;
  const prefix = unlessOutOfBudget(() => findLongestPrefix(partition, cited, effort));
  // The first operation of a long proof is usually the source of the value in question.
  const listed = new Set([cited[0], ...cited.slice(1 - MAX_LISTED.witness * (prefix === undefined ? 2 : 1))]);
  if (prefix !== undefined) {
    const { stuck, steps } = prefix;
    const concurrent = tasks.filter(
      (task) => task !== stuck && task.invoke < stuck.end! && (task.end ?? Infinity) > stuck.invoke,
    );
    for (const task of [
      stuck,
      ...[...steps.keys()].slice(-MAX_LISTED.prefix),
      ...concurrent.slice(-MAX_LISTED.concurrent),
    ])
      listed.add(task);
  }
  const operations = [...listed]
    .sort((a, b) => a.invoke - b.invoke)
    .map((task): OrderedOperation => {
      const step = prefix?.steps.get(task);
      return {
        client: nodeAt(history, task.invoke),
        text: truncateMessage(format(task)),
        invoke: task.invoke,
        ...(task.end !== undefined && { end: task.end }),
        ...(step && { position: step.position, state: formatStates(partition, step.states) }),
        ...(task === prefix?.stuck && { isStuck: true }),
      };
    });
  const details: OrderDetails = { kind: 'order', subject: truncateMessage(subject), operations };
  if (prefix === undefined) return details;
  const { initialStates } = partition.model;
  const initialState = initialStates.length > 1 ? 'unknown' : formatStates(partition, initialStates);
  return { ...details, prefix: { length: prefix.steps.size, initialState } };
}

/** Returns undefined unless the first operation that fits nowhere is one that the violation cites. */
function findLongestPrefix(
  { model, tasks, formatState }: SearchPartition,
  cited: readonly Task[],
  effort: PrefixEffort,
) {
  const horizon = cited.reduce((last, { end = -1 }) => Math.max(last, end), -1);
  const begun = tasks.filter(({ invoke }) => invoke < horizon);
  if (formatState === undefined || begun.length > MAX_SEARCHED_OPERATIONS) return undefined;
  const failure = searchBriefly(searchAnyModel(model, begun), effort);
  if (failure === undefined || 'order' in failure) return undefined;
  const stuck = cited.find(({ invoke }) => invoke === failure.task.invoke);
  if (stuck?.end === undefined) return undefined;
  const cutoff = stuck.end;
  const before = begun.filter((task) => task !== stuck && task.invoke < cutoff);
  // An operation that is still running at the cutoff may or may not have taken effect.
  const cut = before.map(({ end, ...task }) => (end !== undefined && end < cutoff ? { ...task, end } : task));
  const result = searchBriefly(searchAnyModel(model, cut), effort);
  if (result === undefined || !('order' in result)) return undefined;
  const steps = new Map<Task, { position: number; states: readonly unknown[] }>();
  let states = model.initialStates;
  for (const index of result.order) {
    const next = states.flatMap((state) => model.step(state, before[index].op));
    states = listDistinctData(next);
    if (states.length === 0 || states.length > MAX_SEARCHED_OPERATIONS) return undefined;
    steps.set(before[index], { position: steps.size + 1, states });
  }
  return { stuck, steps };
}

function searchBriefly<Result>(search: PartitionSearch<Result>, effort: PrefixEffort): Result | undefined {
  if (effort.steps >= MAX_STEPS.perCheck) return undefined;
  return runSearchWithin(search, MAX_STEPS.perSearch, effort);
}

function formatStates({ formatState }: SearchPartition, states: readonly unknown[]): string {
  const texts = states.slice(0, MAX_STATES).map((state) => formatState!(state));
  return truncateMessage([...texts, ...(states.length > MAX_STATES ? ['another state'] : [])].join(' or '));
}
