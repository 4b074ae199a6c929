import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { Body } from '../../node-api/message.js';
import { createClientProcess } from './client-process.js';
import type { ClientOperation } from './operation.js';
import type { OperationCompletion } from './session.js';

const pay: ClientOperation = {
  says: 'pays',
  arguments: { properties: { from: { format: 'account' } } },
  draw: () => ({}),
  request: (args, tx) => ({ type: 'pay', ...args, tx }),
  outcome: () => undefined,
};

const read: ClientOperation = { ...pay, says: 'reads', request: (args) => ({ type: 'read', ...args }) };

/** A client whose first life is up. `done`: what was asked of its process. */
function setup() {
  const queue = createEventQueue();
  const events: NewEvent[] = [];
  const sent: Body[] = [];
  const calls: string[] = [];
  const client = createClientProcess('c1', 4e9, {
    now: queue.now,
    schedule: queue.schedule,
    record: (event) => events.push(event) - 1,
    holders: () => ['n1'],
    send: (body) => sent.push(body),
    kill: () => calls.push('kill'),
    start: () => calls.push('start'),
    replace: () => calls.push('replace'),
    onSilent: (since) => calls.push(`silent since ${since / 1e9} s`),
  });
  client.up(1);
  const completions: (OperationCompletion | undefined)[] = [];
  const perform = (operation: ClientOperation = pay) =>
    client.perform({ at: 'n1', name: 'pay', operation, arguments: { from: 7, amount: 4 } }, (c) => completions.push(c));
  const reply = (body: Body) => client.receive({ src: 'c1', dest: 'harness', body });
  const wait = (seconds: number) => {
    const until = queue.now() + seconds * 1e9;
    queue.schedule(until, () => {});
    while (queue.now() < until && queue.step());
  };
  const outcomes = () => completions.map((completion) => completion?.kind);
  return { client, events, told: sent, done: calls, completions, ask: perform, says: reply, wait, ends: outcomes };
}

test('it is told what to do, and its word is the end of the operation', () => {
  const { events, told: sent, completions, ask: perform, says: reply } = setup();
  perform();
  expect(sent).toEqual([{ type: 'invoke', msg_id: 1, do: 'pay', at: 'n1', from: '7', amount: 4, tx: 'c1-1' }]);
  reply({ type: 'ok', msg_id: 9, in_reply_to: 1, result: 'applied' });
  expect(events.map(({ k, body }) => [k, body])).toEqual([
    ['invoke', createLazyJson({ do: 'pay', at: 'n1', from: 7, amount: 4, tx: 'c1-1' })],
    ['ok', createLazyJson({ result: 'applied' })],
  ]);
  expect(completions).toMatchObject([{ kind: 'ok', result: { result: 'applied' }, tx: 'c1-1' }]);
});

test('what our own client would ask without a transaction has none', () => {
  const { told: sent, ask: perform } = setup();
  perform(read);
  expect(sent[0]).not.toHaveProperty('tx');
});

test('what it says again changes nothing, and is no mistake', () => {
  const { events, ask: perform, says: reply, ends: outcomes } = setup();
  perform();
  reply({ type: 'ok', in_reply_to: 1 });
  perform();
  reply({ type: 'ok', in_reply_to: 1 });
  expect([outcomes(), events.length]).toEqual([['ok'], 3]);
});

test('what it takes back is told', () => {
  const { events, ask: perform, says: reply, ends: outcomes } = setup();
  perform();
  reply({ type: 'ok', in_reply_to: 1, result: 'applied' });
  reply({ type: 'error', in_reply_to: 1, code: 14, text: 'aborted' });
  expect(outcomes()).toEqual(['ok']);
  expect(events.at(-1)).toMatchObject({
    k: 'misbehaved',
    why: 'told {"type":"error","code":14} of what it was asked to do, after it had told {"type":"ok","result":"applied"}',
  });
});

test.each([
  ['a definite error is a fail', 14, 'fail', []],
  ['any other leaves it open, and the next process goes on', 0, 'info', ['replace']],
])('%s', (_, code, kind, expected) => {
  const { done: calls, ask: perform, says: reply, ends: outcomes } = setup();
  perform();
  reply({ type: 'error', in_reply_to: 1, code });
  expect([outcomes(), calls]).toEqual([[kind], expected]);
});

test('after an info it is told the next thing in its next life', () => {
  const { client, events, told: sent, ask: perform, says: reply } = setup();
  perform();
  reply({ type: 'error', in_reply_to: 1, code: 13 });
  perform();
  expect(sent).toHaveLength(1);
  client.up(2);
  expect(sent).toHaveLength(2);
  expect(events.map(({ k, life: incarnation }) => [k, incarnation])).toEqual([
    ['invoke', 1],
    ['info', 1],
    ['invoke', 2],
  ]);
});

test('one that waits for an answer has not gone silent when its time is over', () => {
  const { client, done: calls, ask: perform, wait, ends: outcomes } = setup();
  perform();
  client.requestSent(1);
  wait(5);
  expect([outcomes(), calls]).toEqual([['info'], ['replace']]);
});

test('one that waits for nothing and says nothing has', () => {
  const { client, done: calls, ask: perform, wait } = setup();
  perform();
  wait(1);
  client.requestSent(1);
  client.replyDelivered(1);
  wait(4);
  expect(calls).toEqual(['silent since 1 s', 'replace']);
});

test('one that has just been answered may still be about to ask again', () => {
  const { client, done: calls, ask: perform, wait } = setup();
  perform();
  wait(3);
  client.requestSent(1);
  client.replyDelivered(1);
  wait(2);
  expect(calls).toEqual(['replace']);
});

test('a crash ends what it is about, and it goes on when it is up again', () => {
  const { client, done: calls, told: sent, ask: perform, ends: outcomes } = setup();
  perform();
  client.crash(false);
  expect([outcomes(), calls, client.isCurrent(1)]).toEqual([['info'], ['kill'], false]);
  perform();
  client.restart();
  client.down(false);
  client.up(2);
  expect([sent.length, calls, client.isCurrent(2)]).toEqual([2, ['kill', 'start'], true]);
});

test('one that has ended for good leaves the rest undone', () => {
  const { client, ask: perform, ends: outcomes } = setup();
  perform();
  client.down(true);
  perform();
  expect(outcomes()).toEqual(['info', undefined]);
});

test.each([
  [{ type: 'ok' }, 'told the harness "ok" in reply to nothing, and the last invoke was 1'],
  [{ type: 'pay_ok', in_reply_to: 1 }, 'told "pay_ok" of what it was asked to do, which takes ok or error'],
])('%j is answered by a word on what was expected', (body, why) => {
  const { events, ask: perform, says: reply, ends: outcomes } = setup();
  perform();
  reply(body);
  expect([outcomes(), events.at(-1)]).toEqual([[], { v: 'run', k: 'misbehaved', node: 'c1', life: 1, why }]);
});
