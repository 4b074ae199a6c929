import { sampleServiceRun } from '../../../../test/support/report/sample-service.js';
import { explainChecks } from '../../../report/explanation/explain.js';
import { RELEVANCE } from '../../../report/explanation/step.js';
import { describeRepeatedLine } from './member-log-steps.js';

function describeLog(before: string, after: string, crashes: number): string[] {
  const { history } = sampleServiceRun('wrong', ({ fault }) => {
    for (let i = 1; i <= crashes; i++) fault(10 * i, 10 * i + 1, 'crash', 'db');
  });
  const lines = [before, ...Array(6).fill(after)];
  const read = () => ({ lines, times: lines.map((_, i) => i * 11e6) });
  return describeRepeatedLine(history, [{ file: 'db', process: -1, member: 'db', read }]);
}

test.each([
  ['out of tea', 'out of tea'],
  [`bad record '${'\0'.repeat(40)}'`, "bad record '\\x00…(40 times)'"],
  [`balance 1${'0'.repeat(20)}`, `balance 1${'0'.repeat(20)}`],
])('%j is quoted, because only a fault brings it out', (line, quoted) => {
  expect(describeLog('ready', line, 1)).toEqual([`db printed such a line 6 times: ${quoted}`]);
});

test.each([
  ['was printed before the first fault', 'pid 7: saving may fail', 'pid 912: saving may fail', 1],
  ['comes with each restart', 'ready', 'recovering', 6],
  ['is a stack frame', 'ready', '    at main (app.js:3)', 1],
  ['only ends a crash of Node.js', 'ready', 'Node.js v20.20.2', 1],
  ['belongs to a run without trouble', 'ready', 'tick', 0],
])('a line that %s is not quoted', (_, before, after, crashes) => {
  expect(describeLog(before, after, crashes)).toEqual([]);
});

test.each([
  'ERROR the relay has stopped',
  'psycopg.OperationalError: server closed the connection',
  'level=error msg="relay stopped"',
  '{"level":50,"reason":"relay stopped"}',
])('%s is the first error after the fault', (error) => {
  const { history, report } = sampleServiceRun('wrong', ({ fault, cite }) => {
    fault(10, 11, 'crash', 'db');
    cite(900, 904, 'c1 n1', 'GET /mails => 200');
  });
  const lines = ['ERROR no tracer', 'ERROR no tracer', 'INFO 0 failed', 'done err=<nil>', error, 'ERROR later', 'idle'];
  const read = () => ({ lines, times: lines.map((_, i) => i * 11e6) });
  const { steps } = explainChecks(history, report.checks, [{ file: 'n1', process: -1, member: 'n1', read }])[0]!;
  expect(steps.filter(({ relevance }) => relevance === RELEVANCE.firstError)).toMatchObject([
    { text: `prints: ${error}` },
  ]);
});
