import type { TransferTuple } from '../../reader/transfer-tuple.js';
import type { AllowedLag } from './availability.js';
import type { OutputHistoryBuilder } from './history-builder.js';

/** A transfer that was applied in its batch, may have been, or may be applied at any later time. */
export interface BatchTransfer extends TransferTuple {
  effect: 'applied' | 'possible' | 'pending';
}

/** A balance that a node shows. `lag` is undefined if the node must be up to date. */
interface ShownBalance {
  node: number;
  account: string;
  balance: number;
  line: number;
  lag: AllowedLag | undefined;
  /** When the node was disconnected, if it still is. */
  downSince: number | undefined;
}

type Range = readonly [min: number, max: number];

/** What one batch does to one account. */
interface BatchEffect {
  batch: number;
  changes: { transfer: BatchTransfer; change: number }[];
  after: Range;
}

type TransferSubset = ReadonlySet<BatchTransfer>;

/** The least that a node has applied: all batches before `batch`, and one of some sets of that batch's transfers. */
interface Frontier {
  batch: number;
  alternatives: TransferSubset[];
  /** The output line that shows this. */
  line: number;
}

const contains = ([min, max]: Range, balance: number) => min <= balance && balance <= max;
const createFrontier = (batch = 0, line = 0): Frontier => ({ batch, alternatives: [new Set()], line });

/** Beyond these sizes, a frontier keeps only the transfers that every alternative needs. */
const MAX_ENUMERATED_CHANGES = 8;
const MAX_ALTERNATIVES = 64;

/**
 * Compares the successive prints of a node that may lag. The history accepts each print alone if it shows any state since
 * the node's failure. This adds that the node never returns to an earlier state, and that it catches up. It allows
 * any order within a batch, even one that overdraws an account, so it never accuses a correct node.
 */
export function createReplicaProgress(
  { reportError, reportUnreadable, accountName }: OutputHistoryBuilder,
  initialBalance: number,
) {
  const initial: Range = [initialBalance, initialBalance];
  const effects = new Map<string, BatchEffect[]>();
  /** The accounts of pending transfers, which can change at any time. */
  const untracked = new Set<string>();
  let shown: (ShownBalance & { batches: number })[] = [];
  let batches = 0;
  const batchStarts: number[] = [];

  const effectsOf = (account: string) => effects.get(account) ?? [];
  const rangeBefore = (account: string, batch: number) =>
    effectsOf(account).findLast((effect) => effect.batch < batch)?.after ?? initial;

  function addChange(account: string, transfer: BatchTransfer, change: number): void {
    if (transfer.effect === 'pending') untracked.add(account);
    const own = effects.get(account) ?? effects.set(account, []).get(account)!;
    if (own.at(-1)?.batch !== batches) own.push({ batch: batches, changes: [], after: own.at(-1)?.after ?? initial });
    const effect = own.at(-1)!;
    effect.changes.push({ transfer, change });
    effect.after = addToRange(effect.after, change, transfer.effect === 'applied');
  }

  /** Returns the first states from the frontier on that may have this balance, or undefined if there is none. */
  function advance(
    frontier: Frontier,
    { account, balance, line, batches: end }: (typeof shown)[number],
  ): Frontier | undefined {
    const later = effectsOf(account).filter(({ batch }) => batch >= frontier.batch && batch < end);
    let before = rangeBefore(account, frontier.batch);
    if (later[0]?.batch !== frontier.batch && contains(before, balance)) return frontier;
    for (const effect of later) {
      const start = effect.batch === frontier.batch ? frontier : createFrontier(effect.batch, line);
      const alternatives = keepSmallest(
        start.alternatives.flatMap((one) => extendSubset(one, effect, before, balance)),
      );
      const isUnchanged =
        alternatives.filter((one) => start.alternatives.includes(one)).length === start.alternatives.length;
      if (alternatives.length > 0) return isUnchanged ? start : { batch: effect.batch, alternatives, line };
      // The frontier may contain a transfer of unknown outcome that was not applied after all.
      if (contains(effect.after, balance)) return createFrontier(effect.batch + 1, line);
      before = effect.after;
    }
    return undefined;
  }

  function checkMonotonicity(node: number): void {
    let frontier = createFrontier();
    for (const print of shown) {
      const next = print.node === node ? advance(frontier, print) : frontier;
      if (next !== undefined) {
        frontier = next;
        continue;
      }
      // A balance that the account never had is left to the history, which explains it better.
      if (advance(createFrontier(), print) === undefined) return;
      const shows = `n${node} shows balance ${print.balance} for account ${accountName(print.account)} on line ${print.line}`;
      const why = `${shows}, which is older than the state that it shows on line ${frontier.line}. A node must not lose transfers that it has applied`;
      return reportError(why, print.line);
    }
  }

  /** Whether a later line shows a current balance that the node cannot have had before the last of the first `batches` batches. */
  function catchesUp(node: number, batches: number, line: number): boolean {
    return shown.some(
      (print) =>
        print.node === node &&
        print.batches >= batches &&
        print.line > line &&
        contains(rangeBefore(print.account, print.batches), print.balance) &&
        (advance(createFrontier(), print)?.batch ?? 0) >= Math.max(1, batches - 1),
    );
  }

  function checkCatchUp(): void {
    const behind = new Set<number>();
    for (const { node, account, balance, line, lag, batches } of shown) {
      if (lag === undefined || lag.is === 'any' || contains(rangeBefore(account, batches), balance)) continue;
      const shows = `n${node} shows the old balance ${balance} for account ${accountName(account)} on line ${line}`;
      if (lag.is === 'overdue' && catchesUp(node, batches, line)) continue;
      if (lag.is === 'overdue')
        return reportUnreadable(
          `${shows}, although its cluster has committed ${lag.commits} transfers since it recovered. The output does not show that it catches up`,
        );
      if (behind.add(node).size > lag.leaders)
        return reportUnreadable(
          `${shows}. That makes ${behind.size} nodes that are behind, which is more than the number of failed leaders`,
        );
    }
  }

  return {
    addBatch(transfers: readonly BatchTransfer[], start: number): void {
      batchStarts.push(start);
      for (const transfer of transfers.filter(({ from, to }) => from !== to)) {
        addChange(transfer.from, transfer, -transfer.amount);
        addChange(transfer.to, transfer, transfer.amount);
      }
      batches++;
    },
    /** Whether the account may have held less than `amount` at some moment of the last batch. */
    mayHaveLacked(account: string, amount: number): boolean {
      const last = effectsOf(account).at(-1);
      const changes = last?.batch === batches - 1 ? last.changes : [];
      const [min] = changes.reduce(
        (range, one) => addToRange(range, one.change, false),
        rangeBefore(account, batches - 1),
      );
      return min < amount || untracked.has(account);
    },
    addBalance(print: ShownBalance): void {
      const { downSince = Infinity } = print;
      shown.push({ ...print, batches: batchStarts.findLastIndex((start) => start < downSince) + 1 });
      const last = effectsOf(print.account).at(-1);
      if (print.lag === undefined && last !== undefined && contains(last.after, print.balance))
        last.after = [print.balance, print.balance];
    },
    /** Checks the prints so far, and starts again from the initial balances. */
    finish(): void {
      shown = shown.filter(({ account }) => !untracked.has(account));
      for (const node of new Set(shown.flatMap(({ node, lag }) => (lag === undefined ? [] : [node]))))
        checkMonotonicity(node);
      checkCatchUp();
      shown = [];
      effects.clear();
      untracked.clear();
    },
  };
}

