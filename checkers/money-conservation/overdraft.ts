import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import type { ObservedBalance } from '../analysis/observed-balances.js';
import { transferOutcomesOf } from '../analysis/transfer-outcomes.js';
import { step } from '../core/findings.js';
import { createRunningTotals } from './bounds.js';
import { formatDecidingNode, type MoneyContext, type TransferDecision } from './context.js';

/** No transfer takes more than its account holds. */
export function checkSufficientFunds(
  bank: MoneyContext,
  { node, tx, account, amount, min, max, row, before }: TransferDecision,
): void {
  if (max >= amount || !addIfAbsent(bank.told, `overdraft ${tx}`)) return;
  const held = min === max ? `held only ${max}` : `could hold no more than ${max}`;
  bank.report('overdraft', [], () => [
    `${bank.formatTransfer(tx)} was carried out, although ${account} ${held}${formatDecidingNode(bank, node)}`,
    step(`before, ${account} ${held}`, before),
    step(`it takes ${amount}`, row),
  ]);
}

/** A replica that holds less than nothing. */
export type NegativeBalance = Pick<ObservedBalance, 'node' | 'account' | 'balance' | 'row'>;

/** Tells of the first time that each account of a node was below zero, though each withdrawal was covered where it was accepted. */
export function reportOverdrawnReplicas(
  bank: MoneyContext,
  negative: readonly NegativeBalance[],
  isStrict: boolean,
): void {
  const firsts = new Map<string, NegativeBalance>();
  for (const one of negative.toSorted((a, b) => a.row - b.row))
    getOrCreate(firsts, `${one.node} ${one.account}`, () => one);
  // Where a balance is wrong or a withdrawal was not covered, that is the finding.
  if (hasReportedOverdraft(bank)) return;
  for (const { node, account, balance, row } of firsts.values()) {
    if (bank.suspects.has(node)) continue;
    bank.count('overdrawn');
    const message = `${node} holds ${balance} in ${account}: withdrawals that were each covered where they were accepted took it below zero together`;
    if (isStrict) bank.violation('overdrawn-replica', message, step(`${node} tells ${balance}`, row));
    else bank.warn(`${message} (event ${row})`);
  }
}

function hasReportedOverdraft({ told }: MoneyContext): boolean {
  return [...told].some((key) => key.startsWith('overdraft '));
}

/** Where an account has one line of versions, less than nothing proves an overdraft, though nobody has told of its transfer. */
export function checkNotNegative(bank: MoneyContext, observations: readonly ObservedBalance[]): void {
  if (bank.suspects.size > 0 || hasReportedOverdraft(bank)) return;
  for (const { node, account, balance, row } of observations) {
    if (!(balance < 0 && bank.history.header.accounts[account] >= 0) || !addIfAbsent(bank.told, `below ${account}`))
      continue;
    bank.report('overdraft', [], () => [
      `${node} says that account ${account} holds ${balance}: a transfer took more than it held`,
      step(`what ${node} tells`, row),
    ]);
  }
}

/** Of what turns out only at the end to have been carried out, nobody knows when: all that was ever paid in has to cover it. */
export function checkUnansweredTransfers(bank: MoneyContext): void {
  const { history, requests } = bank;
  const done = finalReadsOf(history).outcomes.filter(
    ({ tx, outcome }) => outcome === 'applied' && transferOutcomesOf(history).get(tx) === 'done',
  );
  if (done.length === 0 || bank.suspects.size > 0) return;
  const credits = createRunningTotals(history, 1, ({ row }) => row);
  for (const { node, tx, row } of done) {
    const { account = '', change = 0 } = requests.get(tx) ?? {};
    const max = history.header.accounts[account] + credits(account, row).sum;
    if (change < 0 && max < -change)
      checkSufficientFunds(bank, { node, tx, account, amount: -change, min: -Infinity, max, row });
  }
}
