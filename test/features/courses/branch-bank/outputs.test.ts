import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { concludeRun } from '../../../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../../../checkers/verdict/run-checkers.js';
import { branchBank } from '../../../../src/banks/branch-bank/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { parseHistory } from '../../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { checkBranchOutput, checkBranchOutputByChecker } from '../../../support/systems/branch-bank-output.js';

const GOLDEN = join(PACKAGE_ROOT, 'specs/branch-bank/golden');

/**
 * Checks a phase's golden output after applying `change`. Returns the verdict and the first summary of each violated
 * rule.
 */
function checkGolden(phase: 1 | 2 | 3, change: (output: string) => string = (output) => output) {
  const input = { file: 'input.json', text: readFileSync(join(GOLDEN, `phase-${phase}.json`), 'utf8') };
  const text = change(readFileSync(join(GOLDEN, `phase-${phase}.out`), 'utf8'));
  const lines = courseOf(branchBank)!.readOutput(input, [{ file: 'output.json', text }]);
  const history = parseHistory(Buffer.from(lines.join('\n')), 'output.json');
  const checks = runCheckers(history, history.header.checks);
  const violations: Record<string, string> = {};
  for (const check of checks) {
    for (const { rule, summary } of check.violations) violations[`${check.checker}/${rule}`] ??= summary;
  }
  return { verdict: concludeRun(checks, history.header.checks, history).verdict, violations };
}

test.each([1, 2, 3] as const)("accepts the reference implementation's output for phase %d", (phase) => {
  expect(checkGolden(phase)).toEqual({ verdict: 'pass', violations: {} });
});

