/**
 * An open bank is one with no prescribed protocol, so only its replies are known. It may declare a consistency level, and the level
 * decides how much a result must satisfy:
 *
 *     at every level          each balance can be reached by the transfers requested so far
 *     with one order          a result also reflects a prefix of that order, and a read of all accounts has the right total
 *     without one order       a credit may lag behind its debit, so only the final reads must have the right total
 *     saga                    the same, and a transaction that fails may show its steps until they are undone
 *
 * A bank without a level must have the right totals, but needs no order. An observation is a read or a refusal, because a refusal
 * shows that an account held too little. A transfer is in doubt if its outcome is unknown.
 */

import { BANK_LEVELS, type BankLevel, declaredLevelOf, hasAccountPerNode } from '../../src/history/bank-consistency.js';
import type { History } from '../../src/history/history.js';
import { ownFieldAt, ownNameAt } from '../../src/history/meaning.js';
import {
  absExact,
  addExact,
  isBelow,
  isNegative,
  isPositive,
  negateExact,
  subtractExact,
  sumExact,
} from '../../src/support/exact-numbers.js';
import type { Findings } from '../base/checker.js';
import { type Diagnosis, nameLikelyCause } from '../base/findings.js';
import type { Violation } from '../base/verdict.js';
import {
  type AccountSums,
  accountSumsOf,
  acknowledgedBalance,
  currentTotalRange,
  findUnreachableBalance,
  sagaSumsOf,
  surplusOf,
  totalRangeAt,
} from '../engines/bank/account-sums.js';
import { describeFinalError, finalBankStateOf } from '../engines/bank/final-state.js';
import { createPrefixSearch, matchAnyPrefix, TOO_MANY_DOUBTS } from '../engines/bank/prefixes.js';
import {
  type BankCall,
  isUnbalanced,
  openBankOf,
  type ReadCall,
  refuteLimits,
  type TransferCall,
} from '../evidence/bank/calls.js';
import { callStep, formatBalanceList, formatCallResult, formatTransferCall } from '../evidence/bank/format.js';
import { changeBy, debitsOf, totalChangeBy } from '../evidence/bank/legs.js';
import { areStampsConfirmed } from '../evidence/bank/order-evidence.js';
import { NOT_SETTLED } from '../evidence/faults/preconditions.js';
import { hasEndedUnsettled } from '../evidence/replicas/final-reads.js';
import { createMoneyContext, type MoneyContext } from './context.js';
import { checkReadTotals, formatTotals } from './read-total.js';

/**
 * Checks a bank both ways: the totals of its reads, and each balance against the requested transfers. How new a read must be is
 * left to other checkers, except that the final reads must include every acknowledged transfer.
 */
export function checkOpenBankMoney(history: History): Findings {
  const bank = createMoneyContext(history, []);
  const { calls, unreadable } = openBankOf(history);
  const level = declaredLevelOf(history.header);
  checkAtLevel(bank, level);
  for (const { invoke, end, field } of unreadable.slice(0, 1)) {
    const expected = field === 'balance' ? 'a number' : 'a map from accounts to numbers';
    const why = `the result of ${ownNameAt(history, invoke)} (event ${end}) lacks ${expected} in "${ownFieldAt(history, invoke, field)}". If the field has another name, set "rename: {${field}: NAME}"`;
    bank.unjudged('balance', 'bad-evidence', why);
  }
  const countOf = (kind: BankCall['is']) => calls.filter(({ is }) => is === kind).length;
  Object.assign(bank.counts, {
    transfers: countOf('applied'),
    balances: countOf('read'),
    refusals: countOf('refused'),
  });
  bank.counts['in doubt'] = countOf('in-doubt');
  const findings = bank.done(bank.counts);
  if (!suggestsSaga(history, level, findings.violations)) return findings;
  const [first, ...others] = findings.violations;
  return { ...findings, violations: [{ ...first, summary: `${first.summary} ${SAGA_ADVICE}` }, ...others] };
}

const SAGA_ADVICE = 'If a transaction takes steps that are undone when it fails, set "config: {consistency: saga}".';

/** Whether the bank promises no order, and its only fault is that reads show single steps. */
function suggestsSaga(history: History, level: BankLevel | undefined, violations: readonly Violation[]): boolean {
  if (level === 'saga' || (level !== undefined && BANK_LEVELS[level].hasOneOrder)) return false;
  if (violations.every(({ rule }) => rule === 'refusal')) return false;
  const trial = createMoneyContext(history, []);
  checkAtLevel(trial, 'saga');
  return trial.done({}).violations.length === 0;
}

