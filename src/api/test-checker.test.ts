import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { progress } from '../../checkers/progress/checker.js';
import { recency } from '../../checkers/recency/checker.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { testChecker } from './test-checker.js';

const HISTORIES = join(PACKAGE_ROOT, 'checkers', 'recency', 'testdata');
const folder = mkdtempSync(join(tmpdir(), 'test-checker-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('one of ours keeps what it asks of others', () => expect(testChecker(recency, HISTORIES)).toBeUndefined());

test('one that finds nothing, and one that finds everything, are told what they owe', () => {
  const findsNothing = { ...recency, check: () => ({ violations: [], counts: { promised: 1 } }) };
  expect(() => testChecker(findsNothing, HISTORIES)).toThrow(
    /an empty history does not come to unknown.*fail-latest.*: comes to pass\n.*no history breaks latest: add fail-latest\.jsonl/s,
  );
  const findsEverything = {
    ...recency,
    check: () => ({ violations: [{ rule: 'latest', summary: 'stale', events: [0] }], counts: { promised: 1 } }),
  };
  expect(() => testChecker(findsEverything, HISTORIES)).toThrow(/pass-.*: comes to fail \(latest: stale\)/);
});

test('one that remembers, and one that changes what it reads', () => {
  let calls = 0;
  const stateful = { ...recency, check: () => ({ violations: [], counts: { promised: calls++ % 2 } }) };
  expect(() => testChecker(stateful, HISTORIES)).toThrow('judged twice, it comes to two verdicts');
  const mutating = {
    ...recency,
    check: (history: Parameters<typeof recency.check>[0]) => ({
      violations: [],
      counts: { promised: (history.time[0] = calls++) },
    }),
  };
  expect(() => testChecker(mutating, HISTORIES)).toThrow('the checker changes the history');
});

test('a folder that is none, or whose names say nothing', () => {
  expect(() => testChecker(progress, join(folder, 'none'))).toThrow('there is no folder of histories');
  mkdirSync(join(folder, 'odd'));
  cpSync(join(PACKAGE_ROOT, 'LICENSE'), join(folder, 'odd', 'mine.jsonl'));
  expect(() => testChecker(progress, join(folder, 'odd'))).toThrow('expected the name to say what it must come to');
});
