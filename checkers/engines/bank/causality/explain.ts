import { type Explanation, failingStep } from '../../../base/findings.js';
import type { BankCall } from '../../../evidence/bank/calls.js';
import { limitsOf } from '../../../evidence/bank/calls.js';
import { callStep, formatCallResult, formatTransferCall } from '../../../evidence/bank/format.js';
import { balanceAfter, changeBy, reverseChanges } from '../../../evidence/bank/legs.js';
import { findMovements } from '../subsets.js';
import type { LedgerGuarantee } from './requirements.js';
import type { UnexplainedRead } from './search.js';
import type { LedgerSessions, SessionTransfer } from './sessions.js';

const STEPS_TO_EXPLAIN = 1_000_000;

/**
 * Takes the set of transfers that explains the balances with the most recent omissions, and shows why it is not allowed. Returns
 * undefined if no set of whole transfers explains them.
 */
export function explainUnexplainedRead(
  guarantee: LedgerGuarantee,
  sessions: LedgerSessions,
  unexplained: UnexplainedRead,
): Explanation | undefined {
  const { initial, chains, reads } = sessions;
  const { call, previous } = reads[unexplained.read];
  const requested = chains
    .flat()
    .filter((one) => one.call.invoke < call.end)
    .sort((a, b) => b.call.invoke - a.call.invoke);
  const calls = requested.map((one) => one.call);
  const balanceOf = (account: string) => balanceAfter(initial.get(account)!, calls, account);
  // Start from a state with all requested transfers, and take some away. Only the latest `count` may be omitted, and that number
  // grows until the balances match.
  const omissions = requested.map((transfer) => ({
    transfer,
    legs: reverseChanges(transfer.call.legs),
  }));
  const allowance = { steps: STEPS_TO_EXPLAIN };
  let omitted = findMovements(limitsOf(call), balanceOf, [] as typeof omissions, allowance);
  for (let count = 0; omitted === 'none' && count < omissions.length;) {
    count = Math.ceil(1.2 * count + 1);
    omitted = findMovements(limitsOf(call), balanceOf, omissions.slice(0, count), allowance);
  }
  if (omitted === 'none') return undefined;
  const { why, events } = callStep(call);
  const last = failingStep(why, ...events);
  const missing = omitted === 'undecided' ? [] : omitted.map(({ transfer }) => transfer);
  const included = requested.filter((one) => !missing.includes(one)).reverse();
  for (const transfer of missing) {
    const found = findDependency(guarantee, sessions, unexplained, transfer, included);
    if (found === undefined) continue;
    const summary = `${formatCallResult(call)}. That matches a state without ${formatOwned(transfer)}, ${found.why}. Every other match violates ${guarantee} too.`;
    return [summary, ...[transfer.call, ...found.chain].map((one) => callStep(one)), last];
  }
  const before = reads[previous]?.call;
  const summary = `${formatCallResult(call)}. Every set of updates that gives such a result violates ${guarantee}, given the earlier reads.`;
  return [summary, ...(before === undefined ? [] : [callStep(before)]), last];
}

const formatOwned = ({ call }: SessionTransfer) => `${call.client}'s ${formatTransferCall(call)}`;

/** Finds the reason why a read that includes these transfers must also include `missing`. */
function findDependency(
  guarantee: LedgerGuarantee,
  { reads }: LedgerSessions,
  { read, certain }: UnexplainedRead,
  missing: SessionTransfer,
  included: readonly SessionTransfer[],
): { why: string; chain: BankCall[] } | undefined {
  const { call, previous, previousAtNode, lastTransfer } = reads[read];
  /** Whether the read with the index `one` certainly included the transfer. */
  const isIn = (one: number, { chain, count }: SessionTransfer) => (certain?.[one][chain] ?? 0) >= count;

  /** Follows a session's reads backwards from `start`, and returns the earliest that includes the transfer. */
  function findObserver(start: number, transfer: SessionTransfer, link: 'previous' | 'previousAtNode' = 'previous') {
    let found: BankCall | undefined;
    for (let one = start; one >= 0; one = reads[one][link]) if (isIn(one, transfer)) found = reads[one].call;
    return found;
  }

  if (guarantee === 'causal-order') {
    if (lastTransfer?.chain === missing.chain && lastTransfer.count >= missing.count)
      return { why: `which ${call.client} had made before`, chain: [] };
    const observer = findObserver(previous, missing);
    if (observer !== undefined) return { why: `which ${call.client} had already read`, chain: [observer] };
  }
  for (const later of included) {
    const isSuccessor = later.chain === missing.chain && later.count > missing.count;
    const observer =
      guarantee === 'monotonic-writes' || isSuccessor ? undefined : findObserver(later.lastRead, missing);
    if (!isSuccessor && observer === undefined) continue;
    // A read of one account does not show a transfer between others.
    const isShown = call.balances.some(([account]) => changeBy(later.call, account) !== 0);
    const shownBy = isShown ? undefined : findObserver(previousAtNode, later, 'previousAtNode');
    if (!isShown && shownBy === undefined) continue;
    const relation = isSuccessor ? 'which followed it in the same session' : 'which was made after a read of it';
    const chain = [observer, later.call, shownBy].filter((one) => one !== undefined);
    return { why: `but with ${formatOwned(later)}, ${relation}`, chain };
  }
  return undefined;
}
