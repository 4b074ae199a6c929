import { addIfAbsent } from '../analysis/collections.js';
import { observedBalancesOf } from '../analysis/observed-balances.js';
import { lastRepliesOf } from '../analysis/replies.js';
import { step, withCause } from '../core/findings.js';
import { firstStateLoss, whyFaultsNotTolerated } from '../core/preconditions.js';
import { explainStaleRead } from '../diagnosis/stale-read.js';
import { createRunningTotals } from './bounds.js';
import { formatDecidingNode, type MoneyContext, type TransferDecision } from './context.js';

/** No transfer is refused that its account covers. */
export function checkRefusal(bank: MoneyContext, { node, tx, account, amount, min, max, row }: TransferDecision): void {
  if (!(amount > 0) || !addIfAbsent(bank.told, `refusal ${tx}`)) return;
  bank.count('refusals');
  if (min < amount) return;
  const held = min === max ? `held ${min}` : `held at least ${min}`;
  const reply = lastRepliesOf(bank.history).get(row);
  bank.report('refusal', [], () => [
    `${bank.formatTransfer(tx)} was refused, although ${account} ${held}${formatDecidingNode(bank, node)}`,
    step('a client had asked for it', bank.requests.get(tx)?.row),
    step(`${reply?.node} answered`, reply?.row),
    step('it was refused', row),
  ]);
}

/**
 * Where a transfer is done in both accounts when its client is told so, an old balance is no reason: an account holds at least
 * all that it was known to have been paid before the question, less all that was asked of it before the answer.
 */
export function checkStaleRefusals(bank: MoneyContext): void {
  const { history, requests } = bank;
  const refusals = observedBalancesOf(history).filter(({ source }) => source === 'refused');
  const brokenAssumption = whyFaultsNotTolerated(history.header) ?? firstStateLoss(history);
  if (refusals.length === 0 || bank.suspects.size > 0 || brokenAssumption !== undefined) return;
  const credits = createRunningTotals(history, 1, ({ applied }) => applied);
  const debits = createRunningTotals(history, -1, ({ row }) => row);
  for (const { tx, account, balance, requestedAt, row } of refusals) {
    const request = requests.get(tx);
    if (request?.account !== account || balance >= request.amount) continue;
    const credited = credits(account, requestedAt);
    const min = history.header.accounts[account] + credited.sum + debits(account, row).sum;
    if (!(min >= request.amount) || !addIfAbsent(bank.told, `stale ${tx}`)) continue;
    bank.tell('refusal', () =>
      withCause(
        explainStaleRead(history, row),
        `${bank.formatTransfer(tx)} was refused for a balance of ${balance}, although ${account} held at least ${min} from the question to the answer`,
        step(
          `a client was told that ${bank.formatTransfer(credited.request?.tx ?? '')} was done`,
          credited.request?.applied,
        ),
        step(`${request.client} asked`, requestedAt),
        step('it was refused', row),
      ),
    );
  }
}
