import { isNew, kept } from '../evidence/kept.js';
import type { Telling } from '../evidence/tellings.js';
import { step } from '../verdict/findings.js';
import { type Bank, type Decision, spellPlace } from './bank.js';

/** No transfer takes more than its account holds. */
export function judgeCovered(bank: Bank, { node, tx, account, amount, least, most, row, before }: Decision): void {
  if (most >= amount || !isNew(bank.told, `overdraft ${tx}`)) return;
  const held = least === most ? `held only ${most}` : `could hold no more than ${most}`;
  bank.blame('overdraft', [], () => [
    `${bank.spell(tx)} was carried out, although ${account} ${held}${spellPlace(bank, node)}`,
    step(`before, ${account} ${held}`, before),
    step(`it takes ${amount}`, row),
  ]);
}

/** A replica that holds less than nothing. */
export type Low = Pick<Telling, 'node' | 'account' | 'balance' | 'row'>;

/** Tells of the first time that each account of a node was below zero, though each withdrawal was covered where it was accepted. */
export function tellOverdrawn(bank: Bank, low: readonly Low[], isStrict: boolean): void {
  const firsts = new Map<string, Low>();
  for (const one of low.toSorted((a, b) => a.row - b.row)) kept(firsts, `${one.node} ${one.account}`, () => one);
  // Where a balance is wrong or a withdrawal was not covered, that is the finding.
  if ([...bank.told].some((key) => key.startsWith('overdraft '))) return;
  for (const { node, account, balance, row } of firsts.values()) {
    if (bank.suspect.has(node)) continue;
    bank.count('overdrawn');
    const remark = `${node} holds ${balance} in ${account}: withdrawals that were each covered where they were accepted took it below zero together`;
    if (isStrict) bank.violation('overdrawn-replica', remark, step(`${node} tells ${balance}`, row));
    else bank.warn(`${remark} (event ${row})`);
  }
}
