import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { uncheckedFindings } from '../../../checkers/base/findings.js';
import { explainWithStates } from '../../../checkers/engines/order/general-partition.js';
import { uniqueIds } from '../../../checkers/more/unique-ids/checker.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'log-messages-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Checks a log in which one client performs these operations, given as `F VALUE`. Returns the output as one line. */
async function checkSequence(...operations: string[]): Promise<string> {
  const log = join(folder, 'log.edn');
  const lines = operations.flatMap((text) =>
    ['invoke', 'ok'].map((type) => `{:process 0, :type :${type}, :f :${text.replace(' ', ', :value ')}}`),
  );
  writeFileSync(log, lines.join('\n'));
  const { out, err } = await runCli(['check', log, '--verbose']);
  return (out + err).replace(/\s+/g, ' ');
}

test('the short event list of a linearizability violation includes the failing operation', async () => {
  const output = await checkSequence('enqueue 1', 'enqueue 2', 'dequeue 2', 'dequeue 1');
  expect(output).toMatch(/p0 dequeues 2, but .*#4 .*#5 .*#7 .*and 2 more events/);
  const stale = await checkSequence('write 1', 'read 1', 'write 2', 'read 1');
  expect(stale).toMatch(/p0 reads 1, but .*#6 .*#7 /);
});

test('names a client once if it received the same ID twice', async () => {
  expect(await checkSequence('generate 1', 'generate 1')).toContain('issued twice, both times to p0.');
});

test('says that an unknown operation fits no model', async () => {
  expect(await checkSequence('push 1')).toContain(':push with this :value fits no built-in model');
});

test('counts a single omitted state in the singular', () => {
  const history = historyFromEvents({ clients: ['c1'] }, [{ v: 'client', k: 'invoke', node: 'c1', body: '{}' }]);
  const [summary] = explainWithStates(history, { operation: 0, op: 0, invoke: 0 }, 'reads f', 'x', [...'abcde']);
  expect(summary).toBe('c1 reads f, but x was a or b or c or d or 1 other.');
});

test.each([
  ['the budget ran out', '--budget', {}],
  ['the memory ran out', 'fewer concurrent clients', { code: 'memory-limit' as const }],
])('if %s, the remedy mentions %s', (why, expected, code) => {
  const findings = uncheckedFindings(uniqueIds, 'budget', why);
  const unjudged = findings.unjudged.map((rule) => ({ ...rule, ...code }));
  const checker = { ...uniqueIds, check: () => ({ ...findings, unjudged }) };
  const verdict = runChecker(checker, historyFromEvents({ clients: ['c1'] }, []));
  expect(verdict).toMatchObject({ verdict: 'unknown', remedy: expect.stringContaining(expected) });
});

test('a run that was aborted before its first request is not blamed on a check', () => {
  const findings = { ...uncheckedFindings(uniqueIds, 'unsupported', 'no IDs'), misplaced: true as const };
  const history = historyFromEvents({ clients: ['c1'] }, [{ v: 'run', k: 'unsettled', why: 'interrupted' }]);
  expect(runChecker({ ...uniqueIds, check: () => findings }, history).remedy).toContain('end normally');
});
