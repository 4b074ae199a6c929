import { createRequire } from 'node:module';
import { check, type Log, type Property } from './exports.js';
import { withTrimmedStack } from './trim-stack.js';

/**
 * A matcher that checks a history. Without a property, it runs the checks that the history's header lists. If the
 * verdict is unknown, both `toSatisfy` and `not.toSatisfy` fail.
 *
 * @example
 * expect(operations).toSatisfy('serializable');
 */
export function toSatisfy(
  this: unknown,
  received: unknown,
  property?: Property | ((received: unknown) => unknown),
): { pass: boolean; message(): string } {
  const isNot = (this as { isNot?: boolean } | undefined)?.isNot === true;
  const call = `expect(received)${isNot ? '.not' : ''}.toSatisfy(${formatProperty(property)})`;
  // Vitest and jest-extended have a matcher with this name that takes a predicate. Keep that usage working.
  if (typeof property === 'function')
    return { pass: Boolean(property(received)), message: () => `${call}\n\nReceived: ${String(received)}` };
  const result = withTrimmedStack(toSatisfy, () => check(received as Log, property));
  return {
    pass: result.verdict === 'unknown' ? isNot : result.verdict === 'pass',
    message: () => `${call}\n\n${result.explain()}`,
  };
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
      /** Checks a history against a checker, an isolation level, or `{checkers, level, model}`. */
      toSatisfy(property?: Property): R;
    }
  }
}

// The same declaration for users of `import { expect } from '@jest/globals'`. tsconfig.json loads these types.
declare module 'expect' {
  interface Matchers<R extends void | Promise<void>, T> {
    toSatisfy(property?: Property): R;
  }
}

interface Expect {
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

findExpect()?.extend?.({ toSatisfy });
