/** A note must not stand in for a verdict. Each of these histories could hide a broken node, so its check must not pass. */

import type { Header } from '../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { type MemberReport, memberHistoryOf } from '../../test/support/checkers/member-histories.js';
import { writtenSection } from '../../test/support/checkers/section-reports.js';
import { historyOfStoreCalls, parseStoreCalls } from '../../test/support/checkers/store-histories.js';
import { CHECKERS } from '../registry.js';
import { runChecker } from './run-checker.js';

function check(checker: string, spec: object, events: object[], header: Partial<Header> = {}): string {
  const all = {
    spec: { ...minimalHeader().spec, ...spec },
    nodes: ['n1', 'n2'],
    host: 'sim' as const,
    scenario: {},
    ...header,
  };
  const { verdict, why = '' } = runChecker(CHECKERS[checker], historyFromEvents(all, events as HandWrittenEvent[]));
  return `${verdict} ${why}`.trim();
}

const event = (node: string, k: string, fields: object) => ({ v: 'node', k, node, body: JSON.stringify(fields) });

const call = (node: string, args: object, result: object) => [
  { v: 'client', k: 'invoke', node, body: JSON.stringify(args) },
  { v: 'client', k: 'ok', node, body: JSON.stringify(result) },
];

function checkMembers(checker: string, reports: MemberReport[], spec: object = {}): string {
  const { verdict, why = '' } = runChecker(CHECKERS[checker], memberHistoryOf(reports, spec, { scenario: null }));
  return `${verdict} ${why}`.trim();
}

test('a replica without blocks leaves the hash chain undecided once the system has settled', () => {
  const spec = { hashChain: { append: 'block', profile: 'opaque' } };
  const block = event('n1', 'block', { height: 1, prev: 'a', hash: 'b', from: 'n1', to: 'n2', amount: 1, tx: 't1' });
  expect(check('hash-chain', spec, [block])).toBe('pass');
  expect(check('hash-chain', spec, [block, { v: 'run', k: 'settled' }])).toMatch(/^unknown n2 reported no blocks/);
});

test('invariants that never meet are not exercised', () => {
  const agree = (node: string, key: number) => event(node, 'agree', { name: 'leader', key, value: 1 });
  expect(check('invariants', {}, [agree('n1', 1), agree('n2', 1)])).toBe('pass');
  expect(check('invariants', {}, [agree('n1', 1), agree('n2', 2)])).toMatch(/^unknown no two "agree" events/);
});

test('a node without order evidence cannot ignore the clock of a message that it has passed over', () => {
  const send = (node: string, to: string, seq: number, clock: number, more = {}) => ({
    ...{ v: 'relay', k: 'send', node, to, seq, type: 'M', msgId: seq, clock, ...more },
    body: JSON.stringify({ clock }),
  });
  const deliver = (fromSeq: number) => ({
    v: 'relay',
    k: 'deliver',
    node: 'n2',
    from: fromSeq === 1 ? 'n1' : 'n3',
    fromSeq: 1,
  });
  const answerWith = (clock: number) =>
    check(
      'lamport-clock',
      { lamportClock: { ticks: [] } },
      [
        send('n1', 'n2', 1, 9),
        send('n3', 'n2', 1, 1),
        deliver(1),
        deliver(2),
        send('n2', 'n3', 1, clock, { inReplyTo: 1 }),
        send('n2', 'n3', 2, clock + 1),
      ],
      { nodes: ['n1', 'n2', 'n3'] },
    );
  expect(answerWith(10)).toBe('pass');
  expect(answerWith(2)).toMatch(/^unknown the clock of n2 .* only if it had not yet handled an earlier message/);
});

test.each(['value', 'messages'])(
  'replicas are compared by the "%s" of reads that another check interprets',
  (field) => {
    const checkWith = (elements: number[]) => {
      const round = [
        { v: 'run', k: 'settled' },
        ...call('harness', { do: 'read', at: 'n1' }, { [field]: [1, 2] }),
        ...call('harness', { do: 'read', at: 'n2' }, { [field]: elements }),
      ];
      return check(
        'replica-agreement',
        { observation: 'balance-only', open: true },
        [...call('c1', { do: 'broadcast', message: 1, at: 'n1' }, {}), { v: 'run', k: 'healed' }, ...round, ...round],
        {
          checks: [
            { name: 'set', options: {}, named: true },
            { name: 'replica-agreement', options: {}, named: true },
          ],
          custom: { operations: ['broadcast', 'read'], checkers: [] },
        },
      );
    };
    expect([checkWith([2, 1]), checkWith([1])]).toEqual(['pass', 'fail']);
  },
);