function checkAtLevel(bank: MoneyContext, level: BankLevel | undefined): void {
  const { history } = bank;
  const { initial, calls, observations, impossible, finalReads, noun } = openBankOf(history);
  const hasOneOrder = level !== undefined && BANK_LEVELS[level].hasOneOrder;
  const sums = level === 'saga' ? sagaSumsOf(history) : accountSumsOf(history);
  const mayOverdraw = createOverdraftTest(history, level);
  const finalRows = new Set(hasEndedUnsettled(history) ? [] : finalReads.map(({ end }) => end));
  function totalsOf(read: Pick<ReadCall, 'invoke' | 'end'>) {
    if (finalRows.has(read.end)) return currentTotalRange(history, read);
    // At the weak levels, a credit may lag behind its debit.
    return hasOneOrder || level === undefined ? totalRangeAt(history, read.end) : undefined;
  }
  // Only the final balances of a saga show which step is wrong, so they lead the report.
  if (level === 'saga') checkFinalReads(bank, level);
  checkReadTotals(bank, { initial, mayOverdraw, totalsOf });
  for (const transfer of impossible) {
    const why = isUnbalanced(transfer)
      ? `Its legs add up to ${totalChangeBy(transfer)}, and must add up to 0`
      : `A ${noun} must move a positive amount between existing accounts`;
    bank.violation('impossible-transfer', `${formatCallResult(transfer)}. ${why}.`, callStep(transfer));
  }
  for (const call of calls) if (call.is === 'applied') checkFunds(bank, sums, call);

  // The search for a linearization covers the prefixes, and more.
  const needsSearch = hasOneOrder && level !== 'linearizable' && !areStampsConfirmed(history);
  const matchPrefix = needsSearch ? matchAnyPrefix(history) : undefined;
  for (const call of observations) {
    // Any step of a saga may reject it, for reasons of its own.
    if ((call.is === 'refused' && level === 'saga') || !checkReachable(bank, sums, call, mayOverdraw)) continue;
    // A wrong total has been reported already.
    if (matchPrefix === undefined || isIncomplete(call, initial.size) || surplusOf(history, call) !== 0) continue;
    const match = matchPrefix(call).is;
    if (match === 'undecided') bank.unjudged('balance', 'budget', TOO_MANY_DOUBTS);
    if (match !== 'none') continue;
    bank.lazyViolation(ruleFor(call), () => [
      `${formatCallResult(call)}, but the bank never had such a state. At the level ${level}, a result may be stale, but it must reflect a prefix of the ${noun}s.`,
      callStep(call),
    ]);
  }
  if (level !== 'saga') checkFinalReads(bank, level);
}

const ruleFor = ({ is }: BankCall) => (is === 'read' ? 'balance' : 'refusal');

const isIncomplete = (call: BankCall, accounts: number) =>
  call.is === 'read' && call.isFull && call.balances.length < accounts;

function createOverdraftTest(history: History, level: BankLevel | undefined): (account: string) => boolean {
  const { header } = history;
  if (header.config.negativeBalances === true) return () => true;
  if (level === 'saga') {
    // A post that fails may take back a credit that has been spent.
    const undone = openBankOf(history).calls.flatMap((call) =>
      call.is !== 'read' && call.is !== 'applied' && call.kind === 'post' ? call.requested : [],
    );
    const credited = new Set(undone.filter(({ change }) => isPositive(change)).map(({ account }) => account));
    return (account) => credited.has(account);
  }
  // Without one order, replicas may overdraw an account between them.
  const hasReplicas = header.spec.transit === undefined && !hasAccountPerNode(header);
  return () => level !== undefined && !BANK_LEVELS[level].hasOneOrder && hasReplicas;
}

/** Whatever the level, a transfer needs funds that at least some replica could have seen. */
function checkFunds(bank: MoneyContext, { requested }: AccountSums, transfer: TransferCall): void {
  const { accounts, config } = bank.history.header;
  if (config.negativeBalances === true) return;
  for (const { account, needs } of transfer.legs) {
    const most = isPositive(needs)
      ? addExact(accounts[account], requested.sum(account, transfer.end).credits)
      : Infinity;
    if (!isBelow(most, needs)) continue;
    const summary = `${formatCallResult(transfer)}, but ${account} held at most ${most}.`;
    return bank.violation('overdraft', summary, callStep(transfer));
  }
}

