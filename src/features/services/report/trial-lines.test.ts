import type { ComparedRun, ComparisonDetails, StateDifference } from '../../../../checkers/base/violation-details.js';
import { checkModelTrial } from '../../../../test/support/history/trial-histories.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { explainChecks } from '../../../report/explanation/explain.js';
import { formatStepText } from '../../../report/explanation/step.js';
import { formatRelevantSteps } from '../../../report/terminal/explanation-steps.js';
import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { truncateText } from '../../../support/text/format-text.js';

/** Events are a second apart. So in the trial, the first request is alone for a second, then both are open, then only the second. */

const MS = 1e6;
type Sent = [ms: number, request: string, fields?: Partial<TrafficExchange>];
const BALANCE = { table: 'users', column: 'total', row: 'id 1', observed: '5', expected: '10' };

function toExchange(origin: number, [ms, request, fields]: Sent): TrafficExchange {
  const start = origin + ms * MS;
  const table = /(?:FROM|INTO|UPDATE) (?:\S+\.)?["`]?(\w+)/.exec(request)?.[1];
  return {
    ...{ protocol: 'postgresql', connection: 1, from: 'n1', to: 'db1', outcome: 'ok', details: request },
    ...{ start, arrival: start, replied: start + MS / 2, end: start + MS / 2, request: truncateText(request, 400) },
    role: /^(?:SELECT|GET)/.test(request)
      ? 'read'
      : /^(?:BEGIN|COMMIT|ROLLBACK)/.test(request)
        ? 'transaction'
        : 'write',
    ...(table && { resources: [table] }),
    ...fields,
  };
}

/** `alone` is what each operation sends in the serial runs. Returns all lines, and those on a screen without any room. */
function explain(
  sent: Sent[],
  {
    difference = BALANCE as StateDifference,
    order = ['pay', 'earn'],
    alone = {} as Record<string, Sent[]>,
    omitted = 0,
  } = {},
) {
  const add = (total: number) => ({
    changes: [{ kind: 'table' as const, name: 'users', removed: [{ total: 0 }], added: [{ total }] }],
  });
  const { history, check } = checkModelTrial((names) => add(5 * names.filter((name) => name !== 'read').length), {
    order,
    ...add(5),
  });
  Object.assign(history, { time: Float64Array.from(history.time, (_, row) => row * 1000 * MS) });
  const { trial, serial } = check.violations[0].details as ComparisonDetails;
  for (const run of serial) run.differences = [difference];
  const startOf = ({ events }: ComparedRun['requests'][number]) => history.time[events[0]];
  const exchanges = [
    ...serial.flatMap(({ requests }) =>
      requests.flatMap((request) => (alone[request.name] ?? []).map((one) => toExchange(startOf(request), one))),
    ),
    ...sent.map((one) => toExchange(startOf(trial.requests[0]), one)),
  ].sort((a, b) => a.start - b.start);
  const [{ steps }] = explainChecks(history, [check], [], { exchanges, omitted });
  return {
    lines: steps.filter(({ kind }) => kind === 'exchange').map(formatStepText),
    screen: formatRelevantSteps(steps, 0, PLAIN_LAYOUT).join(' ').replace(/\s+/g, ' '),
  };
}

const LOST_UPDATE: Sent[] = [
  [1200, 'SELECT total FROM users WHERE id = 1'],
  [1210, 'SELECT total, 2 FROM users WHERE id = 1'],
  [1500, 'UPDATE users SET total = 4 WHERE id = 1'],
  [1510, 'UPDATE users SET total = 5 WHERE id = 1'],
];

describe('the cause of a finding', () => {
  test('is on a full screen, among many statements on the same table', () => {
    const noise = (from: number, text: (i: number) => string) =>
      Array.from({ length: 80 }, (_, i): Sent => [from + i, text(i + 2)]);
    const { screen } = explain([
      ...noise(1000, (i) => `UPDATE users SET total = 0 WHERE id = ${i}`),
      ...noise(1300, (i) => `SELECT total FROM users WHERE id = ${i}`),
      ...noise(1600, (i) => `UPDATE users SET seen = ${i} WHERE id = 1`),
      ...LOST_UPDATE,
      [1800, 'UPDATE users SET total = 6 WHERE id = 1 AND total = 0', { changedRows: 0 }],
      [1810, 'BEGIN', { transaction: 'begin' }],
      [1811, 'UPDATE users SET total = 7 WHERE id = 1'],
      [1812, 'ROLLBACK', { transaction: 'end' }],
    ]);
    expect(screen.match(/(?:SELECT|UPDATE) .*? id = \d+/g)).toEqual(LOST_UPDATE.map(([, text]) => text));
    expect(screen).toMatch(/total = 5 WHERE id = 1 \[[^\]]*last write of users.total/);
  });

  const redis = (key: string) => ({ protocol: 'redis', resources: [key] });
  const columns = Array.from({ length: 40 }, (_, i) => `"column${i}" = 'abc'`).join(', ');
  test.each<[string, Partial<StateDifference>, Sent, Sent, string]>([
    [
      'a table in a schema',
      { table: 'billing.users' },
      [1500, 'UPDATE billing.Users SET total = 5'],
      [1600, 'UPDATE log SET total = 1'],
      'SET total = 5 [request unknown; last write of billing.users.total',
    ],
    [
      'a statement that is cut',
      {},
      [1500, `UPDATE "users" SET ${columns}, "total" = 5, "name" = 'x' WHERE "users"."id" = 1`],
      [1600, `UPDATE "users" SET ${columns}, "total" = 9 WHERE "users"."id" = 2`],
      'total = 5, … WHERE id = 1 [request unknown; last write',
    ],
    [
      "MySQL's modifiers",
      {},
      [1500, 'UPDATE IGNORE `users` SET `total` = 5', { protocol: 'mysql' }],
      [1600, 'UPDATE log SET total = 1'],
      'SET total = 5 [request unknown; last write',
    ],
    [
      'a table from which a later write only selects',
      {},
      [1500, 'UPDATE users SET total = 5'],
      [1600, 'INSERT INTO sums SELECT sum(total) FROM users', { resources: ['sums', 'users'] }],
      'SET total = 5 [request unknown; last write',
    ],
    [
      'a key with an ID',
      { table: 'cart:*', column: 'value', row: 'cart:7' },
      [1500, 'SET cart:7 5', redis('cart:7')],
      [1600, 'SET cart:8 1', redis('cart:8')],
      'SET cart:7 5 [request unknown; last write of cart:*',
    ],
    [
      'a link',
      { table: 'links of lines.order_id', column: 'the number of references', row: undefined },
      [1500, 'INSERT INTO lines VALUES (1)', { from: 'worker1' }],
      [1600, 'INSERT INTO orders VALUES (1)'],
      'INSERT INTO lines VALUES (1) [request unknown; last write of lines.order_id',
    ],
    [
      'a call to a stub',
      { table: 'provider POST /charges/*', column: undefined, row: undefined },
      [1500, 'POST /charges/7 {}', { protocol: 'http', message: 'POST /charges/*', to: 'provider1' }],
      [1600, 'POST /refunds {}', { protocol: 'http', to: 'provider1' }],
      'POST /charges/7 {} [request unknown; last such call',
    ],
    [
      'the reply of a read',
      { table: 'reply of show' },
      [1500, 'SET price 5', redis('price')],
      [1600, 'SELECT 1 FROM log'],
      'SET price 5',
    ],
    [
      'the write of a procedure',
      {},
      [1500, 'CALL pay(1)'],
      [1600, 'SELECT 1 FROM log'],
      'CALL pay(1) [request unknown; last write of any data, as no write names users',
    ],
  ])('is found for %s', (_name, changes, write, later, expected) => {
    const { screen } = explain([write, later], { difference: { ...BALANCE, ...changes } });
    expect(screen).toContain(expected);
    expect(screen.match(/ → /g)).toHaveLength(1);
  });

  describe('that is a read of another table', () => {
    const difference = { table: 'moves', column: 'running', row: 'id <id>', observed: '37', expected: '67' };
    const lookups = (from: number) =>
      Array.from({ length: 10 }, (_, i): Sent => [from + i, `SELECT * FROM lookup_${from + i}`]);
    const receive = (start: number, connection: number, read: string, total: number): Sent[] => {
      const sent: Sent[] = [
        [0, 'BEGIN', { transaction: 'begin' }],
        ...lookups(10),
        [30, read, { reply: `1 row: total=${total}` }],
        [35, 'SELECT name FROM sessions', { reply: '1 row: name=ann' }],
        [36, 'SELECT id FROM moves LIMIT 0', { reply: '0 rows' }],
        ...lookups(40),
        [200, `INSERT INTO moves (running) VALUES (${total + 30})`],
        [210, 'UPDATE stock SET total = total + 30'],
        [211, 'UPDATE sessions SET seen = 1'],
        ...lookups(220),
        [240, 'COMMIT', { transaction: 'end' }],
      ];
      return sent.map(([ms, request, fields]) => [start + ms, request, { ...fields, connection }]);
    };
    const explainRace = (read: string) =>
      explain([...receive(1100, 1, read, 7), ...receive(1200, 2, read, 7)], {
        difference,
        alone: { pay: receive(10, 1, read, 7), earn: receive(10, 1, read, 37) },
      });

    test('is on a full screen, before reads whose results do not depend on the order', () => {
      const { screen, lines } = explainRace('SELECT total FROM stock');
      expect(screen.match(/SELECT \w+ FROM \w+/g)).toEqual(Array(2).fill('SELECT total FROM stock'));
      expect(lines.join()).not.toContain('lookup');
      expect(lines.filter((line) => line.startsWith('BEGIN; '))).toHaveLength(2);
    });

    test('is kept if it goes through a view', () => {
      const { lines } = explainRace('SELECT total FROM levels');
      expect(lines.filter((line) => line.includes('FROM levels'))).toHaveLength(2);
    });
  });

  test('is beside a lock on constant data', () => {
    const { lines } = explain([[1100, 'SELECT id FROM shops FOR UPDATE'], ...LOST_UPDATE]);
    expect(lines[0]).toContain('FOR UPDATE');
  });

  test('is said to be missing if the capture has dropped it', () => {
    expect(explain([[9e6, 'SELECT 1 FROM log']], { omitted: 5 }).screen).toContain('statements are missing');
  });
});

describe('the request of a statement', () => {
  const listOwners = (...args: Parameters<typeof explain>) =>
    explain(...args).lines.map((line) => /(?:for ([^;\]]+)|request unknown)/.exec(line)![1] ?? '?');
  const read = 'SELECT total FROM users';
  const write = 'UPDATE users SET total = 5';
  const both: Record<string, Sent[]> = { pay: [[10, read]], earn: [[10, read]] };

  test('is the only one in progress, although one connection serves both', () => {
    const sent = [500, 1500, 2500].map((ms, i): Sent => [ms, `${read} LIMIT ${i}`]);
    expect(listOwners(sent, { alone: both })).toEqual(['pay', '?', 'earn']);
    expect(listOwners(sent, { order: ['pay', 'pay'] })).toEqual(['c1', '?', 'c2']);
  });

  test('is the one that is not waiting, unless that sends statements in parallel', () => {
    const sent: Sent[] = [
      [1000, write, { replied: 1e15, end: 1e15 }],
      [1500, read, { connection: 2 }],
    ];
    expect(listOwners(sent, { alone: both })).toEqual(['earn']);
    expect(listOwners(sent, { alone: { ...both, pay: [...both.pay, [10.1, write]] } })).toEqual(['?']);
  });

  test('is the only one that sends it in serial runs, unless the trial has more of them', () => {
    const alone: Record<string, Sent[]> = { pay: [[10, write]], earn: [[10, 'UPDATE users SET total = 6']] };
    expect(listOwners([[1500, write]], { alone })).toEqual(['pay']);
    expect(
      listOwners(
        [
          [1500, write],
          [1600, write],
        ],
        { alone },
      ),
    ).toEqual(['?', '?']);
  });

  test('is that of its transaction', () => {
    const sent: Sent[] = [
      [500, 'BEGIN', { transaction: 'begin' }],
      [1500, read],
      [1600, read, { connection: 2 }],
    ];
    expect(listOwners(sent, { alone: both })).toEqual(['pay', '?']);
  });

  test("is not the open request if it is a worker's", () => {
    const job = (ms: number): Sent => [ms, write, { from: 'worker1' }];
    expect(listOwners([job(2500)], { alone: { pay: [job(10)], earn: [job(10)] } })).toEqual(['?']);
    expect(listOwners([job(2500)], { alone: { pay: [job(10)], earn: both.earn } })).toEqual(['pay']);
  });
});
