import type { History } from '../../src/history/history.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME } from '../../src/history/transactions/model.js';
import { describeAmbiguousInitialValue } from '../../src/history/transactions/preloaded.js';
import type { Findings, TimeBudget } from '../base/checker.js';
import { createFindings } from '../base/findings.js';
import { createSearchBudget, type SearchBudget } from '../base/search-budget.js';
import type { CoverageFacts } from '../base/verdict.js';
import { checkKnownOrder } from '../engines/transactions/known-order/check.js';
import {
  ISOLATION_LEVELS,
  type IsolationLevel,
  levelImplies,
  READ_UNCOMMITTED,
  type SelectableLevel,
} from '../engines/transactions/levels.js';
import { checkReadUncommitted } from '../engines/transactions/read-uncommitted.js';
import { reportAnomaly } from '../engines/transactions/report-anomaly.js';
import { type IsolationResult, noCertificate } from '../engines/transactions/result.js';
import { checkUnknownOrder } from '../engines/transactions/unknown-order/check.js';
import { describeMissedConflict, hasConcurrentConflict } from './conflicts.js';

/**
 * Checks transactions at the requested level. Lists and versions show the order of each key's writes, so a cycle in their
 * dependency graph decides (`checkKnownOrder`). Registers do not, so an order must be inferred or found (`checkUnknownOrder`).
 */
export function checkTransactions(
  history: History,
  transactions: Transactions,
  requested: SelectableLevel,
  options: Record<string, unknown>,
  timeLimit?: TimeBudget,
): Findings {
  const level = transactions.hasRealTime ? requested : (LEVEL_WITHOUT_REAL_TIME[requested] ?? requested);
  const steps = timeLimit?.seconds && timeLimit.seconds * STEPS_PER_SECOND;
  const budget = createSearchBudget(steps, undefined, timeLimit?.isOver);
  const result = checkAtLevel(transactions, level, budget, options.likeElle === true);

  const findings = createFindings(history);
  for (const anomaly of result.anomalies) reportAnomaly(anomaly, history, transactions, findings);
  // At this level, a warning says that G0 may have been missed. A user who asks for Elle's definitions has accepted that.
  const note = level === READ_UNCOMMITTED && options.likeElle !== true ? findings.qualify : findings.warn;
  for (const warning of result.warnings ?? []) note(warning);
  if (result.anomalies.length > 0) {
    const levels = findOtherLevels(result, level);
    // No level holds if a value came out of thin air, and the log does not say whether it did.
    if (transactions.assumedInitialValue !== undefined) levels.holding = [];
    findings.warn(`this failure ${formatRuledOutLevels(levels)}`, { levels });
  }
  const isUndecided = transactions.assumedInitialValue !== undefined && result.anomalies.length === 0;
  if (transactions.assumedInitialValue !== undefined)
    (isUndecided ? markAmbiguous : findings.warn)(describeAmbiguousInitialValue(transactions.assumedInitialValue));
  const mainRule = level === READ_UNCOMMITTED ? 'G0' : 'G2-item';
  if (result.unknown !== undefined) findings.unjudged(mainRule, result.unknown.reason, result.unknown.why);
  const sufficient = options.sufficient as SelectableLevel | undefined;
  if (sufficient !== undefined && result.anomalies.length === 0) {
    const { anomalies, unknown } = checkAtLevel(transactions, sufficient, budget, false);
    const why = `${level} holds but ${sufficient} does not, and the requested model lies between them`;
    if (anomalies.length > 0) findings.unjudged(mainRule, 'ambiguous', why);
    else if (unknown !== undefined) findings.unjudged(mainRule, unknown.reason, unknown.why);
  }
  if (level !== requested)
    findings.unjudged(
      'G2-item-realtime',
      'unsupported',
      `${requested} requires real-time order, which the log does not record`,
    );
  const observations = countObservations(transactions);
  if (observations === 0)
    findings.unjudged(mainRule, 'vacuous', 'no transaction observed a key that another transaction wrote');
  if (history.header.host !== 'import' && !hasConcurrentConflict(transactions))
    findings.miss(describeMissedConflict(history));
  const certificate = isUndecided
    ? noCertificate(level, describeAmbiguousInitialValue(transactions.assumedInitialValue!))
    : result.certificate;
  return findings.done({ ...countOutcomes(transactions), ...result.counts, observations }, certificate);

  function markAmbiguous(why: string): void {
    findings.unjudged('thin-air', 'ambiguous', why, 'unstated-assumption');
  }
}

