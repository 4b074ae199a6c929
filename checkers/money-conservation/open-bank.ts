import { BANK_LEVELS, bankLevelOf } from '../../src/history/bank-consistency.js';
import { groupByKey } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import { hasEndedUnsettled } from '../analysis/final-reads.js';
import { accountSumsOf, findUnreachableBalance } from '../analysis/open-bank/account-sums.js';
import { type BankCall, limitsOf, openBankOf, type ReadCall } from '../analysis/open-bank/calls.js';
import { areStampsConfirmed } from '../analysis/open-bank/evidence.js';
import { finalBankStateOf } from '../analysis/open-bank/final-state.js';
import { callStep, formatBalanceList, formatCallResult } from '../analysis/open-bank/format.js';
import { matchAnyPrefix, TOO_MANY_DOUBTS } from '../analysis/open-bank/prefixes.js';
import { NOT_SETTLED } from '../core/preconditions.js';
import type { MoneyContext } from './context.js';
import { checkReadTotals } from './read-total.js';

/**
 * Checks `system: bank` both ways: the totals of its reads, and each balance against the requested transfers. How new a
 * read must be is left to other checkers, except that the final reads must include every acknowledged transfer.
 */
export function checkOpenBankMoney(bank: MoneyContext): void {
  const { history } = bank;
  const { initial, calls, observations, impossible, finalReads } = openBankOf(history);
  const level = bankLevelOf(history.header.config);
  const { hasOneOrder } = BANK_LEVELS[level];
  // Without one order, replicas may overdraw an account between them, and a credit may lag behind its debit.
  const hasReplicas = history.header.spec.transit === undefined;
  const mayOverdraw = (!hasOneOrder && hasReplicas) || history.header.config.negativeBalances === true;
  const finalRows = new Set(hasEndedUnsettled(history) ? [] : finalReads.map(({ end }) => end));
  checkReadTotals(bank, { initial, mayOverdraw, isAtomic: (row) => hasOneOrder || finalRows.has(row) });
  for (const transfer of impossible) {
    const summary = `${formatCallResult(transfer)}. A transfer must move a positive amount between existing accounts.`;
    bank.violation('impossible-transfer', summary, callStep(transfer));
  }
  for (const call of calls) if (call.is === 'applied') checkFunds(bank, call);

  // The search for a linearization covers the prefixes, and more.
  const needsSearch = hasOneOrder && level !== 'linearizable' && !areStampsConfirmed(history);
  const matchPrefix = needsSearch ? matchAnyPrefix(history) : undefined;
  const total = sum([...initial.values()]);
  for (const call of observations) {
    if (!checkReachable(bank, call, mayOverdraw)) continue;
    // A wrong total has been reported already.
    if (call.is === 'read' && call.isFull && sum(call.balances.map(([, balance]) => balance)) !== total) continue;
    const match = matchPrefix?.(call).is;
    if (match === 'undecided') bank.unjudged('balance', 'budget', TOO_MANY_DOUBTS);
    if (match !== 'none') continue;
    bank.lazyViolation(ruleFor(call), () => [
      `${formatCallResult(call)}, but the bank never had such a state. At the level ${level}, a result may be stale, but it must reflect a prefix of the transfers.`,
      callStep(call),
    ]);
  }
  checkFinalReads(bank, level === 'linearizable');
  const countOf = (kind: BankCall['is']) => calls.filter(({ is }) => is === kind).length;
  Object.assign(bank.counts, {
    transfers: countOf('applied'),
    balances: countOf('read'),
    refusals: countOf('refused'),
  });
  bank.counts['in doubt'] = countOf('in-doubt');
}

const ruleFor = ({ is }: BankCall) => (is === 'read' ? 'balance' : 'refusal');

/** Whatever the level, a transfer needs funds that at least some replica could have seen. */
function checkFunds(bank: MoneyContext, transfer: Exclude<BankCall, ReadCall>): void {
  const { history } = bank;
  const { from, amount, end } = transfer;
  const most = history.header.accounts[from] + accountSumsOf(history).requested.sum(from, end).credits;
  if (most >= amount || history.header.config.negativeBalances === true) return;
  const summary = `${formatCallResult(transfer)}, but ${from} held at most ${most}.`;
  bank.violation('overdraft', summary, callStep(transfer));
}

/** Returns false if it has reported the observation. */
function checkReachable(bank: MoneyContext, call: BankCall, mayOverdraw: boolean): boolean {
  const report = (rule: string, accounts: string[], problem: string) => {
    bank.lazyViolation(rule, () => [`${formatCallResult(call, accounts)}${problem}.`, callStep(call)]);
    return false;
  };
  if (call.is === 'refused' && bank.history.header.config.negativeBalances === true)
    return report('refusal', [], ', but the configuration allows negative balances');
  for (const limit of limitsOf(call)) {
    const { account, max } = limit;
    if (call.is === 'read' && !call.isFull && max < 0 && !mayOverdraw)
      return report('negative-balance', [account], '. Negative balances are not allowed');
    const expected = findUnreachableBalance(accountSumsOf(bank.history), limit, call.end);
    if (expected !== undefined)
      return report(
        ruleFor(call),
        [account],
        `, but by the transfers so far, the balance of ${account} was ${expected}`,
      );
  }
  return true;
}

function checkFinalReads(bank: MoneyContext, isLinearizable: boolean): void {
  const { history } = bank;
  const { finalReads } = openBankOf(history);
  if (finalReads.length === 0)
    return bank.unjudged('balance', 'incomplete-history', 'no node returned its balances at the end of the run');
  if (!isLinearizable && hasEndedUnsettled(history))
    return bank.unjudged('balance', 'incomplete-history', NOT_SETTLED, 'not-settled');
  if (!finalReads.some(({ isFull }) => isFull)) checkFinalTotal(bank);
  const { errors, isUndecided } = finalBankStateOf(history);
  if (isUndecided && !isLinearizable) bank.unjudged('balance', 'budget', TOO_MANY_DOUBTS);
  for (const { read, summary } of errors) bank.violation('balance', summary, callStep(read));
}

/** Without a read of all accounts, the harness reads each in several passes. If they agree, they show one state. */
function checkFinalTotal(bank: MoneyContext): void {
  const { finalReads, initial } = openBankOf(bank.history);
  const byAccount = [...groupByKey(finalReads, ({ balances }) => balances[0][0]).values()];
  const isStable = (reads: ReadCall[]) =>
    reads.length > 1 && new Set(reads.map(({ balances }) => balances[0][1])).size === 1;
  if (byAccount.length < initial.size || !byAccount.every(isStable))
    return bank.unjudged(
      'read-total',
      'incomplete-history',
      'not every account returned a steady balance at the end of the run',
    );
  const balances = byAccount.map(([read]) => read.balances[0]);
  const total = sum(balances.map(([, balance]) => balance));
  const expected = sum([...initial.values()]);
  if (total === expected) return;
  bank.violation(
    'read-total',
    `the final balances ${formatBalanceList(balances)} add up to ${total}, but the total must be ${expected}.`,
    callStep(finalReads.at(-1)!),
  );
}
