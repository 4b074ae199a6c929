import { isNew } from '../evidence/kept.js';
import type { Telling } from '../evidence/tellings.js';
import { step } from '../verdict/findings.js';
import type { Bank, Decision } from './bank.js';
import { judgeCovered } from './overdraft.js';
import { judgeRefused } from './refusal.js';

/** A balance that a node tells. */
type Told = Pick<Telling, 'node' | 'tx' | 'account' | 'balance' | 'row'>;

/** What a node decided about a transfer on a balance that it tells with its answer. */
export function judgeDecision(bank: Bank, as: Telling['as'], { node, tx, account, balance, row }: Told): void {
  const order = bank.orders.get(tx);
  if (order === undefined || order.account !== account || (as !== 'made' && as !== 'refused')) return;
  const { amount, change = 0 } = order;
  const held = as === 'made' ? balance - change : balance;
  const decision = { node, tx, account, amount, least: held, most: held, row };
  if (as === 'refused') judgeRefused(bank, decision);
  else if (judgeTerms(bank, decision) && change < 0) judgeCovered(bank, decision);
}

/** Whether a transfer that was carried out could be carried out at all; else it is told. */
export function judgeTerms(
  bank: Bank,
  { node, tx, account, amount, row }: Omit<Decision, 'least' | 'most'>,
  to = '',
): boolean {
  const unknown = [account, to].find((name) => name !== '' && !Object.hasOwn(bank.history.header.accounts, name));
  if (unknown === undefined && Number.isSafeInteger(amount) && amount > 0) return true;
  bank.suspect.add(node);
  const why = unknown === undefined ? `${amount} is no positive whole number` : `there is no account ${unknown}`;
  if (isNew(bank.told, `impossible ${tx}`))
    bank.blame('impossible-transfer', [], () => [
      `${node} carried out ${bank.spell(tx)}, although ${why}`,
      step('it was carried out', row),
    ]);
  return false;
}
