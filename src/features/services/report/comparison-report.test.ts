import { gunzipSync } from 'node:zlib';
import type { ComparisonDetails } from '../../../../checkers/base/violation-details.js';
import { checkModelTrial } from '../../../../test/support/history/trial-histories.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { CompareSettings } from '../../../history/trial-events.js';
import { describeEvent } from '../../../report/describe-event.js';
import { explainChecks } from '../../../report/explanation/explain.js';
import { renderHtmlReport } from '../../../report/html/page.js';
import type { Report } from '../../../report/report.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { listComparisonSections, listUncompared, summarizeComparison } from './comparison.js';

const SECRET = 'hunter2hunter2';

/** Each request adds 5, but together they add only 5. Events are a millisecond apart. */
function loseUpdate(order = ['pay', 'earn'], settings: CompareSettings = {}) {
  const rowsOf = (total: number) => [{ id: 1, total, password: SECRET }];
  const add = (total: number) => ({
    changes: [{ kind: 'table' as const, name: 'users', primaryKey: ['id'], removed: rowsOf(0), added: rowsOf(total) }],
  });
  const serially = (names: string[]) => add(5 * names.filter((name) => name !== 'read').length);
  const { history, check, verdict, because } = checkModelTrial(serially, { order, ...add(5) }, { settings });
  Object.assign(history, { time: Float64Array.from(history.time, (_, row) => row * 1e6) });
  const report: Report = {
    ...{ system: 'shop', nodes: [], seed: 1, where: 'in simulation', file: `${order[0]}.yaml`, program: [], again: [] },
    ...{ expected: 'pass', asExpected: false, verdict, because, checks: [check], notExercised: [], unmet: [] },
  };
  return { history, report, number: 1 };
}

