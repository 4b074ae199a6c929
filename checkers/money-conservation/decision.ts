import { addIfAbsent } from '../analysis/collections.js';
import type { ObservedBalance } from '../analysis/observed-balances.js';
import { step } from '../core/findings.js';
import type { MoneyContext, TransferDecision } from './context.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkRefusal } from './refusal.js';

/** A balance that a node tells. */
type DecisionBalance = Pick<ObservedBalance, 'node' | 'tx' | 'account' | 'balance' | 'row'>;

/** What a node decided about a transfer on a balance that it tells with its answer. */
export function checkTransferDecision(
  bank: MoneyContext,
  source: ObservedBalance['source'],
  { node, tx, account, balance, row }: DecisionBalance,
): void {
  const request = bank.requests.get(tx);
  if (request === undefined || request.account !== account || (source !== 'made' && source !== 'refused')) return;
  const { amount, change = 0 } = request;
  const held = source === 'made' ? balance - change : balance;
  const decision = { node, tx, account, amount, min: held, max: held, row };
  if (source === 'refused') checkRefusal(bank, decision);
  else if (checkTransferIsValid(bank, decision) && change < 0) checkSufficientFunds(bank, decision);
}

/** Whether a transfer that was carried out could be carried out at all; else it is told. */
export function checkTransferIsValid(
  bank: MoneyContext,
  { node, tx, account, amount, row }: Omit<TransferDecision, 'min' | 'max'>,
  to = '',
): boolean {
  const unknown = [account, to].find((name) => name !== '' && !Object.hasOwn(bank.history.header.accounts, name));
  if (unknown === undefined && Number.isSafeInteger(amount) && amount > 0) return true;
  bank.suspects.add(node);
  const why = unknown === undefined ? `${amount} is no positive whole number` : `there is no account ${unknown}`;
  if (addIfAbsent(bank.told, `impossible ${tx}`))
    bank.report('impossible-transfer', [], () => [
      `${node} carried out ${bank.formatTransfer(tx)}, although ${why}`,
      step('it was carried out', row),
    ]);
  return false;
}
