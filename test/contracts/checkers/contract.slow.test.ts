import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKER_ALIASES, CHECKERS } from '../../../checkers/registry.js';
import {
  type CheckerFixture,
  checkWithHeaderOptions,
  findCheckerContractProblems,
} from '../../../src/api/test-checker.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { CHECKER_PARENTS, folderNameOf, testdataOf } from '../../support/checkers/checker-folder.js';
import { checkCorruptedHistory } from '../../support/checkers/corrupted-histories.js';

/** The contract that every checker must meet, whatever it checks. These tests run for each checker in the registry. */

const ORIGINALS = Object.values(CHECKERS).filter(({ name }) => !CHECKER_ALIASES.has(name));

/** `loadCheckerFixtures` streams each file, which is too slow for a thousand small ones. */
function readFixtures(folder: string): CheckerFixture[] {
  return readdirSync(folder)
    .filter((name) => !name.endsWith('golden.txt'))
    .sort()
    .map((name) => ({ name, history: parseHistory(readFileSync(join(folder, name)), name) }));
}

test('every registered checker has a folder with checker.ts and testdata, and every such folder is registered', () => {
  const foldersWith = (entry: string) =>
    CHECKER_PARENTS.flatMap((parent) =>
      readdirSync(parent).filter((folder) => existsSync(join(parent, folder, entry))),
    ).sort();
  const names = ORIGINALS.map(({ name }) => folderNameOf(name));
  expect(Object.values(CHECKERS).map(({ name }) => name)).toEqual(Object.keys(CHECKERS));
  // `base` defines the Checker interface in its checker.ts, and `diagnosis` has a golden file in its testdata.
  expect(foldersWith('checker.ts')).toEqual([...names, 'base'].sort());
  expect(foldersWith('testdata')).toEqual([...names, 'diagnosis'].sort());
});

describe.each(ORIGINALS)('$name', (checker) => {
  const fixtures = readFixtures(testdataOf(checker.name));

  test('describes itself and each of its rules in one line', () => {
    for (const description of [checker.says, ...Object.values(checker.rules).map((rule) => rule.says)]) {
      expect(description).toMatch(/^\S.{10,140}[^.]$/);
    }
    expect(Object.keys(checker.needs).length).toBeGreaterThan(0);
  });

  test('meets the contract for custom checkers', () => {
    expect(findCheckerContractProblems(checker, fixtures)).toEqual([]);
  });

  test.each(fixtures.filter(({ name }) => name.startsWith('unknown-')))(
    '$name: explains the unknown verdict',
    ({ history }) => {
      expect(checkWithHeaderOptions(checker, history).why).toMatch(/^\S.{10,}[^.]$/);
    },
  );

  test.each(fixtures)('$name: every witness consists of events of the history', ({ history }) => {
    let last = -1;
    for (const violation of checkWithHeaderOptions(checker, history).violations) {
      const { rule, summary, events, steps, vantage } = violation;
      expect(Object.keys(checker.rules)).toContain(rule);
      expect(summary).toMatch(/^[^\n]{20,300}$/);
      expect(events.length).toBeGreaterThan(0);
      expect(events).toEqual([...new Set(steps.flatMap((step) => step.events))].sort((a, b) => a - b));
      for (const row of events) expect(row >= 0 && row < history.length).toBe(true);
      expect(events.map((row) => history.kinds[history.kind[row]!]!.v)).toContain(vantage);
      expect(events.at(-1)!).toBeGreaterThanOrEqual(last);
      last = events.at(-1)!;
    }
  });

  test.each(Object.keys(checker.needs))('is not exercised when "%s" is 0, and passes when it is 1', (counter) => {
    const verdictOf = (name: string) =>
      checkWithHeaderOptions(checker, fixtures.find((fixture) => fixture.name === `${name}.jsonl`)!.history);
    const below = verdictOf(`unknown-vacuous-${counter}`);
    const at = verdictOf(`pass-at-${counter}`);
    expect([below.verdict, below.reason, below.coverage.counts[counter]]).toEqual(['unknown', 'vacuous', 0]);
    expect([at.verdict, at.coverage.counts[counter]]).toEqual(['pass', 1]);
    for (const other of Object.keys(checker.needs)) {
      if (other !== counter) expect(below.coverage.counts[other]).toBeGreaterThan(0);
    }
  });
});

test('every checker returns a verdict with valid witnesses for histories with corrupted bodies', () => {
  const results = Array.from({ length: 200 }, (_, seed) => checkCorruptedHistory(seed + 1));
  expect(results.flatMap(({ invalidWitnesses }) => invalidWitnesses)).toEqual([]);
  expect(results.filter(({ violations }) => violations > 0).length).toBeGreaterThan(50);
});