describe('a finding of the comparison', () => {
  const { history, report } = loseUpdate();
  const begin = history.time[report.checks[0].violations[0].events[0]];
  const statement = (request: string, sent: number, answered: number): TrafficExchange => ({
    ...{ protocol: 'postgresql', connection: sent, from: 'n1', to: 'db1', outcome: 'ok', role: 'write', request },
    ...{ start: begin + sent, arrival: begin + sent, replied: begin + answered, end: begin + answered },
  });
  const exchanges = [
    statement('UPDATE earlier', -9, -8),
    statement('UPDATE blocked', 1, 9),
    statement('UPDATE quick', 2, 3),
  ];
  const traffic = { exchanges, omitted: 0 };

  test("shows each serial run, only the trial's statements as they took effect, and its waiver", () => {
    const explanations = explainChecks(history, report.checks, [], traffic);
    const text = renderTerminalReport({ ...report, explanations }, history);
    expect(text.match(/UPDATE \w+/g)).toEqual(['UPDATE quick', 'UPDATE blocked']);
    for (const title of ['pay, then earn', 'earn, then pay'])
      expect(text).toContain(`Compared with "${title}":\n  users.total (id 1) is 5 instead of 10\n`);
    expect(text.match(/compare: \{.*/g)).toEqual(['compare: {allow: [earn + pay]}']);
  });

  test('ranks the cause first, then a read that finds nothing only in the trial, then the COMMIT of a write', () => {
    const read = (id: number, sent: number, reply: string): TrafficExchange => ({
      ...statement(`SELECT total FROM users WHERE id = ${id}`, sent, sent + 1),
      ...{ from: 'worker1', role: 'read', resources: ['users'], reply },
    });
    const { serial } = report.checks[0].violations[0].details as ComparisonDetails;
    const exchanges: TrafficExchange[] = [
      read(1, history.time[serial[0].events[0]] - begin, '1 row: total=5'),
      { ...statement('UPDATE users', 1, 2), resources: ['users'], transaction: 'begin' },
      read(2, 3, '1 row: total=5'),
      read(3, 5, '0 rows'),
      { ...statement('COMMIT', 7, 8), connection: 1, role: 'transaction', transaction: 'end' },
    ];
    const [{ steps }] = explainChecks(history, report.checks, [], { exchanges, omitted: 0 });
    const ranked = steps.filter(({ kind }) => kind === 'exchange').sort((a, b) => b.relevance - a.relevance);
    expect(ranked.map(({ text }) => text.replace(/.* ⇒ /, ''))).toEqual([
      'UPDATE users',
      '0 rows',
      'COMMIT',
      '1 row: total=5',
    ]);
  });

  test("has all clauses of an ORM's statement in the comparison and the diagram, and its columns on request", () => {
    const columns = Array.from({ length: 50 }, (_, i) => `"users"."attribute_${i}"`).join(', ');
    const clauses = `FROM users ${Array.from({ length: 9 }, (_, i) => `JOIN t${i} ON t${i}.id = users.t${i}_id`).join(' ')} WHERE users.id = 1 FOR SHARE`;
    const details = `SELECT "users"."id", ${columns} ${clauses}`;
    const read = {
      ...statement(`${details.slice(0, 399)}…`, 1, 2),
      role: 'read' as const,
      resources: ['users'],
      details,
    };
    const page = renderHtmlReport(report, history, '', undefined, [], '', { exchanges: [read], omitted: 0 });
    expect(page).toContain(`<summary><code>SELECT users.id, … ${clauses}</code></summary><pre>SELECT &quot;users`);
    expect(page).toContain(`</b> SELECT users.id, … ${clauses}`);
  });

  test('says on the screen and on the page whether masked values are equal', () => {
    const masked = loseUpdate().report;
    const details = masked.checks[0].violations[0].details as ComparisonDetails;
    details.maskedArguments = 'The passwords differ.';
    details.serial[0].differences = [{ table: 'users', column: 'password', observed: '***', expected: '***' }];
    for (const text of [renderTerminalReport(masked, history), renderHtmlReport(masked, history, '')]) {
      expect(text).toContain('The passwords differ.');
      expect(text).toContain('users.password is *** instead of *** (the masked values differ)');
    }
  });

  test('has its runs on the page, but no stored row there or in a listing', () => {
    const page = renderHtmlReport(report, history, '', undefined, [], '', traffic);
    expect(page.match(/(?<=<h3>)(?:Trial|Serial)[^<]*/g)).toEqual([
      'Trial: at once',
      'Serial: pay, then earn',
      'Serial: earn, then pay',
    ]);
    const data = page.match(/(?<=data-name="bodies">)[^<]+/g)!.map((block) => gunzipSync(Buffer.from(block, 'base64')));
    const listing = Array.from(history.time, (_, row) => describeEvent(history, row));
    expect(`${page} ${data} ${listing}`).not.toContain(SECRET);
  });
});

describe('the summary of the comparison', () => {
  const settings = { ignore: ['log'], allow: ['pay + earn', 'tip + fault'] };
  const scenarios = [
    { name: 'a', subjects: ['earn + pay'] },
    { name: 'b', subjects: ['tip + fault'] },
  ];
  const summarize = (orders: string[][], passed: string[]) =>
    summarizeComparison(
      { settings, scenarios, isWholeSuite: true },
      orders.map((order) => loseUpdate(order, settings)),
      passed,
    );

  test('says that a waiver matched nothing only if its trials ran', () => {
    const listMatches = (...passed: string[]) =>
      summarize([['pay', 'earn']], passed).waivers.map(({ matched }) => matched);
    expect(listMatches('a')).toEqual([undefined, true, undefined]);
    expect(listMatches('a', 'b')).toEqual([false, true, false]);
  });

  test('does not list the column of a finding as not compared', () => {
    const uncompared = { varying: ['users.total', 'users.id'], bookkeeping: ['users.total'] };
    const text = listUncompared({ ...summarize([['pay', 'tip']], []), ...uncompared }).join();
    expect(text).toContain('users.id');
    expect(text).not.toMatch(/users.total|without any update/);
  });

  test('lists the calls that may be repeated', () => {
    const plan = { settings: { repeatable: ['mail POST /send'] }, scenarios, isWholeSuite: true };
    const listWaivers = (...passed: string[]) => listComparisonSections(summarizeComparison(plan, [], passed))[0].items;
    expect(listWaivers('a')).toEqual([{ text: 'compare.repeatable has "mail POST /send".' }]);
    expect(listWaivers('a', 'b')[0].text).toContain('matched nothing');
  });

  test('names the scenario of a finding if its title has a suffix', () => {
    const describeIn = (scenario: string) => {
      const run = loseUpdate(['pay', 'tip'], settings);
      const runs = [{ ...run, report: { ...run.report, scenario } }];
      const summary = summarizeComparison({ settings, scenarios, isWholeSuite: true }, runs, []);
      return listComparisonSections(summary)[0].items[0].text;
    };
    expect(describeIn('compare pay + tip')).toMatch(/"pay \+ tip" \(at once\)$/);
    expect(describeIn('compare pay + tip, near a limit')).toMatch(
      /\(at once, in "compare pay \+ tip, near a limit"\)$/,
    );
  });

  test('groups findings by what differs, and adds them to the existing waivers', () => {
    const [group, waivers] = listComparisonSections(
      summarize(
        [
          ['pay', 'tip'],
          ['earn', 'tip'],
          ['earn', 'tip'],
        ],
        [],
      ),
    );
    expect(group).toMatchObject({
      heading: 'Cause 1, 2 findings in users.total',
      items: [{ code: 'pay.yaml' }, { text: expect.stringContaining('"earn + tip"') }],
    });
    expect(waivers.items.at(-1)!.code).toBe('compare: {allow: [pay + earn, tip + fault, pay + tip, earn + tip]}');
  });
});
