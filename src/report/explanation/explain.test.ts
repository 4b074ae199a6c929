import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import type { History } from '../../history/history.js';
import { type HandWrittenEvent, historyFromEvents } from '../../history/io/hand-written.js';
import type { NodeLog } from '../node-log.js';
import { formatExplanationSteps } from '../terminal/explanation-steps.js';
import { PLAIN_LAYOUT } from '../terminal/layout.js';
import { explainViolation } from './explain.js';

const send = (node: string, seq: number, to: string, body: { type: string; [field: string]: unknown }) =>
  ({ v: 'relay', k: 'send', node, seq, to, type: body.type, body: JSON.stringify(body) }) as HandWrittenEvent;
const deliver = (from: string, fromSeq: number, node: string) =>
  ({ v: 'relay', k: 'deliver', node, from, fromSeq }) as HandWrittenEvent;
const wrong = (node: string): HandWrittenEvent => ({ v: 'node', k: 'decide', node, body: '{}' });

/** The events are one ms apart. */
function record(...events: HandWrittenEvent[]): History {
  const header = { nodes: ['n1', 'n2', 'n3'], clients: ['c1'], host: 'sim' as const };
  return historyFromEvents(
    header,
    events.map((event, i) => ({ t: i * 1e6, ...event })),
  );
}

function explain(history: History, events: number[], logs: NodeLog[] = []) {
  const violation = {
    rule: 'r',
    summary: 'wrong',
    vantage: 'node' as const,
    events,
    steps: [{ why: 'wrong', events }],
  };
  return explainViolation(history, { checker: 'c', violation, number: 1 }, [], logs).explanation.steps;
}

function logOf(history: History, node: string, lines: Record<number, string>): NodeLog {
  const process = history.processes.findIndex(({ participant }) => participant === node);
  const times = Object.keys(lines).map((ms) => Number(ms) * 1e6);
  return { file: `${node}.1.log`, process, read: () => ({ lines: Object.values(lines), times }) };
}

test('marks the last input of a node, and quotes only what the node printed while it handled it', () => {
  const history = record(
    wrong('n1'),
    send('n1', 2, 'n2', { type: 'append', prev: 3, call: 'a81f9c0b77e2d4' }),
    deliver('n1', 2, 'n2'),
    wrong('n2'),
  );
  const steps = explain(history, [3], [logOf(history, 'n2', { 0: 'before', 2: 'during', 9: 'after' })]);
  expect(steps.find(({ handledBefore }) => handledBefore === 3)).toMatchObject({
    subject: 'n1 → n2',
    text: 'append prev 3',
  });
  expect(steps.filter(({ kind }) => kind === 'log').map(({ text }) => text)).toEqual(['prints: during']);
});

describe('a node that reports when it reads a message', () => {
  const recv = (delivery: number): HandWrittenEvent => ({ v: 'node', k: 'recv', node: 'n2', delivery, body: '{}' });
  const overtaken = [
    send('n3', 1, 'n2', { type: 'slow' }),
    send('n1', 1, 'n2', { type: 'fast' }),
    deliver('n1', 1, 'n2'),
    deliver('n3', 1, 'n2'),
    recv(1),
    wrong('n2'),
  ];
  const lastInputs = (history: History, events: number[]) =>
    explain(history, events).flatMap(({ text, handledBefore }) => (handledBefore ? [[text, handledBefore]] : []));

  test('has as its last input what it has read, and not what was delivered', () => {
    expect(lastInputs(record(...overtaken, recv(2), wrong('n2')), [5, 7])).toEqual([
      ['slow', 7],
      ['fast', 5],
    ]);
  });

  test('has not received what it left in its inbox', () => {
    const history = record(...overtaken);
    expect(lastInputs(history, [0, 5])).toEqual([['fast', 5]]);
    expect(explain(history, [0, 5])[0]).toMatchObject({ text: 'slow', warnings: ['delivered, but never read'] });
  });
});

