import { createTestPlacement } from '../../../test/support/run/placement.js';
import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import { decodeMessage } from '../../hosts/node-api/envelope.js';
import type { Body } from '../../hosts/node-api/message.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { ClientOperation, ClientProgram, OperationCoroutine } from './operation.js';
import { createSession, type OperationCompletion } from './session.js';

const pay: ClientOperation = {
  says: 'pays',
  arguments: {},
  draw: () => ({}),
  request: (args, tx) => ({ type: 'pay', ...args, tx }),
  outcome: ({ type, balance }) => (type === 'pay_ok' ? { result: { result: 'applied', balance } } : undefined),
};

function setup() {
  const queue = createEventQueue();
  const events: NewEvent[] = [];
  const sent: { life: number; body: Body }[] = [];
  const incarnations: number[] = [];
  const session = createSession('c1', 5e9, {
    now: queue.now,
    schedule: queue.schedule,
    record: (event) => events.push(event) - 1,
    send: (_from, incarnation, _to, payload) => sent.push({ life: incarnation, body: decodeMessage(payload).body }),
    started: (_client, incarnation) => incarnations.push(incarnation),
    stopped: () => incarnations.push(0),
    placement: createTestPlacement({ nodes: ['n1'], accounts: [] }).of('c1'),
  });
  const completions: OperationCompletion[] = [];
  const perform = (operation: ClientOperation = pay) =>
    session.perform({ at: 'n1', name: 'pay', operation, arguments: { amount: 4 } }, (c) => completions.push(c!));
  const reply = (body: Body, src = 'n1') => session.receive({ src, dest: 'c1', body });
  return { queue, session, events, sent, incarnations, completions, perform, reply };
}

describe('a session', () => {
  test('records the invocation before sending the request, and the completion after the reply', () => {
    const { events, sent, completions, perform, reply } = setup();
    perform();
    expect(sent).toEqual([{ life: 1, body: { type: 'pay', amount: 4, tx: 'c1-1', msg_id: 1 } }]);
    reply({ type: 'pay_ok', in_reply_to: 1, balance: 6 });
    expect(events).toEqual([
      {
        v: 'client',
        k: 'invoke',
        node: 'c1',
        life: 1,
        op: 1,
        tx: 'c1-1',
        body: createLazyJson({ do: 'pay', at: 'n1', amount: 4, tx: 'c1-1' }),
      },
      {
        ...{ v: 'client', k: 'ok', node: 'c1', life: 1, op: 1, why: undefined },
        body: createLazyJson({ result: 'applied', balance: 6 }),
      },
    ]);
    expect(completions).toEqual([
      {
        kind: 'ok',
        result: { result: 'applied', balance: 6 },
        invoke: 0,
        row: 1,
        tx: 'c1-1',
        repliers: ['n1'],
        reply: { type: 'pay_ok', balance: 6, in_reply_to: 1 },
      },
    ]);
  });

  test('completes as info on a timeout, continues as a new incarnation, and ignores the late reply', () => {
    const { queue, events, sent, incarnations, completions, perform, reply } = setup();
    perform();
    while (queue.step());
    expect(events[1]).toMatchObject({ k: 'info', life: 1, why: 'timeout' });
    expect(incarnations).toEqual([2]);
    perform();
    reply({ type: 'pay_ok', in_reply_to: 1, balance: 0 });
    expect(completions.map((c) => c.kind)).toEqual(['info']);
    reply({ type: 'pay_ok', in_reply_to: 2, balance: 0 });
    expect(completions.map((c) => c.kind)).toEqual(['info', 'ok']);
    expect(sent.map((s) => s.life)).toEqual([1, 2]);
  });

  test.each([
    [{ type: 'error', code: 22, text: 'no' }, 'fail', 'no'],
    [{ type: 'error', code: 1005, text: 'no' }, 'info', 'no'],
    [{ type: 'error', code: 13, text: 'oh' }, 'info', 'oh'],
    [{ type: 'error', code: 99 }, 'info', 'error 99'],
    [{ type: 'error', code: 'x' }, 'info', 'error x'],
    [{ type: 'pong' }, 'info', 'unexpected reply of type pong'],
  ])('completes on the reply %j as %s', (body, kind, why) => {
    const { events, perform, reply } = setup();
    perform();
    reply({ ...body, in_reply_to: 1 });
    expect(events[1]).toMatchObject({ k: kind, why });
  });

  test('ignores a reply from another node or to another request', () => {
    const { completions, perform, reply } = setup();
    perform();
    reply({ type: 'pay_ok', in_reply_to: 1 }, 'n2');
    reply({ type: 'pay_ok', in_reply_to: 7 });
    reply({ type: 'pay_ok' });
    expect(completions).toEqual([]);
  });
});

