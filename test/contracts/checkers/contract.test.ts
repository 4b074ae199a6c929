import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import {
  checkWithHeaderOptions,
  findCheckerContractProblems,
  loadCheckerFixtures,
} from '../../../src/api/test-checker.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { checkCorruptedHistory } from '../../support/checkers/corrupted-histories.js';

/** What every checker owes, whatever its property: the registry is the list of the tests. */

const FOLDER = join(PACKAGE_ROOT, 'checkers');

test('the folder and the registry agree', () => {
  const files = readdirSync(FOLDER);
  const exported = Object.values(CHECKERS).map(({ name }) => name);
  expect(exported).toEqual(Object.keys(CHECKERS));
  expect(files.filter((file) => file.endsWith('.histories')).sort()).toEqual(
    exported.map((name) => name, 'testdata').sort(),
  );
  expect(exported.filter((name) => !files.includes(`${name}.ts`))).toEqual([]);
});

describe.each(Object.values(CHECKERS))('$name', (checker) => {
  const fixtures = loadCheckerFixtures(join(FOLDER, checker.name, 'testdata'));

  test('says in one line what it and each of its rules demand', () => {
    for (const description of [checker.says, ...Object.values(checker.rules).map((rule) => rule.says)]) {
      expect(description).toMatch(/^\S.{10,140}[^.]$/);
    }
    expect(Object.keys(checker.needs).length).toBeGreaterThan(0);
  });

  test('keeps what is asked of everybody who writes a checker', () => {
    expect(findCheckerContractProblems(checker, fixtures)).toEqual([]);
  });

  test.each(fixtures.filter(({ name }) => name.startsWith('unknown-')))('$name: says why', ({ history }) => {
    expect(checkWithHeaderOptions(checker, history).why).toMatch(/^\S.{10,}[^.]$/);
  });

  test.each(fixtures)('$name: the witness stands in the history', ({ history }) => {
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

  test.each(Object.keys(checker.needs))('just below and at the counter "%s"', (counter) => {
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

test('whatever nodes and clients say, every checker answers, and with witnesses that exist', () => {
  const results = Array.from({ length: 200 }, (_, seed) => checkCorruptedHistory(seed + 1));
  expect(results.flatMap(({ invalidWitnesses: groundless }) => groundless)).toEqual([]);
  expect(results.filter(({ violations }) => violations > 0).length).toBeGreaterThan(50);
});
