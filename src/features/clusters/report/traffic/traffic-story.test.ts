import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { expectGolden } from '../../../../../test/support/golden.js';
import { HOSTILE_STRINGS } from '../../../../../test/support/report/hostile-strings.js';
import {
  playLostUpdate,
  type ServiceScript,
  sampleServiceRun,
} from '../../../../../test/support/report/sample-service.js';
import { readHistoryFile } from '../../../../history/io/read.js';
import { renderJunit } from '../../../../report/ci/junit.js';
import { renderMarkdown } from '../../../../report/ci/tables.js';
import { explainChecks } from '../../../../report/explanation/explain.js';
import { renderHtmlReport } from '../../../../report/html/page.js';
import { renderJsonReport } from '../../../../report/json.js';
import { PLAIN_LAYOUT } from '../../../../report/terminal/layout.js';
import { formatRunListing } from '../../../../report/terminal/run-listing.js';
import { renderTerminalReport } from '../../../../report/terminal/terminal-report.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import { parseTraffic } from '../../traffic/traffic-file.js';
import { abbreviateWireText } from './wire-text.js';

/** Returns the steps on the screen of a failure. */
function explain(summary: string, play: (script: ServiceScript) => void): string {
  const { report, history } = sampleServiceRun(summary, play);
  const screen = renderTerminalReport(report, history);
  expect(screen.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  return `${screen.split('\n\n')[1]}\n`;
}

function expectText(name: string, text: string): void {
  expectGolden(join(PACKAGE_ROOT, 'src/features/clusters/report/traffic/testdata', `${name}.txt`), text);
}

const LOST = { outcome: 'reply-lost', end: undefined } as never;

test('a lost update reads as two SELECTs before two UPDATEs, without the idle polls around them', () => {
  expectText('lost-update', explain('item 7 has 2 orders, but its counter shows 1', playLostUpdate));
});

test('a retry after a lost COMMIT reply', () => {
  const steps = explain('the balance is 20, not 10', ({ operate, cite, send, sendAll }) => {
    operate(10, 40, 'c1 n1', 'POST /deposit {"amount":10} => 200');
    const deposit = ['BEGIN => BEGIN', 'UPDATE accounts SET balance = balance + 10 => UPDATE 1'];
    sendAll(11, 'n1 db', deposit);
    send(15, 'n1 db', 'COMMIT => COMMIT', LOST);
    sendAll(30, 'n1 db 2', [...deposit, 'COMMIT => COMMIT']);
    cite(50, 54, 'c1 n1', 'GET /balance => 200 20');
  });
  expectText('lost-commit', steps);
});

test('a POST that is retried after a lost reply and runs twice', () => {
  const steps = explain('2 payments for 1 request', ({ operate, cite, send }) => {
    operate(10, 34, 'c1 n1', 'POST /pay {"amount":5} => 201 {"id":1}', { ...(LOST as object), replied: 13e6 });
    send(11, 'n1 db', 'INSERT INTO payments (amount) VALUES (5) RETURNING id => INSERT 1: id=1');
    send(30, 'adapter n2', 'POST /pay {"amount":5} => 201 {"id":2}', { replied: 33e6, end: 34e6 });
    send(31, 'n2 db', 'INSERT INTO payments (amount) VALUES (5) RETURNING id => INSERT 1: id=2');
    cite(50, 54, 'c1 n1', 'GET /payments => 200 [1,2]');
  });
  expectText('retried-post', steps);
});

test('a probe that falls within an operation is left out', () => {
  const steps = explain('the balance is 20, not 10', ({ operate, cite, send }) => {
    operate(10, 40, 'c1 n1', 'POST /deposit {"amount":10} => 200');
    send(11, 'n1 db', 'UPDATE accounts SET balance = balance + 10 => UPDATE 1');
    send(20, 'adapter n2', 'GET /accounts => 200 [3]');
    cite(50, 54, 'c1 n1', 'GET /balance => 200 20');
  });
  expect(steps).toContain('UPDATE accounts');
  expect(steps).not.toContain('GET /accounts');
});

test('a cache that is filled after its invalidation', () => {
  const steps = explain('read price 3 after 4 was written', ({ operate, cite, send, fault }) => {
    operate(10, 304, 'c1 n1', 'GET /price/hat => 200 3');
    send(11, 'n1 cache', 'GET price:hat => nil');
    send(13, 'n1 db', "SELECT price FROM items WHERE name = 'hat' => 1 row: price=3");
    fault(14, 300, 'pause', 'n1');
    cite(100, 106, 'c2 n2', 'PUT /price/hat 4 => 204');
    send(101, 'n2 db', "UPDATE items SET price = 4 WHERE name = 'hat' => UPDATE 1");
    send(103, 'n2 cache', 'DEL price:hat => 0');
    send(300, 'n1 cache', 'SET price:hat 3 => OK');
    cite(400, 404, 'c2 n2', 'GET /price/hat => 200 3');
    send(401, 'n2 cache', 'GET price:hat => 3');
  });
  expectText('stale-cache', steps);
});

test('the paused holder of a lock is shown, although it shares no value with the evidence', () => {
  const steps = explain('the write of beta is lost', ({ operate, cite, send, fault }) => {
    operate(10, 904, 'c1 n1', 'PUT /owner/alpha => 204');
    send(11, 'n1 cache', 'SET lock left NX PX 500 => OK');
    fault(14, 900, 'pause', 'n1');
    cite(600, 606, 'c2 n2', 'PUT /owner/beta => 204');
    send(601, 'n2 cache', 'SET lock right NX PX 500 => OK');
    send(603, 'n2 db', "UPDATE owners SET name = 'beta' => UPDATE 1");
    send(900, 'n1 db', "UPDATE owners SET name = 'alpha' => UPDATE 1");
    for (let at = 1000; at < 1200; at += 10) operate(at, at + 4, 'c3 n2', 'GET /health => 200');
    cite(2000, 2004, 'c2 n2', 'GET /owner/beta => 404');
  });
  expect(steps).toMatch(/lock left.*pause of n1.*lock right.*name = 'alpha'/s);
});

/** Places an order whose ID the database generates, and relays it to the broker 200 ms later. */
function placeOrder({ operate, send }: ServiceScript, at: number, name: string, id: number): void {
  operate(at, at + 4, 'c1 n1', `POST /orders {"name":"${name}"} => 202`);
  send(at + 1, 'n1 db', `INSERT INTO outbox (name) VALUES ('${name}') RETURNING id => INSERT 1: id=${id}`);
  send(at + 200, 'n2 db', `DELETE FROM outbox RETURNING id => DELETE 1: id=${id}`);
  send(at + 202, 'n2 broker', `PUB orders {"id":${id}}`);
}

function deliverOrder({ send }: ServiceScript, at: number, id: number): void {
  send(at, 'broker worker', `MSG orders {"id":${id}}`);
  send(at + 1, 'worker db', `INSERT INTO shipments VALUES (${id}) => INSERT 1`);
}

describe('among 100 orders, the one that a violation names is followed through its generated ID', () => {
  function explainOrder(summary: string, mishandle: (script: ServiceScript, at: number, id: number) => void): string {
    return explain(summary, (script) => {
      for (let i = 0; i < 100; i++) {
        placeOrder(script, 1000 * i, `name${i}`, 5000 + i);
        if (i === 20) mishandle(script, 1000 * i + 203, 5000 + i);
        else deliverOrder(script, 1000 * i + 203, 5000 + i);
        script.fault(1000 * i + 600, 1000 * i + 700, 'pause', 'n1');
      }
      script.cite(400_000, 400_004, 'c2 n1', 'GET /shipments => 200 […]');
    });
  }

  test('to a message that was never delivered', () => {
    const steps = explainOrder('name20 was never shipped', ({ fault }, at) =>
      fault(at - 100, at + 100, 'crash', 'worker'),
    );
    expectText('lost-message', steps);
  });

  test('to a redelivery long after the operation', () => {
    const steps = explainOrder('name20 was shipped twice', (script, at, id) => {
      deliverOrder(script, at, id);
      script.fault(at + 2, at + 100, 'crash', 'worker');
      deliverOrder(script, at + 30_300, id);
    });
    expectText('redelivery', steps);
  });
});

test('of many lost updates among many cited operations, one is shown whole, with its requests', () => {
  const steps = explain('mug was ordered 60 times, but the stock fell by 40', ({ cite, sendAll }) => {
    for (let i = 0; i < 60; i++) {
      const at = 100 * Math.floor(i / 1.5);
      const units = 900 - Math.floor(i / 1.5);
      const client = (i % 2) + 1;
      cite(at, at + 12, `c${client} n${client}`, `POST /orders {"id":${100 + i},"item":"mug"} => 201`);
      sendAll(at + 1, `n${client} db`, [
        `SELECT units FROM stock WHERE item = 'mug' => 1 row: units=${units}`,
        `UPDATE stock SET units = ${units - 1} WHERE item = 'mug' => UPDATE 1`,
        `INSERT INTO orders VALUES (${100 + i}) => INSERT 1`,
      ]);
    }
    cite(9000, 9004, 'c3 n1', 'GET /stock => 200 860');
  });
  expectText('many-lost-updates', steps);
});

test('writes outside a transaction, an error that was swallowed, and a transaction that a crash cut short', () => {
  const steps = explain('the total is 90, not 100', ({ operate, cite, sendAll, fault }) => {
    operate(10, 16, 'c1 n1', 'POST /transfer {"amount":10} => 200');
    sendAll(11, 'n1 db', [
      'UPDATE accounts SET n = n - 10 WHERE id = 1 => UPDATE 1',
      'UPDATE accounts SET n = n + 10 WHERE id = 2 => ERROR 23514 check violated',
    ]);
    sendAll(20, 'worker db', ['BEGIN => BEGIN', "UPDATE jobs SET state = 'done' => UPDATE 1"]);
    fault(24, 30, 'crash', 'worker');
    cite(50, 54, 'c1 n1', 'GET /total => 200 90');
  });
  expectText('no-transaction', steps);
});

test('opaque traffic, and HTTP that a member does not pass on, leave an explanation as it is', () => {
  const { report, history, traffic } = sampleServiceRun('a stale read', ({ operate, cite, send }) => {
    operate(10, 20, 'c1 n1', 'POST /put {"key":"YQ=="} => 200');
    send(11, 'n1 n2', '312 bytes => 40 bytes', { protocol: 'tcp' });
    cite(30, 40, 'c2 n2', 'POST /range {"key":"YQ=="} => 200');
  });
  expect(traffic.exchanges).toHaveLength(3);
  expect(report.explanations).toEqual(explainChecks(history, report.checks));
});

test("a member's statements are shown even if its clients' protocol is not decoded", () => {
  const steps = explain('a wrong value', ({ cite, send }) => {
    cite(10, 20, 'c1 n1', 'GET /price => 200', { protocol: 'tcp' });
    send(11, 'n1 cache', 'GET price => 3');
  });
  expect(steps).toContain('GET price ⇒ 3');
});

test('a long statement keeps its verb, its table, its condition and its lock', () => {
  const columns = Array.from({ length: 20 }, (_, i) => `"public"."Seat"."column${i}"`).join(', ');
  const condition = `"public"."Seat"."id" = '0190c1f2-7b3a-7c4d-8e5f-123456789abc'`;
  expect(abbreviateWireText(`SELECT ${columns} FROM "public"."Seat" WHERE ${condition} FOR UPDATE`, 100)).toBe(
    `SELECT column0, … FROM Seat WHERE id = '0190…9abc' FOR UPDATE`,
  );
});

test('a long row keeps its key and the column that differs', () => {
  const row = "1 row: User_id=1, User_name='a, b=2', User_balance=100, User_city='Rome', User_age=NULL";
  expect(abbreviateWireText(row, 50, 50, ['balance'])).toBe('1 row: User_id=1, …, User_balance=100, …');
});

test('bytes from the wire stay text in every format', () => {
  const texts = [...Object.values(HOSTILE_STRINGS), '</script><img src=x>'];
  const { report, history, traffic } = sampleServiceRun('wrong', ({ cite, send }) => {
    cite(10, 200, 'c1 n1', 'POST /orders => 200', { reply: texts.join(' ') });
    for (const [i, text] of texts.entries())
      send(11 + 2 * i, 'n1 db', 'INSERT => INSERT 1', {
        request: text,
        reply: text,
        details: text,
        to: text.slice(0, 50),
      });
  });
  const verbose = renderTerminalReport(report, history, { ...PLAIN_LAYOUT, isVerbose: true });
  const listing = [...formatRunListing(history, { logs: [], traffic }, PLAIN_LAYOUT)].join('\n');
  const json = renderJsonReport('0', [report]);
  const page = renderHtmlReport(report, history, '', undefined, [], '', traffic);
  const junit = renderJunit([report], [], () => verbose);
  for (const output of [verbose, listing, json, page, junit]) expect(output).toMatch(/x1b\[2J.*u202etxt/s);
  for (const output of [
    renderTerminalReport(report, history),
    verbose,
    listing,
    renderMarkdown([report]),
    json,
    page,
    junit,
  ])
    expect(output).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]|^PASS|^\s*::/mu);
  for (const output of [page, junit])
    expect(output).not.toMatch(/<img|<script>alert|<testcase name="forged"|" onload=/);
});

test('the steps of --json match the schema', () => {
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/report.schema.json'), 'utf8'));
  const validate = new Ajv({ strict: false }).compile(schema.properties.runs.items.properties.explanations);
  const { explanations } = sampleServiceRun('item 7 is miscounted', playLostUpdate).report;
  expect(explanations[0]!.steps[0]).toMatchObject({
    kind: 'exchange',
    exchange: { protocol: 'http', from: 'c1', to: 'n1' },
  });
  expect([validate(explanations), validate.errors]).toEqual([true, null]);
});

test('a listing merges logs, exchanges and faults in the order of time', () => {
  const logOf = (member: string, at: number) => ({
    file: member,
    process: -1,
    member,
    read: () => ({ lines: [`I am ${member}`, '  and more'], times: [at * 1e6] }),
  });
  const { history, traffic } = sampleServiceRun('wrong', ({ cite, send, fault }) => {
    cite(10, 20, 'c1 n1', 'GET /a => 200');
    send(11, 'n1 db', 'SELECT a FROM b => 0 rows', LOST);
    for (const at of [12, 22, 32]) send(at, 'worker db', 'SELECT job FROM jobs => 0 rows');
    fault(14, 30, 'crash', 'db');
  });
  const list = (filter = {}) =>
    [...formatRunListing(history, { logs: [logOf('db', 25), logOf('n1', 13)], traffic, ...filter }, PLAIN_LAYOUT)].join(
      '\n',
    );
  expectText('listing', `${list()}\n`);
  expect(list({ node: 'db', events: [0, 1] })).toMatch(/^.* SELECT a .*\n.* crash of db\n--verbose .*$/);
});

test("a recorded run of Django and Celery shows the lost order's INSERT, and folds the libraries' bookkeeping", () => {
  const folder = join(PACKAGE_ROOT, 'src/features/clusters/report/traffic/testdata/django-celery');
  const history = readHistoryFile(join(folder, 'history.jsonl'));
  const traffic = parseTraffic(readFileSync(join(folder, 'traffic.jsonl'), 'utf8'));
  const { report } = sampleServiceRun('order 2 was not mailed', () => {});
  // The second order and the final read.
  const events = [18, 26, 118, 123];
  Object.assign(report.checks[0]!.violations[0]!, { events, steps: [{ why: '', events }] });
  const explanations = explainChecks(history, report.checks, [], traffic);
  const screen = renderTerminalReport({ ...report, explanations }, history);
  expect(screen.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
  expect(screen).toMatch(/INSERT INTO shop_order .* VALUES \(2, 0\)/);
  expectText('django-celery', `${screen.split('\n\n')[1]}\n`);
});

test('a long request that a crash interrupts keeps its last statements, ahead of other requests', () => {
  const steps = explain('the totals differ', ({ operate, cite, sendAll, fault }) => {
    const insertAll = (id: number) =>
      Array.from({ length: 40 }, (_, i) => `INSERT INTO t${i} VALUES (${id}) => INSERT 1`);
    operate(10, 95, 'c1 n1', 'POST /orders 71 => 200');
    sendAll(11, 'n1 db', insertAll(71));
    operate(1010, 1095, 'c1 n1', 'POST /orders 72', { outcome: 'unanswered' });
    sendAll(1011, 'n1 db', insertAll(72));
    fault(1090, 1200, 'crash', 'n1');
    cite(2000, 2004, 'c2 n1', 'GET /totals => 200');
  });
  expect(steps).toMatch(/POST \/orders 72.*t38 VALUES \(72\).*t39 VALUES \(72\).*crash of n1/s);
  expect(steps).not.toContain('(71)');
});

test("a request that a crash interrupts is shown even if its database's protocol is not decoded", () => {
  const steps = explain('the totals differ', ({ operate, cite, send, fault }) => {
    const undecoded = { protocol: 'tcp', role: undefined } as never;
    operate(10, 20, 'c1 n1', 'POST /payments {"ref":1}', { outcome: 'unanswered' });
    for (const at of [11, 13, 15, 17]) send(at, 'n1 db', `${at} bytes => 9 bytes`, undecoded);
    fault(18, 100, 'crash', 'n1');
    cite(9000, 9004, 'c2 n1', 'GET /totals => 200');
  });
  expect(steps).toMatch(/POST \/payments.*3 exchanges that are not decoded.*17 bytes.*crash of n1/s);
});

test('a job that runs twice shows its repeated write, but not the empty polls beside it', () => {
  const steps = explain('credit 41 is missing', ({ cite, send }) => {
    cite(10, 14, 'c1 n1', 'POST /credit {"id":41} => 202');
    send(11, 'n1 cache', 'LPUSH jobs 41 => 1');
    for (let at = 100; at < 9000; at += 1000) send(at, 'worker cache', `EVALSHA next ${at} => [0 0 0 0]`);
    send(102, 'worker cache', 'SET seen:41 1 NX => OK', LOST);
    send(2098, 'worker cache', 'LPOP jobs => 41');
    send(2102, 'worker cache', 'SET seen:41 1 NX => nil');
    cite(9500, 9504, 'c1 n1', 'GET /credits => 200 []');
  });
  expect(steps).toContain('nil [repeats the write at 103 ms]');
  expect(steps).not.toContain('EVALSHA');
});
