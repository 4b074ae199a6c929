import type { Verdict } from '../../../../checkers/base/verdict.js';
import { checkModelTrial, type ModelOutcome } from '../../../../test/support/history/trial-histories.js';
import { sampleReport } from '../../../../test/support/report/sample-report.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { explainChecks } from '../../../report/explanation/explain.js';
import { createOverviewEntry } from '../../../report/html/overview-entry.js';
import { groupOverviewEntries } from '../../../report/html/overview-groups.js';
import { renderOverviewPage } from '../../../report/html/overview-page.js';
import { renderHtmlReport } from '../../../report/html/page.js';
import type { NodeLog } from '../../../report/node-log.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { listComparisonSections, summarizeComparison } from './comparison.js';
import { createServerErrorSection, explainServerErrors } from './server-errors.js';

const FRAME = '    at save (/srv/app/server.js:6:13)';
const EXCEPTION = 'Error: <b>duplicate</b> key\x07 at postgres://app:hunter2hunter2@db';
const count = (total: number): ModelOutcome => ({
  changes: total === 0 ? [] : [{ kind: 'table', name: 'users', removed: [], added: [{ total }] }],
});

/** The second request of the trial ends with an error. An earlier trial has printed another exception. */
function failUnderConflict() {
  const { history, check } = checkModelTrial((order) => count(order.filter((name) => name !== 'read').length), {
    order: ['pay', 'earn'],
    ...count(1),
    outcomes: ['acknowledged', 'error'],
    replies: [{}, { status: 500 }],
  });
  return { history, checks: [check], ...observeFirstError(history) };
}

/** The second of two payments always ends with an error. */
function failInSerialRun(hasTimes = true) {
  const serially = (order: string[]): ModelOutcome => ({
    ...count(Math.min(1, order.filter((name) => name !== 'read').length)),
    outcomes: ['acknowledged', 'error'],
  });
  const { history, check } = checkModelTrial(serially, { order: ['pay', 'pay'], ...serially(['pay']) });
  return { history, checks: [check], ...observeFirstError(history, hasTimes) };
}

function observeFirstError(history: History, hasTimes = true) {
  Object.assign(history, { time: Float64Array.from(history.time, (_, row) => row * 1e6) });
  const row = history.time.findIndex((_, i) => history.bodyText(i).includes('"outcome":"error"'));
  const start = history.time[row] - 1e6;
  const logOf = (member: string, lines: string[], times: number[]): NodeLog => ({
    ...{ file: `${member}.member.log`, process: -1, member },
    read: () => ({ lines, times: hasTimes ? times : [] }),
  });
  const logs = [
    logOf('db1', ['ERROR:  duplicate key'], [start]),
    logOf('n1', ['Error: earlier', FRAME, EXCEPTION, FRAME], [0, 0, start, start]),
  ];
  const traffic: CapturedTraffic = {
    exchanges: [
      {
        ...{ protocol: 'postgresql', connection: 1, from: 'n1', to: 'db1', start, arrival: start, replied: start },
        ...{ request: 'INSERT INTO users VALUES (1)', reply: 'ERROR 23505', outcome: 'error', role: 'write' },
      },
    ],
    omitted: 0,
  };
  return { logs, traffic };
}

const toReport = (checks: Verdict[]) => ({ ...sampleReport(), checks, unmet: [], verdict: checks[0].verdict });

test('a warning has the exception and the statements of its own run, as masked text', () => {
  const { history, checks, logs, traffic } = failInSerialRun();
  const report = {
    ...toReport(checks),
    asExpected: true,
    sections: [createServerErrorSection(explainServerErrors(history, checks, logs, traffic))],
  };
  const summary = summarizeComparison({ settings: {}, scenarios: [], isWholeSuite: true }, [{ number: 1, report }], []);
  const [section] = listComparisonSections(summary);
  expect(section.items[1]).toEqual({
    text: 'pay: In the serial run "pay, then pay", pay returned {}.',
    lines: [
      expect.stringMatching(/^n1 prints: Error: <b>duplicate.* \(at server.js:6\)$/),
      expect.stringContaining('INSERT INTO users VALUES (1) ⇒ ERROR 23505'),
    ],
  });
  const page = renderHtmlReport(report, history, '', undefined, logs, '', traffic);
  const text = renderTerminalReport(report, history);
  expect(page).toMatch(/<section id="server-errors">.*&lt;b&gt;duplicate/);
  expect(text).toContain('(at server.js:6)');
  for (const unsafe of ['hunter2', '\x07']) expect(text + page + JSON.stringify(summary)).not.toContain(unsafe);
  const entry = { ...createOverviewEntry(report), link: 'run-1.html' };
  expect(renderOverviewPage(groupOverviewEntries([entry], 'run'))).toContain('href="run-1.html#server-errors"');
});

test('a log without times is quoted with a caveat', () => {
  const { history, checks, logs } = failInSerialRun(false);
  expect(explainServerErrors(history, checks, logs, undefined)[0].exception).toContain('perhaps in another trial');
});

test('a finding has both on its screen', () => {
  const { history, checks, logs, traffic } = failUnderConflict();
  const explanations = explainChecks(history, checks, logs, traffic);
  const text = renderTerminalReport({ ...toReport(checks), explanations }, history);
  expect(text).toMatch(/ERROR 23505.*prints: Error: <b>duplicate|prints: Error: <b>duplicate.*ERROR 23505/s);
  expect(explainServerErrors(history, checks, logs, traffic)).toEqual([]);
});
