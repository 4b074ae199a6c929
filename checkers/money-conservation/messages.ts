import { sum } from '../evidence/numbers.js';
import type { Telling } from '../evidence/tellings.js';
import type { Change, Due } from './balance.js';
import type { Bank } from './bank.js';
import { journeysOf } from './in-flight.js';

/** Money that a node has sent, or been handed, in this row; and the row by which it had taken it, or -1. */
interface Carried extends Change {
  node: string;
  pays: boolean;
  taken: number;
}

/** So many messages are gone through for each balance that is told before the end. */
const MOST_MESSAGES = 30;

/** Of so many changes that a version may count or not, every choice is tried. */
const MOST_CHOSEN = 10;

/**
 * What the account of a node that reports nothing holds by its messages. Money that travels has left with its message, and has
 * come if that was taken: versions say whether all has. Balances are asked for in the order of the history.
 */
export function createMessages({ history }: Bank): (telling: Telling) => Due | undefined {
  const carried: Carried[] = [];
  for (const { tx, sends } of journeysOf(history).values()) {
    for (const { node, to, amount, row, delivered, consumed } of sends) {
      carried.push({ node, pays: true, change: -amount, tx, row, taken: row });
      if (delivered.length > 0)
        carried.push({ node: to, pays: false, change: amount, tx, row: delivered[0], taken: consumed });
    }
  }
  carried.sort((a, b) => a.row - b.row);
  const byNode = new Map(history.header.nodes.map((node) => [node, { all: [] as Carried[], total: 0 }]));
  let next = 0;
  return (telling) => {
    for (; next < carried.length && carried[next].row < telling.row; next++) {
      const known = byNode.get(carried[next].node)!;
      known.all.push(carried[next]);
      known.total += carried[next].change;
    }
    const { all, total } = byNode.get(telling.node)!;
    return dueBy(all, (history.header.accounts[telling.account] ?? 0) + total, telling);
  };
}

/** `whole`: what all of them make. */
function dueBy(all: readonly Carried[], whole: number, { version, balance, tx, asked, as }: Telling): Due | undefined {
  // Its own message may follow the answer.
  if (as === 'made' && all.findLast((one) => one.tx === tx) === undefined) return undefined;
  const due = { balance: whole, by: 'its messages', changes: () => all };
  // Where the balance is wrong, too, that is what is told.
  const byAll = balance === whole && version !== all.length ? { ...due, version: all.length } : due;
  if (version >= all.length) return byAll;
  if (all.length > MOST_MESSAGES && as !== 'dump') return undefined;
  // A node may take a while to add what it has taken.
  const open = all.filter((one) =>
    one.pays ? one.row >= asked && one.tx !== tx : one.taken < 0 || one.taken >= asked || as !== 'dump',
  );
  if (open.length === 0) return byAll;
  const perhaps = open.map(({ change }) => change);
  const [least, counted] = [whole - sum(perhaps), version - (all.length - open.length)];
  if (counted < 0) return { ...due, balance: least, version: all.length - open.length };
  if (open.length > MOST_CHOSEN) return { ...due, balance: least, perhaps };
  const possible = [...new Set(choices(perhaps, counted))].map((sum) => least + sum);
  const changes = () => (counted > 0 ? [] : all.map((one) => ({ ...one, isForeign: open.includes(one) })));
  return { ...due, balance: possible.includes(balance) ? balance : possible[0], possible, changes };
}

/** What exactly so many of these changes can come to. */
function choices([first, ...others]: readonly number[], count: number): number[] {
  if (count === 0) return [0];
  if (first === undefined) return [];
  return [...choices(others, count - 1).map((sum) => sum + first), ...choices(others, count)];
}