test('takes messages that differ only in a counter of any name for one', () => {
  const beats = Array.from({ length: 12 }, (_, i) => [
    send('n1', i + 1, 'n2', { type: 'beat', tick: i }),
    deliver('n1', i + 1, 'n2'),
  ]);
  const history = record({ v: 'fault', k: 'begin', fault: 1, body: '{"name":"loss"}' }, ...beats.flat(), wrong('n1'));
  const messages = explain(history, [25]).filter(({ kind }) => kind === 'message');
  expect(messages[0]).toMatchObject({ text: 'beat tick 0', context: ['12 times until 23 ms'] });
  expect(messages).toHaveLength(1);
});

test('says what a node that later crashed had synced when it sent a message', () => {
  const disk = (k: string, body: object): HandWrittenEvent => ({
    v: 'disk',
    k,
    node: 'n1',
    body: JSON.stringify({ file: 'log', ...body }),
  });
  const history = record(
    disk('append', { bytes: 1 }),
    send('n1', 1, 'n2', { type: 'early' }),
    disk('sync', { writes: 1 }),
    send('n1', 2, 'n2', { type: 'safe' }),
    { v: 'run', k: 'crash', node: 'n1' },
    wrong('n2'),
  );
  const messages = explain(history, [5]).filter(({ kind }) => kind === 'message');
  expect(messages.map(({ context }) => context)).toEqual([['with 1 unsynced write'], ['after syncing 1 write']]);
});

test('without messages between nodes, has the faults, the leaders and every log during the evidence', () => {
  const operation = (k: string, op: number): HandWrittenEvent => ({
    v: 'client',
    k,
    node: 'c1',
    op,
    body: '{"do":"read"}',
  });
  const history = record(
    operation('invoke', 1),
    operation('ok', 1),
    { v: 'run', k: 'crash', node: 'n1' },
    { v: 'node', k: 'lead', node: 'n2', body: '{}' },
    operation('invoke', 2),
    operation('ok', 2),
  );
  const steps = explain(history, [1, 5], [logOf(history, 'n2', { 3: 'elected', 50: 'later' })]);
  expect(steps.filter(({ kind }) => kind !== 'operation').map(({ subject, text }) => `${subject} ${text}`)).toEqual([
    'n1 crashes',
    'n2 becomes leader',
    'n2 prints: elected',
  ]);
});

test('says that a message was already in flight when the partition that dropped it began', () => {
  const drop = (fromSeq: number) => ({ v: 'relay', k: 'drop', node: 'n2', from: 'n1', fromSeq, why: 'partition' });
  const history = record(
    send('n1', 1, 'n2', { type: 'early' }),
    { v: 'fault', k: 'begin', fault: 1, body: '{"name":"partition"}' },
    drop(1) as HandWrittenEvent,
    send('n1', 2, 'n2', { type: 'late' }),
    drop(2) as HandWrittenEvent,
    wrong('n1'),
  );
  const messages = explain(history, [5]).filter(({ kind }) => kind === 'message');
  expect(messages.map(({ warnings }) => warnings)).toEqual([['lost in flight (partition)'], ['lost (partition)']]);
});

test('says what a receiver did before a message reached it, and leaves out fields that are always null', () => {
  const history = record(
    send('n1', 1, 'n2', { type: 'ack', index: 1, extensions: null }),
    send('n2', 1, 'n1', { type: 'append' }),
    deliver('n2', 1, 'n1'),
    deliver('n1', 1, 'n2'),
    wrong('n2'),
  );
  expect(explain(history, [4])[0]).toMatchObject({ text: 'ack index 1', context: ['arrives after #1'] });
});

test('does not take equal answers to different nodes for a broadcast', () => {
  const history = record(
    send('n2', 1, 'n1', { type: 'ask' }),
    deliver('n2', 1, 'n1'),
    send('n1', 1, 'n2', { type: 'answer' }),
    send('n3', 1, 'n1', { type: 'ask' }),
    deliver('n3', 1, 'n1'),
    send('n1', 2, 'n3', { type: 'answer' }),
  );
  expect(explain(history, [2, 5]).map(({ subject }) => subject)).toEqual(['n2 → n1', 'n1 → n2', 'n3 → n1', 'n1 → n3']);
});