test('a member that waits for the lock while others keep taking it is undecided once the run has given up on it', () => {
  const checkAfter = (seconds: number) => {
    const turns = Array.from({ length: seconds }, (_, i) => 1000 * i + 1).flatMap((ms): MemberReport[] => [
      [ms, 'n2', 'request'],
      ...writtenSection('n2', ms, ms + 500),
    ]);
    const reports: MemberReport[] = [[0, 'n1', 'request'], ...turns, [1000 * seconds, '', 'settled']];
    const mutualExclusion = { request: 'request', enter: 'enter', leave: 'leave' };
    return checkMembers('mutual-exclusion', reports, { mutualExclusion });
  };
  expect(checkAfter(3)).toBe('pass');
  expect(checkAfter(31)).toMatch(/^unknown n1 was still waiting for the critical section .* raise limits.settle$/);
});

test('a member that waits as long in a fair queue passes', () => {
  const reports: MemberReport[] = [
    ...['n2', 'n3', 'n1'].map((member): MemberReport => [0, member, 'request']),
    ...writtenSection('n2', 1, 20_000),
    ...writtenSection('n3', 20_001, 40_000),
    [40_000, '', 'settled'],
  ];
  const mutualExclusion = { request: 'request', enter: 'enter', leave: 'leave' };
  expect(checkMembers('mutual-exclusion', reports, { mutualExclusion })).toBe('pass');
});

test('a member that drops an acknowledged transfer is undecided in a short run', () => {
  const transfer = (ms: number, tx: string, members: string[]): MemberReport[] => [
    [ms, 'n1', 'invoke', { do: 'transfer', tx, from: 'n1', to: 'n2', amount: 1 }],
    ...members.flatMap((member): MemberReport[] => [
      [ms, member, 'post', { tx, account: 'n1', change: -1 }],
      [ms, member, 'post', { tx, account: 'n2', change: 1 }],
    ]),
    [ms, 'n1', 'ok', { result: 'applied' }],
  ];
  const checkWith = (members: string[]) =>
    checkMembers(
      'exactly-once',
      [...transfer(1, 't1', ['n1', 'n2']), ...transfer(2, 't2', members), [600, '', 'settled']],
      { postings: { post: 'post' }, transit: undefined },
    );
  expect(checkWith(['n1', 'n2'])).toBe('pass');
  expect(checkWith(['n1'])).toMatch(/^unknown t2 was not applied everywhere when the run ended/);
});

test('replicas whose final reads differ and keep changing are undecided', () => {
  const round = (value: number) => [
    { v: 'run', k: 'settled' },
    ...call('harness', { do: 'journal', at: 'n1' }, { value: 0 }),
    ...call('harness', { do: 'journal', at: 'n2' }, { value }),
  ];
  const events = [{ v: 'run', k: 'healed' }, ...round(1), ...round(2)];
  const header = { scenario: null, custom: { operations: ['journal'], checkers: [] } };
  expect(check('replica-agreement', { observation: 'balance-only', open: true }, events, header)).toMatch(
    /^unknown .* the results were still changing/,
  );
});

test('registers that end with a mix of two transactions are undecided at read-uncommitted', () => {
  const checkFinal = (x: number, y: number) => {
    const calls = `c1 txn& [["w","x",1],["w","y",1]]; c2 txn [["w","x",2],["w","y",2]]; c3 txn [["r","x",${x}],["r","y",${y}]]`;
    const history = historyOfStoreCalls(parseStoreCalls(calls));
    return runChecker(CHECKERS.serializability, history, { level: 'read-uncommitted' }).verdict;
  };
  expect([checkFinal(1, 1), checkFinal(2, 2), checkFinal(1, 2)]).toEqual(['pass', 'pass', 'unknown']);
});
