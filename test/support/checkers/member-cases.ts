import { join } from 'node:path';
import type { Checker } from '../../../checkers/base/checker.js';
import { hasHeld } from '../../../checkers/base/hazards.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { Header, SystemSpec } from '../../../src/history/header.js';
import { expectGolden } from '../golden.js';
import { testdataOf } from './checker-folder.js';
import { formatWholeVerdict } from './format-verdict.js';
import { type MemberReport, memberHistoryOf } from './member-histories.js';

/** `expected` matches the verdict, followed by the violated rules, the reason for `unknown` and the warnings. A check
 * that held counts as a pass, with or without its hazard. */
export type MemberCase = [
  title: string,
  reports: MemberReport[],
  expected: RegExp,
  spec?: Partial<SystemSpec>,
  header?: Partial<Header>,
];

/** Tests the verdict of each history, and compares the whole output with the checker's `testdata/NAME.golden.txt`. */
export function testMemberCases(checker: Checker, name: string, cases: readonly MemberCase[]): void {
  const check = ([, reports, , spec, header]: MemberCase) =>
    runChecker(checker, memberHistoryOf(reports, spec, header));
  for (const one of cases) {
    const [title, , expected] = one;
    test(title, () => {
      const result = check(one);
      const { verdict, violations, why, coverage } = result;
      const outcome = hasHeld(result) ? ['pass'] : [verdict, ...violations.map(({ rule }) => rule), why];
      const parts = [...outcome, ...coverage.warnings];
      expect(parts.filter(Boolean).join(' ')).toMatch(expected);
    });
  }
  test('the messages and witnesses match the golden file', () => {
    const actual = cases.map((one) => `${one[0]}\n${formatWholeVerdict(check(one))}`).join('\n');
    expectGolden(join(testdataOf(checker.name), `${name}.golden.txt`), actual);
  });
}
