import { CHECKERS } from '../../../checkers/registry.js';

/** Fixture: lets a checker say nothing, whatever it finds, while something is done. */
export async function withCheckerSilenced<Result>(name: string, work: () => Result | Promise<Result>): Promise<Result> {
  const checker = CHECKERS[name]!;
  const checkers = CHECKERS as Record<string, typeof checker>;
  checkers[name] = { ...checker, check: (...args) => ({ ...checker.check(...args), violations: [] }) };
  try {
    return await work();
  } finally {
    checkers[name] = checker;
  }
}
