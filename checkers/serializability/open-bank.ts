/**
 * Each transfer and each read of a bank is a transaction, but a balance does not name the writes behind it, so there is no
 * dependency graph. A pass needs a serial order, which the search for a linearization finds, with less and less regard for
 * real time. A violation must hold whatever the order. Only the final reads always come last.
 */

import { declaredLevelOf } from '../../src/history/bank-consistency.js';
import type { History } from '../../src/history/history.js';
import { isNegative } from '../../src/support/exact-numbers.js';
import type { Findings, TimeBudget } from '../base/checker.js';
import { createFindings, type Diagnosis } from '../base/findings.js';
import { accountSumsOf, findUnreachableBalance, surplusOf, totalRangeAt } from '../engines/bank/account-sums.js';
import { finalBankStateOf } from '../engines/bank/final-state.js';
import { explainBankAnomaly } from '../engines/bank/likely-anomaly.js';
import { checkOpenBankOrder, isLinearizableBank, toAccountGroup } from '../engines/bank/linearization/check.js';
import { createBankPartition } from '../engines/bank/linearization/partitions.js';
import { findEarlyFork } from '../engines/bank/long-fork.js';
import { guessSerialOrder } from '../engines/bank/serial-order.js';
import { findSessionOrder } from '../engines/bank/session-order.js';
import { DEFAULT_SEARCH_LIMITS, type SearchLimits, searchInTurns } from '../engines/order/take-turns.js';
import { levelImplies, type SelectableLevel } from '../engines/transactions/levels.js';
import { type BankCall, listReadsOfTransfers, openBankOf, refuteLimits } from '../evidence/bank/calls.js';
import { callStep, formatCallResult } from '../evidence/bank/format.js';
import { areStampsConfirmed, bankEvidenceOf } from '../evidence/bank/order-evidence.js';
import { describeMissedConflict, hasConcurrentBankConflict } from './conflicts.js';

const RULE = 'no-order';
/** About a second. Without real time, more work seldom decides. */
const RELAXED_SEARCH_STEPS = 2e6;
const MAX_SHORT_HISTORY = 1000;
const MAX_CALLS_SHOWN = 12;

/**
 * A violation of `level` fails, and a pass needs `sufficient`, which may be stronger. The work is done in this order:
 *
 * 1. A strict level is linearizability, which has its own check.
 * 2. Look for a result that no order can explain (`refutation`).
 * 3. Without one, try the shortcuts to a pass: a guessed order, or a linearization, which satisfies every level.
 * 4. Search for a serial order, with limited effort.
 * 5. If that neither suffices nor refutes, a linearization may still give a pass.
 */
export function checkOpenBankIsolation(
  history: History,
  level: SelectableLevel,
  sufficient = level,
  timeLimit?: TimeBudget,
): Findings {
  const findings = createFindings(history);
  const counts = {
    transactions: bankEvidenceOf(history).completed.length,
    observations: listReadsOfTransfers(openBankOf(history)).length,
  };
  const missedHazard = hasConcurrentBankConflict(openBankOf(history)) ? undefined : describeMissedConflict(history);
  findings.miss(missedHazard);
  if (levelImplies(level, 'strict-snapshot-isolation')) {
    const { violations, unjudged = [] } = checkOpenBankOrder(history, timeLimit);
    const own = violations.filter(({ rule }) => rule === RULE);
    return {
      violations: own,
      unjudged,
      counts: { ...counts, violations: own.length },
      ...(missedHazard && { missedHazard }),
    };
  }
  const refutation = findImpossibleResult(history);
  const isLinearizable = () => isLinearizableBank(history, timeLimit);
  // A bank with stale reads can keep that search busy for a minute, so a short history tries the limited searches first.
  const startsWithRealTime =
    declaredLevelOf(history.header) === 'linearizable' || counts.transactions > MAX_SHORT_HISTORY;
  // The stronger levels have searches of their own, which also decide this check.
  const isStronger = ['linearizable', 'sequential'].includes(declaredLevelOf(history.header) ?? '');
  const needsOnlyOrder = !isStronger && levelImplies('serializable', sufficient);
  if (refutation === undefined && needsOnlyOrder && guessSerialOrder(history)) return findings.done(counts);
  if (refutation === undefined && startsWithRealTime && isLinearizable()) return findings.done(counts);
  const limits = {
    ...DEFAULT_SEARCH_LIMITS,
    steps: timeLimit === undefined ? RELAXED_SEARCH_STEPS : Infinity,
    isTimeUp: timeLimit?.isOver,
  };
  let result = refutation ?? findSerialOrder(history, limits);
  if (result === 'found' && declaredLevelOf(history.header) === 'sequential')
    result = findSessionOrder(history, limits);
  const isEnough = result === 'found' && levelImplies('serializable', sufficient);
  // Nothing suggests that a ledger without a level is linearizable, so that is not worth the wait.
  const isWorthSearching =
    declaredLevelOf(history.header) !== undefined || timeLimit !== undefined || result === 'found';
  if (!isEnough && typeof result === 'string' && isWorthSearching && isLinearizable()) return findings.done(counts);
  if (result === 'undecided')
    findings.unjudged(
      RULE,
      'budget',
      'the search neither found a serial order of the results nor ruled one out. Use fewer clients, or add a position to each reply',
    );
  // A transfer writes every account that it reads, so snapshot isolation is serializable in a bank.
  else if (result !== 'found' && levelImplies(level, 'snapshot-isolation')) findings.violation(RULE, ...result);
  else if (!isEnough)
    findings.unjudged(
      RULE,
      'ambiguous',
      `the results are not linearizable, and balances do not show whether they satisfy ${sufficient}`,
    );
  return findings.done(counts);
}

