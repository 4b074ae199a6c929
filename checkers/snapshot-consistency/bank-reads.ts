/**
 * In a bank without snapshot messages, a read of all accounts is the snapshot. It may be old, but it must be a consistent cut:
 * it has all legs of a transfer or none. If transfers have one order, it also has those that completed before one that it has.
 */

import { declaredLevelOf } from '../../src/history/bank-consistency.js';
import type { Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { absExact, isPositive } from '../../src/support/exact-numbers.js';
import type { Findings, TimeBudget } from '../base/checker.js';
import { createFindings, type Diagnosis } from '../base/findings.js';
import { surplusOf } from '../engines/bank/account-sums.js';
import { finalBankStateOf } from '../engines/bank/final-state.js';
import { isLinearizableBank } from '../engines/bank/linearization/check.js';
import { hasIndependentNodes, mayHaveOneOrder } from '../engines/bank/one-order.js';
import { matchAnyPrefix, type PrefixMatch, TOO_MANY_DOUBTS } from '../engines/bank/prefixes.js';
import { findMovements } from '../engines/bank/subsets.js';
import { limitsOf, listReadsOfTransfers, type OpenBank, openBankOf, type ReadCall } from '../evidence/bank/calls.js';
import { callStep, formatCallResult } from '../evidence/bank/format.js';
import { areStampsConfirmed } from '../evidence/bank/order-evidence.js';
import { isOpenBank } from '../evidence/calls/open-bank.js';

const RULE = 'torn-read';
const SUBSET_STEPS = 1e7;
const MAX_TRANSFERS_SHOWN = 4;

/** A read cannot show money in transit, so such a bank needs snapshot messages. */
export function areReadsSnapshots({ spec }: Pick<Header, 'spec'>): boolean {
  return isOpenBank({ spec }) && spec.snapshots === undefined && spec.transit === undefined;
}

export function checkBankReads(history: History, timeLimit?: TimeBudget): Findings {
  const findings = createFindings(history);
  const bank = openBankOf(history);
  const match = createCutMatcher(bank, timeLimit);
  for (const read of bank.observations) {
    if (read.is !== 'read' || !read.isFull) continue;
    const result = read.balances.length < bank.initial.size || surplusOf(history, read) !== 0 ? 'none' : match(read);
    if (result === 'none') findings.lazyViolation(RULE, () => explainTornRead(bank, read));
    if (result === 'unordered') {
      const why = `${formatCallResult(read)} (event ${read.end}), which fits no order of the ${bank.noun}s. That is a torn read if they have one order; then set "config: {consistency: serializable}", and otherwise "eventual"`;
      findings.unjudged(RULE, 'ambiguous', why);
    }
    if (result === 'undecided') findings.unjudged(RULE, 'budget', TOO_MANY_DOUBTS);
  }
  const fullReads = listReadsOfTransfers(bank).filter(({ isFull }) => isFull);
  if (!fullReads.some((read) => listConcurrentTransfers(bank, read).length > 0))
    findings.miss({
      why: `no read of all accounts overlapped a ${bank.noun}`,
      settings: { workload: { clients: 5, think: '0ms' } },
    });
  const snapshots = fullReads.length;
  return {
    ...findings.done({ snapshots }),
    needs: { snapshots: `a read of all accounts after an applied ${bank.noun}` },
  };
}

/**
 * Returns a function that looks for transfers that give a read's balances. It first tries the prefixes of an order. If the bank
 * need not have one order, any subset of the requested transfers will do. `unordered` means that no prefix fits but a subset may,
 * and the bank does not say which of the two it promises.
 */
function createCutMatcher(
  { history, initial, transfers }: OpenBank,
  timeLimit?: TimeBudget,
): (read: ReadCall) => PrefixMatch['is'] | 'unordered' {
  const level = declaredLevelOf(history.header);
  if (areStampsConfirmed(history) || (level === 'linearizable' && isLinearizableBank(history, timeLimit)))
    return () => 'found';
  const matchPrefix = matchAnyPrefix(history);
  const allowance = { steps: SUBSET_STEPS };
  return (read) => {
    const { is } = matchPrefix(read);
    if (is === 'found' || mayHaveOneOrder(history)) return is;
    const requested = transfers.filter(({ invoke }) => invoke < read.end);
    const subset = findMovements(limitsOf(read), (account) => initial.get(account)!, requested, allowance);
    if (subset === 'none') return subset;
    // Deposits hide a wrong total, and some subset of a long history explains almost any read, so that is no ground for a pass.
    if (is === 'none' && level === undefined && !hasIndependentNodes(history)) return 'unordered';
    return subset === 'undecided' ? subset : 'found';
  };
}

function listConcurrentTransfers({ transfers }: OpenBank, read: ReadCall): OpenBank['transfers'] {
  return transfers.filter(({ invoke, end }) => invoke < read.end && end > read.invoke);
}

function explainTornRead(bank: OpenBank, read: ReadCall): Diagnosis {
  const concurrent = listConcurrentTransfers(bank, read);
  // If the balances stay wrong, the read may have shown them faithfully.
  const isConsequence = finalBankStateOf(bank.history).errors.length > 0;
  return [
    { text: `${formatCallResult(read)}. ${describeTear(bank, read)}.`, ...(isConsequence && { isConsequence }) },
    ...concurrent.slice(-MAX_TRANSFERS_SHOWN).map((transfer) => callStep(transfer)),
    callStep(read),
  ];
}

function describeTear(bank: OpenBank, read: ReadCall): string {
  if (read.balances.length < bank.initial.size) return `A snapshot must have all ${bank.initial.size} accounts`;
  const surplus = surplusOf(bank.history, read);
  if (surplus === 0 && bank.hasOpenTotal) return 'The accounts never had these balances at the same time';
  if (surplus === 0) return 'The total is right, but the accounts never had these balances at the same time';
  return `The total is ${absExact(surplus)} too ${isPositive(surplus) ? 'high' : 'low'}, so the read is not a consistent cut`;
}