function checkAtLevel(
  transactions: Transactions,
  level: SelectableLevel,
  budget: SearchBudget,
  isLikeElle: boolean,
): IsolationResult {
  if (level === READ_UNCOMMITTED) return checkReadUncommitted(transactions, budget, isLikeElle);
  const checkLevel = transactions.model === 'register' ? checkUnknownOrder : checkKnownOrder;
  const result = checkLevel(transactions, level, budget);
  const isAllowed =
    isLikeElle && level === 'read-committed' && result.anomalies.every(({ rule }) => rule === 'internal');
  if (!isAllowed || result.anomalies.length === 0) return result;
  const why = "a transaction did not read its own write, which Elle's read-committed allows and Adya's does not";
  return { ...result, anomalies: [], warnings: [why], certificate: noCertificate(level, why) };
}

/** More than any machine achieves, so that the time limit ends the search and not the step limit. */
const STEPS_PER_SECOND = 2e8;

/** The strongest part of a strict level that can be checked without real time. */
const LEVEL_WITHOUT_REAL_TIME: Partial<Record<SelectableLevel, IsolationLevel>> = {
  'strict-serializable': 'strong-session-serializable',
  'strict-snapshot-isolation': 'strong-session-snapshot-isolation',
};

function countOutcomes({ count, outcome }: Transactions): Record<string, number> {
  const counts = { transactions: count, ok: 0, failed: 0, unanswered: 0 };
  for (let t = 0; t < count; t++) {
    if (outcome[t] === TX_OUTCOME.ok) counts.ok++;
    else if (outcome[t] === TX_OUTCOME.fail) counts.failed++;
    else counts.unanswered++;
  }
  return counts;
}

/**
 * Counts reads of another transaction's write, reads of the initial state of a key that another transaction writes, and
 * writes that replace a version. A read of a transaction's own write does not count.
 */
function countObservations({ micro, key, keys, version, replaced, list, first, count, outcome }: Transactions): number {
  const writer = new Int32Array(keys).fill(NO_WRITER);
  for (let t = 0; t < count; t++) {
    for (let op = first[t]!; op < first[t + 1]! && outcome[t] !== TX_OUTCOME.fail; op++) {
      if (micro[op] === MICRO_OP.write && writer[key[op]!] !== t)
        writer[key[op]!] = writer[key[op]!] === NO_WRITER ? t : MANY_WRITERS;
    }
  }
  const stamp = new Int32Array(keys).fill(-1);
  const ownWrites = new Int32Array(keys);
  let observations = 0;
  for (let t = 0; t < count; t++) {
    if (outcome[t] !== TX_OUTCOME.ok) continue;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const k = key[op]!;
      if (stamp[k] !== t) ownWrites[k] = 0;
      stamp[k] = t;
      if (micro[op] === MICRO_OP.write) {
        ownWrites[k]!++;
        observations += Number((replaced?.[op] ?? INITIAL_VERSION) >= 0);
      } else if (version[op] === INITIAL_VERSION) observations += Number(writer[k] !== NO_WRITER && writer[k] !== t);
      else if (version[op]! >= 0)
        observations += Number(list === undefined ? ownWrites[k] === 0 : list[op + 1]! - list[op]! > ownWrites[k]!);
    }
  }
  return observations;
}

const NO_WRITER = -1;
const MANY_WRITERS = -2;

/** Returns the weakest violated levels and the strongest levels that still hold. */
function findOtherLevels({ holds = {} }: IsolationResult, level: SelectableLevel): OtherLevels {
  if (level === READ_UNCOMMITTED) return { ruledOut: [level], holding: [] };
  const levels = Object.keys(ISOLATION_LEVELS) as IsolationLevel[];
  const satisfied = levels.filter((other) => holds[other] === true);
  const violated = levels.filter((other) => holds[other] === false || levelImplies(other, level));
  const strongest = satisfied.filter((one) => !satisfied.some((other) => other !== one && levelImplies(other, one)));
  const weakest = violated.filter((one) => !violated.some((other) => other !== one && levelImplies(one, other)));
  return { ruledOut: weakest, holding: strongest };
}

type OtherLevels = NonNullable<CoverageFacts['levels']>;

/** Returns the predicate of a sentence about a failure. */
export function formatRuledOutLevels({ ruledOut, holding }: OtherLevels): string {
  const rest = holding.length > 0 ? `; ${holding.join(', ')} still holds` : '';
  return `rules out ${ruledOut.join(', ')} and all stronger levels${rest}`;
}
