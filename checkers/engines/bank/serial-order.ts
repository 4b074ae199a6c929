/**
 * With many clients and small amounts, the search for a serial order seldom ends. But most banks apply their transfers in the
 * order in which one node hears of them, or in that of the replies. Such a guess is replayed, so a wrong one costs only time.
 */

import type { History } from '../../../src/history/history.js';
import { addExact, type ExactNumber, minExact } from '../../../src/support/exact-numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { type BankCall, openBankOf, type ReadCall, type TransferCall } from '../../evidence/bank/calls.js';
import { createAmountHash, isUncovered } from '../../evidence/bank/legs.js';
import { lastRepliesOf } from '../../evidence/calls/replies.js';
import { rowsOfKind, txAt } from '../../evidence/events/event-index.js';
import { finalBankStateOf } from './final-state.js';

/** Returns an order of the transfers that explains every result, if one of the guesses does. */
export const guessSerialOrder = oncePerHistory((history): TransferCall[] | undefined => {
  const { reads: finalReads } = finalBankStateOf(history);
  const { transfers } = openBankOf(history);
  const acknowledged = transfers.filter(({ is }) => is === 'applied');
  const candidates = acknowledged.length < transfers.length ? [transfers, acknowledged] : [transfers];
  for (const timeOf of listTimings(history))
    for (const chosen of candidates) {
      const order = chosen.toSorted((a, b) => timeOf(a) - timeOf(b));
      if (explainsResults(history, order, finalReads)) return order;
    }
  return undefined;
});

/** Returns the event at which a node replied to a transfer, or its invocation if it is in doubt. */
export function replyEventOf(history: History, { invoke, end }: TransferCall): number {
  return end === Infinity ? invoke : (lastRepliesOf(history).get(end)?.row ?? end);
}

/** Returns functions that give the event at which a transfer may have taken effect. */
function listTimings(history: History): ((transfer: TransferCall) => number)[] {
  const arrivalsByNode = new Map<number, Map<unknown, number>>();
  for (const row of rowsOfKind(history, 'relay', 'deliver')) {
    const send = history.ref[row];
    if (send < 0 || history.tx[send] < 0 || history.processes[history.process[row]].role !== 'node') continue;
    const arrivals = arrivalsByNode.getOrInsertComputed(history.process[row], () => new Map());
    arrivals.getOrInsertComputed(txAt(history, send), () => row);
  }
  const repliedAt = (transfer: TransferCall) => replyEventOf(history, transfer);
  const byArrival = Array.from(
    arrivalsByNode.values(),
    (arrivals) => (transfer: TransferCall) => arrivals.get(transfer.tx) ?? repliedAt(transfer),
  );
  return [repliedAt, ...byArrival];
}

/** A read or a refusal may come after any prefix of the order. */
function explainsResults(history: History, order: readonly TransferCall[], finalReads: readonly ReadCall[]): boolean {
  const { initial, observations, unit } = openBankOf(history);
  const mayOverdraw = history.header.config.negativeBalances === true;
  const balances = new Map<string, ExactNumber>(initial);
  const shows = (read: ReadCall) => read.balances.every(([account, balance]) => balances.get(account) === balance);
  // The hash of a state is a weighted sum of its balances, so each leg updates it in constant time.
  const weights = new Map([...initial.keys()].map((account, i) => [account, hashWeight(i)]));
  const hashOf = createAmountHash(unit);
  const add = (hash: number, [account, amount]: readonly [string, ExactNumber]) =>
    (hash + Math.imul(weights.get(account)!, hashOf(amount))) | 0;
  const jointReads = observations.filter((call): call is ReadCall => call.is === 'read' && call.balances.length > 1);
  const unexplained = new Map(Map.groupBy(jointReads, (read) => read.balances.reduce(add, 0)));
  const held = new Map(
    Array.from(balances, ([account, balance]) => [account, { all: new Set([balance]), min: balance }]),
  );
  let hash = [...initial].reduce(add, 0);
  function explainReads(): void {
    const rest = unexplained.get(hash)?.filter((read) => !shows(read));
    if (rest !== undefined) unexplained.set(hash, rest);
  }

  explainReads();
  for (const { is, legs } of order) {
    if (!mayOverdraw && legs.some((leg) => isUncovered(leg, balances.get(leg.account)!))) {
      if (is === 'applied') return false;
      continue;
    }
    for (const { account, change } of legs) {
      const balance = addExact(balances.get(account)!, change);
      const seen = held.get(account)!;
      balances.set(account, balance);
      seen.all.add(balance);
      seen.min = minExact(seen.min, balance);
      hash = add(hash, [account, change]);
    }
    explainReads();
  }

  function isExplained(call: BankCall): boolean {
    if (call.is !== 'read')
      return !mayOverdraw && call.legs.some((leg) => isUncovered(leg, held.get(leg.account)!.min));
    const [[account, balance]] = call.balances;
    return call.balances.length > 1 || held.get(account)!.all.has(balance);
  }
  const areJointReadsExplained = [...unexplained.values()].every((reads) => reads.length === 0);
  return areJointReadsExplained && observations.every(isExplained) && finalReads.every(shows);
}

/** Scatters consecutive numbers. Weights that were multiples of each other would make many states collide. */
function hashWeight(index: number): number {
  const mixed = Math.imul(index + 1, 0x9e3779b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b);
}
