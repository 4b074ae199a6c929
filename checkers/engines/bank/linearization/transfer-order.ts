import type { WorkDone } from '../../../base/search-budget.js';
import { isUncovered } from '../../../evidence/bank/legs.js';
import type { TransferEntry } from './ledger.js';

/** A prefix of an order. The transfers still to place are `open`, by completion, and those from index `next` on. */
interface Prefix {
  open: TransferEntry[];
  next: number;
  /** How many of `open` have been tried in the next position. */
  tried: number;
}

const MOVES_PER_PAUSE = 256;
const BYTES_PER_SET_ENTRY = 100;

/**
 * Orders transfers so that real time is respected and no account is overdrawn. Every transfer for which `isRequired`
 * holds is placed, and others only if that helps. Returns undefined if there is no such order.
 *
 * The search is depth first and tries the transfer that completes first, which nearly always works. The balances after
 * a prefix depend only on its set of transfers, so a set that has failed once is not tried again. It yields now and then, so
 * that its caller can pause it.
 */
export function* orderTransfers(
  start: readonly number[],
  transfers: readonly TransferEntry[],
  isRequired: (transfer: TransferEntry) => boolean,
  counter: WorkDone,
): Generator<undefined, TransferEntry[] | undefined> {
  const byInvoke = transfers.toSorted((a, b) => a.invoke - b.invoke);
  const balances = [...start];
  const order: TransferEntry[] = [];
  const failed = new Set<string>();
  const keyOf = ({ open, next }: Prefix) => `${next} ${open.map(({ task }) => task)}`;
  let missing = transfers.filter(isRequired).length;

  /** Adds the transfers that no unplaced transfer precedes. */
  function createPrefix(open: TransferEntry[], from: number): Prefix {
    let next = from;
    while (next < byInvoke.length && (open.length === 0 || byInvoke[next].invoke < open[0].end)) {
      const transfer = byInvoke[next++];
      open.splice(open.findLastIndex(({ end }) => end <= transfer.end) + 1, 0, transfer);
    }
    return { open, next, tried: 0 };
  }

  function move(transfer: TransferEntry, direction: 1 | -1): void {
    for (const { account, change } of transfer.legs) balances[account] += direction * change;
    if (isRequired(transfer)) missing -= direction;
  }

  function isCovered({ legs }: TransferEntry): boolean {
    for (const leg of legs) if (isUncovered(leg, balances[leg.account])) return false;
    return true;
  }

  let bytes = 0;
  const stack = [createPrefix([], 0)];
  for (let moves = 1; missing > 0; moves++) {
    if (moves % MOVES_PER_PAUSE === 0) yield;
    const prefix = stack.at(-1)!;
    counter.steps += 1 + (failed.size > 0 ? prefix.open.length : 0);
    if (prefix.tried === prefix.open.length) {
      if (order.length === 0) break;
      const key = keyOf(stack.pop()!);
      failed.add(key);
      bytes += BYTES_PER_SET_ENTRY + key.length;
      counter.bytes += BYTES_PER_SET_ENTRY + key.length;
      move(order.pop()!, -1);
      continue;
    }
    const index = prefix.tried++;
    const transfer = prefix.open[index];
    if (!isCovered(transfer)) continue;
    const longer = createPrefix(prefix.open.toSpliced(index, 1), prefix.next);
    if (failed.size > 0 && failed.has(keyOf(longer))) continue;
    move(transfer, 1);
    order.push(transfer);
    stack.push(longer);
  }
  counter.bytes -= bytes;
  return missing === 0 ? order : undefined;
}
