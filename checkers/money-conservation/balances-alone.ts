import type { History } from '../../src/history/history.js';
import { kept } from '../evidence/kept.js';
import { sum } from '../evidence/numbers.js';
import { FAIL, OK, operationsOf } from '../evidence/operations.js';
import { termsOf } from '../evidence/orders.js';
import { rowsOf } from '../evidence/rows.js';
import { resultTellings } from '../evidence/tellings.js';
import { whyNotFinal } from '../verdict/preconditions.js';
import { type Due, judgeBalance } from './balance.js';
import type { Bank } from './bank.js';
import { judgeCovered } from './overdraft.js';
import { judgeRefused } from './refusal.js';
import { createOrders } from './silent-nodes.js';
import { judgeTotals } from './total.js';

/** One operation of a bank as its client knows it. */
interface BankOperation {
  /** The node asked. */
  node: string;
  account: string;
  /** Who is paid, where it is a transfer; else ''. */
  to: string;
  tx: string;
  /** What it was to change the account by; 0: it reads. */
  change: number;
  /** Row of the invoke, and of the completion; Infinity: it never ended. */
  begin: number;
  row: number;
  /** As it ended; '' where nobody knows. */
  result: 'applied' | 'refused' | 'read' | 'failed' | '';
  told: Record<string, unknown>;
}

/** What is known of an account while operations begin and end. */
interface Account {
  /** What it holds by all that is known everywhere, since the system has come to rest after it, and the last of that. */
  everywhere: number;
  known: BankOperation[];
  /** Further writes that are or may be carried out. */
  recent: BankOperation[];
}

/** Transfers that are looked at for an explanation. */
const MOST_SUSPECTS = 1000;

/**
 * Replicas of accounts of which a client learns nothing but balances. What a balance must contain is what had
 * been written at that very replica, and what had been written anywhere before the system last came to rest; it may
 * contain whatever else was asked for by then. Whether some such choice gives the number is SUBSET-SUM: exact while the
 * choice is small, by bounds beyond that, and honestly ambiguous in between.
 */
export function judgeBalancesAlone(bank: Bank): void {
  const { history, counts } = bank;
  const accounts = new Map<string, Account>();
  const accountOf = (name: string) =>
    kept(accounts, name, () => ({ everywhere: history.header.accounts[name] ?? 0, known: [], recent: [] }));
  const operations = readOperations(history);
  const ended = operations.filter(({ row }) => row < history.length);
  // No replica is known to have a credit before the system has come to rest.
  const credits = operations
    .filter(({ to }) => to !== '')
    .map((one) => ({ ...one, node: '', account: one.to, change: -one.change }));
  const inTime = [
    ...[...operations, ...credits].map((one) => ({ row: one.begin, act: () => begin(accountOf(one.account), one) })),
    ...ended.map((one) => ({ row: one.row, act: () => judge(bank, accountOf(one.account), one) })),
    ...Array.from(rowsOf(history, 'run', 'settled'), (row) => ({ row, act: () => settle(accounts, row) })),
  ];
  for (const { act } of inTime.sort((a, b) => a.row - b.row)) act();
  const changes = operations.filter(({ change }) => change !== 0);
  if (changes.length > 0 && changes.every(({ tx, to }) => to !== '' && bank.orders.has(tx))) judgeEnd(bank);
  if (counts.transfers === 0 && counts.balances > 0)
    bank.unjudged('balance', 'vacuous', 'no money was moved: the balances are those of the start');
  if (counts.balances === 0 && counts.transfers > 0)
    bank.unjudged('balance', 'vacuous', 'no balance was told: that money was moved does not show');
}

/** Where all money goes from account to account, all of it is in the dumps. */
function judgeEnd(bank: Bank): void {
  const { history, rest } = bank;
  const dueOf = createOrders(bank);
  const told = resultTellings(history).filter(({ as, row }) => as === 'dump' && row > rest);
  for (const telling of whyNotFinal(history) === undefined ? told : []) {
    bank.count('balances');
    judgeBalance(bank, telling, dueOf(telling));
  }
  judgeTotals(bank);
}

function begin({ recent }: Account, operation: BankOperation): void {
  const { change, result } = operation;
  if (change !== 0 && (result === 'applied' || result === '')) recent.push(operation);
}

/** Everything that has ended is now known everywhere. */
function settle(accounts: ReadonlyMap<string, Account>, now: number): void {
  for (const account of accounts.values()) {
    const done = account.recent.filter(({ row }) => row < now);
    account.recent = account.recent.filter(({ row }) => row > now);
    account.everywhere += sum(done.map(({ change }) => change));
    account.known = [...account.known, ...done].slice(-MOST_SUSPECTS);
  }
}

function judge(bank: Bank, account: Account, operation: BankOperation): void {
  const { node, tx, change, row, result, told } = operation;
  const { balance, undecided } = told;
  const isDecided = result === 'applied' || result === 'refused';
  if (typeof undecided === 'string') bank.unjudged('balance', 'ambiguous', undecided);
  if (change !== 0 && isDecided) bank.count('transfers');
  const due = dueOf(account, operation);
  if (typeof balance === 'number') {
    bank.count('balances');
    // What a write tells of the account is told after the write.
    const own = result === 'applied' ? change : 0;
    const telling = { node, account: operation.account, balance, version: Number.NaN, row, tx, as: 'read' as const };
    judgeBalance(bank, telling, { ...due, balance: due.balance + own });
  }
  if (change >= 0 || !isDecided) return;
  const bound = (isMeant: (change: number) => boolean) => due.balance + sum(due.perhaps!.filter(isMeant));
  const [least, most] = [bound((one) => one < 0), bound((one) => one > 0)];
  const decision = { node, tx, account: operation.account, amount: -change, least, most, row };
  if (result === 'applied') judgeCovered(bank, decision);
  else judgeRefused(bank, decision);
}

/** What an account can hold at a replica while an operation is carried out there, without its own change. */
function dueOf({ everywhere, known, recent }: Account, operation: BankOperation): Due {
  const others = recent.filter((write) => write !== operation);
  const isCertain = ({ node, row }: BankOperation) => node === operation.node && row < operation.begin;
  const certain = others.filter(isCertain);
  const possible = operation.told.possible as number[] | undefined;
  return {
    balance: everywhere + sum(certain.map(({ change }) => change)),
    perhaps: others.filter((write) => !isCertain(write)).map(({ change }) => change),
    possible,
    by: 'the transfers',
    changes: () => (possible !== undefined && possible.length > 1 ? [] : [...known, ...certain]),
  };
}

/** Operations that name the node asked. */
function readOperations(history: History): BankOperation[] {
  const operations = operationsOf(history);
  const [only = ''] = Object.keys(history.header.accounts);
  return Array.from(operations.invoke, (begin, i): BankOperation => {
    const { at, account, tx } = operations.asked(i);
    const terms = termsOf(history, operations.asked(i));
    const told = operations.result(i);
    const ending = operations.ending[i];
    const word = told.result === 'refused' || told.result === 'read' ? told.result : 'applied';
    return {
      node: typeof at === 'string' ? at : '',
      account: terms?.account || (typeof account === 'string' ? account : only),
      to: terms?.to ?? '',
      tx: typeof tx === 'string' ? tx : `of event ${begin}`,
      change: terms?.change ?? 0,
      begin,
      row: ending === OK || ending === FAIL ? operations.end[i] : Number.POSITIVE_INFINITY,
      result: ending === OK ? word : ending === FAIL ? 'failed' : '',
      told,
    };
  }).filter(({ node }) => node !== '');
}