test('names the request of a reply that comes after its client has given up', () => {
  const history = record(
    { v: 'client', k: 'invoke', node: 'c1', op: 1, body: '{"do":"write"}' },
    { ...send('c1', 1, 'n1', { type: 'write', value: 1 }), msgId: 1 } as HandWrittenEvent,
    deliver('c1', 1, 'n1'),
    { v: 'client', k: 'info', node: 'c1', op: 1, body: '{}' },
    { ...send('n1', 1, 'c1', { type: 'write_ok' }), inReplyTo: 1 } as HandWrittenEvent,
  );
  expect(explain(history, [4]).at(-1)!.warnings).toContain('answers #1, write value 1, which its client had given up');
});

test.each(Object.entries(HOSTILE_STRINGS))('hostile text stays text in the terminal: %s', (_, text) => {
  const history = record(send('n1', 1, 'n2', { type: 'm', [text]: text }), deliver('n1', 1, 'n2'), wrong('n2'));
  const steps = explain(history, [2], [logOf(history, 'n2', { 1: text })]);
  for (const line of formatExplanationSteps(steps, 2, PLAIN_LAYOUT))
    expect(line).toMatch(/^ {2}[^\p{Cc}\p{Cs}\p{Bidi_Control}\p{Zl}\p{Zp}]+$/u);
});

test.each([
  [
    '{"level":"warn","ts":1,"msg":"lost leader","id":12345678901234567890}',
    'lost leader {"level":"warn","id":12345678901234567890}',
  ],
  ['{"term":2}', '{"term":2}'],
  ['{"msg":"cut', '{"msg":"cut'],
])('quotes a JSON log line with its message first, if it has one: %s', (line, quoted) => {
  const history = record(wrong('n1'));
  expect(explain(history, [0], [logOf(history, 'n1', { 0: line })])[0]!.text).toBe(`prints: ${quoted}`);
});

test.each([
  [10, true],
  [40, false],
])('a truncation is a step unless the file was rewritten before the crash: %i bytes', (bytes, isStep) => {
  const disk = (k: string, body: object): HandWrittenEvent => ({
    v: 'disk',
    k,
    node: 'n1',
    body: JSON.stringify({ file: 'state', ...body }),
  });
  const history = record(
    disk('truncate', { at: 8, bytes: 40 }),
    disk('append', { bytes }),
    disk('sync', { writes: 2 }),
    { v: 'run', k: 'crash', node: 'n1' },
    wrong('n2'),
  );
  expect(explain(history, [4]).some(({ text }) => text === 'truncates the file state from 48 to 8 bytes')).toBe(isStep);
});

test('quotes the exception of a crash of Node.js, and not the lines that follow it', () => {
  const history = record(wrong('n2'), wrong('n1'));
  const log = logOf(history, 'n1', { 0.1: 'Error: reset', 0.2: '  errno: -104', 0.3: '}', 0.4: 'Node.js v20.20.2' });
  const steps = explain(history, [1], [log]).filter(({ kind }) => kind === 'log');
  expect(steps.map(({ text }) => text)).toEqual(['prints: Error: reset']);
});

test('explaining a flood reads each body only a few times', () => {
  const sends = Array.from({ length: 400 }, (_, i) => send('n1', i + 1, `n${2 + (i % 2)}`, { type: 'rumor' }));
  const history = historyFromEvents(
    { nodes: ['n1', 'n2', 'n3'], clients: ['c1'], host: 'sim' },
    [...sends, wrong('n1')].map((event) => ({ t: 0, ...event })),
  );
  let reads = 0;
  const readBody = history.body.bind(history);
  history.body = (row) => {
    reads++;
    return readBody(row);
  };
  explain(history, [sends.length]);
  expect(reads).toBeGreaterThan(0);
  expect(reads).toBeLessThan(30 * sends.length);
});