/** Returns false if it has reported the observation. */
function checkReachable(
  bank: MoneyContext,
  sums: AccountSums,
  call: BankCall,
  mayOverdraw: (account: string) => boolean,
): boolean {
  const report = (rule: string, accounts: string[], problem: string) => {
    bank.lazyViolation(rule, () => [`${formatCallResult(call, accounts)}${problem}.`, callStep(call)]);
    return false;
  };
  if (call.is === 'refused' && bank.history.header.config.negativeBalances === true)
    return report('refusal', [], ', but the configuration allows negative balances');
  if (call.is === 'refused' && debitsOf(call).length === 0) return report('refusal', [], ', but it needs no funds');
  if (call.is === 'read' && !call.isFull) {
    const [[account, balance]] = call.balances;
    if (isNegative(balance) && !mayOverdraw(account))
      return report('negative-balance', [account], '. Negative balances are not allowed');
  }
  const reasons = refuteLimits(call, (limit) => {
    const expected = findUnreachableBalance(sums, limit, call.end);
    return expected === undefined
      ? undefined
      : { account: limit.account, clause: `the balance of ${limit.account} was ${expected}` };
  });
  if (reasons.length === 0) return true;
  const accounts = reasons.map(({ account }) => account);
  return report(
    ruleFor(call),
    accounts,
    `, but by the ${openBankOf(bank.history).noun}s so far, ${reasons.map(({ clause }) => clause).join(', and ')}`,
  );
}

function checkFinalReads(bank: MoneyContext, level: BankLevel | undefined): void {
  const isLinearizable = level === 'linearizable';
  const { history } = bank;
  const { finalReads, unreadable } = openBankOf(history);
  // The caller reports results that cannot be read, which are then the cause.
  if (finalReads.length === 0 && unreadable.length > 0) return;
  if (finalReads.length === 0)
    return bank.unjudged('balance', 'incomplete-history', 'no node returned its balances at the end of the run');
  if (!isLinearizable && hasEndedUnsettled(history))
    return bank.unjudged('balance', 'incomplete-history', NOT_SETTLED, 'not-settled');
  if (!finalReads.some(({ isFull }) => isFull)) checkFinalTotal(bank);
  const { errors, isUndecided } = finalBankStateOf(history);
  if (isUndecided && !isLinearizable) bank.unjudged('balance', 'budget', TOO_MANY_DOUBTS);
  for (const { read, summary } of errors)
    bank.lazyViolation(
      'balance',
      () => (level === 'saga' && blameRefund(history, read, summary)) || [summary, callStep(read)],
    );
}

/** Names the failed saga whose lost or repeated refund explains a final balance, if there is just one. */
function blameRefund(history: History, read: ReadCall, summary: string): Diagnosis | undefined {
  const { calls } = openBankOf(history);
  for (const [account, balance] of read.balances) {
    const error = subtractExact(balance, acknowledgedBalance(accountSumsOf(history), account, read.invoke));
    const suspects = calls.filter(
      (call): call is TransferCall =>
        (call.is === 'failed' || call.is === 'refused') &&
        error !== 0 &&
        changeBy(call, account) === negateExact(absExact(error)),
    );
    if (suspects.length !== 1) continue;
    const cause = `the debit of ${account} by ${formatTransferCall(suspects[0])} was ${isNegative(error) ? 'never refunded' : 'refunded twice'}`;
    return [nameLikelyCause(summary, cause), callStep(suspects[0]), callStep(read)];
  }
  return undefined;
}

/** Without a read of all accounts, the harness reads each in several passes. If they agree, they show one state. */
function checkFinalTotal(bank: MoneyContext): void {
  const { history } = bank;
  const { finalReads, initial } = openBankOf(history);
  const byAccount = [...Map.groupBy(finalReads, ({ balances }) => balances[0][0]).values()];
  const isStable = (reads: ReadCall[]) =>
    reads.length > 1 && new Set(reads.map(({ balances }) => balances[0][1])).size === 1;
  if (byAccount.length < initial.size || !byAccount.every(isStable))
    return bank.unjudged(
      'read-total',
      'incomplete-history',
      'not every account returned a steady balance at the end of the run',
    );
  const balances = byAccount.map(([read]) => read.balances[0]);
  const total = sumExact(balances.map(([, balance]) => balance));
  const joint = { ...finalReads[0], balances, end: finalReads.at(-1)!.end };
  const [min, max] = currentTotalRange(history, joint);
  if (isBelow(total, min) || isBelow(max, total)) {
    const summary = `the final balances ${formatBalanceList(balances)} add up to ${total}, but the total must be ${formatTotals(min, max)}.`;
    return bank.violation('read-total', summary, callStep(finalReads.at(-1)!));
  }
  // Each balance may fit on its own, although a transfer in doubt was applied only in part.
  if (finalBankStateOf(history).errors.length > 0) return;
  const search = createPrefixSearch(history);
  if (search.find(joint, search.acknowledgedBefore(joint.invoke)).is === 'none')
    bank.violation('balance', describeFinalError(history, joint, ''), callStep(finalReads.at(-1)!));
}
