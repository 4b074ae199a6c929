import { isSameTransferTuple, type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import type { LedgerRequest, LedgerRequestOf, LedgerValue, LedgerValueOf } from './output-responses.js';

// An extra is a value that no command asks for, such as the balance after a transfer. Gap n is the part of an output that
// follows the results of n transfers.

type Transfer = LedgerRequestOf<'transfer'>;

/** The gaps whose balances a line may show. A program may print the new balances before a result, and the old ones after it. */
const GAP_OFFSETS = { before: [-1, 0], after: [0, 1], now: [0, 1], any: [-1, 0, 1] };

export function isRightResult({ succeeded, tuple }: LedgerValueOf<'transfer'>, transfer: Transfer): boolean {
  return succeeded === transfer.succeeds && isSameTransferTuple(tuple ?? transfer, transfer);
}

/** Returns a test for whether an extra is true in a gap. `final` has the balances at the end. */
export function createExtraTest(transfers: readonly Transfer[], final: LedgerRequest['balances']) {
  const outcomes = Map.groupBy(transfers, (transfer) => `${transferTupleKey(transfer)} ${transfer.succeeds}`);
  return (value: LedgerValue, gap: number): boolean => {
    const around = transfers.slice(Math.max(0, gap - 1), gap + 1);
    if (value.kind === 'block') return true;
    if (value.kind === 'transfer')
      return value.tuple === undefined
        ? around.some((transfer) => isRightResult(value, transfer))
        : outcomes.has(`${transferTupleKey(value.tuple)} ${value.succeeded}`);
    // The number is a client in "get_balance 3", and an amount in "insufficient balance for $20".
    if (/\b(?:get|query|request|check)/.test(value.statement) && value.value in final) return true;
    if (value.when === 'any' && around.some(({ amount, succeeds }) => !succeeds && amount === value.value)) return true;
    const isOwn = value.account === undefined && !value.isGuess;
    const parties =
      gap === 0 ? Object.keys(final) : around.flatMap(({ from, to }, i) => (isOwn && i > 0 ? [from] : [from, to]));
    // The client that a debug line names need not be the one whose balance it shows.
    const accounts = value.account === undefined ? parties : [value.account, ...(value.isGuess ? parties : [])];
    return GAP_OFFSETS[value.when].some((offset) => {
      const balances = transfers[Math.max(0, gap + offset)]?.balances ?? final;
      return accounts.some((account) => balances[account] === value.value);
    });
  };
}

/** Whether a number is the amount of a transfer, or what its account has sent, received or gained in total. */
export function isBalanceChange({ account, value }: LedgerValueOf<'balance'>, transfers: readonly Transfer[]): boolean {
  const [sent, received] = (['from', 'to'] as const).map((party) =>
    transfers.filter((one) => one.succeeds && one[party] === account).reduce((sum, { amount }) => sum + amount, 0),
  );
  const inCents = (dollars: number) => Math.round(100 * Math.abs(dollars));
  const changes = [sent, received, received - sent, ...transfers.map(({ amount }) => amount)];
  return changes.some((change) => inCents(change) === inCents(value));
}

/**
 * Returns the first wrong line of a statement such as "Balance after". They must all stand on the same side of their results.
 */
export function findWrongTransferBalance(
  lines: readonly { value: LedgerValueOf<'balance'>; gap: number }[],
  transfers: readonly Transfer[],
  final: LedgerRequest['balances'],
): LedgerValue | undefined {
  const party = /receiv(?:er|ing)|recipient|credit|dest/.test(lines[0].value.statement) ? 'to' : 'from';
  const mismatches = (lines[0].gap === 0 ? [0] : [-1, 0]).map((side) =>
    lines.filter(({ value, gap }) => {
      const balances = transfers[gap + side + Number(value.when === 'after')]?.balances ?? final;
      return balances[transfers[gap + side]?.[party]] !== value.value;
    }),
  );
  return mismatches.sort((a, b) => a.length - b.length)[0][0]?.value;
}

/**
 * Whether the extras of a print statement follow a pattern: they appear at the start, at the end, at every transfer, or as
 * each client's copy of an answer. Otherwise one of them may have taken the place of a missing answer. `answers` and `extras`
 * count the statement's values in each gap.
 */
export function areExtrasRegular(
  answers: readonly number[],
  extras: readonly number[],
  transfers: readonly Transfer[],
  clients: number,
): boolean {
  if (extras.every((count) => count === 0)) return true;
  const last = transfers.length;
  // A statement that runs once before or after every transfer, and nowhere else, answers no query.
  const totals = extras.map((count, gap) => count + answers[gap]);
  if (last > 1 && [0, last].some((empty) => totals.every((count, gap) => count === (gap === empty ? 0 : totals[1]))))
    return false;
  /** How many values a statement may print on one side of a transfer that fails, and of one that succeeds. */
  const lineCounts = [
    [0, 0],
    ...[1, 2, clients, clients * clients].flatMap((count) => [
      [0, count],
      [count, count],
      [count, 0],
    ]),
  ];
  const countAt = (counts: number[], at: number) => (at < 0 || at >= last ? 0 : counts[Number(transfers[at].succeeds)]);
  const fits = (before: number[], after: number[], copies: number) =>
    extras.every((count, gap) => {
      const rest = count - countAt(before, gap) - countAt(after, gap - 1) - copies * answers[gap];
      return rest === 0 || (gap === 0 && rest === 1) || ((gap === 0 || gap === last) && rest === clients);
    });
  return lineCounts.some((before) =>
    lineCounts.some((after) => fits(before, after, 0) || fits(before, after, clients - 1)),
  );
}

/** Returns a block that repeats an answer without being each client's copy, or that a titled chain must not have. */
export function findWrongBlock(
  values: readonly LedgerValue[],
  used: ReadonlySet<LedgerValue>,
  transfers: readonly Transfer[],
  clients: number,
): LedgerValue | undefined {
  const applied = transfers.filter(({ succeeds }) => succeeds);
  const keys = new Set(applied.map(transferTupleKey));
  const startsLedger = (blocks: readonly TransferTuple[]) =>
    blocks.every((block, i) => i < applied.length && isSameTransferTuple(block, applied[i]));
  /** Whether blocks are the ledger at some moment, every client's copy of it, or the clients' reports of one new block. */
  const isPossible = (blocks: readonly TransferTuple[]) =>
    [1, clients, blocks.length].some((copies) => {
      const copy = blocks.slice(0, Math.ceil(blocks.length / copies));
      if (!blocks.every((block, i) => isSameTransferTuple(block, copy[i % copy.length]))) return false;
      return copy.length === 1
        ? keys.has(transferTupleKey(copy[0]))
        : startsLedger(copy) || startsLedger(copy.toReversed());
    });
  const chains = new Set(values.flatMap((value) => (value.kind === 'block' ? [value.chain] : [])));
  return [...chains].flatMap((chain) => {
    const start = chain.findIndex((block) => used.has(block));
    if (start < 0) return chain.length > 1 && chain[0].isTitled && !isPossible(chain) ? chain : [];
    const extras = chain.slice(start).filter((block) => !used.has(block));
    // Copies of a chain have the same block numbers.
    if (extras.length > 0 && extras[0].number !== chain[start].number) return extras;
    return extras.length * clients === (chain.length - start) * (clients - 1) ? [] : extras;
  })[0];
}
