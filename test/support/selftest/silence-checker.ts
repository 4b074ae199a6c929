import { CHECKERS } from '../../../checkers/registry.js';

/** Runs `work` with the named checker replaced by one that never reports a violation. */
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
