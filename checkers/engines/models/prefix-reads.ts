/**
 * If the updates take effect in one order that respects real time, a replica's state is the result of a prefix of that order. So a
 * read is a consistent snapshot if some prefix gives its result, and it has its client's writes if some prefix with those does.
 *
 * One order of the updates is found first, and most reads fit one of its prefixes. For a read that fits none, the search looks
 * for any other prefix. A system without one order may merge its replicas' states in ways that a model does not describe. A
 * read that fits no prefix is therefore a violation only if the system file declares that order.
 */

import { isSameData } from '../../../src/support/data/data-digest.js';
import { listDistinctData } from '../../../src/support/data/data-set.js';
import { firstAbove } from '../../../src/support/numbers.js';
import type { Findings } from '../../base/checker.js';
import type { Explanation } from '../../base/findings.js';
import { BudgetExhaustedError } from '../../base/search-budget.js';
import type { SearchDoubt } from '../order/model.js';
import { auditModel } from './audit-model.js';
import { type ModelFailure, type ModelProblem, type ModelTask, withoutLostReads } from './check.js';
import { contrastWithModel, listLikelySources, stepOfModelCall } from './explain-model.js';
import { type LevelResult, searchLevel, type WholeModel, type WrappedModel } from './level-search.js';
import { probeModel } from './model-caller.js';
import { hasSeenUpdate } from './model-observations.js';
import { declaresOneOrder, orderUpdates, type UpdateOrder } from './update-order.js';

export function checkModelSnapshots(problem: ModelProblem): Findings {
  return checkReads(problem, { rule: 'torn-read', counter: 'snapshots', needsOwnWrites: false });
}

export function checkOwnWritesWithModel(problem: ModelProblem): Findings {
  return checkReads(problem, { rule: 'stale-read', counter: 'pairs', needsOwnWrites: true });
}

interface ReadRequirement {
  rule: string;
  /** It counts the reads that an update could have changed. */
  counter: string;
  needsOwnWrites: boolean;
}

/** Each search takes as long as the whole history, so a check makes only this many for single reads. */
const MAX_SEARCHES = 40;

function checkReads(problem: ModelProblem, { rule, counter, needsOwnWrites }: ReadRequirement): Findings {
  const findings = problem.createFindings();
  const tasks = withoutLostReads(problem, problem.tasks);
  const leaveOpen = ({ reason, why, code }: SearchDoubt) => {
    findings.unjudged(rule, reason, why, code);
    return findings.done({ [counter]: 1 });
  };
  const { result: ordered, updates, reads } = findFirstOrder(problem, tasks);
  if (ordered.is === 'undecided') return leaveOpen(ordered.doubt);
  if (ordered.is === 'refuted') return leaveOpen(auditModel(problem, updates, ordered.failure) ?? NO_ORDER_OF_UPDATES);

  const first = listPrefixes(problem, ordered);
  const known = [first];
  let usedAnytime = ordered.usedAnytime;
  let observations = 0;
  let searches = 0;
  for (const read of reads) {
    problem.allowWork(problem.steps);
    const own = needsOwnWrites ? first.findOwnUpdate(read) : undefined;
    if (needsOwnWrites && own === undefined) continue;
    if (own === undefined ? hasSeenUpdate(problem, read) : !first.fitsBefore(read, own)) observations++;
    if (known.some((prefixes) => prefixes.fits(read, own))) continue;
    if (++searches > MAX_SEARCHES) return leaveOpen(TOO_MANY_ORDERS);
    const result = searchPrefix(problem, updates, read, own);
    if (result.is === 'undecided') return leaveOpen(result.doubt);
    if (result.is === 'refuted') {
      const doubt = auditModel(problem, tasks, result.failure) ?? findExcuse(problem, updates, read, own);
      if (doubt === undefined) {
        findings.violation(rule, ...explainRead(problem, updates, result.failure, own));
        return findings.done({ [counter]: observations });
      }
      findings.unjudged(rule, doubt.reason, doubt.why, doubt.code);
      observations++;
      continue;
    }
    usedAnytime ||= result.usedAnytime;
    const length = result.order.findIndex(({ operation }) => operation === read.operation);
    known.unshift(listPrefixes(problem, { ...result, order: result.order.slice(0, length) }));
  }
  return problem.noteAnytime(findings.done({ [counter]: observations }), usedAnytime);
}

/** A linearization is the best start, because every read fits one of its prefixes. */
function findFirstOrder(problem: ModelProblem, tasks: readonly ModelTask[]): UpdateOrder {
  const result = searchLevel(problem, tasks, 0.3);
  if (result.is !== 'found') return orderUpdates(problem, tasks);
  const { isRead } = problem.guarded;
  return { result, updates: tasks.filter(({ op }) => !isRead(op)), reads: tasks.filter(({ op }) => isRead(op)) };
}

const NO_ORDER_OF_UPDATES: SearchDoubt = {
  reason: 'ambiguous',
  why: 'the updates have no order that respects real time and gives their results, so no state is known to compare the reads with. The checks linearizability and serializability can show why',
  code: 'unstated-assumption',
};

const TOO_MANY_ORDERS: SearchDoubt = {
  reason: 'budget',
  why: 'the reads need too many different orders of the updates',
};