/** Finds a result that no serial order explains, even on its own. */
function findImpossibleResult(history: History): Diagnosis | undefined {
  const bank = openBankOf(history);
  const [error] = finalBankStateOf(history).errors;
  if (error !== undefined) {
    // Money that stays missing is a matter for money-conservation.
    const isConsequence = surplusOf(history, error.read) !== 0;
    const text = `no serial order explains the results: ${error.summary}`;
    if (isConsequence) return [{ text, isConsequence }, callStep(error.read)];
    const [, ...steps] = explainBankAnomaly(history) ?? [text];
    const last = callStep(error.read);
    return [text, ...steps.filter(({ why }) => why !== last.why), last];
  }
  const mayOverdraw = history.header.config.negativeBalances === true;
  const isImpossible = (call: BankCall) =>
    surplusOf(history, call, totalRangeAt(history, history.length)) !== 0 ||
    refuteLimits(call, (limit) =>
      isNegative(limit.max) && !mayOverdraw
        ? 'negative'
        : findUnreachableBalance(accountSumsOf(history), limit, history.length),
    ).length > 0;
  const call = bank.observations.find(isImpossible);
  return call && [`${formatCallResult(call)}. No serial order of the ${bank.noun}s gives that result.`, callStep(call)];
}

function findSerialOrder(history: History, limits: SearchLimits): Diagnosis | 'found' | 'undecided' {
  const { reads, isUndecided } = finalBankStateOf(history);
  if (areStampsConfirmed(history) && !isUndecided) return 'found';
  const { calls } = bankEvidenceOf(history);
  if (guessSerialOrder(history)) return 'found';
  const finalReads = new Set<BankCall>(reads);

  /** Searches as if some calls had been invoked before all others. */
  function search(mayComeEarly: (call: BankCall) => boolean) {
    const retimed = calls.map((call, index) => ({
      ...call,
      invoke: mayComeEarly(call) && !finalReads.has(call) ? index : call.invoke + calls.length,
      end: call.end + calls.length,
    }));
    retimed.sort((a, b) => a.invoke - b.invoke);
    const partition = createBankPartition(history, toAccountGroup(history, retimed));
    const [[, outcome]] = searchInTurns([partition], limits);
    return outcome.is;
  }

  // Real time prunes the search, so it is given up in stages: for no call, then for reads and refusals, then for all. Only the last
  // search allows every serial order, so only its failure is a violation.
  if (declaredLevelOf(history.header) === undefined && search(() => false) === 'linearizable') return 'found';
  if (search(({ is }) => is === 'read' || is === 'refused') === 'linearizable') return 'found';
  const outcome = search(() => true);
  if (outcome === 'linearizable') return 'found';
  if (outcome !== 'violation') return findEarlyFork(history) ?? 'undecided';
  const [, ...suspects] = (calls.length > MAX_CALLS_SHOWN && explainBankAnomaly(history)) || [''];
  return [
    `no serial order of the ${calls.length} ${openBankOf(history).noun}s and reads explains all their results, even if real time is ignored.`,
    ...(suspects.length > 0 ? suspects : calls.slice(-MAX_CALLS_SHOWN).map((call) => callStep(call))),
  ];
}
