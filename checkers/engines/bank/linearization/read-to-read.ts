import TinyQueue from 'tinyqueue';
import type { WorkDone } from '../../../base/search-budget.js';
import { changeBy } from '../../../evidence/bank/legs.js';
import type { PartitionSearch } from '../../order/partition.js';
import { amountOf, type BankLedger, type LedgerEntry, type ObservationEntry, type TransferEntry } from './ledger.js';
import { type BalanceVector, isExactBalance, maxBalance } from './model.js';
import { orderTransfers } from './transfer-order.js';
import { areAmountsVaried, createTransferPool, enumerateTransferSets } from './transfer-sets.js';

export type ReadToReadResult =
  | { is: 'linearizable'; order: number[] }
  /** No order places `stuck`, together with everything that completes before it. Undefined: the last transfers. */
  | { is: 'violation'; stuck: ObservationEntry | undefined }
  /** The search found no order, but has not tried all of them. */
  | { is: 'inconclusive' };

/** The moment after an observation, in a valid order of some of the entries. */
interface Checkpoint {
  previous: Checkpoint | undefined;
  /** The entries placed since `previous`, in order. */
  segment: readonly LedgerEntry[];
  balances: BalanceVector<number>;
  /** The entries still to place are `open` and those from index `next` on. */
  open: readonly LedgerEntry[];
  next: number;
  /** The latest invocation among the placed entries, and how many of them are completed operations. */
  time: number;
  linearized: number;
  /** One point for each observation placed, less a penalty for transfers placed after their clients had timed out. */
  score: number;
  /** The steps spent on finding successors, and the priority that follows from it. The lowest rank runs first. */
  work: number;
  rank: number;
  successors?: Generator<Checkpoint | undefined, LedgerEntry[] | undefined> | undefined;
}

interface Search extends WorkDone {
  ledger: BankLedger;
  isStartKnown: boolean;
  /** Applies a task with the plain model. */
  applyTask(balances: BalanceVector<number>, task: number): BalanceVector<number> | undefined;
  seen: Set<string>;
  isExhaustive: boolean;
  /** Of the observations that had to be placed next at some checkpoint, the one that completes last. */
  furthest: ObservationEntry | undefined;
  hasPlacedAllObservations: boolean;
}

const STEPS_PER_YIELD = 10_000;

/** The work that a checkpoint gets before its rank starts to suffer. */
const FREE_WORK = 64;

/**
 * Searches from one observation to the next. Transfers commute, so between two observations only their set matters:
 *
 *     read a=10 b=0 |--|
 *     a → b: 1            |-----------|
 *     a → b: 2            |-----------|      only {1, 4} leads from the first read to the second,
 *     a → b: 4            |-----------|      so 1 set is followed up instead of 16 orders
 *     read a=5 b=5            |--|
 *
 * Each set is ordered afterwards, against overdrafts. Every linearization is a sequence of such sets and observations,
 * and every set is tried in the end, so running out of checkpoints proves a violation.
 *
 * The search is best first. A checkpoint that is one observation further gets twice as much work as another, so a wrong
 * guess costs little before an earlier checkpoint gets to try its next set.
 */
export function* searchFromReadToRead(
  ledger: BankLedger,
  applyTask: Search['applyTask'],
): PartitionSearch<ReadToReadResult> {
  const search: Search = {
    ledger,
    isStartKnown: ledger.initial.every(isExactBalance),
    applyTask,
    steps: 0,
    seen: new Set(),
    bytes: 0,
    isExhaustive: true,
    furthest: undefined,
    hasPlacedAllObservations: false,
  };
  const queue = new TinyQueue<Checkpoint>([], (a, b) => a.rank - b.rank);
  const enqueue = (checkpoint: Checkpoint) => {
    checkpoint.rank = roughLog2(checkpoint.work + FREE_WORK) - checkpoint.score;
    queue.push(checkpoint);
  };
  const zeros = { next: 0, time: 0, linearized: 0, score: 0, work: 0, rank: 0 };
  enqueue({ previous: undefined, segment: [], balances: ledger.initial, open: [], ...zeros });
  let linearized = 0;
  for (let checkpoint = queue.pop(); checkpoint !== undefined; checkpoint = queue.pop()) {
    linearized = Math.max(linearized, checkpoint.linearized);
    const stepsBefore = search.steps++;
    checkpoint.successors ??= findSuccessors(search, checkpoint);
    const { done, value } = checkpoint.successors.next();
    checkpoint.work += search.steps - stepsBefore;
    if (done && value !== undefined) return { is: 'linearizable', order: collectOrder(checkpoint, value) };
    if (done) checkpoint.successors = undefined;
    else {
      enqueue(checkpoint);
      if (value !== undefined) enqueue(value);
    }
    if (search.steps < STEPS_PER_YIELD) continue;
    yield { steps: search.steps, linearized, bytes: search.bytes };
    search.steps = 0;
  }
  if (!search.isExhaustive) return { is: 'inconclusive' };
  return { is: 'violation', stuck: search.hasPlacedAllObservations ? undefined : search.furthest };
}

