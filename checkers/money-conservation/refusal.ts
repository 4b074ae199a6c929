import { addIfAbsent } from '../../src/support/collections.js';
import { step, withCause } from '../base/findings.js';
import { explainStaleRead } from '../engines/paxos/explain-stale-read.js';
import { observedBalancesOf } from '../evidence/bank/observed-balances.js';
import { lastRepliesOf } from '../evidence/calls/replies.js';
import { findUntoleratedFault, firstStateLoss } from '../evidence/faults/preconditions.js';
import { createRunningTotals } from './bounds.js';
import { formatDecidingNode, type MoneyContext, type TransferDecision } from './context.js';

/** Checks that a refused transfer was for more than its source account held. */
export function checkRefusal(bank: MoneyContext, { node, tx, account, amount, min, max, row }: TransferDecision): void {
  if (!(amount > 0) || !addIfAbsent(bank.reportedKeys, `refusal ${tx}`)) return;
  bank.count('refusals');
  if (min < amount) return;
  const held = min === max ? `held ${min}` : `held at least ${min}`;
  const reply = lastRepliesOf(bank.history).get(row);
  bank.report('refusal', [], () => [
    `${bank.formatTransfer(tx)} was refused, but account ${bank.formatAccount(account)} ${held}${formatDecidingNode(bank, node)}, which is enough.`,
    step(`${bank.requests.get(tx)?.client} requests ${tx}`, bank.requests.get(tx)?.row),
    step(`${reply?.node ?? node} replies that ${tx} is refused`, reply?.row, row),
  ]);
}

/**
 * Checks that no transfer is refused on a stale balance. This applies if an acknowledged transfer is visible in both
 * accounts. An account then holds at least its initial balance, plus the credits acknowledged before the request, minus
 * the debits requested before the reply.
 */
export function checkStaleRefusals(bank: MoneyContext): void {
  const { history, requests } = bank;
  const refusals = observedBalancesOf(history).filter(({ source }) => source === 'refused');
  const brokenAssumption = findUntoleratedFault(history) ?? firstStateLoss(history);
  if (refusals.length === 0 || bank.suspects.size > 0 || brokenAssumption !== undefined) return;
  const credits = createRunningTotals(history, 1, ({ applied }) => applied);
  const debits = createRunningTotals(history, -1, ({ row }) => row);
  for (const { tx, account, balance, requestedAt, row } of refusals) {
    const request = requests.get(tx);
    if (request?.account !== account || balance >= request.amount) continue;
    const credited = credits(account, requestedAt);
    const min = history.header.accounts[account] + credited.sum + debits(account, row).sum;
    if (!(min >= request.amount) || !addIfAbsent(bank.reportedKeys, `stale ${tx}`)) continue;
    bank.lazyViolation('refusal', () =>
      withCause(
        explainStaleRead(history, row),
        `${bank.formatTransfer(tx)} was refused on a stale balance of ${balance}. Account ${bank.formatAccount(account)} held at least ${min} from the request until the reply.`,
        step(`${bank.formatTransfer(credited.request?.tx ?? '')} is acknowledged`, credited.request?.applied),
        step(`${request.client} requests ${tx}`, requestedAt),
        step(`${tx} is refused`, row),
      ),
    );
  }
}
