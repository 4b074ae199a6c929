import type { CheckRequest } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { didYouMean as nearestWord } from '../../src/support/text/did-you-mean.js';
import { type Checker, CheckerError, type TimeBudget } from '../base/checker.js';
import { hasHeld } from '../base/hazards.js';
import type { Verdict } from '../base/verdict.js';
import { nameDamageFirst } from '../diagnosis/printed-damage.js';
import { findProxyBypass } from '../evidence/members/member-output.js';
import { hasInvariantEvents } from '../evidence/replicas/invariant-events.js';
import { invariants } from '../more/invariants/checker.js';
import { CHECKERS } from '../registry.js';
import { runChecker } from './run-checker.js';

/** A request to run a built-in checker by name, or a user's `custom` checker. */
export interface CheckerRequest extends CheckRequest {
  custom?: Checker;
}

/** Creates the request for a check that the user asked for explicitly, by name or as a checker object. */
export function createCheckerRequest(checker: string | Checker, options: CheckRequest['options'] = {}): CheckerRequest {
  if (typeof checker === 'string') return { name: checker, options, named: true };
  return { name: checker.name, options, named: true, custom: checker };
}

/**
 * Adds `invariants` to the requests of a run, unless they have it. Without a history, the result is every check that
 * may run. With one, `invariants` is added only if a node reported an invariant.
 */
export function withInvariantsCheck(requests: readonly CheckerRequest[], history?: History): CheckerRequest[] {
  const isListed = requests.some(({ name }) => name === invariants.name);
  if (isListed || (history !== undefined && !hasInvariantEvents(history))) return [...requests];
  return [...requests, { name: invariants.name, options: {}, named: false }];
}

/** Returns the requested checker, or undefined if none has that name. */
export function findChecker({ name, custom }: Pick<CheckerRequest, 'name' | 'custom'>): Checker | undefined {
  return custom ?? (Object.hasOwn(CHECKERS, name) ? CHECKERS[name] : undefined);
}

/**
 * Runs the requested checkers on a history and returns their verdicts in the same order. Throws CheckerError, before
 * running any checker, if a request is invalid. `onProgress` is called before each checker starts, and after the last.
 */
export function runCheckers(
  history: History,
  requests: readonly CheckerRequest[],
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Verdict[] {
  const checkers = requests.map(resolveChecker);
  const isBypassed = findProxyBypass(history) !== undefined;
  const verdicts = requests.map(({ name, options }, i): Verdict => {
    onProgress?.(`check ${i + 1} of ${requests.length}, ${name}`);
    const verdict = runChecker(checkers[i]!, history, options, budget);
    if (!isBypassed || (verdict.verdict === 'unknown' && !hasHeld(verdict))) return verdict;
    const { certificate: _, exerciseWith: _lines, remedy: _remedy, ...rest } = verdict;
    return { ...rest, verdict: 'unknown', reason: 'precondition', why: 'a member bypassed its proxy', violations: [] };
  });
  onProgress?.('preparing the verdict and the report');
  return nameDamageFirst(history, verdicts);
}

/** Returns the requested checker. Throws CheckerError if the name is unknown or an option is invalid. */
function resolveChecker(request: CheckerRequest): Checker {
  const { name, options } = request;
  const checker = findChecker(request);
  if (checker === undefined) {
    const names = Object.keys(CHECKERS);
    throw new CheckerError(
      `unknown checker "${name}"; ${formatHint(name, names, `available checkers: ${names.join(', ')}`)}`,
    );
  }
  const known = checker.options?.properties ?? {};
  const names = Object.keys(known);
  for (const [option, value] of Object.entries(options)) {
    if (names.length === 0) throw new CheckerError(`checker ${name} takes no options, but was given "${option}"`);
    const hint = formatHint(option, names, `available options: ${names.join(', ')}`);
    if (!names.includes(option)) throw new CheckerError(`checker ${name} has no option "${option}"; ${hint}`);
    const allowed: readonly unknown[] = known[option].enum ?? [true, false];
    if (!allowed.includes(value))
      throw new CheckerError(`option "${option}" of checker ${name} must be one of: ${allowed.join(', ')}`);
  }
  return checker;
}

function formatHint(word: string, known: readonly string[], fallback: string): string {
  const nearest = nearestWord(word, known);
  return nearest === undefined ? fallback : `did you mean "${nearest}"?`;
}
