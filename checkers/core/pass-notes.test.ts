/** A note must not stand in for a verdict. Each of these histories could hide a broken node, so its check must not pass. */

import type { Header } from '../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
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
    const call = (node: string, args: object, result: object) => [
      { v: 'client', k: 'invoke', node, body: JSON.stringify(args) },
      { v: 'client', k: 'ok', node, body: JSON.stringify(result) },
    ];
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
