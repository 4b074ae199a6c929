import { ruleOfFinding } from './finding-id.js';
import type { Verdict, Violation } from './verdict.js';

/**
 * Every report lists causes before their consequences, and the first rule in this order is the one to shrink. Violations start in
 * the order of their checks, and three passes change that:
 *
 *     withBankCausesFirst   among the violations that one wrong read of a bank causes, the most specific comes first
 *     RANKS                 a stable sort by the kind of rule, from a node's own invariant to a timeout
 *     withEarliestFirst     if the first has the rank `other`, the earliest violation goes before it if it may be its cause
 */

/** A node died, or misreported the order of its events. */
const ROOT_CAUSE_RULES = ['protocol/died', 'protocol/sequence-gap', 'protocol/impossible-seen'];

/** A node's own invariant breaks at the moment of the bug, before any client can see the damage. */
function isInvariant(rule: string): boolean {
  return ['invariants/agree', 'invariants/monotonic', 'invariants/assert'].includes(rule);
}

/** Whether a violation of the rule, given as `checker/rule`, often causes others. */
export function isLikelyRootCause(rule: string): boolean {
  return isInvariant(rule) || ROOT_CAUSE_RULES.includes(rule) || rule.startsWith('durability/');
}

const RANKS = { invariant: 0, rootCause: 1, protocol: 2, foundation: 3, other: 4, cosmetic: 5, progress: 6 };

/**
 * The other checks rely on each cluster's log and on who owns each account, so they misread a run that gets either wrong.
 * `resharding/left` is only a migration that did not finish.
 */
function isFoundation(rule: string): boolean {
  return rule.startsWith('consensus/') || (rule.startsWith('resharding/') && rule !== 'resharding/left');
}

/** Rules of a lower rank are listed first. A timeout says least about its cause, so `progress` comes last. */
export function rankOfRule(rule: string, { isConsequence }: Pick<Violation, 'isConsequence'> = {}): number {
  if (isInvariant(rule)) return RANKS.invariant;
  if (isLikelyRootCause(rule)) return RANKS.rootCause;
  if (isConsequence || rule === 'protocol/misprint') return RANKS.cosmetic;
  if (rule.startsWith('protocol/') || rule === 'invariants/malformed') return RANKS.protocol;
  if (isFoundation(rule)) return RANKS.foundation;
  return rule.startsWith('progress/') ? RANKS.progress : RANKS.other;
}

/**
 * Returns the violations of all checks by rank. Ties keep the order of the checks, which systems list from causes to
 * effects, but the one that happened first leads. `name` is the rule as `checker/rule`.
 */
export function violationsInReportOrder(
  checks: readonly Verdict[],
): { checker: string; name: string; violation: Violation }[] {
  const all = checks.flatMap(({ checker, violations }) =>
    violations.map((violation) => ({ checker, name: `${checker}/${violation.rule}`, violation })),
  );
  const ranked = withBankCausesFirst(all).sort((a, b) => rankOf(a) - rankOf(b));
  return withEarliestFirst(ranked);
}

interface Found {
  checker: string;
  violation: Violation;
}

function rankOf({ checker, violation }: Found): number {
  return rankOfRule(`${checker}/${violation.rule}`, violation);
}

/** Returns the event at which a violation became certain. */
function occurrenceOf({ violation }: Found): number {
  return violation.events.at(-1) ?? Number.MAX_SAFE_INTEGER;
}

/** The order of a user's checks says nothing about causes. But a violation cannot follow from one that happened later. */
function withEarliestFirst<Entry extends Found & { name: string }>(ranked: Entry[]): Entry[] {
  const [leader] = ranked;
  if (leader === undefined || rankOf(leader) !== RANKS.other) return ranked;
  const [earliest] = sortByOccurrence(ranked);
  if (earliest.checker === leader.checker || !mayCause(earliest, leader)) return ranked;
  if (isStaleRead(earliest) && hasWrongTotal(ranked)) return ranked;
  return [earliest, ...ranked.filter((entry) => entry !== earliest)];
}

/**
 * A wrong result breaks no lock or clock. It may cause a later wrong result, but two that overlap in time are usually
 * one anomaly, which the earlier check describes better.
 */
function mayCause(first: Found & { name: string }, second: Found & { name: string }): boolean {
  const isAboutResults = (one: typeof first) => bankPlaceOf(one) >= 0 || one.checker === 'replica-agreement';
  if (!isAboutResults(first)) return true;
  return isAboutResults(second) && second.violation.events.every((row) => row > occurrenceOf(first));
}

/** One wrong read of a bank violates several of these. The first that it violates says most about the bug. */
const BANK_CAUSES = ['snapshot-consistency/torn-read', 'serializability/no-order'];
const BANK_EFFECTS = ['money-conservation/', 'read-your-writes/', 'monotonic-reads/', 'linearizability/'];

const WRONG_TOTALS = ['money-conservation/read-total', 'money-conservation/total', 'money-conservation/grand-total'];

/** Once money is created or lost, a balance no longer shows which transfers it includes, and any read may look stale. */
function hasWrongTotal(all: readonly { name: string }[]): boolean {
  return all.some(({ name }) => WRONG_TOTALS.includes(name));
}

function isStaleRead({ name }: { name: string }): boolean {
  return name.startsWith('read-your-writes/') || name.startsWith('monotonic-reads/');
}

/** Returns the index of the rule among the causes and effects of a wrong read of a bank, or -1 if it is neither. */
function bankPlaceOf({ name }: { name: string }): number {
  return [...BANK_CAUSES, ...BANK_EFFECTS].findIndex((start) => name.startsWith(start));
}

/** Sorts those violations among their own places, if a check that users add behind a bank's defaults has failed. */
function withBankCausesFirst<Entry extends { name: string }>(all: Entry[]): Entry[] {
  const has = (start: string) => all.some(({ name }) => name.startsWith(start));
  const isMisread =
    (has('read-your-writes/') && has('linearizability/')) || (all.some(isStaleRead) && hasWrongTotal(all));
  if (!BANK_CAUSES.some(has) && !isMisread) return all;
  const sorted = all.filter((entry) => bankPlaceOf(entry) >= 0).sort((a, b) => bankPlaceOf(a) - bankPlaceOf(b));
  return all.map((entry) => (bankPlaceOf(entry) < 0 ? entry : sorted.shift()!));
}

/** Sorts violations by the event at which each became certain. Cosmetic ones and timeouts still come last. */
export function sortByOccurrence<Entry extends Found>(entries: readonly Entry[]): Entry[] {
  const placeOf = (entry: Entry) => Math.max(RANKS.other, rankOf(entry));
  return entries.toSorted((a, b) => placeOf(a) - placeOf(b) || occurrenceOf(a) - occurrenceOf(b));
}

/** Returns the violated rules as `checker/rule`, in the order of their first violations. */
export function rulesInReportOrder(checks: readonly Verdict[]): string[] {
  return [...new Set(violationsInReportOrder(checks).map(({ name }) => name))];
}

/**
 * Whether a finding may be only an effect of one that its run lists earlier. Several checkers often see one anomaly, but the rules
 * of one checker look for different ones. An invariant or a crash with a name has its own place in the program.
 */
export function mayFollowFrom(id: string, earlier: string): boolean {
  const [checker, other] = [id, earlier].map((one) => one.split('/', 1)[0]);
  // A crash leaves work undone, but explains no result that contradicts the others.
  if (ruleOfFinding(earlier) === 'protocol/died' && ['linearizability', 'serializability'].includes(checker))
    return false;
  return id === ruleOfFinding(id) && id !== 'protocol/died' && (checker !== other || checker === 'progress');
}
