import type { PrintedTransferStatus } from '../../reader/transfer-status.js';
import { formatTransferTuple, type TransferTuple } from '../../reader/transfer-tuple.js';
import type { OutputHistoryBuilder } from './history-builder.js';
import type { ReplicaProgress } from './replica-progress.js';

/** A transfer of the input, with what the output shows for it and the conditions under which it ran. */
export interface AttemptedTransfer extends TransferTuple {
  result: PrintedTransferStatus | undefined;
  line: number | undefined;
  /** The index of the sender's cluster. */
  cluster: number;
  /** Whether its clusters had a quorum, and their contact servers were connected. */
  isServable: boolean;
  crossesClusters: boolean;
  /** Whether it may have met the lock of an earlier batch, or a coordinator that had not heard of a move. */
  mayMeetEarlierWork: boolean;
}

/** Two cross-cluster transfers can abort each other. From this many on, a run in which none succeeds is suspect. */
const MIN_FRUITLESS_CROSSINGS = 3;

/**
 * Notices a program that makes no progress. The history allows any single transfer to stay queued or to lose a lock
 * conflict, so it would accept a program that does nothing. No finite output proves that, so the verdict is unknown.
 */
export function createStuckTransferDetector(
  progress: ReplicaProgress,
  { reportUnreadable, accountName }: OutputHistoryBuilder,
  initialBalance: number,
) {
  /** For each cluster, the first transfer that was queued without a reason since the cluster last applied one. */
  const queued = new Map<number, AttemptedTransfer>();
  /** The accounts that a transfer without a quorum may keep locked. */
  const blocked = new Set<string>();
  /** The transfers that the initial balances cover and that are not shown as applied. */
  let fruitless: AttemptedTransfer[] = [];
  let hasProgress = false;
  let firstAbort: AttemptedTransfer | undefined;

  const describe = (transfer: AttemptedTransfer) =>
    `${formatTransferTuple(transfer, accountName)}${transfer.line === undefined ? '' : ` on line ${transfer.line}`}`;

  /** A transfer that lost a lock conflict needs a rival that held the lock. */
  function findAbortWithoutRival(batch: readonly AttemptedTransfer[]): AttemptedTransfer | undefined {
    const holders = batch.filter(({ result, crossesClusters }) => result !== 'failed' || crossesClusters);
    const held = new Set(holders.flatMap(({ from, to }) => [from, to]));
    return batch.find(
      ({ from, to, amount, result, isServable, mayMeetEarlierWork }) =>
        result === 'failed' &&
        isServable &&
        !mayMeetEarlierWork &&
        ![from, to].some((account) => held.has(account) || blocked.has(account)) &&
        !progress.mayHaveLacked(from, amount),
    );
  }

  function findFruitless(): AttemptedTransfer | undefined {
    const net = new Map<string, number>();
    for (const { from, to, amount, result } of fruitless)
      if (result === undefined || result === 'unclear')
        net.set(from, (net.get(from) ?? 0) - amount).set(to, (net.get(to) ?? 0) + amount);
    // Transfers without a printed outcome may have been applied and cancel out.
    if (hasProgress || (net.size > 0 && [...net.values()].every((change) => change === 0))) return undefined;
    if (fruitless.length >= MIN_FRUITLESS_CROSSINGS) return fruitless[0];
    return fruitless.some(({ crossesClusters }) => crossesClusters) ? undefined : fruitless[0];
  }

  return {
    /** Call it after the batch has been added to `progress`. */
    addBatch(batch: readonly AttemptedTransfer[]): void {
      for (const { from, to, isServable } of batch) if (!isServable) blocked.add(from).add(to);
      for (const { result, cluster } of batch) if (result === 'done') queued.delete(cluster);
      firstAbort ??= findAbortWithoutRival(batch);
      for (const transfer of batch) {
        const { from, to, amount, result, cluster } = transfer;
        hasProgress ||= result === 'done';
        if (blocked.has(from) || blocked.has(to) || result === 'done' || result === 'refused') continue;
        if (result === 'queued' && !queued.has(cluster)) queued.set(cluster, transfer);
        if (amount > 0 && amount <= initialBalance && from !== to) fruitless.push(transfer);
      }
    },
    /** Checks the transfers since the last reset. `showsOnlyInitialBalances` is false if no balance was printed. */
    finish(showsOnlyInitialBalances: boolean): void {
      const [stuck] = queued.values();
      const idle = findFruitless();
      if (stuck !== undefined)
        reportUnreadable(
          `${describe(stuck)} is queued although a majority was up, and the output shows no later transfer that its cluster applied`,
        );
      else if (firstAbort !== undefined)
        reportUnreadable(
          `${describe(firstAbort)} failed although a majority was up, the sender had the money, and no other transfer can have held its locks`,
        );
      else if (idle !== undefined && (showsOnlyInitialBalances || fruitless.every(({ result }) => result === 'failed')))
        reportUnreadable(
          `the output shows no transfer that took effect, although a majority was up and the initial balance covers ${describe(idle)}`,
        );
      queued.clear();
      blocked.clear();
      [fruitless, hasProgress, firstAbort] = [[], false, undefined];
    },
  };
}
