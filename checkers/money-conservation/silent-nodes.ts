import { fatesOf, heldForDone } from '../evidence/fates.js';
import { type Dump, type Entry, finalPhase } from '../evidence/final-phase.js';
import { kept } from '../evidence/kept.js';
import { sum } from '../evidence/numbers.js';
import { changeOf, deniedAt } from '../evidence/orders.js';
import type { Telling } from '../evidence/tellings.js';
import { type Argument, step } from '../verdict/findings.js';
import { firstForgetting, whyBlocked, whyNotFinal } from '../verdict/preconditions.js';
import { type Change, type Due, judgeBalance } from './balance.js';
import type { Bank } from './bank.js';
import { judgeDecision } from './decision.js';
import { createMessages } from './messages.js';
import { judgeBelowZero, judgeUnanswered } from './overdraft.js';

/**
 * What nodes tell that report no changes of accounts. Money that travels shows in their messages. Else all orders together
 * say what an account holds at rest, and before that what clients were told: a result names the version that it made, so
 * that each balance follows from the one before. A version that no client was told of leaves a hole, across which nothing is
 * judged, unless no copy has come further by the end. `results`: those of all nodes.
 */
export function judgeSilent(bank: Bank, results: readonly Telling[], silent: readonly Telling[]): void {
  const { history, orders, rest, counts } = bank;
  const { transit } = history.header.spec;
  const isFinal = whyNotFinal(history) === undefined && orders.size > 0;
  const byResults = createResults(bank, results);
  const byOrders = createOrders(bank);
  const byEnd = isFinal && !whyBlocked(history) && !firstForgetting(history) ? createEnd(bank) : undefined;
  // Where the log tells of no messages, money has travelled unseen.
  const byMessages = transit && history.kindOf('relay', 'send') >= 0 ? createMessages(bank) : undefined;
  if (transit === undefined)
    counts.transfers += [...orders.values()].filter((order) => order.applied !== undefined).length;
  for (const telling of silent) {
    const { as, row, account, version } = telling;
    if (Number.isNaN(version)) continue;
    bank.count('balances');
    const isAtRest = isFinal && as === 'dump' && row > rest;
    const due = byMessages?.(telling) ?? (isAtRest ? byOrders(telling) : (byResults(telling) ?? byEnd?.(telling)));
    if (due !== undefined) judgeBalance(bank, telling, due);
    else {
      const why = `no client was told what made version ${version} of account ${account}, or the one before`;
      bank.unjudged('balance', 'ambiguous', why);
      judgeDecision(bank, as, telling);
    }
  }
  // A network that repeats a message may bring money that nobody has asked for.
  if (isFinal) judgeUnanswered(bank);
  judgeBelowZero(bank, silent);
}

type DueOf = (telling: Telling) => Due | undefined;

/** By what clients were told that transfers made of accounts. */
function createResults(bank: Bank, results: readonly Telling[]): DueOf {
  const { accounts } = bank.history.header;
  const made = new Map<string, Telling & { change: number }>();
  for (const telling of results) {
    const { as, tx, account, version, balance, row } = telling;
    const order = as === 'made' ? bank.orders.get(tx) : undefined;
    const change = order && changeOf(order, account);
    if (change === undefined || Number.isNaN(version)) continue;
    const known = kept(made, `${account} ${version}`, () => ({ ...telling, change }));
    if (known.tx === tx) continue;
    bank.blame('balance', [], () => [
      `transfers ${known.tx} and ${tx} both claim to have made version ${version} of account ${account}`,
      step(`${known.tx} left ${known.balance}`, known.row),
      step(`${tx} left ${balance}`, row),
    ]);
  }
  return ({ account, version, as }) => {
    const at = (number: number) => (number === 0 ? accounts[account] : made.get(`${account} ${number}`)?.balance);
    const known = made.get(`${account} ${version}`);
    const before = known && at(version - 1);
    const balance = as !== 'made' ? at(version) : before === undefined ? undefined : before + known!.change;
    if (balance === undefined) return undefined;
    return { balance, by: 'the answers to clients', changes: () => (known === undefined ? [] : [known]) };
  };
}

/** By the newest copy at rest: no account has had a later version than that, nor another balance with it. */
function createEnd({ history, rest }: Bank): DueOf {
  const newest = new Map<string, Entry & { dump: Dump }>();
  for (const dump of finalPhase(history).dumps)
    for (const [account, entry] of dump.accounts)
      if (entry.row > rest && entry.version > (newest.get(account)?.version ?? -1))
        newest.set(account, { ...entry, dump });
  return ({ account, version }) => {
    const end = newest.get(account);
    if (end === undefined || version < end.version || heldForDone(history, end.dump, account) !== 0) return undefined;
    return { balance: end.balance, version: end.version, by: 'the final balances', changes: () => [] };
  };
}

/** At rest: by all that was carried out, and perhaps some of that of which nobody learnt the end. */
export function createOrders({ history, orders }: Bank): (told: Pick<Telling, 'node' | 'account'>) => Due {
  const fates = fatesOf(history);
  const known = new Map<string, { done: Change[]; perhaps: number[]; denied: Change[] }>();
  for (const order of orders.values()) {
    const { tx, row, applied = row } = order;
    for (const account of new Set([order.account, order.to])) {
      const change = changeOf(order, account);
      const { done, perhaps, denied } = kept(known, account, () => ({ done: [], perhaps: [], denied: [] }));
      if (change === undefined) continue;
      if (fates.get(tx) === 'never') denied.push({ change, tx, row: deniedAt(order) ?? row, isForeign: true });
      else if (fates.get(tx) === 'done') done.push({ change, tx, row: applied });
      else perhaps.push(change);
    }
  }
  const { dumps } = finalPhase(history);
  /** The first account that holds exactly so much too much. */
  function surplus(amount: number): Argument | undefined {
    for (const { node, accounts } of amount > 0 ? dumps : []) {
      for (const [account, { balance, row }] of accounts) {
        const due = dueOf({ node, account });
        if (due.perhaps!.length === 0 && balance - due.balance === amount)
          return [`; account ${account} holds ${amount} too much`, step(`${node} tells ${balance} of ${account}`, row)];
      }
    }
    return undefined;
  }
  function dueOf({ node, account }: Pick<Telling, 'node' | 'account'>): Due {
    const { done, perhaps, denied } = known.get(account) ?? { done: [], perhaps: [], denied: [] };
    const dump = dumps.find((one) => one.node === node);
    const held = dump === undefined ? 0 : heldForDone(history, dump, account);
    const start = (history.header.accounts[account] ?? 0) - held;
    const balance = start + sum(done.map(({ change }) => change));
    const changes = () => [...done, ...denied];
    // Each change makes a version; how one counts that changes nothing is the bank's affair.
    const isCounted = held === 0 && done.every(({ change }) => change !== 0) && !perhaps.includes(0);
    const versions = isCounted ? ([done.length, done.length + perhaps.length] as const) : undefined;
    return { balance, versions, perhaps, by: 'the transfers that were carried out', changes, surplus };
  }
  return dueOf;
}
