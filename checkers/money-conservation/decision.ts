import { addIfAbsent } from '../../src/support/collections.js';
import { step } from '../base/findings.js';
import type { ObservedBalance } from '../evidence/bank/observed-balances.js';
import type { MoneyContext, TransferDecision } from './context.js';
import { checkSufficientFunds } from './overdraft.js';
import { checkRefusal } from './refusal.js';

type DecisionBalance = Pick<ObservedBalance, 'node' | 'tx' | 'account' | 'balance' | 'row'>;

/** Checks a node's decision to apply or refuse a transfer against the balance that it gave with the result. */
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

/** Checks that an applied transfer has a valid amount and existing accounts. Otherwise reports it and returns false. */
export function checkTransferIsValid(
  bank: MoneyContext,
  { node, tx, account, amount, row }: Omit<TransferDecision, 'min' | 'max'>,
  to = '',
): boolean {
  const unknown = [account, to].find((name) => name !== '' && !Object.hasOwn(bank.history.header.accounts, name));
  if (unknown === undefined && Number.isSafeInteger(amount) && amount > 0) return true;
  bank.suspects.add(node);
  const why =
    unknown === undefined
      ? `${amount} is not a positive integer`
      : `account ${bank.formatAccount(unknown)} does not exist`;
  if (addIfAbsent(bank.reportedKeys, `impossible ${tx}`))
    bank.report('impossible-transfer', [], () => [
      `${node} applied ${bank.formatTransfer(tx)}, but ${why}.`,
      step(`${node} applies ${tx}`, row),
    ]);
  return false;
}
