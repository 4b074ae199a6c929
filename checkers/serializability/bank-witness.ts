/**
 * With many clients and small amounts, the search for a serial order seldom ends. But most banks apply their transfers in the
 * order in which one node hears of them, or in that of the replies. Such a guess is replayed, so a wrong one costs only time.
 */

import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../../src/support/collections.js';
import { rowsOfKind, txAt } from '../analysis/event-index.js';
import { type BankCall, openBankOf, refuteLimits, type TransferCall } from '../analysis/open-bank/calls.js';
import { isUncovered } from '../analysis/open-bank/legs.js';
import { lastRepliesOf } from '../analysis/replies.js';

/** Whether a guessed order explains every result. It takes quadratic time. `finalReads` must show the last state. */
export function guessSerialOrder(history: History, finalReads: readonly BankCall[]): boolean {
  const { transfers } = openBankOf(history);
  const acknowledged = transfers.filter(({ is }) => is === 'applied');
  const candidates = acknowledged.length < transfers.length ? [transfers, acknowledged] : [transfers];
  return listTimings(history).some((timeOf) =>
    candidates.some((chosen) => {
      const order = chosen.toSorted((a, b) => timeOf(a) - timeOf(b));
      return explainsResults(history, order, finalReads);
    }),
  );
}

/** Returns functions that give the event at which a transfer may have taken effect. */
function listTimings(history: History): ((transfer: TransferCall) => number)[] {
  const arrivalsByNode = new Map<number, Map<unknown, number>>();
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const send = history.ref[row];
    if (send < 0 || history.tx[send] < 0 || history.processes[history.process[row]].role !== 'node') continue;
    const arrivals = getOrCreate(arrivalsByNode, history.process[row], () => new Map());
    getOrCreate(arrivals, txAt(history, send), () => row);
  }
  const replies = lastRepliesOf(history);
  const repliedAt = ({ invoke, end }: TransferCall) => (end === Infinity ? invoke : (replies.get(end)?.row ?? end));
  const byArrival = Array.from(
    arrivalsByNode.values(),
    (arrivals) => (transfer: TransferCall) => arrivals.get(transfer.tx) ?? repliedAt(transfer),
  );
  return [repliedAt, ...byArrival];
}

/** A read or a refusal may come after any prefix of the order. */
function explainsResults(history: History, order: readonly TransferCall[], finalReads: readonly BankCall[]): boolean {
  const { initial, observations } = openBankOf(history);
  const mayOverdraw = history.header.config.negativeBalances === true;
  if (mayOverdraw && observations.some(({ is }) => is === 'refused')) return false;
  const balances = new Map(initial);
  const isUnexplained = (call: BankCall) =>
    refuteLimits(call, ({ account, min, max }) => {
      const balance = balances.get(account)!;
      return balance < min || balance > max ? account : undefined;
    }).length > 0;
  let unexplained = observations.filter(isUnexplained);
  for (const { is, legs } of order) {
    if (!mayOverdraw && legs.some((leg) => isUncovered(leg, balances.get(leg.account)!))) {
      if (is === 'applied') return false;
      continue;
    }
    for (const { account, change } of legs) balances.set(account, balances.get(account)! + change);
    unexplained = unexplained.filter(isUnexplained);
  }
  return unexplained.length === 0 && !finalReads.some(isUnexplained);
}
