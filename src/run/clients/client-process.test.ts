import { createTestPlacement } from '../../../test/support/run/placement.js';
import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import type { Body } from '../../hosts/node-api/message.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { OperationCompletion } from '../../system/clients/session.js';
import { createClientProcess } from './client-process.js';

const pay: ClientOperation = {
  says: 'pays',
  arguments: { properties: { from: { format: 'account' } } },
  draw: () => ({}),
  request: (args, tx) => ({ type: 'pay', ...args, tx }),
  outcome: () => undefined,
};

const read: ClientOperation = { ...pay, says: 'reads', request: (args) => ({ type: 'read', ...args }) };

/** Creates a client whose first incarnation is up. `calls` collects the lifecycle calls on its ports. */
function setup() {
  const queue = createEventQueue();
  const events: NewEvent[] = [];
  const sent: Body[] = [];
  const calls: string[] = [];
  const client = createClientProcess('c1', 4e9, {
    now: queue.now,
    schedule: queue.schedule,
    record: (event) => events.push(event) - 1,
    placement: createTestPlacement({ nodes: ['n1'], accounts: [] }).of('c1'),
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
  return { client, events, sent, calls, completions, perform, reply, wait, outcomes };
}

test('sends invoke, and completes the operation with the result that the process reports', () => {
  const { events, sent, completions, perform, reply } = setup();
  perform();
  expect(sent).toEqual([{ type: 'invoke', msg_id: 1, do: 'pay', at: 'n1', from: '7', amount: 4, tx: 'c1-1' }]);
  reply({ type: 'ok', msg_id: 9, in_reply_to: 1, result: 'applied' });
  expect(events.map(({ k, body }) => [k, body])).toEqual([
    ['invoke', createLazyJson({ do: 'pay', at: 'n1', from: 7, amount: 4, tx: 'c1-1' })],
    ['ok', createLazyJson({ result: 'applied' })],
  ]);
  expect(completions).toMatchObject([{ kind: 'ok', result: { result: 'applied' }, tx: 'c1-1' }]);
});

test('omits tx if the built-in client would send none', () => {
  const { sent, perform } = setup();
  perform(read);
  expect(sent[0]).not.toHaveProperty('tx');
});

test('ignores a repeated result', () => {
  const { events, perform, reply, outcomes } = setup();
  perform();
  reply({ type: 'ok', in_reply_to: 1 });
  perform();
  reply({ type: 'ok', in_reply_to: 1 });
  expect([outcomes(), events.length]).toEqual([['ok'], 3]);
});

test('reports a changed result as misbehavior', () => {
  const { events, perform, reply, outcomes } = setup();
  perform();
  reply({ type: 'ok', in_reply_to: 1, result: 'applied' });
  reply({ type: 'error', in_reply_to: 1, code: 14, text: 'aborted' });
  expect(outcomes()).toEqual(['ok']);
  expect(events.at(-1)).toMatchObject({
    k: 'misbehaved',
    why: 'changed the result of an operation from {"type":"ok","result":"applied"} to {"type":"error","code":14}',
  });
});

test.each([
  ['completes as fail on a definite error', 14, 'fail', []],
  ['completes as info on any other error, and replaces the process', 0, 'info', ['replace']],
])('%s', (_, code, kind, expected) => {
  const { calls, perform, reply, outcomes } = setup();
  perform();
  reply({ type: 'error', in_reply_to: 1, code });
  expect([outcomes(), calls]).toEqual([[kind], expected]);
});

test('sends the operation after an info to the next incarnation', () => {
  const { client, events, sent, perform, reply } = setup();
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

test('does not report a process as silent if it times out with an outstanding request', () => {
  const { client, calls, perform, wait, outcomes } = setup();
  perform();
  client.requestSent(1, 'n1');
  wait(5);
  expect([outcomes(), calls]).toEqual([['info'], ['replace']]);
});

test('reports a process as silent if it times out idle', () => {
  const { client, calls, perform, wait } = setup();
  perform();
  wait(1);
  client.requestSent(1, 'n1');
  client.replyDelivered(1);
  wait(4);
  expect(calls).toEqual(['silent since 1 s', 'replace']);
});

test('does not report a process as silent if it was active recently', () => {
  const { client, calls, perform, wait } = setup();
  perform();
  wait(3);
  client.requestSent(1, 'n1');
  client.replyDelivered(1);
  wait(2);
  expect(calls).toEqual(['replace']);
});

test('completes the open operation as info on a crash, and continues after the restart', () => {
  const { client, calls, sent, perform, outcomes } = setup();
  perform();
  client.crash(false);
  expect([outcomes(), calls, client.isCurrent(1)]).toEqual([['info'], ['kill'], false]);
  perform();
  client.restart();
  client.down(false);
  client.up(2);
  expect([sent.length, calls, client.isCurrent(2)]).toEqual([2, ['kill', 'start'], true]);
});

test('skips further operations after the process has exited permanently', () => {
  const { client, perform, outcomes } = setup();
  perform();
  client.down(true);
  perform();
  expect(outcomes()).toEqual(['info', undefined]);
});

test.each([
  [{ type: 'ok' }, 'sent the harness "ok" with in_reply_to missing, but the last invoke had msg_id 1'],
  [{ type: 'pay_ok', in_reply_to: 1 }, 'replied to invoke with "pay_ok"; expected "ok" or "error"'],
])('reports the invalid result %j as misbehavior', (body, why) => {
  const { events, perform, reply, outcomes } = setup();
  perform();
  reply(body);
  expect([outcomes(), events.at(-1)]).toEqual([[], { v: 'run', k: 'misbehaved', node: 'c1', life: 1, why }]);
});