describe('a client program', () => {
  const program = (steps: () => OperationCoroutine): ClientProgram => ({
    says: 'a test program',
    arguments: {},
    draw: () => ({}),
    program: steps,
  });
  const take = (to: string) => ({ to, body: { type: 'take', tx: 't' } });
  /** Sends requests to two nodes at once, and succeeds unless the second reply is an error. */
  const both = program(function* () {
    yield { ask: [take('n1'), take('n2')] };
    const second = yield {};
    return second!.body.type === 'error' ? undefined : { result: { result: 'applied' } };
  });
  const no = { type: 'error', code: 11, text: 'not now' };

  test('may contact several nodes, and determines the result', () => {
    const { events, sent, completions, perform, reply } = setup();
    perform(both);
    reply({ type: 'take_ok', in_reply_to: 2 }, 'n2');
    // A duplicate reply does not count as the reply to the other request.
    reply({ type: 'take_ok', in_reply_to: 2 }, 'n2');
    expect(completions).toEqual([]);
    reply({ type: 'take_ok', in_reply_to: 1 }, 'n1');
    expect(completions).toMatchObject([{ kind: 'ok', tx: 't' }]);
    expect(events.map(({ k }) => k)).toEqual(['invoke', 'ok']);
    expect(sent.map(({ body }) => body.msg_id)).toEqual([1, 2]);
  });

  test('fails only if every request got a definite error', () => {
    const { events, perform, reply } = setup();
    for (const first of [no, { type: 'take_ok' }]) {
      const sent = first === no ? 0 : 2;
      perform(both);
      reply({ ...first, in_reply_to: sent + 1 }, 'n1');
      reply({ ...no, in_reply_to: sent + 2 }, 'n2');
    }
    expect(events.filter(({ k }) => k !== 'invoke')).toMatchObject([
      { k: 'fail', why: 'not now' },
      { k: 'info', why: 'not now' },
    ]);
  });

  /** Retries until it gets a reply, making at most three attempts. */
  const again = program(function* () {
    for (let n = 0; n < 3; n++) {
      const reply = yield { ask: [take('n1')], wait: 4e9 };
      if (reply !== undefined) return { result: { result: 'applied' } };
    }
    return undefined;
  });

  test('keeps running in its old incarnation after the timeout', () => {
    const { queue, session, sent, incarnations, completions, perform, reply } = setup();
    perform(again);
    while (queue.now() < 5e9) queue.step();
    expect(completions).toMatchObject([{ kind: 'info' }]);
    expect([session.isBusy(), session.requestingIncarnation(1), session.requestingIncarnation(3)]).toEqual([
      true,
      1,
      undefined,
    ]);
    perform();
    queue.step();
    expect(sent.map(({ life: incarnation }) => incarnation)).toEqual([1, 1, 2, 1]);
    reply({ type: 'take_ok', in_reply_to: 1 });
    expect([session.isBusy(), session.requestingIncarnation(1)]).toEqual([false, undefined]);
    reply({ type: 'pay_ok', in_reply_to: 3 });
    expect(completions.map(({ kind }) => kind)).toEqual(['info', 'ok']);
    expect(incarnations).toEqual([2]);
  });

  test('completes as info if it gives up without a reply', () => {
    const { events, perform, queue } = setup();
    perform(
      program(function* () {
        yield { ask: [take('n1')], wait: 1e9 };
        return undefined;
      }),
    );
    queue.step();
    expect(events[1]).toMatchObject({ k: 'info', why: 'no reply' });
  });

  test('stops when its client crashes, and the next operation waits for the restart', () => {
    const { queue, session, events, sent, incarnations, completions, perform } = setup();
    perform(again);
    while (queue.now() < 5e9) queue.step();
    perform();
    session.crash(false);
    expect(events.slice(3)).toMatchObject([
      { k: 'info', life: 2, why: 'crash' },
      { v: 'run', k: 'crash', life: 1 },
      { v: 'run', k: 'crash', life: 2 },
    ]);
    perform();
    expect([session.isBusy(), queue.step(), sent.length]).toEqual([false, false, 3]);
    session.restart();
    expect(sent[3]!.life).toBe(3);
    expect([incarnations, completions.length]).toEqual([[2, 0, 3], 2]);
  });
});
