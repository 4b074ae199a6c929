import { ownNameAt } from '../../src/history/meaning.js';
import {
  absExact,
  type ExactNumber,
  isBelow,
  isExactNumber,
  isNegative,
  isPositive,
  subtractExact,
  sumExact,
  toExactNumber,
} from '../../src/support/exact-numbers.js';
import { type Explanation, nameLikelyCause, step } from '../base/findings.js';
import { isBalanceMap } from '../evidence/bank/calls.js';
import { isReadOfAll } from '../evidence/calls/open-bank.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import type { MoneyContext } from './context.js';

/** What is known about a bank that Touchstone ran. An imported log has only its configuration and its reads. */
interface KnownBank {
  initial: ReadonlyMap<string, number>;
  mayOverdraw(account: string): boolean;
  /** Returns the totals that a read may have, or undefined if it may show parts of transfers. */
  totalsOf(read: { invoke: number; end: number }): [min: ExactNumber, max: ExactNumber] | undefined;
}

/**
 * Checks the invariant of Jepsen's bank test, in which clients read all balances in one transaction: every such read
 * must return the same total, however the transfers have distributed it.
 */
export function checkReadTotals(bank: MoneyContext, known?: KnownBank): void {
  const { config, spec } = bank.history.header;
  const operations = clientOperationsOf(bank.history);
  const accounts = new Set<string>();
  const all: Read[] = [];
  for (let i = 0; i < operations.count; i++) {
    const name = operations.name(i);
    if (isReadOfAll(spec, name) && operations.ending[i] === ENDED_OK) {
      const { balances } = operations.result(i);
      if (known === undefined || isBalanceMap(balances)) all.push(readOf(operations, i, balances));
    }
    if (name !== spec.totals!.transfer) continue;
    bank.count('transfers');
    if (known !== undefined) continue;
    const { from, to } = operations.args(i);
    accounts.add(String(from)).add(String(to));
  }
  all.sort((a, b) => a.row - b.row);
  // If neither the bank nor the configuration gives the total, the first read without a nil balance does.
  const first = all.find(({ balances }) => balances.every(([, balance]) => balance !== null));
  const stated = known === undefined ? config.totalAmount : sumExact([...known.initial.values()]);
  const isKnown = isExactNumber(stated);
  const total = isKnown ? stated : (first?.total ?? 0);
  for (const [account] of known?.initial ?? first?.balances ?? []) accounts.add(account);
  for (const read of all) {
    checkAccounts(bank, read, accounts, known?.mayOverdraw ?? (() => config.negativeBalances === true));
    if (known !== undefined && !checkComplete(bank, read, accounts)) continue;
    const range = known === undefined ? [total, total] : known.totalsOf({ invoke: read.invoke, end: read.row });
    if (range === undefined) continue;
    // Deposits and withdrawals change the total. While they are in progress, it is known only within a range.
    if (range[0] === total && range[1] === total) checkTotal(bank, read, total, isKnown ? undefined : first);
    else checkTotalInRange(bank, read, range);
  }
  Object.assign(bank.counts, { balances: all.length, accounts: accounts.size });
}

/** A successful read of all accounts. */
type Read = ReturnType<typeof readOf>;

function readOf(
  operations: ReturnType<typeof clientOperationsOf>,
  i: number,
  returned = operations.result(i).balances,
) {
  const balances = Object.entries((returned ?? {}) as Record<string, ExactNumber | null>);
  const total = sumExact(balances.map(([, balance]) => toExactNumber(balance)));
  return { invoke: operations.invoke[i], row: operations.end[i], client: operations.client(i), balances, total };
}

function checkAccounts(
  { violation }: MoneyContext,
  { row, client, balances }: Read,
  accounts: ReadonlySet<string>,
  mayOverdraw: KnownBank['mayOverdraw'],
) {
  const checks: [rule: string, why: string, isWrong: (account: string, balance: ExactNumber | null) => boolean][] = [
    ['unknown-account', 'No such account exists.', (account) => !accounts.has(account)],
    ['unknown-account', 'Expected a number.', (_, balance) => balance === null],
    [
      'negative-balance',
      'Negative balances are not allowed.',
      (account, balance) => Number(balance) < 0 && !mayOverdraw(account),
    ],
  ];
  for (const [rule, why, isWrong] of checks) {
    const [account, balance] = balances.find((one) => isWrong(...one)) ?? [];
    if (account === undefined) continue;
    const observation = `balance ${balance ?? 'nil'} for account ${account}`;
    violation(rule, `${client} read ${observation}. ${why}`, step(`${client} reads ${observation}`, row));
  }
}

