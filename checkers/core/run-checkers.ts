import type { CheckRequest } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { didYouMean as nearestWord } from '../../src/support/did-you-mean.js';
import { CHECKERS } from '../registry.js';
import { type Checker, CheckerError, type TimeBudget } from './checker.js';
import { runChecker } from './run-checker.js';
import type { Verdict } from './verdict.js';

/** A check to make: by the checker of its name, or by somebody's own. */
export interface CheckerRequest extends CheckRequest {
  custom?: Checker;
}

/** The request for a check that a user asks for: by its name, or with the checker itself. */
export function createCheckerRequest(checker: string | Checker, options: CheckRequest['options'] = {}): CheckerRequest {
  if (typeof checker === 'string') return { name: checker, options, named: true };
  return { name: checker.name, options, named: true, custom: checker };
}

/** Whose check it is; undefined: there is no such checker. */
export function findChecker({ name, custom }: Pick<CheckerRequest, 'name' | 'custom'>): Checker | undefined {
  return custom ?? (Object.hasOwn(CHECKERS, name) ? CHECKERS[name] : undefined);
}

/**
 * Judges a history by every requested checker, in the order of the requests. Throws CheckerError before judging
 * anything. `onProgress` hears how far it is.
 */
export function runCheckers(
  history: History,
  requests: readonly CheckerRequest[],
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Verdict[] {
  const checkers = requests.map(resolveChecker);
  return requests.map(({ name, options }, i) => {
    onProgress?.(`check ${i + 1} of ${requests.length}, ${name}`);
    return runChecker(checkers[i]!, history, options, budget);
  });
}

/** Whose check it is. Throws CheckerError where nobody's is, or with an option that it does not take. */
function resolveChecker(request: CheckerRequest): Checker {
  const { name, options } = request;
  const checker = findChecker(request);
  if (checker === undefined) {
    const names = Object.keys(CHECKERS);
    throw new CheckerError(
      `there is no checker "${name}"; ${formatHint(name, names, `there are ${names.join(', ')}`)}`,
    );
  }
  const known = checker.options?.properties ?? {};
  const names = Object.keys(known);
  for (const [option, value] of Object.entries(options)) {
    if (names.length === 0) throw new CheckerError(`the checker ${name} takes no options, but was given "${option}"`);
    const hint = formatHint(option, names, `it takes ${names.join(', ')}`);
    if (!names.includes(option)) throw new CheckerError(`the checker ${name} has no option "${option}"; ${hint}`);
    const allowed: readonly unknown[] = known[option].enum ?? [true, false];
    const requirement = `must be equal to one of the allowed values: ${allowed.join(', ')}`;
    if (!allowed.includes(value)) throw new CheckerError(`the checker ${name}: option "${option}" ${requirement}`);
  }
  return checker;
}

function formatHint(word: string, known: readonly string[], fallback: string): string {
  const nearest = nearestWord(word, known);
  return nearest === undefined ? fallback : `did you mean "${nearest}"?`;
}
