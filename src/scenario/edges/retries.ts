/** The script in which clients repeat their payments. The checks count all attempts with one `tx` as one payment. */

import { isMoneyOperation, meaningOf } from '../../history/meaning.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { argumentSchemasOf, drawCall, type Edge, type EdgeBasis, type EdgeCall, findMarked } from './basis.js';
import { findLedger } from './moves.js';
import { createScript, runBasicMoves } from './script.js';

/** Returns the arguments of an operation that hold its transaction ID. */
export function listTxArguments(basis: EdgeBasis, operation: string): string[] {
  return Object.entries(argumentSchemasOf(basis, operation)).flatMap(([name, schema]) =>
    schema === TX_ARGUMENT ? name : [],
  );
}

/** A request with a transaction ID may be retried. A system file that cannot recognize a retry has `tx: null`. */
export function carriesTx(basis: EdgeBasis, operation: string): boolean {
  return listTxArguments(basis, operation).length > 0;
}

/** Returns the payments that may be retried. If the specification fixes the results, only moves are, because the model knows no others. */
function listRetriedPayments(basis: EdgeBasis): string[] {
  const { system, updates, isExact } = basis;
  const isPayment = (name: string) =>
    isMoneyOperation(meaningOf(system.spec, name)) && system.operations[name].references === undefined;
  return isExact || system.spec.totals === undefined
    ? []
    : updates.filter((name) => isPayment(name) && carriesTx(basis, name));
}

function drawPayment(basis: EdgeBasis, operation: string, round: number): EdgeCall {
  const at = basis.contacts[round % basis.contacts.length];
  const call = drawCall(basis, operation, at, { round, isRandom: true });
  const ids = listTxArguments(basis, operation).map((name) => [name, `${operation}-${round}`]);
  return { ...call, args: { ...call.args, ...Object.fromEntries(ids) } };
}

/** More than a cache of 256 transactions holds. */
const LATER_PAYMENTS = 300;

export function retryLate(basis: EdgeBasis): Edge[] {
  const { contacts } = basis;
  const found = findLedger(basis);
  const ledger = found?.operations.every((name) => carriesTx(basis, name)) ? found : undefined;
  const others = listRetriedPayments(basis).filter((name) => !ledger?.operations.includes(name));
  if (ledger === undefined && others.length === 0) return [];
  const requirements = findMarked(basis, 'retries');
  const requirement = requirements.at(-1)?.name;
  const script = createScript(basis, 10_000);

  const moves = ledger ? runBasicMoves(basis, ledger, script, basis.isExact ? 1000 : 100) : [];
  const calls = others.flatMap((name) => contacts.map((_, round) => drawPayment(basis, name, round)));
  for (const call of calls) {
    // These are repeated at once too, because the later payments may leave no funds for a second booking.
    script.call(call);
    script.call(call);
    script.add({ until: 'settled' });
  }
  script.readBack();

  const [from, to] = ledger?.accounts ?? [];
  for (let i = 1; i <= LATER_PAYMENTS; i++) {
    if (ledger === undefined) script.call(drawPayment(basis, others[0], contacts.length + i));
    else script.move({ from, to, amount: 1 }, { at: contacts[i % contacts.length], isHurried: i < LATER_PAYMENTS });
  }
  for (const { move, at } of moves) script.move(move, { at, requirement });
  for (const call of calls) script.call(call);

  const comment = 'Each of the first requests is repeated after hundreds of others, and still has its first result.';
  const title = 'retries after hundreds of other requests';
  return [{ name: 'late-retries', title, comment, requirements, keys: script.finish() }];
}