export type ReplicaProgress = ReturnType<typeof createReplicaProgress>;

/** Returns the ways to extend `applied` so that an account goes from `before` to `balance`, or a subset of them all. */
function extendSubset(
  applied: TransferSubset,
  { changes }: BatchEffect,
  before: Range,
  balance: number,
): TransferSubset[] {
  const open = changes.filter(({ transfer }) => !applied.has(transfer));
  const range = changes.reduce((sum, one) => addToRange(sum, one.change, applied.has(one.transfer)), before);
  if (!contains(range, balance)) return [];
  const extendBy = (some: typeof open) =>
    some.length === 0 ? applied : new Set([...applied, ...some.map(({ transfer }) => transfer)]);
  if (open.length > MAX_ENUMERATED_CHANGES)
    return [
      extendBy(open.filter(({ change }) => (change > 0 ? balance > range[1] - change : balance < range[0] - change))),
    ];
  const sumOf = (some: typeof open) => some.reduce((sum, { change }) => sum + change, 0);
  const needed = balance - (sumOf(changes) - sumOf(open));
  return Array.from({ length: 2 ** open.length }, (_, mask) => open.filter((_, bit) => mask & (1 << bit)))
    .filter((some) => contains(before, needed - sumOf(some)))
    .map(extendBy);
}

/** A node can always apply more, so a set that contains another adds no possibility. */
function keepSmallest(subsets: readonly TransferSubset[]): TransferSubset[] {
  const kept: TransferSubset[] = [];
  for (const subset of subsets.toSorted((a, b) => a.size - b.size)) {
    if (!kept.some((smaller) => [...smaller].every((transfer) => subset.has(transfer)))) kept.push(subset);
    if (kept.length > MAX_ALTERNATIVES)
      return [new Set([...subset].filter((transfer) => subsets.every((other) => other.has(transfer))))];
  }
  return kept;
}

function addToRange([min, max]: Range, change: number, isCertain: boolean): Range {
  return isCertain ? [min + change, max + change] : [min + Math.min(0, change), max + Math.max(0, change)];
}
