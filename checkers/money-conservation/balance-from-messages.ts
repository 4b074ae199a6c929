import { sum } from '../analysis/numbers.js';
import type { ObservedBalance } from '../analysis/observed-balances.js';
import type { BalanceChange, ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { transferTracesOf } from './transfer-traces.js';

/** Money that a node has sent, or been handed, in this row; and the row by which it had taken it, or -1. */
interface MessageChange extends BalanceChange {
  node: string;
  isDebit: boolean;
  consumedAt: number;
}

/** So many messages are gone through for each balance that is told before the end. */
const MAX_MESSAGES = 30;

/** Of so many changes that a version may count or not, every choice is tried. */
const MAX_EXHAUSTIVE = 10;

/**
 * What the account of a node that reports nothing holds by its messages. Money that travels has left with its message, and has
 * come if that was taken: versions say whether all has. Balances are asked for in the order of the history.
 */
export function createExpectedFromMessages({
  history,
}: MoneyContext): (observed: ObservedBalance) => ExpectedBalance | undefined {
  const changes: MessageChange[] = [];
  for (const { tx, sends } of transferTracesOf(history).values()) {
    for (const { node, to, amount, row, delivered, consumed } of sends) {
      changes.push({ node, isDebit: true, change: -amount, tx, row, consumedAt: row });
      if (delivered.length > 0)
        changes.push({ node: to, isDebit: false, change: amount, tx, row: delivered[0], consumedAt: consumed });
    }
  }
  changes.sort((a, b) => a.row - b.row);
  const byNode = new Map(history.header.nodes.map((node) => [node, { all: [] as MessageChange[], total: 0 }]));
  let next = 0;
  return (observed) => {
    for (; next < changes.length && changes[next].row < observed.row; next++) {
      const known = byNode.get(changes[next].node)!;
      known.all.push(changes[next]);
      known.total += changes[next].change;
    }
    const { all, total } = byNode.get(observed.node)!;
    return expectedFrom(all, (history.header.accounts[observed.account] ?? 0) + total, observed);
  };
}

/** `whole`: what all of them make. */
function expectedFrom(
  all: readonly MessageChange[],
  total: number,
  { version, balance, tx, requestedAt, source }: ObservedBalance,
): ExpectedBalance | undefined {
  // Its own message may follow the answer.
  if (source === 'made' && all.findLast((one) => one.tx === tx) === undefined) return undefined;
  const expected = { balance: total, basis: 'its messages', changes: () => all };
  // Where the balance is wrong, too, that is what is told.
  const byAll = balance === total && version !== all.length ? { ...expected, version: all.length } : expected;
  if (version >= all.length) return byAll;
  if (all.length > MAX_MESSAGES && source !== 'dump') return undefined;
  // A node may take a while to add what it has taken.
  const undetermined = all.filter((one) =>
    one.isDebit
      ? one.row >= requestedAt && one.tx !== tx
      : one.consumedAt < 0 || one.consumedAt >= requestedAt || source !== 'dump',
  );
  if (undetermined.length === 0) return byAll;
  const uncertain = undetermined.map(({ change }) => change);
  const [min, counted] = [total - sum(uncertain), version - (all.length - undetermined.length)];
  if (counted < 0) return { ...expected, balance: min, version: all.length - undetermined.length };
  if (undetermined.length > MAX_EXHAUSTIVE) return { ...expected, balance: min, uncertain };
  const possible = [...new Set(subsetSums(uncertain, counted))].map((sum) => min + sum);
  const candidates = () => (counted > 0 ? [] : all.map((one) => ({ ...one, isForeign: undetermined.includes(one) })));
  return { ...expected, balance: possible.includes(balance) ? balance : possible[0], possible, changes: candidates };
}

/** What exactly so many of these changes can come to. */
function subsetSums([first, ...others]: readonly number[], count: number): number[] {
  if (count === 0) return [0];
  if (first === undefined) return [];
  return [...subsetSums(others, count - 1).map((sum) => sum + first), ...subsetSums(others, count)];
}
