/**
 * A `sequential` bank needs one order that also keeps the order of each session. The session guarantees do not imply that, because
 * they look at one session at a time: two clients that each transfer money, and then miss the other's transfer, satisfy them.
 *
 * The applied transfers respect real time, so the search for a linearization orders them. The reads are part of its state. Each one
 * takes the earliest place that explains it after its session's previous call, which leaves the most room for the later ones.
 */

import { HARNESS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { addExact, type ExactNumber } from '../../../src/support/exact-numbers.js';
import type { Diagnosis } from '../../base/findings.js';
import { type BankCall, openBankOf, type TransferCall } from '../../evidence/bank/calls.js';
import { callStep, formatCallResult } from '../../evidence/bank/format.js';
import { isUncovered } from '../../evidence/bank/legs.js';
import type { SequentialModel, TimedOp } from '../order/model.js';
import type { PartitionSearch } from '../order/partition.js';
import { searchAnyModel } from '../order/search/search.js';
import { type SearchLimits, searchInTurns } from '../order/take-turns.js';

interface State {
  balances: Record<string, ExactNumber>;
  /** For each session, how many of its calls have a place. */
  placed: number[];
}

/** `end` comes after all transfers, and requires that every read has a place. */
type Op = TransferCall | 'end';

const MAX_CALLS_SHOWN = 8;

export function findSessionOrder(history: History, limits: SearchLimits): Diagnosis | 'found' | 'undecided' {
  const { calls, transfers, initial } = openBankOf(history);
  const mayOverdraw = history.header.config.negativeBalances === true;
  const sessions = listSessions(calls);
  /** Returns the calls without a place that had ended before `op` began. They cannot come after it. */
  const listOverdue = ({ placed }: State, op: Op) =>
    sessions.flatMap((session, i) => session[placed[i]] ?? []).filter(({ end }) => op === 'end' || end < op.invoke);

  function advance({ balances, placed }: State, transfer?: TransferCall): State {
    const fits = (call: BankCall | undefined) =>
      call?.is === 'read' && call.balances.every(([account, balance]) => balances[account] === balance);
    const counts = sessions.map((session, i) => {
      let count = placed[i] + Number(transfer !== undefined && session[placed[i]] === transfer);
      while (fits(session[count])) count++;
      return count;
    });
    return { balances, placed: counts };
  }

  const model: SequentialModel<State, Op> = {
    initialStates: [advance({ balances: Object.fromEntries(initial), placed: sessions.map(() => 0) })],
    step(state, op) {
      if (listOverdue(state, op).length > 0) return [];
      if (op === 'end') return [state];
      if (!mayOverdraw && op.legs.some((leg) => isUncovered(leg, state.balances[leg.account]))) return [];
      const balances = { ...state.balances };
      for (const { account, change } of op.legs) balances[account] = addExact(balances[account], change);
      return [advance({ ...state, balances }, op)];
    },
  };
  const tasks: TimedOp<Op>[] = [
    ...transfers.map((op) => ({
      operation: op.operation,
      op,
      invoke: op.invoke,
      ...(op.end < Infinity && { end: op.end }),
    })),
    { operation: -1, op: 'end', invoke: history.length, end: history.length + 1 },
  ];

  function* search(): PartitionSearch {
    const result = yield* searchAnyModel(model, tasks);
    if ('order' in result) return { is: 'linearizable', order: result.order };
    const { op } = result.task;
    const [stuck = op as TransferCall] = listOverdue(result.states[0], op);
    const summary = `${formatCallResult(stuck)}. No order that keeps the order of each session explains that and all other results.`;
    const recent = calls.filter(({ invoke }) => invoke <= stuck.end).slice(-MAX_CALLS_SHOWN);
    return {
      is: 'violation',
      explain: () => [summary, ...[...new Set([...recent, stuck])].map((call) => callStep(call))],
    };
  }

  const [[, outcome]] = searchInTurns([{ subject: 'the bank', model, tasks, search }], limits);
  if (outcome.is === 'violation') return outcome.explain();
  return outcome.is === 'linearizable' ? 'found' : 'undecided';
}

/** Returns each session's reads, and the transfers that it saw succeed. A call that overlaps the previous one has no place in its order. */
function listSessions(calls: readonly BankCall[]): BankCall[][] {
  const isSeen = (call: BankCall) => call.is === 'read' || (call.is === 'applied' && call.end === call.timeout);
  const seen = calls.filter((call) => call.client !== HARNESS && isSeen(call));
  return [...Map.groupBy(seen, ({ session }) => session).values()].map((all) => {
    const ordered: BankCall[] = [];
    for (const call of all) if ((ordered.at(-1)?.end ?? -1) < call.invoke) ordered.push(call);
    return ordered;
  });
}