/** Interpolates between powers of two. Unlike the built-in logarithm, it gives the same result on every machine. */
function roughLog2(value: number): number {
  const exponent = 31 - Math.clz32(Math.min(value, 1 << 30));
  return exponent + value / (1 << exponent) - 1;
}

function collectOrder(last: Checkpoint, rest: readonly LedgerEntry[]): number[] {
  const segments = [rest];
  for (let at: Checkpoint | undefined = last; at !== undefined; at = at.previous) segments.push(at.segment);
  return segments.reverse().flatMap((segment) => segment.map(({ task }) => task));
}

/** The entries that may be placed up to the next observation: those invoked before any unplaced observation completes. */
interface Window {
  entries: LedgerEntry[];
  observations: ObservationEntry[];
  next: number;
}

function openWindow({ entries: all }: BankLedger, checkpoint: Checkpoint): Window {
  const entries = [...checkpoint.open];
  let deadline = Infinity;
  for (const entry of entries) if (entry.is === 'observation') deadline = Math.min(deadline, entry.end);
  let { next } = checkpoint;
  for (; next < all.length && all[next].invoke < deadline; next++) {
    entries.push(all[next]);
    if (all[next].is === 'observation') deadline = Math.min(deadline, all[next].end);
  }
  return { entries, observations: entries.filter((entry) => entry.is === 'observation'), next };
}

/** Leaves out the transfers whose `after` is not placed yet, and whatever follows them in real time. */
function listReadyEntries({ entries: all }: BankLedger, { entries, observations, next }: Window): LedgerEntry[] {
  const isUnplaced = (read: ObservationEntry) =>
    observations.includes(read) || read.invoke >= (all[next]?.invoke ?? Infinity);
  const isWaiting = (entry: LedgerEntry) =>
    entry.is === 'transfer' && entry.after !== undefined && isUnplaced(entry.after);
  const firstEnd = entries.filter(isWaiting).reduce((first, { end }) => Math.min(first, end), Infinity);
  return entries.filter((entry) => entry.invoke <= firstEnd && !isWaiting(entry));
}

/** Rough sizes of a suspended search for successors, and of the key and lists of a checkpoint. */
const BYTES_PER_WINDOW = 4000;
const BYTES_PER_WINDOW_ENTRY = 100;
const BYTES_PER_CHECKPOINT = 500;
const BYTES_PER_OPEN_ENTRY = 16;

/** Yields the successors of a checkpoint, likely ones first. After the last observation, returns the rest of the order. */
function* findSuccessors(search: Search, checkpoint: Checkpoint): NonNullable<Checkpoint['successors']> {
  const window = openWindow(search.ledger, checkpoint);
  const { balances } = checkpoint;
  const ready = listReadyEntries(search.ledger, window);
  const transfers = ready.filter((entry) => entry.is === 'transfer');
  const bytes = BYTES_PER_WINDOW + BYTES_PER_WINDOW_ENTRY * (window.entries.length + balances.length);
  search.bytes += bytes;
  if (window.observations.length === 0) {
    search.hasPlacedAllObservations = true;
    const last = yield* orderSegment(search, balances, transfers, undefined);
    search.bytes -= bytes;
    return last?.segment;
  }
  const urgent = window.observations.reduce((a, b) => (a.end < b.end ? a : b));
  if (urgent.end > (search.furthest?.end ?? -1)) search.furthest = urgent;

  // A price says how unlikely a transfer is to come before the next observation. Each round lists the sets whose total price is in
  // the next range, so that likely sets come first. The backlog has the transfers in doubt whose clients still wait.
  const pool = createTransferPool(transfers, balances.length, (transfer) => priceOf(transfer, checkpoint));
  const backlog = transfers.filter((transfer) => transfer.end === Infinity && !isLate(transfer, checkpoint));
  const raise = areAmountsVaried(backlog) ? raisePriceAtOnce : raisePrice;
  let targets = ready.filter((entry) => entry.is === 'observation');
  for (let prices: [number, number] = [-1, 0]; targets.length > 0; prices = [prices[1], raise(prices[1])]) {
    const unfinished: ObservationEntry[] = [];
    for (const target of targets) {
      let hasDearerSets = false;
      for (const goal of target.isAnyOf ? target.limits.map((limit) => ({ ...target, limits: [limit] })) : [target]) {
        const sets = enumerateTransferSets(pool, balances, goal, prices, search);
        let found = sets.next();
        for (; !found.done; found = sets.next())
          yield found.value && (yield* createSuccessor(search, checkpoint, window, found.value, target));
        hasDearerSets ||= found.value;
      }
      if (hasDearerSets) unfinished.push(target);
    }
    targets = unfinished;
    yield;
  }
  search.bytes -= bytes;
  return undefined;
}

function raisePrice(price: number): number {
  return price < 12 ? price + 1 : Math.ceil(price * 1.15);
}

/** Any share of a large backlog may have taken effect, and each further round would repeat most of the work. */
function raisePriceAtOnce(price: number): number {
  return price < 8 ? price + 1 : Infinity;
}

