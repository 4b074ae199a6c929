import type { PromiseSpec } from '../src/history/header.js';
import type { History } from '../src/history/history.js';
import { isBetweenGroups } from './evidence/holders.js';
import { OK, operationsOf } from './evidence/operations.js';
import { checkerFor, type Request } from './judge-all.js';
import { isTooEarly, mostFrequentReason, neverSucceeded, remarksOn, shareOf } from './remarks.js';
import { often } from './verdict/counted.js';
import { clip } from './verdict/findings.js';
import { REMEDIES } from './verdict/judge.js';
import type { Unjudged, Verdict } from './verdict/verdict.js';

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
export interface Standard {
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
export function overallVerdict(
  verdicts: readonly Verdict[],
  requests: readonly Request[],
  history: History,
  { promises = [], blackBox = false }: Standard = {},
): RunVerdict {
  const checks = verdicts.map((verdict, i) => ({
    ...verdict,
    isNamed: requests[i].named,
    by: checkerFor(requests[i]),
  }));
  const [passed, failed, unknown] = (['pass', 'fail', 'unknown'] as const).map((verdict) =>
    checks.filter((check) => check.verdict === verdict),
  );
  const notExercised = unknown.filter(({ isNamed }) => !isNamed).map(({ checker }) => checker);
  const undecided = unknown.filter(({ isNamed }) => isNamed);
  const { open, remarks } = judgePromises(history, verdicts, promises);
  const told = { notExercised, remarks: [...remarksOn(history), ...remarks], onTrust: [] };
  if (failed.length > 0) return { verdict: 'fail', because: spellFailed(failed), ...told };

  // More events of the nodes would show what has no other remedy.
  const trusted = open.filter(({ reason, isOutside }) => blackBox && !isOutside && REMEDIES[reason] === undefined);
  const isSafe = passed.some(({ by }) => Object.values(by?.rules ?? {}).some(({ kind }) => kind === 'safety'));
  const because =
    spellUndecided(undecided.filter(({ reason }) => !blackBox || reason !== 'unsupported')) ??
    whyFruitless(history) ??
    spellOpen(open.filter((promise) => !trusted.includes(promise))) ??
    (isSafe ? undefined : 'no safety check passed: nothing was shown to be right');
  if (because !== undefined) return { verdict: 'unknown', because, ...told };
  const missing = notExercised.length === 0 ? '' : `; not exercised: ${notExercised.join(', ')}`;
  const onTrust = [...trusted.map(({ says }) => says), ...undecided.map(({ by }) => by!.says)];
  return {
    ...told,
    verdict: 'pass',
    because: `${passed.map((one) => one.checker).join(', ')} passed${missing}`,
    onTrust,
  };
}

/** What much else may follow from: a node that is gone, or tells wrongly what it did in which order. */
const ROOTS = ['protocol/died', 'protocol/sequence-gap', 'protocol/impossible-seen'];

function spellFailed(failed: readonly Verdict[]): string {
  const names = failed.map(({ checker }) => checker).join(', ');
  const others = failed.length === 1 ? '' : ` (${failed.length} checks failed: ${names})`;
  const all = failed.flatMap(({ checker, violations }) =>
    violations.map(({ rule, summary }) => ({ name: `${checker}/${rule}`, summary })),
  );
  const root = all.find(({ name }) => ROOTS.includes(name));
  const { name, summary } = root ?? all[0];
  const doubt = root === undefined || failed.length === 1 ? '' : '; the rest may only follow from that';
  return `${name}: ${summary}${doubt}${others}`;
}

function spellUndecided([first, ...others]: readonly Verdict[]): string | undefined {
  if (first === undefined) return undefined;
  const why = first.why === undefined ? '' : `: ${first.why}`;
  const names = others.map(({ checker, reason }) => `${checker} (${reason})`).join(', ');
  const more = others.length === 0 ? '' : `; so ${others.length === 1 ? 'is' : 'are'} ${names}`;
  return `${first.checker} is undecided (${first.reason})${why}${more}`;
}

/** Where no operation of a run succeeded: that, and how most of them ended. */
function whyFruitless(history: History): string | undefined {
  const { operations, ok } = shareOf(history);
  const { host, scenario } = history.header;
  if (ok > 0 || (operations === 0 && (host === 'import' || scenario === null))) return undefined;
  if (operations === 0) return 'nothing was put to the test, as no client began an operation';
  const [reason, times] = mostFrequentReason(history) ?? [];
  const share = times === operations ? '' : ` (${times} of ${operations})`;
  const told = reason === undefined ? '' : `: ${clip(reason)}${share}`;
  const remedy = hasExpectations(history)
    ? '; where that is meant, add a step that succeeds, or "expect: unknown"'
    : '';
  return `nothing was put to the test, as no operation succeeded${told}${remedy}`;
}

/** A scenario that says of its steps what is to come of them may want them to fail. */
function hasExpectations({ header: { scenario } }: History): boolean {
  const steps = [(scenario as { steps?: unknown } | null)?.steps ?? []].flat() as { together?: []; expect?: unknown }[];
  return steps.flatMap((step) => step?.together ?? [step]).some((step) => step?.expect !== undefined);
}

/** A promise of the system that the run put to the test and that could not be judged, and how its nodes would show it. */
type OpenPromise = Pick<PromiseSpec, 'says' | 'evidence'> & Lack;

interface Lack extends Pick<Unjudged, 'reason' | 'why'> {
  /** Whether answers, or money in them, are seen to be missing: that is never taken on trust. */
  isOutside?: boolean;
  evidence?: string;
}

function spellOpen([first, ...others]: readonly OpenPromise[]): string | undefined {
  if (first === undefined) return undefined;
  const remedy = REMEDIES[first.reason] ?? `it would show if ${first.evidence}`;
  const more = others.length === 0 ? '' : `; nor whether ${others.map(({ says }) => says).join(', and whether ')}`;
  return `nobody can say whether ${first.says}: ${first.why}; ${remedy}${more}`;
}

/**
 * Which of its system's promises a run leaves open, and what is to be said of others. A promise counts as kept if none of its
 * rules was left unjudged; those whose checks were not asked for are nobody's business here, and neither are those of programs
 * whose output alone is seen.
 */
function judgePromises(history: History, verdicts: readonly Verdict[], promises: readonly PromiseSpec[]) {
  const { host, scenario } = history.header;
  const open: OpenPromise[] = [];
  const remarks: string[] = [];
  const isForWork = scenario !== null && !hasExpectations(history);
  for (const { promise, asked, refused, isDone } of host === 'import' ? [] : trialsOf(history, promises)) {
    const { says, evidence, rules } = promise;
    const checks = verdicts.filter(({ checker }) => rules.some((rule) => rule.startsWith(`${checker}/`)));
    if (checks.length === 0 || (promise.betweenGroups && !isDone)) continue;
    const left = isDone ? leftOpen(history, rules, checks) : undefined;
    const doubted = checks.find(({ verdict }) => verdict === 'unknown');
    if (!isDone && asked > 0 && isForWork) {
      open.push({ says, reason: 'vacuous', isOutside: true, ...whyUntried(asked, refused) });
    } else if (!isDone || left?.reason === 'precondition') remarks.push(`not put to the test: ${says}`);
    else if (left !== undefined) open.push({ says, evidence, ...left });
    else if (doubted !== undefined)
      remarks.push(`${says}, as far as could be seen; that it was no luck, nobody can say: ${doubted.why}`);
  }
  for (const [kind, times] of isForWork && host !== 'import' ? neverSucceeded(history) : []) {
    const why = `${kind} was asked for ${often(times)}, and never succeeded`;
    if (times < FRUITLESS || isTooEarly(history, kind)) remarks.push(why);
    else open.push({ says: `${kind} works`, evidence: 'it did', reason: 'vacuous', why, isOutside: true });
  }
  return { open, remarks };
}

/** Operations would have put a promise to the test, and none was carried out. */
function whyUntried(asked: number, refused: number): Pick<OpenPromise, 'why' | 'evidence'> {
  const which =
    asked === 1 ? 'the only operation that would show it was' : `the ${asked} operations that would show it were`;
  return refused === asked
    ? { why: `${which} refused for want of money`, evidence: 'an amount were covered by its account' }
    : { why: `${which} not carried out`, evidence: 'one succeeded' };
}

/** Fewer operations of a kind may all fail by bad luck. */
const FRUITLESS = 10;

/** Rules for which nodes need only answer `dump`. */
const BY_DUMPS = ['money-conservation/total', 'money-conservation/grand-total'];

function leftOpen({ header }: History, rules: readonly string[], checks: readonly Verdict[]): Lack | undefined {
  for (const { checker, reason, coverage } of checks) {
    const unjudged = coverage.unjudged.filter(({ rule }) => rules.includes(`${checker}/${rule}`));
    const untold = unjudged.find(
      (one) => REMEDIES[one.reason] === undefined && BY_DUMPS.includes(`${checker}/${one.rule}`),
    );
    // Where nodes take messages only when they are told to, money is meant to be left waiting.
    if (untold?.reason === 'ambiguous')
      return {
        ...untold,
        isOutside: header.config.manual !== true,
        evidence: 'every node tells what it has taken, by Ts-Seen or recv',
      };
    if (untold !== undefined) return { ...untold, isOutside: true };
    if (unjudged.length > 0) return unjudged[0];
    if (reason === 'vacuous') return { reason, why: `${checker} found nothing to judge` };
    if (reason === 'incomplete-history') return { reason, why: 'the history stops before its end' };
  }
  return undefined;
}

/** How a run puts promises to the test: how many operations would have done so, how many were refused, and whether one was carried out. */
function trialsOf(history: History, promises: readonly PromiseSpec[]) {
  const operations = operationsOf(history);
  /** `prepared`: sessions in which one of the operations has been carried out that have to come first. */
  const trials = promises.map((promise) => ({
    promise,
    asked: 0,
    refused: 0,
    isDone: false,
    prepared: new Set<number>(),
  }));
  for (let i = 0; i < operations.count && trials.some(({ isDone }) => !isDone); i++) {
    if (operations.isHarness(i)) continue;
    const name = String(operations.asked(i).do);
    const session = operations.session[i];
    const isRefused = operations.result(i).result === 'refused';
    const isCarriedOut = operations.ending[i] === OK && !isRefused;
    for (const trial of trials) {
      const { by, after, betweenGroups } = trial.promise;
      if (betweenGroups && !isBetweenGroups(history, operations.asked(i))) continue;
      if (by.includes(name) && (after === undefined || trial.prepared.has(session))) {
        trial.asked++;
        trial.refused += Number(isRefused);
        trial.isDone ||= isCarriedOut;
      }
      if (isCarriedOut && after?.includes(name)) trial.prepared.add(session);
    }
  }
  return trials;
}