describe('rejects an output with', () => {
  test('a receive clock that is not above its send clock', () => {
    const sent = '"logical_clock":4,"interface":"propogate_deposit","comment":"event_recv from branch 1"';
    expect(checkGolden(2, (output) => output.replaceAll(sent, sent.replace('4', '3')))).toEqual({
      verdict: 'fail',
      violations: {
        'lamport-clock/receive':
          'branch-2 consumed a message with clock 3 and then reported clock 3. Expected more than 3.',
      },
    });
  });

  test('all clocks equal', () => {
    const { verdict, violations } = checkGolden(2, (output) =>
      output.replaceAll(/"logical_clock":\d+/g, '"logical_clock":1'),
    );
    expect(verdict).toBe('fail');
    expect(violations['lamport-clock/program-order']).toBe(
      `branch-1's clock did not increase: branch-1's "receive" event has clock 1, and then branch-1's propagate_deposit to branch-2 has clock 1. Expected at least 2.`,
    );
  });

  test('a propagation received by its own sender', () => {
    const relabel = (output: string) =>
      output.replaceAll(/\{"id":(\d),"type":"branch","events":.*/g, (line, id) =>
        line.replaceAll(/recv from branch \d/g, `recv from branch ${id}`),
      );
    const { verdict, violations } = checkGolden(2, relabel);
    expect(verdict).toBe('fail');
    expect(violations['protocol/misprint']).toBe(
      'branch-1 lists the propagation of request 4 as received from itself, but the sender is branch-2.',
    );
  });

  test('all balances 0', () => {
    const zeros = (output: string) => output.replaceAll(/"balance":\d+/g, '"balance":0');
    expect(checkGolden(1, zeros).violations['money-conservation/balance']).toBe(
      "customer-1's request to branch-1 returned balance 0 for account joint. Expected 210 or 300 or 330 or 420, based on the requested transfers.",
    );
    expect(checkGolden(3, zeros).violations['read-your-writes/stale-read']).toBe(
      "customer-1 read balance 0 at branch-2. That state is missing customer-1's own deposit customer-1-1 (amount 250), which branch-1 had acknowledged.",
    );
  });

  test('a query answered by the wrong branch', () => {
    expect(checkGolden(3, (output) => output.replace('"branch":2', '"branch":1')).violations).toEqual({
      'protocol/misprint':
        "customer-1's query (event 2) was sent to branch-2, but the output shows a reply from branch-1.",
    });
  });

  test('a refused withdrawal that is propagated', () => {
    const received = '"interface":"withdraw","comment":"event_recv from customer 2"},';
    const sent =
      '{"customer-request-id":3,"logical_clock":3,"interface":"propogate_withdraw","comment":"event_sent to branch 1"},';
    expect(checkGolden(2, (output) => output.replace(received, received + sent)).violations).toMatchObject({
      'money-conservation/overdraft':
        "customer-2's withdrawal request-3 (amount 5000) was applied, but account joint held at most 415 at branch-2.",
      'protocol/misprint':
        'branch-2 propagates a withdrawal of 5000 (request 3), but according to its earlier events its balance was at most 400.',
    });
  });

  test('missing receipts of propagations', () => {
    const dropReceipts = (output: string) => output.replaceAll(/,?\n?\{[^{}]*event_recv from branch \d"\}/g, '');
    const { verdict, violations } = checkGolden(2, dropReceipts);
    expect(verdict).toBe('fail');
    expect(Object.keys(violations)).toContain('exactly-once/everywhere');
  });

  test('a withdrawal listed as a deposit, or an incomplete combined list', () => {
    const mislabel = (output: string) =>
      output.replace(
        '"interface":"withdraw","comment":"event_recv from customer 1"',
        '"interface":"deposit","comment":"event_recv from customer 1"',
      );
    expect(checkGolden(2, mislabel).violations['protocol/misprint']).toBe(
      'branch-1 lists request 2 as "deposit", but the input has "withdraw".',
    );
    const dropLastEvent = (output: string) => `${output.slice(0, output.lastIndexOf(',\n'))}]\n`;
    expect(checkGolden(2, dropLastEvent).violations['protocol/misprint']).toBe(
      'the combined event list is missing an event of branch-3: request 5 (query) with clock 2, received from customer-3.',
    );
  });

  test('a missing reply, or a balance that is not a number', () => {
    expect(
      checkGolden(1, (output) => output.replace('{"interface":"deposit","result":"success"},', '')).violations[
        'protocol/misprint'
      ],
    ).toBe('the output has 1 reply for the 2 events of customer-2.');
    expect(
      checkGolden(3, (output) => output.replace('"balance":250', '"balance":"much"')).violations['protocol/misprint'],
    ).toBe(`customer-1's query (event 2) has no valid balance: found "much".`);
  });
});

describe('a clock output with two branches', () => {
  const branches = [1, 2].map((id) => ({ id, type: 'branch', balance: 10 }));
  const request = (id: number, name: string, money: number) => ({ 'customer-request-id': id, interface: name, money });
  const customer = (...requests: object[]) => ({ id: 1, type: 'customer', 'customer-requests': requests });
  const idle = { id: 2, type: 'customer', 'customer-requests': [] };
  const event = (id: number, clock: number | string, name: string, comment: string) => ({
    'customer-request-id': id,
    logical_clock: clock,
    interface: name,
    comment,
  });
  const customerEvents = { id: 1, type: 'customer', events: [event(1, 1, 'deposit', 'event_sent from customer 1')] };
  const fromCustomer = event(1, 2, 'deposit', 'event_recv from customer 1');
  const sends = (clock: number) => event(1, clock, 'propogate_deposit', 'event_sent to branch 2');
  const fromBranch = (clock: number) => event(1, clock, 'propogate_deposit', 'event_recv from branch 1');
  const branch = (id: number, ...events: object[]) => ({ id, type: 'branch', events });
  const deposit = [customer(request(1, 'deposit', 10)), idle, ...branches];

  test('may list a customer without requests', () => {
    const output = [
      customerEvents,
      { id: 2, type: 'customer', events: [] },
      branch(1, fromCustomer, sends(3)),
      branch(2, fromBranch(4)),
    ];
    expect(checkBranchOutput(deposit, output)).toEqual({ verdict: 'pass', violations: [] });
  });

  test.each([
    [
      'a propagation is never received',
      [fromCustomer, sends(3)],
      [],
      'branch-2 does not list a receipt of the propagation of request 1 from branch-1',
    ],
    [
      'a propagation is sent twice and received once',
      [fromCustomer, sends(3), sends(4)],
      [fromBranch(5)],
      'branch-2 does not list a receipt of the propagation of request 1 from branch-1',
    ],
    [
      'a request is propagated before it is received',
      [sends(2), { ...fromCustomer, logical_clock: 3 }],
      [fromBranch(4)],
      'branch-1 propagates request 1 before it has received it',
    ],
    [
      'a clock is not an integer',
      [fromCustomer, sends(3)],
      [{ ...fromBranch(4), logical_clock: 4.5 }],
      'an event of branch-2 has clock 4.5: expected a nonnegative integer',
    ],
  ])('fails if %s', (_what, first, second, summary) => {
    const result = checkBranchOutput(deposit, [customerEvents, branch(1, ...first), branch(2, ...second)]);
    expect(result.verdict).toBe('fail');
    expect(result.violations).toContain(`protocol/misprint: ${summary}.`);
  });

  test('fails if a deposit is not propagated', () => {
    const { verdict, violations } = checkBranchOutput(deposit, [customerEvents, branch(1, fromCustomer), branch(2)]);
    expect({ verdict, rules: violations.map((line) => line.split(':')[0]) }).toEqual({
      verdict: 'fail',
      rules: ['exactly-once/everywhere'],
    });
  });

  test('fails if only a later deposit could cover a withdrawal', () => {
    const input = [
      customer(request(1, 'withdraw', 20)),
      { id: 2, type: 'customer', 'customer-requests': [request(2, 'deposit', 300)] },
      ...branches,
    ];
    const output = [
      { id: 1, type: 'customer', events: [event(1, 1, 'withdraw', 'event_sent from customer 1')] },
      { id: 2, type: 'customer', events: [event(2, 1, 'deposit', 'event_sent from customer 2')] },
      branch(
        1,
        event(1, 2, 'withdraw', 'event_recv from customer 1'),
        event(1, 3, 'propogate_withdraw', 'event_sent to branch 2'),
        event(2, 4, 'propogate_deposit', 'event_recv from branch 2'),
      ),
      branch(
        2,
        event(2, 2, 'deposit', 'event_recv from customer 2'),
        event(2, 3, 'propogate_deposit', 'event_sent to branch 1'),
        event(1, 4, 'propogate_withdraw', 'event_recv from branch 1'),
      ),
    ];
    expect(checkBranchOutput(input, output)).toEqual({
      verdict: 'fail',
      violations: [
        'protocol/misprint: branch-1 propagates a withdrawal of 20 (request 1), but according to its earlier events its balance was at most 10.',
      ],
    });
  });
});

describe('which checks an input exercises', () => {
  const branches = [1, 2].map((id) => ({ id, type: 'branch', balance: 400 }));
  const checkSession = (...events: [name: string, money: number, reply: number | string][]) =>
    checkBranchOutputByChecker(
      [
        { id: 1, type: 'customer', events: events.map(([name, money]) => ({ interface: name, money, branch: 1 })) },
        ...branches,
      ],
      events.map(([name, , reply]) => ({
        id: 1,
        recv: [{ interface: name, branch: 1, ...(name === 'query' ? { balance: reply } : { result: reply }) }],
      })),
    );
  const deposit: [string, number, string] = ['deposit', 100, 'success'];
  const withdrawal: [string, number, string] = ['withdraw', 100, 'success'];

  test.each([
    ['a balance that only the write explains', [deposit, ['query', 0, 500]], 'pass', 'pass'],
    ['no read after a write', [['query', 0, 400], deposit], 'pass', 'unknown'],
    ['writes that cancel out', [deposit, withdrawal, ['query', 0, 400]], 'pass', 'unknown'],
    ['a refused withdrawal', [['withdraw', 500, 'fail'], deposit, ['query', 0, 500]], 'pass', 'pass'],
    ['no write', [['query', 0, 400]], 'unknown', 'unknown'],
    ['no query', [deposit, withdrawal], 'unknown', 'unknown'],
  ] as const)('a session with %s', (_what, events, verdict, readYourWrites) => {
    const result = checkSession(...(events as unknown as [string, number, number | string][]));
    expect([result.verdict, result.byChecker['read-your-writes'], result.violations]).toEqual([
      verdict,
      readYourWrites,
      [],
    ]);
  });

  test('an input with only queries needs only the clock check to pass', () => {
    const requests = [1, 2].map((id) => ({ 'customer-request-id': id, interface: 'query' }));
    const event = (id: number, clock: number, comment: string) => ({
      'customer-request-id': id,
      logical_clock: clock,
      interface: 'query',
      comment,
    });
    const { verdict, byChecker } = checkBranchOutputByChecker(
      [{ id: 1, type: 'customer', 'customer-requests': requests }, ...branches],
      [
        { id: 1, type: 'customer', events: [1, 2].map((id) => event(id, id, 'event_sent from customer 1')) },
        { id: 1, type: 'branch', events: [1, 2].map((id) => event(id, id + 1, 'event_recv from customer 1')) },
        { id: 2, type: 'branch', events: [] },
      ],
    );
    expect([verdict, byChecker['lamport-clock'], byChecker['exactly-once']]).toEqual(['pass', 'pass', 'unknown']);
  });

  test('a balance may be printed with an exponent', () => {
    const input = [{ id: 1, type: 'customer', events: [{ interface: 'query' }] }, ...branches];
    const output = { file: 'output.json', text: '[{"id":1,"recv":[{"interface":"query","balance":4.0E2}]}]' };
    const lines = courseOf(branchBank)!.readOutput({ file: 'input.json', text: JSON.stringify(input) }, [output]);
    expect(lines.filter((line) => line.includes('misprint'))).toEqual([]);
    expect(lines.some((line) => line.includes('"balance":400'))).toBe(true);
  });
});

describe('impossible replies', () => {
  const branches = [1, 2, 3].map((id) => ({ id, type: 'branch', balance: 10 }));
  const event = (name: string, money: number, branch: number) => ({ interface: name, money, branch });
  const reply = (name: string, branch: number, fields: object) => ({
    id: 1,
    recv: [{ interface: name, branch, ...fields }],
  });

  test('rejects a failed deposit and a customer without replies', () => {
    const input = [{ id: 1, type: 'customer', events: [{ id: 1, interface: 'deposit', money: 5 }] }, ...branches];
    expect(
      checkBranchOutput(input, [{ id: 1, recv: [{ interface: 'deposit', result: 'fail' }] }]).violations,
    ).toContain(
      "protocol/misprint: customer-1's deposit (event 1) is listed as failed, but a deposit always succeeds.",
    );
    expect(checkBranchOutput(input, [{ id: 1, recv: [] }]).violations).toContain(
      'protocol/misprint: the output has 0 replies for the 1 event of customer-1.',
    );
  });

  test("rejects a refusal of a withdrawal that the customer's own writes cover", () => {
    const events = [event('deposit', 10, 3), event('withdraw', 15, 1)];
    const output = [reply('deposit', 3, { result: 'success' }), reply('withdraw', 1, { result: 'fail' })];
    const { verdict, violations } = checkBranchOutput([{ id: 1, type: 'customer', events }, ...branches], output);
    expect(verdict).toBe('fail');
    expect(violations[0]).toMatch('read-your-writes/stale-refusal: ');
  });
});

test('an unusable output is an error with file and line', () => {
  expect(() => checkGolden(2, (output) => output.split('\n').slice(0, 3).join('\n'))).toThrow(
    'output.json:1: the events of the branches are missing',
  );
  expect(() => checkGolden(1, () => '')).toThrow('output.json:1: the output is empty');
});
