/**
 * Checks that each observation (a read or a refusal) is at least as new as the operations that completed before it in its scope,
 * which is its session or the whole run. Three tests apply, from the cheapest on:
 *
 *     findStaleStamp      its stamp, which is a position or version in the reply, is lower than one that the scope had seen
 *     findMissingAmount   some set of transfers gives its balance, but none that has the scope's acknowledged transfers
 *     search.find         no state of the bank at or above the floor gives its balances
 *
 * The third test assumes that transfers take effect in one order, which respects real time. It numbers the states by their cut:
 * cut k has the kth transfer to be invoked and no later one (prefixes.ts). The floor is the highest cut that an earlier operation
 * of the scope had reached. If the bank does not claim one order, a failure of this test alone proves nothing.
 */

import { declaredLevelOf } from '../../../src/history/bank-consistency.js';
import { HARNESS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { createFindings, type Explanation, type FindingsBuilder } from '../../base/findings.js';
import { type BankCall, limitsOf, openBankOf, refuteLimits, type TransferCall } from '../../evidence/bank/calls.js';
import { callStep, formatCallResult, formatTransferCall } from '../../evidence/bank/format.js';
import { balanceAfter, changeBy } from '../../evidence/bank/legs.js';
import { areStampsConfirmed } from '../../evidence/bank/order-evidence.js';
import { type Counter, formatStamps } from '../../evidence/bank/stamps.js';
import { describeMissedLag, hasStayingClients } from '../../evidence/versions/lag.js';
import { type AccountSum, accountSumsOf, addToSum, EMPTY_SUM, findUnreachableBalance } from './account-sums.js';
import { claimsOneOrder, mayHaveOneOrder, suggestsOneOrder } from './one-order.js';
import { createPrefixSearch, matchAnyPrefix, type PrefixFloor, TOO_MANY_DOUBTS } from './prefixes.js';
import { findMovements } from './subsets.js';

/** A guarantee of the form "a read is at least as new as certain earlier operations". */
export interface FreshnessGuarantee {
  /** Whose earlier operations count. */
  scope: 'session' | 'everyone';
  /** Which of them count. */
  after: readonly ('applied' | 'read')[];
  /** The rules for a stale read and, if the guarantee covers refusals, for a stale refusal. */
  rules: { read: string; refused?: string };
  /** The checker's counter for the observations that had something to be compared with. */
  counter: string;
}

/** The lowest cut, and the call that sets it. */
interface Floor {
  cut: number;
  latest?: BankCall;
}

/** What the earlier operations of a scope require of the next observation. */
interface Past extends Floor {
  /** Without a level, nothing says that the accounts are replicated together, so each has a floor of its own. */
  floors?: Map<string, Floor>;
  /** The highest value of each counter, and the call that reported it. */
  stamps: Map<Counter, { value: number; call: BankCall }>;
  /** The required transfers, summed by account. */
  sums: Map<string, AccountSum>;
}

/**
 * Checks read-your-writes, monotonic reads or recency on an open bank. Evidence that shows a stale state is a violation,
 * but evidence replaces the search for a prefix only if the balances confirm it.
 */
export function checkBankFreshness(history: History, guarantee: FreshnessGuarantee) {
  const findings = createFindings(history);
  const { calls, observations } = openBankOf(history);
  const operations = guarantee.scope === 'session' ? calls.filter(({ client }) => client !== HARNESS) : calls;
  const completed = operations.filter(({ is }) => guarantee.after.some((kind) => kind === is));
  completed.sort((a, b) => a.end - b.end);
  const search = createPrefixSearch(history);
  const pasts = new Map<number, Past>();
  const scopeOf = ({ session }: BankCall) => (guarantee.scope === 'session' ? session : -1);
  const isByAccount = guarantee.scope === 'session' && declaredLevelOf(history.header) === undefined;
  const pastOf = (call: BankCall) =>
    pasts.getOrInsertComputed(
      scopeOf(call),
      (): Past => ({ cut: 0, stamps: new Map(), sums: new Map(), ...(isByAccount && { floors: new Map() }) }),
    );
  const readCuts = new Map<BankCall, number>();
  const reportUnmatched = createUnmatchedReporter(findings, guarantee);
  /** Without a floor from reads, the search for a prefix starts where the last one of the scope ended. */
  const lastMatchedCuts = new Map<number, number>();
  let next = 0;
  let compared = 0;
  let hasChangedNode = false;
  for (const call of observations) {
    for (; next < completed.length && completed[next].end < call.invoke; next++) {
      const earlier = completed[next];
      remember(pastOf(earlier), earlier, earlier.is === 'read' ? readCuts.get(earlier) : search.cutAt(earlier.invoke));
    }
    const rule = call.is === 'read' ? guarantee.rules.read : guarantee.rules.refused;
    if (rule === undefined) continue;
    const past = pastOf(call);
    const isRequired = (transfer: TransferCall) =>
      transfer.is === 'applied' &&
      guarantee.after.includes('applied') &&
      scopeOf(transfer) === scopeOf(call) &&
      transfer.end < call.invoke;
    if (past.latest !== undefined) compared++;
    hasChangedNode ||= past.latest !== undefined && past.latest.node !== call.node;
    const isConfirmed = areStampsConfirmed(history);
    const proof =
      findStaleStamp(past, call) ?? (isConfirmed ? undefined : findMissingAmount(history, past, call, isRequired));
    if (proof !== undefined) {
      findings.lazyViolation(rule, proof);
      continue;
    }
    if (isConfirmed) continue;
    const { cut, latest } = floorOf(past, call);
    const floor: PrefixFloor = { cut, isRequired };
    const match = search.find(
      call,
      floor,
      guarantee.after.includes('read') ? undefined : lastMatchedCuts.get(scopeOf(call)),
    );
    if (match.is === 'none') {
      if (latest !== undefined) reportUnmatched(rule, call, latest, isRequired);
      continue;
    }
    if (match.is === 'undecided' && mayHaveOneOrder(history)) findings.unjudged(rule, 'budget', TOO_MANY_DOUBTS);
    readCuts.set(call, match.cut);
    lastMatchedCuts.set(scopeOf(call), match.cut);
  }
  if (guarantee.scope === 'session' && !hasChangedNode && !hasStayingClients(history))
    findings.miss(describeMissedLag(history, false));
  return findings.done({ [guarantee.counter]: compared });
}

function floorOf(past: Past, call: BankCall): Floor {
  const { floors } = past;
  if (floors === undefined) return past;
  const own = limitsOf(call).map(({ account }) => floors.get(account) ?? { cut: 0 });
  // A read must be new enough for each of its accounts, but any one debit may justify a refusal.
  const isBetter = (one: Floor, best: Floor) => (call.is === 'read' ? one.cut > best.cut : one.cut < best.cut);
  return own.reduce((best, one) => (isBetter(one, best) ? one : best));
}

function remember(past: Past, call: BankCall, cut = 0): void {
  if (cut >= past.cut) Object.assign(past, { cut, latest: call });
  const { floors } = past;
  if (floors !== undefined)
    for (const { account } of call.is === 'read' ? limitsOf(call) : call.legs)
      if (cut >= (floors.get(account)?.cut ?? 0)) floors.set(account, { cut, latest: call });
  for (const [counter, value] of call.stamps)
    if (value > (past.stamps.get(counter)?.value ?? -1)) past.stamps.set(counter, { value, call });
  if (call.is === 'read') return;
  for (const { account, change } of call.legs)
    if (change !== 0) past.sums.set(account, addToSum(past.sums.get(account) ?? EMPTY_SUM, change));
}

function findStaleStamp({ stamps }: Past, call: BankCall): (() => Explanation) | undefined {
  for (const [counter, value] of call.stamps) {
    const newest = stamps.get(counter);
    if (newest === undefined || newest.value <= value) continue;
    const [stale, known] = [value, newest.value].map((one) => formatStamps({ ...call, stamps: [[counter, one]] }));
    return () => [
      `${formatCallResult(call)}, as of ${stale}. That is stale: ${newest.call.client} had already seen ${known}.`,
      callStep(newest.call, true),
      callStep(call, true),
    ];
  }
  return undefined;
}

/** Looks for a balance that no choice among the other transfers explains, whatever their order. */
function findMissingAmount(
  history: History,
  past: Past,
  call: BankCall,
  has: (transfer: TransferCall) => boolean,
): (() => Explanation) | undefined {
  const sums = accountSumsOf(history);
  const reasons = refuteLimits(call, (limit) => {
    const sum = past.sums.get(limit.account);
    // Any debit may justify a refusal, also one on an account that no required transfer has changed.
    if (sum === undefined && call.is === 'read') return undefined;
    const expected = findUnreachableBalance(sums, limit, call.end, sum && { sum, has });
    if (expected === undefined) return undefined;
    // A balance that is impossible anyway is not stale. money-conservation reports it.
    const isStale = findUnreachableBalance(sums, limit, call.end) === undefined;
    return isStale || call.is !== 'read' ? { account: limit.account, expected, isStale } : undefined;
  });
  const stale = reasons.find(({ isStale }) => isStale);
  if (stale === undefined) return undefined;
  const { account, expected } = stale;
  return () => {
    const last = sums.acknowledged.list(account, call.invoke).findLast(has)!;
    return [
      `${formatCallResult(call, [account])}. With the ${openBankOf(history).noun}s that it must reflect, up to ${last.client}'s ${formatTransferCall(last)}, the balance of ${account} is ${expected}.`,
      callStep(last),
      callStep(call),
    ];
  };
}

/** With more transfers than this, some subset of them gives nearly any balances. */
const MAX_SUBSET_TRANSFERS = 64;
const SUBSET_STEPS = 2e6;

/**
 * Returns a function that proves a read of several accounts stale, whatever the order: some set of transfers gives all its
 * balances, but none that has the required ones. At a weak level, a read may show part of a transfer, so that proves nothing.
 */
function createOmissionSearch(history: History) {
  const { initial, transfers, noun } = openBankOf(history);
  const allowance = { steps: SUBSET_STEPS };
  const horizon = transfers[MAX_SUBSET_TRANSFERS]?.invoke ?? Infinity;
  return (call: BankCall, isRequired: PrefixFloor['isRequired']): Explanation | undefined => {
    if (call.is !== 'read' || call.end > horizon || declaredLevelOf(history.header) !== undefined) return undefined;
    const requested = transfers.filter(({ invoke }) => invoke < call.end);
    function findSetWith(included: readonly TransferCall[]) {
      const balanceOf = (account: string) => balanceAfter(initial.get(account)!, included, account);
      const optional = requested.filter((transfer) => !included.includes(transfer));
      return findMovements(limitsOf(call), balanceOf, optional, allowance);
    }
    const required = requested.filter(isRequired);
    const stale = required.length > 0 && findSetWith(required) === 'none' && findSetWith([]);
    if (!Array.isArray(stale)) return undefined;
    const isShown = (transfer: TransferCall) => call.balances.some(([account]) => changeBy(transfer, account) !== 0);
    const missing = required.findLast((transfer) => isShown(transfer) && !stale.includes(transfer))!;
    return [
      `${formatCallResult(call)}. That matches a state without ${missing.client}'s ${formatTransferCall(missing)}, and none with all the ${noun}s that it must reflect.`,
      callStep(missing),
      callStep(call),
    ];
  };
}

/** Returns a function that reports an observation which matches no prefix that is new enough. */
function createUnmatchedReporter(findings: FindingsBuilder, { after }: FreshnessGuarantee) {
  const { history } = findings;
  const matchStale = matchAnyPrefix(history);
  const findOmission = createOmissionSearch(history);
  return (rule: string, call: BankCall, latest: BankCall, isRequired: PrefixFloor['isRequired']): void => {
    const earlier =
      latest.is === 'read'
        ? `what ${latest.client} had read before`
        : `${latest.client}'s ${formatTransferCall(latest)}`;
    if (claimsOneOrder(history))
      return findings.lazyViolation(rule, () => {
        const verdict =
          matchStale(call).is === 'found'
            ? `That is stale: the bank had such a state only before ${earlier}`
            : `No state of the bank since ${earlier} explains that`;
        return [`${formatCallResult(call)}. ${verdict}.`, callStep(latest), callStep(call)];
      });
    const omission = findOmission(call, isRequired);
    if (omission !== undefined) return findings.violation(rule, ...omission);
    // Replicas that accept transfers independently may hold any subset of them, so nothing is proved. But if every
    // other result suggests a single order, the read is too suspicious for a pass.
    if (!suggestsOneOrder(history) && after.includes('applied'))
      return findings.warn(
        `the replicas apply ${openBankOf(history).noun}s in different orders, so only gross omissions can be detected`,
      );
    const why = `${formatCallResult(call)} (event ${call.end}), which seems older than ${earlier}. Balances prove that only if ${openBankOf(history).noun}s have one order; if they do, set "config: {consistency: sequential}"`;
    findings.unjudged(rule, 'ambiguous', why);
  };
}
