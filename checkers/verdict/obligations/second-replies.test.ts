import type { Header } from '../../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import type { RunFacts } from './run-facts.js';
import { requireSingleResults } from './second-replies.js';

const CHECKS = [
  { checker: 'linearizability', request: { name: 'linearizability', options: { model: 'register' } } },
  { checker: 'unique-ids', request: { name: 'unique-ids', options: {} } },
];
const CRASH = { v: 'run', k: 'crash', node: 'n3' };
const FORWARD = { v: 'relay', k: 'send', node: 'n1', to: 'n2', type: 'forward', body: '{}' };
const OPEN_WRITE = { v: 'client', k: 'invoke', node: 'c2', body: '{"do":"put","at":"n1","value":2}' };

/** n1 answers a request with 1. After the events `between`, `node` answers it with `second`, a value or a whole body. */
function listObligations(
  type: string,
  node: string,
  second: number | object,
  earlier: object[],
  checks = CHECKS,
  between: object[] = [],
) {
  const toBody = (value: number | object) => JSON.stringify(typeof value === 'number' ? { value, id: value } : value);
  const reply = (from: string, value: number | object) =>
    ({
      v: 'relay',
      k: 'send',
      node: from,
      to: 'c1',
      type: Object(value).type ?? `${type}_ok`,
      inReplyTo: 1,
      body: toBody(value),
    }) as const;
  const events = [
    ...earlier,
    { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify({ do: type, at: 'n1' }) },
    { v: 'relay', k: 'send', node: 'c1', to: 'n1', type, msgId: 1, body: '{}' },
    { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromSeq: 1 },
    reply('n1', 1),
    { v: 'relay', k: 'deliver', node: 'c1', from: 'n1', fromSeq: 1 },
    { v: 'client', k: 'ok', node: 'c1', body: toBody(1) },
    ...between,
    reply(node, second),
  ];
  const spec = { ...minimalHeader().spec, open: true };
  const fields = { spec, nodes: ['n1', 'n2', 'n3'], clients: ['c1', 'c2'] };
  const history = historyFromEvents(fields, events as HandWrittenEvent[]);
  const header = { ...history.header, custom: {} } as Header;
  return requireSingleResults({ history: { ...history, header }, checks } as unknown as RunFacts);
}

test.each([
  ['a read from another node', 'get', 'n2', [], 'and n2 with 2'],
  ['a read after a crash', 'get', 'n1', [CRASH], 'and then with 2'],
  ['an update after a crash, without any message to repeat', 'generate', 'n1', [CRASH], 'and then with 2'],
  ['an update from another node', 'generate', 'n2', [], 'and n2 with 2'],
])('a different second reply to %s is open', (_, type, node, earlier, text) => {
  expect(listObligations(type, node, 2, earlier)).toMatchObject([
    { state: 'open', why: expect.stringContaining(text) },
  ]);
  expect(listObligations(type, node, 1, earlier)).toEqual([]);
});

test.each([
  ['a read during a write', 'get', [OPEN_WRITE], []],
  ['an update that a crash may have repeated', 'generate', [], [CRASH]],
  ['an update that was forwarded twice after a crash', 'generate', [CRASH], [FORWARD, FORWARD]],
])('a second reply to %s may differ', (_, type, earlier, between) => {
  expect(listObligations(type, 'n2', 2, earlier, CHECKS, between)).toEqual([]);
});

test.each([
  ['put', { type: 'error', code: 14 }, ['with success (event 3), and then with error 14']],
  ['cas', { ok: false }, ['and then with a refusal']],
  ['put', { type: 'error', code: 0 }, []],
  ['get', { type: 'error', code: 14 }, []],
])('a successful %s that also gets %j leaves open: %j', (type, second, texts) => {
  expect(listObligations(type, 'n1', second, [])).toMatchObject(
    texts.map((text) => ({ state: 'open', why: expect.stringContaining(text) })),
  );
});

test('replicas may differ in a read that is not among the linearizable operations', () => {
  const checks = [
    { checker: 'linearizability', request: { name: 'linearizability', options: { model: 'mutex' } } },
    { checker: 'counter', request: { name: 'counter', options: {} } },
  ];
  expect(listObligations('read', 'n2', 2, [], CHECKS)).toHaveLength(1);
  expect(listObligations('read', 'n2', 2, [], checks)).toEqual([]);
});
