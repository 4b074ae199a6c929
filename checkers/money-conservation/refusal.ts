import { lastAnswers } from '../evidence/answers.js';
import { isNew } from '../evidence/kept.js';
import { step } from '../verdict/findings.js';
import { type Bank, type Decision, spellPlace } from './bank.js';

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
