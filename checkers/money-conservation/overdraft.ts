import { fatesOf } from '../evidence/fates.js';
import { finalPhase } from '../evidence/final-phase.js';
import { isNew, kept } from '../evidence/kept.js';
import type { Telling } from '../evidence/tellings.js';
import { step } from '../verdict/findings.js';
import { type Bank, type Decision, spellPlace } from './bank.js';
import { createSums } from './bounds.js';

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
  if (isOverdraftTold(bank)) return;
  for (const { node, account, balance, row } of firsts.values()) {
    if (bank.suspect.has(node)) continue;
    bank.count('overdrawn');
    const remark = `${node} holds ${balance} in ${account}: withdrawals that were each covered where they were accepted took it below zero together`;
    if (isStrict) bank.violation('overdrawn-replica', remark, step(`${node} tells ${balance}`, row));
    else bank.warn(`${remark} (event ${row})`);
  }
}

function isOverdraftTold({ told }: Bank): boolean {
  return [...told].some((key) => key.startsWith('overdraft '));
}

/** Where an account has one line of versions, less than nothing proves an overdraft, though nobody has told of its transfer. */
export function judgeBelowZero(bank: Bank, tellings: readonly Telling[]): void {
  if (bank.suspect.size > 0 || isOverdraftTold(bank)) return;
  for (const { node, account, balance, row } of tellings) {
    if (!(balance < 0 && bank.history.header.accounts[account] >= 0) || !isNew(bank.told, `below ${account}`)) continue;
    bank.blame('overdraft', [], () => [
      `${node} says that account ${account} holds ${balance}: a transfer took more than it held`,
      step(`what ${node} tells`, row),
    ]);
  }
}

/** Of what turns out only at the end to have been carried out, nobody knows when: all that was ever paid in has to cover it. */
export function judgeUnanswered(bank: Bank): void {
  const { history, orders } = bank;
  const done = finalPhase(history).outcomes.filter(
    ({ tx, outcome }) => outcome === 'applied' && fatesOf(history).get(tx) === 'done',
  );
  if (done.length === 0 || bank.suspect.size > 0) return;
  const credits = createSums(history, 1, ({ row }) => row);
  for (const { node, tx, row } of done) {
    const { account = '', change = 0 } = orders.get(tx) ?? {};
    const most = history.header.accounts[account] + credits(account, row).sum;
    if (change < 0 && most < -change)
      judgeCovered(bank, { node, tx, account, amount: -change, least: -Infinity, most, row });
  }
}
