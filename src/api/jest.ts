import { createRequire } from 'node:module';
import { inspect } from 'node:util';
import { UsageError } from '../app/usage-error.js';
import { check, type Log, type Property } from './exports.js';
import type { Result } from './result.js';
import type { SearchSummary } from './search-summary.js';
import { withTrimmedStack } from './trim-stack.js';

/**
 * A matcher that checks a history. Without a property, it runs the checks that the history's header lists. The result of
 * `explore` or `conform` satisfies it if the search went as expected. If the verdict is unknown, or the search was
 * undecided, broken or interrupted, both `toSatisfy` and `not.toSatisfy` fail. A run that missed its `expect` never
 * satisfies it.
 *
 * @example
 * expect(operations).toSatisfy('serializable');
 * expect(await explore('./system.yaml', { seeds: 100 })).toSatisfy();
 */
export function toSatisfy(
  this: unknown,
  received: unknown,
  property?: Property | ((received: unknown) => unknown),
): { pass: boolean; message(): string } {
  const isNot = (this as { isNot?: boolean } | undefined)?.isNot === true;
  const call = `expect(received)${isNot ? '.not' : ''}.toSatisfy(${formatProperty(property)})`;
  // A user may install this matcher with `expect.extend`, in place of one that takes a predicate.
  if (typeof property === 'function') {
    const pass = Boolean(property(received));
    return { pass, message: () => `${call}\n\nReceived: ${inspect(received)}` };
  }
  const result = withTrimmedStack(toSatisfy, () => evaluate(received, property));
  // A test framework shows no message for a matcher that passes.
  if (result.verdict === 'pass' && !isNot && result.notes?.length) console.warn(result.notes.join('\n'));
  return {
    pass: result.verdict === 'unknown' ? isNot : result.verdict === 'pass',
    message: () => `${call}\n\n${result.explain()}`,
  };
}

const SEARCH_VERDICTS: Partial<Record<SearchSummary['outcome'], Result['verdict']>> = {
  'as expected': 'pass',
  'not as expected': 'fail',
};

function evaluate(received: unknown, property: Property | undefined): Pick<Result, 'verdict' | 'explain' | 'notes'> {
  if (isSearchResult(received)) {
    if (property !== undefined)
      throw new UsageError(
        'toSatisfy takes no property for the result of a search. List the checks in the scenario or the system file.',
      );
    return { ...received, verdict: SEARCH_VERDICTS[received.outcome] ?? 'unknown' };
  }
  const checked = check(received as Log, property);
  const run = received as Result;
  // Without a violation, `not.toSatisfy` must fail too.
  return run.hasMissedExpectation && checked.verdict === 'pass' ? { ...run, verdict: 'unknown' } : checked;
}

function isSearchResult(value: unknown): value is SearchSummary {
  const { outcome, explain } = (value ?? {}) as Partial<SearchSummary>;
  return typeof outcome === 'string' && typeof explain === 'function';
}

function formatProperty(property: unknown): string {
  if (property === undefined) return '';
  if (typeof property === 'function') return 'predicate';
  const { name } = property as { name?: string };
  return name ?? JSON.stringify(property);
}

declare global {
  namespace jest {
    interface Matchers<R, T> {
      /** Checks a history against a checker, an isolation level, or `{checkers, level, model}`. The result of a search needs no property. */
      toSatisfy(property?: Property): R;
    }
  }
}

// The same declaration for users of `import { expect } from '@jest/globals'`. The build loads these types.
declare module 'expect' {
  interface Matchers<R extends void | Promise<void>, T> {
    toSatisfy(property?: Property): R;
  }
}

interface Expect {
  (value: unknown): object;
  extend?(matchers: object): void;
}

/** Returns the `expect` of the test framework that is running, whether or not that framework injects globals. */
function findExpect(): Expect | undefined {
  const globals = globalThis as Record<string | symbol, unknown>;
  // Vitest always registers its `expect` under this symbol.
  const found = globals.expect ?? globals[Symbol.for('expect-global')];
  if (found !== undefined) return found as Expect;
  try {
    // Jest's module loader answers this request itself. Outside Jest it throws.
    return createRequire(import.meta.url)('@jest/globals').expect;
  } catch {
    return undefined;
  }
}

type Matcher = (this: unknown, ...args: unknown[]) => unknown;
type Matchers = { toSatisfy?: Matcher };

/** Vitest and jest-extended have a matcher of this name for predicates. Such calls still go to theirs. */
function installMatcher(expect: Expect): void {
  const globals = globalThis as Record<symbol, { matchers?: Matchers } | undefined>;
  const isVitest = globals[Symbol.for('expect-global')] !== undefined;
  // Vitest's matchers are the methods of an assertion. Jest's get the received value first.
  const table: Matchers =
    (isVitest ? Object.getPrototypeOf(expect(undefined)) : globals[Symbol.for('$$jest-matchers-object')]?.matchers) ??
    {};
  const theirs = table.toSatisfy;
  expect.extend?.({ toSatisfy });
  const ours = table.toSatisfy;
  if (theirs === undefined || ours === undefined) return;
  table.toSatisfy = function (...args) {
    return (typeof args[isVitest ? 0 : 1] === 'function' ? theirs : ours).apply(this, args);
  };
}

const runningExpect = findExpect();
if (runningExpect !== undefined) installMatcher(runningExpect);
