import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../checkers/registry.js';
import { check } from '../src/api/check.js';
import { testdataOf } from '../test/support/checkers/checker-folder.js';
import { formatStoredVerdicts, listCheckOptions, listStoredHistories } from './compare-stored.js';

/** `npm run compare -- --histories` reports no difference in what it leaves out, so these tests show what it includes. */

const folder = mkdtempSync(join(tmpdir(), 'compare-stored-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('finds the histories and logs in all subfolders, and no other files', () => {
  const histories = ['a.edn', 'runs/b.jsonl', 'runs/c.jsonl.gz'];
  mkdirSync(join(folder, 'runs'));
  for (const file of [...histories, 'a.edn.options.json', 'runs/verdict.json']) writeFileSync(join(folder, file), '');
  expect(listStoredHistories(folder).sort()).toEqual(histories);
});

test('a file of options adds calls to the one with all checkers', () => {
  const file = join(folder, 'queue.edn');
  expect(listCheckOptions(file, ['stats'])).toEqual([{ checkers: ['stats'] }]);
  writeFileSync(`${file}.options.json`, '[{"model": "queue"}]');
  expect(listCheckOptions(file, ['stats'])).toEqual([{ checkers: ['stats'] }, { model: 'queue' }]);
});

test('the lines have the whole verdict of every checker, and then the overall one', () => {
  const checkers = Object.keys(CHECKERS);
  const file = join(testdataOf('read-your-writes'), 'fail-stale-read.jsonl');
  const parts = formatStoredVerdicts(check, file, { checkers }).map((line) => JSON.parse(line));
  expect(parts.pop()).toMatchObject({ verdict: 'fail' });
  expect(parts.map(({ checker }) => checker).sort()).toEqual(checkers.toSorted());
  expect(parts.find(({ checker }) => checker === 'read-your-writes')).toMatchObject({
    violations: [{ rule: 'stale-read', summary: expect.any(String), steps: expect.any(Array) }],
    coverage: { counts: { pairs: expect.any(Number) }, unjudged: [] },
  });
});