function findExcuse(
  problem: ModelProblem,
  updates: readonly ModelTask[],
  read: ModelTask,
  own: ModelTask | undefined,
): SearchDoubt | undefined {
  const subject = `the result of ${problem.calls[read.operation].f} (event ${read.end})`;
  const ambiguous = (why: string): SearchDoubt => ({ reason: 'ambiguous', why, code: 'unstated-assumption' });
  if (!declaresOneOrder(problem.history.header))
    return ambiguous(
      `${subject} fits no single order of the updates. That is a violation if all replicas apply updates in one order. If so, set "config: {consistency: serializable}"`,
    );
  const older = own && searchPrefix(problem, updates, read, undefined);
  if (older?.is === 'undecided') return older.doubt;
  return older?.is === 'refuted'
    ? ambiguous(`${subject} fits no state at all, which snapshot-consistency reports`)
    : undefined;
}

/** Searches for a prefix that gives a read its result. It has `own`, and no update that was invoked after the read had ended. */
function searchPrefix(
  problem: ModelProblem,
  updates: readonly ModelTask[],
  read: ModelTask,
  own: ModelTask | undefined,
): LevelResult {
  const begun = updates.filter(({ invoke, operation }) => invoke < read.end! && operation !== read.operation);
  const tasks = [
    ...begun.map(({ end, ...task }) => (end! < read.end! ? { ...task, end } : task)),
    { ...read, invoke: -1 },
  ];
  // Once the read has its place, the state no longer matters.
  type State = 'placed' | [state: unknown, hasOwn: boolean];
  const wrap = (model: WholeModel): WrappedModel<State> => ({
    initialStates: [[model.initialStates[0], own === undefined]],
    unwrap: (state) => (state === 'placed' ? undefined : state[0]),
    step(before, index): State[] {
      if (before === 'placed') return [before];
      const [state, hasOwn] = before;
      const { op, operation } = tasks[index];
      if (operation === read.operation) return hasOwn && model.step(state, op).length > 0 ? ['placed'] : [];
      return model.step(state, op).map((next) => [next, hasOwn || operation === own?.operation]);
    },
  });
  return searchLevel(problem, tasks, 0.5, wrap);
}

/** Replays an order, to test reads against the state after each of its prefixes. Throws BudgetExhaustedError. */
function listPrefixes(problem: ModelProblem, { order, model }: LevelResult & { is: 'found' }) {
  const { history, calls } = problem;
  problem.allowWork(problem.steps);
  const states = followOrder(model, order);
  const lengthWith = new Map(order.map(({ operation }, i) => [operation, i + 1]));
  let latest = -1;
  const latestInvocations = order.map(({ invoke }) => (latest = Math.max(latest, invoke)));
  const sessionOf = ({ operation }: ModelTask) => history.process[calls[operation].invoke];
  // An update that changed nothing, such as a refusal, is no write.
  const writes = order.filter(
    ({ op, end }, i) => end !== undefined && !problem.guarded.isRead(op) && !isSameData(states[i], states[i + 1]),
  );
  const bySession = new Map(
    [...Map.groupBy(writes, sessionOf)].map(([session, own]) => [session, { own, ends: own.map(({ end }) => end!) }]),
  );
  const fitsAt = (length: number, read: ModelTask) =>
    Boolean(probeModel(() => model.step(states[length], read.op))?.length);
  return {
    /** Returns the latest write of the read's session that has ended before it. */
    findOwnUpdate(read: ModelTask): ModelTask | undefined {
      const { own = [], ends = [] } = bySession.get(sessionOf(read)) ?? {};
      return own[firstAbove(ends, read.invoke) - 1];
    },
    fitsBefore: (read: ModelTask, own: ModelTask) => fitsAt(lengthWith.get(own.operation)! - 1, read),
    fits(read: ModelTask, own: ModelTask | undefined): boolean {
      const shortest = own === undefined ? 0 : (lengthWith.get(own.operation) ?? Infinity);
      for (let length = firstAbove(latestInvocations, read.end!); length >= shortest; length--)
        if (fitsAt(length, read)) return true;
      return false;
    },
  };
}

/** Returns the state before each operation of a valid order, and that after the last. With `anytime`, a step may have several. */
function followOrder(model: WholeModel, order: readonly ModelTask[]): unknown[] {
  type Path = { state: unknown; previous?: Path };
  let paths: Path[] = [{ state: model.initialStates[0] }];
  for (const { op } of order) {
    const longer = paths.flatMap((previous) => model.step(previous.state, op).map((state) => ({ state, previous })));
    const distinct = new Set(listDistinctData(longer.map(({ state }) => state)));
    paths = longer.filter(({ state }) => distinct.delete(state));
  }
  if (paths.length === 0) throw new BudgetExhaustedError('an order of the updates could not be replayed');
  const states: unknown[] = [];
  for (let path: Path | undefined = paths[0]; path !== undefined; path = path.previous) states.push(path.state);
  return states.reverse();
}

function explainRead(
  problem: ModelProblem,
  updates: readonly ModelTask[],
  { task, states }: ModelFailure,
  own: ModelTask | undefined,
): Explanation {
  const { calls } = problem;
  const read = calls[task.operation];
  const contrast = contrastWithModel(problem, task, states);
  if (own !== undefined)
    return [
      `${contrast} Only a state without ${read.process}'s own earlier ${calls[own.operation].f} gives that result.`,
      stepOfModelCall(calls[own.operation]),
      stepOfModelCall(read, 'which lacks that update'),
    ];
  return [
    `${contrast} No earlier state gives that result either.`,
    ...listLikelySources(problem, updates, task).map(({ operation }) => stepOfModelCall(calls[operation])),
    stepOfModelCall(read, 'which is not the result of any prefix of the updates'),
  ];
}
