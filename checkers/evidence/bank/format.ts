import type { ExactNumber } from '../../../src/support/exact-numbers.js';
import { step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import type { BankCall, TransferCall } from './calls.js';
import { formatChanges, formatLegs } from './legs.js';
import { formatStamps } from './stamps.js';

const MAX_BALANCES_SHOWN = 8;

export function formatBalanceList(balances: readonly (readonly [string, ExactNumber])[]): string {
  const shown = balances.slice(0, MAX_BALANCES_SHOWN).map(([account, balance]) => `${account}=${balance}`);
  return `${shown.join(', ')}${balances.length > MAX_BALANCES_SHOWN ? ', ...' : ''}`;
}

export function formatTransferCall({ name, tx, kind, legs, requested, fields }: TransferCall): string {
  return `${name} ${tx} (${kind === 'post' ? formatChanges(requested) : formatLegs(legs, fields)})`;
}

/** States a result in the past tense. For a read, it lists only `accounts` if they are given. */
export function formatCallResult(call: BankCall, accounts?: readonly string[]): string {
  if (call.is !== 'read') return `${call.node} ${call.is} ${formatTransferCall(call)}`;
  const balances = call.balances.filter(([account]) => accounts?.includes(account) ?? true);
  return `${call.client} read ${formatBalanceList(balances)} at ${call.node}`;
}

const OUTCOMES = {
  applied: 'which is acknowledged',
  refused: 'which is refused',
  failed: 'which fails with a definite error or reaches no node',
  'in-doubt': 'whose result is unknown',
};

/** The step of a violation that shows a call, with its evidence if `hasStamps` is set. */
export function callStep(call: BankCall, hasStamps = false): ViolationStep {
  const action =
    call.is === 'read'
      ? `reads ${formatBalanceList(call.balances)} at ${call.node}`
      : `requests ${formatTransferCall(call)}, ${OUTCOMES[call.is]}`;
  const stamps = hasStamps && call.stamps.length > 0 ? ` (${formatStamps(call)})` : '';
  return step(`${call.client} ${action}${stamps}`, call.invoke, call.end < Infinity ? call.end : undefined);
}
