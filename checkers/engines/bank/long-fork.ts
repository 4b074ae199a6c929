/**
 * In a long history, some order of the many transfers may explain any read, and no search can tell. But a read cannot include a
 * transfer that was requested after it had ended, so the first reads of a run have few sets of transfers to choose from. In a
 * serial order, one of any two reads includes all the transfers of the other.
 */

import type { History } from '../../../src/history/history.js';
import {
  addExact,
  type ExactNumber,
  findCommonUnit,
  isFiniteExact,
  subtractExact,
} from '../../../src/support/exact-numbers.js';
import type { Diagnosis } from '../../base/findings.js';
import { listReadsOfTransfers, openBankOf, type ReadCall, type TransferCall } from '../../evidence/bank/calls.js';
import { callStep, formatCallResult, formatTransferCall } from '../../evidence/bank/format.js';

/** Every subset of these is tried. A set is a number with one bit for each transfer. */
const MAX_TRANSFERS = 20;
const MAX_READS = 100;
/** A read with more sets than this hardly ever conflicts with another. */
const MAX_SETS = 500;

interface ExplainedRead {
  read: ReadCall;
  sets: number[];
}

/** Looks for two reads of all accounts, at the start of the run, each of which has a transfer that the other lacks. */
export function findEarlyFork(history: History): Diagnosis | undefined {
  const bank = openBankOf(history);
  const { initial, transfers } = bank;
  const horizon = transfers[MAX_TRANSFERS]?.invoke ?? Infinity;
  const reads = listReadsOfTransfers(bank).filter(
    ({ end, balances }) => end < horizon && balances.length === initial.size,
  );
  const earlier: ExplainedRead[] = [];
  for (const read of reads.sort((a, b) => a.end - b.end).slice(0, MAX_READS)) {
    const requested = transfers.filter(({ invoke }) => invoke < read.end);
    const sets = listSets(read, initial, requested);
    if (sets.length === 0 || sets.length > MAX_SETS) continue;
    const rival = earlier.find((other) => !other.sets.some((a) => sets.some((b) => (a & b) === a || (a & b) === b)));
    if (rival !== undefined) return explainFork(rival, { read, sets }, transfers);
    earlier.push({ read, sets });
  }
  return undefined;
}

/** Returns the sets of transfers that give a read's balances. Each set differs from the previous one by one transfer (a Gray code). */
function listSets(
  { balances }: ReadCall,
  initial: ReadonlyMap<string, number>,
  transfers: readonly TransferCall[],
): number[] {
  const indexes = new Map(balances.map(([account], index) => [account, index]));
  const exactGaps = balances.map(([account, balance]) => subtractExact(balance, initial.get(account)!));
  // A million steps must not parse decimals.
  const amounts = [...exactGaps, ...transfers.flatMap((one) => one.legs.map(({ change }) => change))];
  if (!amounts.every(isFiniteExact)) return [];
  const unit = findCommonUnit(amounts);
  const count = (amount: ExactNumber) => addExact(unit.count(amount), 0);
  const gaps = exactGaps.map(count);
  const legs = transfers.map((one) =>
    one.legs.map(({ account, change }) => ({ index: indexes.get(account)!, change: count(change) })),
  );
  let wrong = gaps.filter((gap) => gap !== 0).length;
  const sets = wrong === 0 ? [0] : [];
  for (let step = 1, set = 0; step < 2 ** transfers.length && sets.length <= MAX_SETS; step++) {
    const bit = step & -step;
    set ^= bit;
    for (const { index, change } of legs[31 - Math.clz32(bit)]) {
      if (gaps[index] !== 0) wrong--;
      gaps[index] = (set & bit) === 0 ? addExact(gaps[index], change) : subtractExact(gaps[index], change);
      if (gaps[index] !== 0) wrong++;
    }
    if (wrong === 0) sets.push(set);
  }
  return sets;
}

function explainFork(first: ExplainedRead, second: ExplainedRead, transfers: readonly TransferCall[]): Diagnosis {
  const findExtra = (set: number, other: number) => transfers[31 - Math.clz32(set & ~other)];
  const onlyFirst = findExtra(first.sets[0], second.sets[0]);
  const onlySecond = findExtra(second.sets[0], first.sets[0]);
  const others = first.sets.length + second.sets.length > 2 ? ' Every other match conflicts in the same way.' : '';
  return [
    `${formatCallResult(first.read)}, and ${formatCallResult(second.read)}. No serial order explains both: only the first matches a state with ${formatTransferCall(onlyFirst)}, and only the second one with ${formatTransferCall(onlySecond)}.${others}`,
    ...[onlyFirst, onlySecond, first.read, second.read].map((call) => callStep(call)),
  ];
}