/** Returns false if it has reported an account that the read omits. */
function checkComplete({ violation }: MoneyContext, { row, client, balances }: Read, accounts: ReadonlySet<string>) {
  const listed = new Set(balances.map(([account]) => account));
  const missing = [...accounts].find((account) => !listed.has(account));
  if (missing === undefined) return true;
  const summary = `${client}'s read has no balance for account ${missing}. A read must list every account.`;
  violation('read-total', summary, step(`${client} reads ${listed.size} of ${accounts.size} accounts`, row));
  return false;
}

function checkTotalInRange(bank: MoneyContext, { client, total, row }: Read, [min, max]: readonly ExactNumber[]): void {
  if (!isBelow(total, min) && !isBelow(max, total)) return;
  bank.violation(
    'read-total',
    `${client} read a total of ${total} across all accounts. With the deposits and withdrawals so far, it must be ${formatTotals(min, max)}.`,
    step(`${client} reads a total of ${total}`, row),
  );
}

export function formatTotals(min: ExactNumber, max: ExactNumber): string {
  return min === max ? String(min) : `between ${min} and ${max}`;
}

function checkTotal(bank: MoneyContext, read: Read, total: ExactNumber, first: Read | undefined): void {
  if (read.total === total) return;
  const surplus = subtractExact(read.total, total);
  const difference = `${absExact(surplus)} ${isPositive(surplus) ? 'more' : 'less'} than expected`;
  const basis = first === undefined ? 'the configured total' : `the total that ${first.client} read first`;
  const listed = read.balances.map(([account, balance]) => `${account}: ${balance ?? 'nil'}`).join(', ');
  bank.lazyViolation('read-total', () => {
    const [cause, ...causeSteps] = explainHalfTransfer(bank, read, surplus) ?? [];
    return [
      nameLikelyCause(
        `${read.client} read a total of ${read.total} across all accounts, ${difference}. The total must be ${total}, ${basis}, so the transactions are not serializable.`,
        cause,
      ),
      step(`${first?.client} reads a total of ${total}`, first?.row),
      ...causeSteps,
      step(`${read.client} reads the balances {${listed}}, a total of ${read.total}`, read.row),
    ];
  });
}

const MAX_SUSPECTS = 3;

/** Names the transfers of the missing or surplus amount that overlap the read, unless the error persists. */
function explainHalfTransfer({ history }: MoneyContext, read: Read, surplus: ExactNumber): Explanation | undefined {
  const operations = clientOperationsOf(history);
  const { invoke, end, args, client, ending } = operations;
  const totals = history.header.spec.totals!;
  const all = [...invoke.keys()];
  const suspects = all.filter(
    (i) =>
      invoke[i] < read.row &&
      end[i] > read.invoke &&
      ending[i] === ENDED_OK &&
      args(i).do === totals.transfer &&
      args(i).amount === absExact(surplus),
  );
  if (suspects.length === 0 || suspects.length > MAX_SUSPECTS) return undefined;
  const lastEnd = Math.max(read.row, ...suspects.map((i) => end[i]));
  const next = all.find(
    (i) => invoke[i] > lastEnd && ending[i] === ENDED_OK && isReadOfAll(history.header.spec, args(i).do),
  );
  if (next === undefined || readOf(operations, next).total !== subtractExact(read.total, surplus)) return undefined;
  const legOf = (i: number) => `account ${args(i).from} → ${args(i).to}`;
  const amount = absExact(surplus);
  return [
    `it saw only the ${isNegative(surplus) ? 'debit' : 'credit'} of a concurrent ${ownNameAt(history, invoke[suspects[0]])} of ${amount} (${suspects.map(legOf).join(', or ')}). A later read has the right total again`,
    ...suspects.map((i) =>
      step(
        `${client(i)} ${history.header.spec.meanings ? 'moves' : 'transfers'} ${amount} (${legOf(i)}) while ${read.client} reads`,
        invoke[i],
        end[i],
      ),
    ),
  ];
}
