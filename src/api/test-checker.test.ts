import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { progress } from '../../checkers/more/progress/checker.js';
import { recency } from '../../checkers/more/recency/checker.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { testChecker } from './test-checker.js';

const HISTORIES = join(PACKAGE_ROOT, 'checkers', 'more', 'recency', 'testdata');
const folder = mkdtempSync(join(tmpdir(), 'test-checker-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('accepts a built-in checker', () => expect(testChecker(recency, HISTORIES)).toBeUndefined());

test('rejects a checker that never fails and one that always fails', () => {
  const findsNothing = { ...recency, check: () => ({ violations: [], counts: { promised: 1 } }) };
  expect(() => testChecker(findsNothing, HISTORIES)).toThrow(
    /an empty history must be unknown.*fail-latest.*: the verdict is pass\n.*no history violates latest: add fail-latest\.jsonl/s,
  );
  const findsEverything = {
    ...recency,
    check: () => ({ violations: [{ rule: 'latest', summary: 'stale', events: [0] }], counts: { promised: 1 } }),
  };
  expect(() => testChecker(findsEverything, HISTORIES)).toThrow(/pass-.*: the verdict is fail \(latest: stale\)/);
});

test('rejects a checker that keeps state and one that modifies the history', () => {
  let calls = 0;
  const stateful = { ...recency, check: () => ({ violations: [], counts: { promised: calls++ % 2 } }) };
  expect(() => testChecker(stateful, HISTORIES)).toThrow('two runs of the checker gave different verdicts');
  const mutating = {
    ...recency,
    check: (history: Parameters<typeof recency.check>[0]) => ({
      violations: [],
      counts: { promised: (history.time[0] = calls++) },
    }),
  };
  expect(() => testChecker(mutating, HISTORIES)).toThrow('the checker modified the history');
});

test('rejects a missing directory and a file name without a verdict', () => {
  expect(() => testChecker(progress, join(folder, 'none'))).toThrow('cannot read the directory of histories');
  mkdirSync(join(folder, 'odd'));
  cpSync(join(PACKAGE_ROOT, 'LICENSE'), join(folder, 'odd', 'mine.jsonl'));
  expect(() => testChecker(progress, join(folder, 'odd'))).toThrow('the file name must give the expected verdict');
});
