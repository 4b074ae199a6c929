import type { PromiseSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { clientOperationsOf, ENDED_OK } from '../analysis/operations.js';
import { isBetweenGroups } from '../analysis/ownership.js';
import { formatTimes } from './counted.js';
import { truncateMessage } from './findings.js';
import { REMEDY_BY_REASON } from './run-checker.js';
import { type CheckerRequest, findChecker } from './run-checkers.js';
import {
  countOperationOutcomes,
  findNeverSucceeded,
  isAlwaysCollectedEarly,
  mostFrequentFailureReason,
  runWarningsOf,
} from './run-warnings.js';
import type { UncheckedRule, Verdict } from './verdict.js';

/** What all checks of a run come to. */
export interface RunVerdict {
  verdict: 'pass' | 'fail' | 'unknown';
  /** One sentence. */
  because: string;
  /** Names of checks that ran by default and had nothing to judge. */
  notExercised: string[];
  /** What the run never put to the test, and the like: it changes no verdict. */
  remarks: string[];
  /** A pass that takes on trust what only the nodes' own events could show: these promises. */
  onTrust: string[];
}

/** What a run is held to, besides its checks. */
export interface RunVerdictOptions {
  /** Of its system. */
  promises?: readonly PromiseSpec[] | undefined;
  /** Whether promises that only a node's own events can show are taken on trust. */
  blackBox?: boolean | undefined;
}

/**
 * Fail if a check failed; else unknown if a check that was asked for by name is unknown, if a promise of the system was
 * put to the test and could not be judged, if no operation succeeded, or if no safety check passed; else pass. Checks that
 * ran only by default and are unknown are listed as not exercised. What only the nodes' own events could show may be taken
 * on trust. `verdicts[i]` answers `requests[i]`.
 */
export function computeRunVerdict(
  verdicts: readonly Verdict[],
  requests: readonly CheckerRequest[],
  history: History,
  { promises = [], blackBox = false }: RunVerdictOptions = {},
): RunVerdict {
  const checks = verdicts.map((verdict, i) => ({
    ...verdict,
    isNamed: requests[i].named,
    by: findChecker(requests[i]),
  }));
  const [passed, failed, unknown] = (['pass', 'fail', 'unknown'] as const).map((verdict) =>
    checks.filter((check) => check.verdict === verdict),
  );
  const notExercised = unknown.filter(({ isNamed }) => !isNamed).map(({ checker }) => checker);
  const undecided = unknown.filter(({ isNamed }) => isNamed);
  const { open: unchecked, remarks } = checkProperties(history, verdicts, promises);
  const common = { notExercised, remarks: [...runWarningsOf(history), ...remarks], onTrust: [] };
  if (failed.length > 0) return { verdict: 'fail', because: formatFailed(failed), ...common };

  // More events of the nodes would show what has no other remedy.
  const trusted = unchecked.filter(
    ({ reason, isExternal: isOutside }) => blackBox && !isOutside && REMEDY_BY_REASON[reason] === undefined,
  );
  const hasSafetyPass = passed.some(({ by }) => Object.values(by?.rules ?? {}).some(({ kind }) => kind === 'safety'));
  const because =
    formatUndecided(undecided.filter(({ reason }) => !blackBox || reason !== 'unsupported')) ??
    whyNothingSucceeded(history) ??
    formatUnchecked(unchecked.filter((property) => !trusted.includes(property))) ??
    (hasSafetyPass ? undefined : 'no safety check passed: nothing was shown to be right');
  if (because !== undefined) return { verdict: 'unknown', because, ...common };
  const missing = notExercised.length === 0 ? '' : `; not exercised: ${notExercised.join(', ')}`;
  const onTrust = [...trusted.map(({ says }) => says), ...undecided.map(({ by }) => by!.says)];
  return {
    ...common,
    verdict: 'pass',
    because: `${passed.map((one) => one.checker).join(', ')} passed${missing}`,
    onTrust,
  };
}

/** What much else may follow from: a node that is gone, or tells wrongly what it did in which order. */
const ROOT_CAUSE_RULES = ['protocol/died', 'protocol/sequence-gap', 'protocol/impossible-seen'];

function formatFailed(failed: readonly Verdict[]): string {
  const names = failed.map(({ checker }) => checker).join(', ');
  const others = failed.length === 1 ? '' : ` (${failed.length} checks failed: ${names})`;
  const all = failed.flatMap(({ checker, violations }) =>
    violations.map(({ rule, summary }) => ({ name: `${checker}/${rule}`, summary })),
  );
  const root = all.find(({ name }) => ROOT_CAUSE_RULES.includes(name));
  const { name, summary } = root ?? all[0];
  const caveat = root === undefined || failed.length === 1 ? '' : '; the rest may only follow from that';
  return `${name}: ${summary}${caveat}${others}`;
}

function formatUndecided([first, ...others]: readonly Verdict[]): string | undefined {
  if (first === undefined) return undefined;
  const why = first.why === undefined ? '' : `: ${first.why}`;
  const names = others.map(({ checker, reason }) => `${checker} (${reason})`).join(', ');
  const more = others.length === 0 ? '' : `; so ${others.length === 1 ? 'is' : 'are'} ${names}`;
  return `${first.checker} is undecided (${first.reason})${why}${more}`;
}

/** Where no operation of a run succeeded: that, and how most of them ended. */
function whyNothingSucceeded(history: History): string | undefined {
  const { operations, ok } = countOperationOutcomes(history);
  const { host, scenario } = history.header;
  if (ok > 0 || (operations === 0 && (host === 'import' || scenario === null))) return undefined;
  if (operations === 0) return 'nothing was put to the test, as no client began an operation';
  const [reason, times] = mostFrequentFailureReason(history) ?? [];
  const share = times === operations ? '' : ` (${times} of ${operations})`;
  const detail = reason === undefined ? '' : `: ${truncateMessage(reason)}${share}`;
  const remedy = hasExpectations(history)
    ? '; where that is meant, add a step that succeeds, or "expect: unknown"'
    : '';
  return `nothing was put to the test, as no operation succeeded${detail}${remedy}`;
}

/** A scenario that says of its steps what is to come of them may want them to fail. */
function hasExpectations({ header: { scenario } }: History): boolean {
  const steps = [(scenario as { steps?: unknown } | null)?.steps ?? []].flat() as { together?: []; expect?: unknown }[];
  return steps.flatMap((step) => step?.together ?? [step]).some((step) => step?.expect !== undefined);
}

/** A promise of the system that the run put to the test and that could not be judged, and how its nodes would show it. */
type UncheckedProperty = Pick<PromiseSpec, 'says' | 'evidence'> & MissingEvidence;

interface MissingEvidence extends Pick<UncheckedRule, 'reason' | 'why'> {
  /** Whether answers, or money in them, are seen to be missing: that is never taken on trust. */
  isExternal?: boolean;
  evidence?: string;
}

function formatUnchecked([first, ...others]: readonly UncheckedProperty[]): string | undefined {
  if (first === undefined) return undefined;
  const remedy = REMEDY_BY_REASON[first.reason] ?? `it would show if ${first.evidence}`;
  const more = others.length === 0 ? '' : `; nor whether ${others.map(({ says }) => says).join(', and whether ')}`;
  return `nobody can say whether ${first.says}: ${first.why}; ${remedy}${more}`;
}

/**
 * Which of its system's promises a run leaves open, and what is to be said of others. A promise counts as kept if none of its
 * rules was left unjudged; those whose checks were not asked for are nobody's business here, and neither are those of programs
 * whose output alone is seen.
 */
function checkProperties(history: History, verdicts: readonly Verdict[], promises: readonly PromiseSpec[]) {
  const { host, scenario } = history.header;
  const unchecked: UncheckedProperty[] = [];
  const remarks: string[] = [];
  const expectsSuccess = scenario !== null && !hasExpectations(history);
  for (const { property, attempted, refused, isExercised } of host === 'import'
    ? []
    : countAttempts(history, promises)) {
    const { says, evidence, rules } = property;
    const checks = verdicts.filter(({ checker }) => rules.some((rule) => rule.startsWith(`${checker}/`)));
    if (checks.length === 0 || (property.betweenGroups && !isExercised)) continue;
    const missing = isExercised ? findMissingEvidence(history, rules, checks) : undefined;
    const undecided = checks.find(({ verdict }) => verdict === 'unknown');
    if (!isExercised && attempted > 0 && expectsSuccess) {
      unchecked.push({ says, reason: 'vacuous', isExternal: true, ...whyNotExercised(attempted, refused) });
    } else if (!isExercised || missing?.reason === 'precondition') remarks.push(`not put to the test: ${says}`);
    else if (missing !== undefined) unchecked.push({ says, evidence, ...missing });
    else if (undecided !== undefined)
      remarks.push(`${says}, as far as could be seen; that it was no luck, nobody can say: ${undecided.why}`);
  }
  for (const [kind, times] of expectsSuccess && host !== 'import' ? findNeverSucceeded(history) : []) {
    const why = `${kind} was asked for ${formatTimes(times)}, and never succeeded`;
    if (times < MIN_FAILURES_FOR_UNKNOWN || isAlwaysCollectedEarly(history, kind)) remarks.push(why);
    else unchecked.push({ says: `${kind} works`, evidence: 'it did', reason: 'vacuous', why, isExternal: true });
  }
  return { open: unchecked, remarks };
}

/** Operations would have put a promise to the test, and none was carried out. */
function whyNotExercised(attempted: number, refused: number): Pick<UncheckedProperty, 'why' | 'evidence'> {
  const which =
    attempted === 1
      ? 'the only operation that would show it was'
      : `the ${attempted} operations that would show it were`;
  return refused === attempted
    ? { why: `${which} refused for want of money`, evidence: 'an amount were covered by its account' }
    : { why: `${which} not carried out`, evidence: 'one succeeded' };
}

/** Fewer operations of a kind may all fail by bad luck. */
const MIN_FAILURES_FOR_UNKNOWN = 10;

/** Rules for which nodes need only answer `dump`. */
const FINAL_READ_RULES = ['money-conservation/total', 'money-conservation/grand-total'];

function findMissingEvidence(
  { header }: History,
  rules: readonly string[],
  checks: readonly Verdict[],
): MissingEvidence | undefined {
  for (const { checker, reason, coverage } of checks) {
    const unjudged = coverage.unjudged.filter(({ rule }) => rules.includes(`${checker}/${rule}`));
    const finalReadRule = unjudged.find(
      (one) => REMEDY_BY_REASON[one.reason] === undefined && FINAL_READ_RULES.includes(`${checker}/${one.rule}`),
    );
    // Where nodes take messages only when they are told to, money is meant to be left waiting.
    if (finalReadRule?.reason === 'ambiguous')
      return {
        ...finalReadRule,
        isExternal: header.config.manual !== true,
        evidence: 'every node tells what it has taken, by Ts-Seen or recv',
      };
    if (finalReadRule !== undefined) return { ...finalReadRule, isExternal: true };
    if (unjudged.length > 0) return unjudged[0];
    if (reason === 'vacuous') return { reason, why: `${checker} found nothing to judge` };
    if (reason === 'incomplete-history') return { reason, why: 'the history stops before its end' };
  }
  return undefined;
}

/** How a run puts promises to the test: how many operations would have done so, how many were refused, and whether one was carried out. */
function countAttempts(history: History, promises: readonly PromiseSpec[]) {
  const operations = clientOperationsOf(history);
  /** `prepared`: sessions in which one of the operations has been carried out that have to come first. */
  const attempts = promises.map((property) => ({
    property,
    attempted: 0,
    refused: 0,
    isExercised: false,
    prepared: new Set<number>(),
  }));
  for (let i = 0; i < operations.count && attempts.some(({ isExercised }) => !isExercised); i++) {
    if (operations.isHarness(i)) continue;
    const name = String(operations.args(i).do);
    const session = operations.session[i];
    const isRefused = operations.result(i).result === 'refused';
    const succeeded = operations.ending[i] === ENDED_OK && !isRefused;
    for (const attempt of attempts) {
      const { by, after, betweenGroups } = attempt.property;
      if (betweenGroups && !isBetweenGroups(history, operations.args(i))) continue;
      if (by.includes(name) && (after === undefined || attempt.prepared.has(session))) {
        attempt.attempted++;
        attempt.refused += Number(isRefused);
        attempt.isExercised ||= succeeded;
      }
      if (succeeded && after?.includes(name)) attempt.prepared.add(session);
    }
  }
  return attempts;
}
