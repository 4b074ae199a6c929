import { addIfAbsent } from '../../src/support/collections.js';
import { nameCause, step } from '../base/findings.js';
import type { ObservedBalance } from '../evidence/bank/observed-balances.js';
import { transferOutcomesOf } from '../evidence/bank/transfer-outcomes.js';
import { finalReadsOf } from '../evidence/replicas/final-reads.js';
import { createRunningTotals } from './bounds.js';
import { formatDecidingNode, type MoneyContext, type TransferDecision } from './context.js';

/** Checks that an applied transfer did not take more than its source account held. */
export function checkSufficientFunds(
  bank: MoneyContext,
  { node, tx, account, amount, min, max, row, before }: TransferDecision,
): void {
  if (max >= amount || !addIfAbsent(bank.reportedKeys, `overdraft ${tx}`)) return;
  const amountHeld = min === max ? `only ${max}` : `at most ${max}`;
  bank.report('overdraft', [], () => [
    `${bank.formatTransfer(tx)} was applied, but account ${bank.formatAccount(account)} held ${amountHeld}${formatDecidingNode(bank, node)}.`,
    step(`account ${bank.formatAccount(account)} holds ${amountHeld}`, before),
    step(`${node} applies ${tx}, which takes ${amount}`, row),
  ]);
}

/** A replica whose balance is below zero. */
export type NegativeBalance = Pick<ObservedBalance, 'node' | 'account' | 'balance' | 'row'>;

/**
 * Reports the first time that each replica went below zero although every withdrawal had enough funds at the node that
 * accepted it. This is a violation if `isStrict` is set, and a warning otherwise.
 */
export function reportOverdrawnReplicas(
  bank: MoneyContext,
  negative: readonly NegativeBalance[],
  isStrict: boolean,
): void {
  const firsts = new Map<string, NegativeBalance>();
  for (const one of negative.toSorted((a, b) => a.row - b.row))
    firsts.getOrInsertComputed(`${one.node} ${one.account}`, () => one);
  // An overdraft or a wrong balance already explains the negative balance.
  if (hasReportedOverdraft(bank)) return;
  for (const { node, account, balance, row } of firsts.values()) {
    if (bank.suspects.has(node)) continue;
    bank.count('overdrawn');
    const message = `${node}'s replica of account ${bank.formatAccount(account)} fell to ${balance}`;
    const cause = 'withdrawals at different nodes each had enough funds, but together they overdrew the account';
    if (isStrict)
      bank.violation(
        'overdrawn-replica',
        { ...nameCause(message, cause), accounts: [account] },
        step(`${node} shows balance ${balance}`, row),
      );
    else bank.warn(`${message} (event ${row}): ${cause}`);
  }
}

function hasReportedOverdraft({ reportedKeys }: MoneyContext): boolean {
  return [...reportedKeys].some((key) => key.startsWith('overdraft '));
}

/**
 * If an account has a single sequence of versions, a negative balance proves an overdraft, even by an unknown transfer.
 */
export function checkNotNegative(bank: MoneyContext, observations: readonly ObservedBalance[]): void {
  if (bank.suspects.size > 0 || hasReportedOverdraft(bank)) return;
  for (const { node, account, balance, row } of observations) {
    if (
      !(balance < 0 && bank.history.header.accounts[account] >= 0) ||
      !addIfAbsent(bank.reportedKeys, `below ${account}`)
    )
      continue;
    bank.report('overdraft', [], () => [
      `${node} returned the negative balance ${balance} for account ${bank.formatAccount(account)}, so a transfer took more than the account held.`,
      step(`${node} returns balance ${balance} for account ${bank.formatAccount(account)}`, row),
    ]);
  }
}

/**
 * Checks transfers that only the final read shows as applied. Their timing is unknown, so each is compared with the
 * initial balance plus every credit that the account may ever have received.
 */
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
