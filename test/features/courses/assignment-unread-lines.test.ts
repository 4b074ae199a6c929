import { checkAssignmentOutput } from '../../campaigns/outputs.js';

const unknownAt = (line: number) => ({
  verdict: 'unknown',
  because: expect.stringContaining(`line ${line} of the output`),
});

describe('branch-bank replies', () => {
  const events = [
    { id: 1, interface: 'deposit', money: 30 },
    { id: 2, interface: 'query' },
  ];
  const input = JSON.stringify([
    { id: 1, type: 'customer', events },
    { id: 1, type: 'branch', balance: 50 },
  ]);
  const reply = (balance: number, indent = 0) =>
    JSON.stringify(
      {
        id: 1,
        recv: [
          { interface: 'deposit', result: 'success' },
          { interface: 'query', balance },
        ],
      },
      null,
      indent,
    );
  const check = (output: string) => checkAssignmentOutput('branch-bank', input, output);

  test.each<[string, (balance: number) => string]>([
    ['a process ID', (balance) => `[pid 77] branch 1 is listening\n[pid 78] ${reply(balance)}`],
    ['a logger and a label', (balance) => `starting\nINFO:root:Customer 1: ${reply(balance)}\ndone`],
    ['a timestamp on every line', (balance) => `up\n${reply(balance, 2).replace(/^/gm, '12:00:01 [customer-1] ')}`],
  ])('are read behind %s', (_, output) => {
    expect([check(output(80)).verdict, check(output(81)).verdict]).toEqual(['pass', 'fail']);
  });

  test('are unknown if another line has a different result', () => {
    expect(check(`${reply(80)}\nlater I got ${reply(81)}`)).toMatchObject(unknownAt(2));
    expect(check(`${reply(80)}\nlater I got ${reply(80)}`).verdict).toBe('pass');
  });
});

describe('branch-bank comments', () => {
  const request = { 'customer-request-id': 1, interface: 'deposit' };
  const input = JSON.stringify([
    { id: 1, type: 'customer', 'customer-requests': [{ ...request, money: 8 }] },
    ...[1, 2].map((id) => ({ id, type: 'branch', balance: 60 })),
  ]);

  function check(receipt: string) {
    const event = (clock: number, comment: string) => ({
      ...request,
      interface: clock > 2 ? 'propogate_deposit' : 'deposit',
      logical_clock: clock,
      comment,
    });
    const lists = [
      { id: 1, type: 'customer', events: [event(1, 'event_sent from customer 1')] },
      { id: 1, type: 'branch', events: [event(2, 'event_recv from customer 1'), event(3, 'event_sent to branch 2')] },
      { id: 2, type: 'branch', events: [event(4, receipt)] },
    ];
    const all = lists.flatMap(({ events, ...owner }) => events.map((one) => ({ ...owner, ...one })));
    return checkAssignmentOutput(
      'branch-bank',
      input,
      [...lists, all].map((value) => JSON.stringify(value)).join('\n'),
    );
  }

  test.each(['event_recv from bank 1', 'Event received from Branch-1'])('may say "%s"', (comment) =>
    expect(check(comment).verdict).toBe('pass'),
  );

  test('in unknown words do not count as a lost message', () =>
    expect(check('got it via 1')).toMatchObject(unknownAt(3)));
});

test('snapshot-bank reads results behind a prefix, and quotes one in another format', () => {
  const script = 'StartMaster\nCreateNode 1 100\nCreateNode 2 50\nSend 1 2 30\nReceive 2 1\nKillAll\n';
  const check = (line: string) => checkAssignmentOutput('snapshot-bank', script, `ready\n${line}\n`);
  expect(check('INFO 1 Transfer 30')).toEqual(check('1 Transfer 30'));
  expect(check('INFO 1 Transfer 31').verdict).toBe('fail');
  expect(check('received: 1 Transfer 30')).toMatchObject(unknownAt(2));
});