/** A transfer that takes effect after its client has timed out is possible, but rare. */
function isLate({ end, timeout }: TransferEntry, { time }: Checkpoint): boolean {
  return end === Infinity && timeout < time;
}

/** Many late transfers of different amounts have one cause, such as the end of a partition that held them. */
const MAX_PENALTY_FOR_BACKLOG = 3;

function penaltyFor(late: readonly TransferEntry[]): number {
  if (late.length <= MAX_PENALTY_FOR_BACKLOG) return late.length;
  const amounts = new Set(late.map(amountOf)).size;
  return Math.min(amounts, MAX_PENALTY_FOR_BACKLOG) + late.length - amounts;
}

function priceOf(transfer: TransferEntry, checkpoint: Checkpoint): number {
  if (transfer.end < Infinity) return 1;
  return isLate(transfer, checkpoint) ? 16 : 2;
}

/** Returns the checkpoint after these transfers and the target, unless they have no valid order or it is not new. */
function* createSuccessor(
  search: Search,
  previous: Checkpoint,
  window: Window,
  transfers: readonly TransferEntry[],
  target: ObservationEntry,
): Generator<undefined, Checkpoint | undefined> {
  search.steps += (window.entries.length + previous.balances.length) >> 2;
  const ordered = yield* orderSegment(search, previous.balances, transfers, target);
  if (ordered === undefined) return undefined;
  const { segment, balances } = ordered;
  const placed = new Set(segment);
  // An observation that is possible now can be placed now: it changes nothing, so every later order stays valid.
  for (const other of window.observations) {
    if (placed.has(other) || !isSatisfied(other, balances)) continue;
    if (window.entries.some((entry) => entry.end < other.invoke && !placed.has(entry))) continue;
    placed.add(other);
    segment.push(other);
  }
  const open = window.entries.filter((entry) => !placed.has(entry));
  // The set of placed entries determines the balances, provided that the initial ones are known.
  const key = `${window.next} ${open.map(({ task }) => task)}${search.isStartKnown ? '' : JSON.stringify(balances)}`;
  if (search.seen.has(key)) return undefined;
  search.seen.add(key);
  search.bytes += BYTES_PER_CHECKPOINT + BYTES_PER_OPEN_ENTRY * (open.length + balances.length);
  const late = transfers.filter((transfer) => isLate(transfer, previous));
  return {
    previous,
    segment,
    balances,
    open,
    next: window.next,
    time: segment.reduce((time, { invoke }) => Math.max(time, invoke), previous.time),
    linearized: previous.linearized + segment.filter(({ end }) => end < Infinity).length,
    score: previous.score + segment.length - transfers.length - penaltyFor(late),
    work: 0,
    rank: 0,
    successors: undefined,
  };
}

function isSatisfied({ limits, isAnyOf }: ObservationEntry, balances: BalanceVector<number>): boolean {
  return limits[isAnyOf ? 'some' : 'every'](({ account, min, max }) => {
    const balance = balances[account];
    return isExactBalance(balance) && min <= balance && balance <= max;
  });
}

/**
 * Orders a set of transfers, followed by the target. Without a target, these are the last transfers, and indeterminate
 * ones may be left out.
 */
function* orderSegment(
  search: Search,
  before: BalanceVector<number>,
  transfers: readonly TransferEntry[],
  target: ObservationEntry | undefined,
): Generator<undefined, { segment: LedgerEntry[]; balances: BalanceVector<number> } | undefined> {
  const { allowsOverdraft } = search.ledger;
  const funds = allowsOverdraft ? before.map(() => Infinity) : inferFunds(before, transfers, target);
  const order = yield* orderTransfers(funds, transfers, ({ end }) => target !== undefined || end < Infinity, search);
  if (order === undefined) return undefined;
  const segment = target === undefined ? order : [...order, target];
  let balances: BalanceVector<number> | undefined = before;
  for (const { task } of segment) balances &&= search.applyTask(balances, task);
  // The range that remains for an unread account depends on the order, and only one order is followed up.
  const unread = before.filter((balance) => !isExactBalance(balance)).length;
  if (unread > 0 && !allowsOverdraft && !(target && isFixedBy(target, before))) search.isExhaustive = false;
  return balances && { segment, balances };
}

/** Whether every balance is exact after this observation. */
function isFixedBy({ limits }: ObservationEntry, before: BalanceVector<number>): boolean {
  const read = new Set(limits.filter(({ min }) => Number.isFinite(min)).map(({ account }) => account));
  return before.every((balance, account) => isExactBalance(balance) || read.has(account));
}

/** The most that each account can hold before the transfers. For an unknown balance, the target's value limits it. */
function inferFunds(
  before: BalanceVector<number>,
  transfers: readonly TransferEntry[],
  target?: ObservationEntry,
): number[] {
  const funds = before.map(maxBalance);
  for (const { account, max } of target === undefined || target.isAnyOf ? [] : target.limits) {
    if (isExactBalance(before[account])) continue;
    let start = max;
    for (const transfer of transfers) start -= changeBy(transfer, account);
    funds[account] = Math.min(funds[account], start);
  }
  return funds;
}
