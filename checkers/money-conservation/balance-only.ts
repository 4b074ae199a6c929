import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { sum } from '../analysis/numbers.js';
import { observedBalancesOf } from '../analysis/observed-balances.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../analysis/operations.js';
import { parseTransferTerms } from '../analysis/transfer-requests.js';
import { whyNoFinalState } from '../core/preconditions.js';
import { checkObservedBalance, type ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkRefusal } from './refusal.js';
import { createExpectedFromRequests } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';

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
  response: Record<string, unknown>;
}

/** What is known of an account while operations begin and end. */
interface AccountState {
  /** What it holds by all that is known everywhere, since the system has come to rest after it, and the last of that. */
  settledBalance: number;
  settledWrites: BankOperation[];
  /** Further writes that are or may be carried out. */
  recent: BankOperation[];
}

/** Transfers that are looked at for an explanation. */
const MAX_CANDIDATE_CAUSES = 1000;

/**
 * Replicas of accounts of which a client learns nothing but balances. What a balance must contain is what had
 * been written at that very replica, and what had been written anywhere before the system last came to rest; it may
 * contain whatever else was asked for by then. Whether some such choice gives the number is SUBSET-SUM: exact while the
 * choice is small, by bounds beyond that, and honestly ambiguous in between.
 */
export function checkBalanceOnlyBank(bank: MoneyContext): void {
  const { history, counts } = bank;
  const accounts = new Map<string, AccountState>();
  const accountOf = (name: string) =>
    getOrCreate(accounts, name, () => ({
      settledBalance: history.header.accounts[name] ?? 0,
      settledWrites: [],
      recent: [],
    }));
  const operations = readOperations(history);
  const ended = operations.filter(({ row }) => row < history.length);
  // No replica is known to have a credit before the system has come to rest.
  const credits = operations
    .filter(({ to }) => to !== '')
    .map((one) => ({ ...one, node: '', account: one.to, change: -one.change }));
  const timeline = [
    ...[...operations, ...credits].map((one) => ({ row: one.begin, act: () => begin(accountOf(one.account), one) })),
    ...ended.map((one) => ({ row: one.row, act: () => checkOperation(bank, accountOf(one.account), one) })),
    ...Array.from(rowsOfKind(history, 'run', 'settled'), (row) => ({ row, act: () => settle(accounts, row) })),
  ];
  for (const { act } of timeline.sort((a, b) => a.row - b.row)) act();
  const changes = operations.filter(({ change }) => change !== 0);
  if (changes.length > 0 && changes.every(({ tx, to }) => to !== '' && bank.requests.has(tx))) checkFinalBalances(bank);
  if (counts.transfers === 0 && counts.balances > 0)
    bank.unjudged('balance', 'vacuous', 'no money was moved: the balances are those of the start');
  if (counts.balances === 0 && counts.transfers > 0)
    bank.unjudged('balance', 'vacuous', 'no balance was told: that money was moved does not show');
}

/** Where all money goes from account to account, all of it is in the dumps. */
function checkFinalBalances(bank: MoneyContext): void {
  const { history, settledAt } = bank;
  const expectedFor = createExpectedFromRequests(bank);
  const finalBalances = observedBalancesOf(history).filter(({ source, row }) => source === 'dump' && row > settledAt);
  for (const observed of whyNoFinalState(history) === undefined ? finalBalances : []) {
    bank.count('balances');
    checkObservedBalance(bank, observed, expectedFor(observed));
  }
  checkFinalTotals(bank);
}

function begin({ recent }: AccountState, operation: BankOperation): void {
  const { change, result } = operation;
  if (change !== 0 && (result === 'applied' || result === '')) recent.push(operation);
}

/** Everything that has ended is now known everywhere. */
function settle(accounts: ReadonlyMap<string, AccountState>, now: number): void {
  for (const account of accounts.values()) {
    const done = account.recent.filter(({ row }) => row < now);
    account.recent = account.recent.filter(({ row }) => row > now);
    account.settledBalance += sum(done.map(({ change }) => change));
    account.settledWrites = [...account.settledWrites, ...done].slice(-MAX_CANDIDATE_CAUSES);
  }
}

function checkOperation(bank: MoneyContext, account: AccountState, operation: BankOperation): void {
  const { node, tx, change, row, result, response } = operation;
  const { balance, undecided } = response;
  const isDecided = result === 'applied' || result === 'refused';
  if (typeof undecided === 'string') bank.unjudged('balance', 'ambiguous', undecided);
  if (change !== 0 && isDecided) bank.count('transfers');
  const expected = expectedDuring(account, operation);
  if (typeof balance === 'number') {
    bank.count('balances');
    // What a write tells of the account is told after the write.
    const own = result === 'applied' ? change : 0;
    const observed = {
      node,
      account: operation.account,
      balance,
      version: Number.NaN,
      row,
      tx,
      source: 'read' as const,
    };
    checkObservedBalance(bank, observed, { ...expected, balance: expected.balance + own });
  }
  if (change >= 0 || !isDecided) return;
  const bound = (include: (change: number) => boolean) => expected.balance + sum(expected.uncertain!.filter(include));
  const [min, max] = [bound((one) => one < 0), bound((one) => one > 0)];
  const decision = { node, tx, account: operation.account, amount: -change, min, max, row };
  if (result === 'applied') checkSufficientFunds(bank, decision);
  else checkRefusal(bank, decision);
}

/** What an account can hold at a replica while an operation is carried out there, without its own change. */
function expectedDuring(
  { settledBalance, settledWrites, recent }: AccountState,
  operation: BankOperation,
): ExpectedBalance {
  const others = recent.filter((write) => write !== operation);
  const isCertain = ({ node, row }: BankOperation) => node === operation.node && row < operation.begin;
  const certain = others.filter(isCertain);
  const possible = operation.response.possible as number[] | undefined;
  return {
    balance: settledBalance + sum(certain.map(({ change }) => change)),
    uncertain: others.filter((write) => !isCertain(write)).map(({ change }) => change),
    possible,
    basis: 'the transfers',
    changes: () => (possible !== undefined && possible.length > 1 ? [] : [...settledWrites, ...certain]),
  };
}

/** Operations that name the node asked. */
function readOperations(history: History): BankOperation[] {
  const operations = clientOperationsOf(history);
  const [only = ''] = Object.keys(history.header.accounts);
  return Array.from(operations.invoke, (begin, i): BankOperation => {
    const { at, account, tx } = operations.args(i);
    const terms = parseTransferTerms(history, operations.args(i));
    const response = operations.result(i);
    const ending = operations.ending[i];
    const outcome = response.result === 'refused' || response.result === 'read' ? response.result : 'applied';
    return {
      node: typeof at === 'string' ? at : '',
      account: terms?.account || (typeof account === 'string' ? account : only),
      to: terms?.to ?? '',
      tx: typeof tx === 'string' ? tx : `of event ${begin}`,
      change: terms?.change ?? 0,
      begin,
      row: ending === ENDED_OK || ending === ENDED_FAIL ? operations.end[i] : Number.POSITIVE_INFINITY,
      result: ending === ENDED_OK ? outcome : ending === ENDED_FAIL ? 'failed' : '',
      response,
    };
  }).filter(({ node }) => node !== '');
}
