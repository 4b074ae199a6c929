import { whyStale } from '../causes/stale.js';
import { lastAnswers } from '../evidence/answers.js';
import { isNew } from '../evidence/kept.js';
import { resultTellings } from '../evidence/tellings.js';
import { step, withCause } from '../verdict/findings.js';
import { firstForgetting, tolerancePrecondition } from '../verdict/preconditions.js';
import { type Bank, type Decision, spellPlace } from './bank.js';
import { createSums } from './bounds.js';

/** No transfer is refused that its account covers. */
export function judgeRefused(bank: Bank, { node, tx, account, amount, least, most, row }: Decision): void {
  if (!(amount > 0) || !isNew(bank.told, `refusal ${tx}`)) return;
  bank.count('refusals');
  if (least < amount) return;
  const held = least === most ? `held ${least}` : `held at least ${least}`;
  const answer = lastAnswers(bank.history).get(row);
  bank.blame('refusal', [], () => [
    `${bank.spell(tx)} was refused, although ${account} ${held}${spellPlace(bank, node)}`,
    step('a client had asked for it', bank.orders.get(tx)?.row),
    step(`${answer?.node} answered`, answer?.row),
    step('it was refused', row),
  ]);
}

/**
 * Where a transfer is done in both accounts when its client is told so, an old balance is no reason: an account holds at least
 * all that it was known to have been paid before the question, less all that was asked of it before the answer.
 */
export function judgeStaleRefusals(bank: Bank): void {
  const { history, orders } = bank;
  const refusals = resultTellings(history).filter(({ as }) => as === 'refused');
  const excuse = tolerancePrecondition(history.header) ?? firstForgetting(history);
  if (refusals.length === 0 || bank.suspect.size > 0 || excuse !== undefined) return;
  const credits = createSums(history, 1, ({ applied }) => applied);
  const debits = createSums(history, -1, ({ row }) => row);
  for (const { tx, account, balance, asked, row } of refusals) {
    const order = orders.get(tx);
    if (order?.account !== account || balance >= order.amount) continue;
    const paid = credits(account, asked);
    const least = history.header.accounts[account] + paid.sum + debits(account, row).sum;
    if (!(least >= order.amount) || !isNew(bank.told, `stale ${tx}`)) continue;
    bank.tell('refusal', () =>
      withCause(
        whyStale(history, row),
        `${bank.spell(tx)} was refused for a balance of ${balance}, although ${account} held at least ${least} from the question to the answer`,
        step(`a client was told that ${bank.spell(paid.order?.tx ?? '')} was done`, paid.order?.applied),
        step(`${order.client} asked`, asked),
        step('it was refused', row),
      ),
    );
  }
}
