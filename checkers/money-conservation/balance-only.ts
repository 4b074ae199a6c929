import type { History } from '../../src/history/history.js';
import { createSupersededReadTest } from '../../src/history/superseded-reads.js';
import { sum } from '../../src/support/numbers.js';
import type { LegChange } from '../evidence/bank/legs.js';
import { observedBalancesOf } from '../evidence/bank/observed-balances.js';
import { inferUpdate } from '../evidence/bank/updates.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { whyNoFinalState } from '../evidence/faults/preconditions.js';
import { checkObservedBalance, type ExpectedBalance } from './balance.js';
import type { MoneyContext } from './context.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkRefusal } from './refusal.js';
import { createExpectedFromRequests } from './silent-nodes.js';
import { checkFinalTotals } from './total.js';

/** A bank operation as its client sees it. */
interface BankOperation {
  /** The node that the request went to. */
  node: string;
  account: string;
  /** The destination account of a transfer, otherwise ''. */
  to: string;
  tx: string;
  /** The requested change to the account, or 0 for a read. */
  change: number;
  /** The invocation event and the completion event. `row` is Infinity if the outcome is unknown. */
  begin: number;
  row: number;
  /** '' if the outcome is unknown. */
  result: 'applied' | 'refused' | 'read' | 'failed' | '';
  response: Record<string, unknown>;
}

/** What is known about an account at one point of the history. */
interface AccountState {
  /**
   * The balance when the system last settled, which every replica must reflect, and the latest writes that it includes.
   */
  settledBalance: number;
  settledWrites: BankOperation[];
  /** Later writes that were applied or may have been. */
  recent: BankOperation[];
}

/** At most this many settled writes are considered as the cause of a wrong balance. */
const MAX_CANDIDATE_CAUSES = 1000;

/**
 * Checks a replicated bank whose replies contain only balances, without versions or write sets.
 *
 * A balance must include the writes completed at the same replica, and all writes completed before the system last
 * settled. It may include any other write requested so far. Deciding whether some choice gives the balance is the
 * subset-sum problem. Small cases are solved exactly. Larger ones are tested against bounds, and are ambiguous within
 * them.
 */
export function checkBalanceOnlyBank(bank: MoneyContext): void {
  const { history, counts } = bank;
  const accounts = new Map<string, AccountState>();
  const accountOf = (name: string) =>
    accounts.getOrInsertComputed(name, () => ({
      settledBalance: history.header.accounts[name] ?? 0,
      settledWrites: [],
      recent: [],
    }));
  const operations = readOperations(history);
  const ended = operations.filter(({ row }) => row < history.length);
  // A transfer's credit is not certain to be at any replica until the system settles.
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
    bank.unjudged('balance', 'vacuous', 'no money was moved, so only initial balances were checked');
  if (counts.balances === 0 && counts.transfers > 0)
    bank.unjudged('balance', 'vacuous', 'money was moved, but no operation returned a balance');
}

/** If every write is a transfer between accounts, the final balances must contain all the money. */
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

/** Once the system has settled, every replica must reflect all completed writes. */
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
    // The balance in a write's result includes that write.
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
  const min = bound((one) => one < 0);
  const max = bound((one) => one > 0);
  const decision = { node, tx, account: operation.account, amount: -change, min, max, row };
  if (result === 'applied') checkSufficientFunds(bank, decision);
  else checkRefusal(bank, decision);
}

/**
 * Returns the balances that the replica may hold while it executes the operation, excluding the operation's own change.
 */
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
    basis: 'the requested transfers',
    changes: () => (possible !== undefined && possible.length > 1 ? [] : [...settledWrites, ...certain]),
  };
}

/** Returns the operations that name the node they were sent to. */
function readOperations(history: History): BankOperation[] {
  const operations = clientOperationsOf(history);
  const [only = ''] = Object.keys(history.header.accounts);
  const isSuperseded = createSupersededReadTest(history);
  const hasOwnAccounts = history.header.spec.transit !== undefined;
  return Array.from(operations.invoke, (begin, i): BankOperation => {
    const args = operations.args(i);
    const { at, account, tx } = args;
    const [own, credit]: readonly (LegChange | undefined)[] = inferUpdate(history.header, args)?.requested ?? [];
    const response = operations.result(i);
    const ending = operations.ending[i];
    const outcome = response.result === 'refused' || response.result === 'read' ? response.result : 'applied';
    return {
      node: typeof at === 'string' ? at : '',
      account: own?.account || (typeof account === 'string' ? account : hasOwnAccounts ? String(at) : only),
      to: credit?.account ?? '',
      tx: typeof tx === 'string' ? tx : `at event ${begin}`,
      change: Number(own?.change ?? 0),
      begin,
      row: ending === ENDED_OK || ending === ENDED_FAIL ? operations.end[i] : Number.POSITIVE_INFINITY,
      result: ending === ENDED_OK ? outcome : ending === ENDED_FAIL ? 'failed' : '',
      response,
    };
  }).filter(({ node, begin }) => node !== '' && !isSuperseded(begin));
}
