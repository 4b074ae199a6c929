import { HARNESS, type NewEvent } from '../../history/event.js';
import { decodeMessage, payloadBytes } from '../../hosts/node-api/envelope.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import type { PlannedFault } from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import { createRelay, type Relay, type RelayOptions } from './relay.js';

const MS = 1e6;
const targets = { nodes: ['n1', 'n2', 'n3'], clients: ['c1'] };

/** Creates a relay for three nodes and a client in virtual time, and collects its events and deliveries. */
function setup(options: Partial<RelayOptions> = {}) {
  const queue = createEventQueue();
  const events: NewEvent[] = [];
  const delivered: string[] = [];
  const relay: Relay = createRelay({
    ...targets,
    seed: 1,
    network: { delay: { constant: 0 }, order: 'fifo', loss: 0, duplicate: 0 },
    faults: [],
    background: [],
    now: queue.now,
    schedule: queue.schedule,
    record: (event) => events.push(event),
    applyFault() {},
    deliver: (to, _incarnation, _delivery, payload) => {
      const { body } = decodeMessage(payload);
      delivered.push(`${queue.now() / MS}ms ${to} ${body.type}${body.n ?? ''}`);
    },
    ...options,
  });
  for (const id of [HARNESS, ...targets.nodes, ...targets.clients]) relay.started(id, 1);
  for (const id of targets.nodes) relay.ready(id);
  const send = (from: string, to: string, body: object) =>
    relay.publish(from, 1, to, Buffer.from(JSON.stringify({ src: from, dest: to, body })), {});
  const run = () => {
    while (queue.step());
  };
  const at = (ms: number, action: () => void) => queue.schedule(ms * MS, action);
  return { relay, events, delivered, send, run, at };
}

function fault(
  number: number,
  plan: Record<string, unknown>,
  name: string,
  value: unknown,
  siblings = {},
): PlannedFault {
  const options = FAULTS[name]!.resolve(value, siblings, targets);
  return { number, fault: name, options, ...plan } as PlannedFault;
}

describe('links', () => {
  test('a delayed message blocks later ones only on its own link', () => {
    const slow = fault(1, { trigger: { when: { message: 'A', from: 'n1', to: 'n2' } } }, 'delay', '80ms');
    const { send, run, delivered } = setup({ faults: [slow] });
    send('n1', 'n2', { type: 'A' });
    send('n1', 'n2', { type: 'B' });
    send('n1', 'n3', { type: 'B' });
    run();
    expect(delivered).toEqual(['0ms n3 B', '80ms n2 A', '80ms n2 B']);
  });

  test('overtake lets later messages pass', () => {
    const slow = fault(1, { trigger: { when: { message: 'A' } } }, 'delay', '80ms', { overtake: true });
    const { send, run, delivered } = setup({ faults: [slow] });
    send('n1', 'n2', { type: 'A' });
    send('n1', 'n2', { type: 'B' });
    run();
    expect(delivered).toEqual(['0ms n2 B', '80ms n2 A']);
  });

  test('healing from inside a delivery neither repeats that delivery nor stalls the link', () => {
    const received: string[] = [];
    const cut = fault(1, { trigger: { at: 0 } }, 'partition', [['n1'], ['n2']]);
    const { relay, send, run, at } = setup({
      faults: [cut],
      deliver: (to, _incarnation, _n, payload) => {
        received.push(`${to} ${decodeMessage(payload).body.type}`);
        relay.heal();
      },
    });
    relay.startFaults();
    send('n1', 'n2', { type: 'held' });
    send('n3', 'c1', { type: 'reply' });
    at(5, () => send('n3', 'c1', { type: 'later' }));
    run();
    expect(received.sort()).toEqual(['c1 later', 'c1 reply', 'n2 held']);
    expect(relay.inFlight()).toBe(0);
  });

  test('random delays reorder messages only if the network is not FIFO', () => {
    const order = (network: 'fifo' | 'any') => {
      const { send, run, delivered } = setup({
        network: { delay: { exponential: 5 * MS }, order: network, loss: 0, duplicate: 0 },
      });
      for (let n = 0; n < 50; n++) send('n1', 'n2', { type: 'X', n });
      run();
      return delivered.map((line) => Number(line.split('X')[1]));
    };
    const sent = Array.from({ length: 50 }, (_, n) => n);
    expect(order('fifo')).toEqual(sent);
    expect(order('any')).not.toEqual(sent);
    expect(order('any').sort((a, b) => a - b)).toEqual(sent);
  });
});

describe('faults', () => {
  test('a partition holds messages until it heals, including those already in flight, and spares clients', () => {
    const cut = fault(1, { trigger: { at: 10 * MS }, lasts: 50 * MS }, 'partition', [['n1'], ['n2', 'n3']]);
    const network = { delay: { constant: 5 * MS }, order: 'fifo' as const, loss: 0, duplicate: 0 };
    const { relay, send, run, at, delivered, events } = setup({ faults: [cut], network });
    relay.startFaults();
    at(8, () => send('n1', 'n2', { type: 'early' }));
    at(20, () => send('n1', 'n2', { type: 'held' }));
    at(20, () => send('n2', 'n3', { type: 'inside' }));
    at(20, () => send('c1', 'n1', { type: 'client' }));
    run();
    expect(delivered).toEqual(['20ms n1 client', '25ms n3 inside', '60ms n2 early', '60ms n2 held']);
    expect(events.filter((e) => e.k === 'hold').map((e) => [e.node, e.fromSeq, e.why])).toEqual([
      ['n2', 2, 'partition'],
    ]);
    expect(events.filter((e) => e.v === 'fault').map((e) => e.k)).toEqual(['begin', 'end']);
    expect(relay.inFlight()).toBe(0);
  });

  test('a late duplicate arrives after later messages, and does not hold them up', () => {
    const late = fault(1, { trigger: { at: 0 } }, 'duplicate', 1, { by: '10ms' });
    const { relay, send, run, at, delivered } = setup({ faults: [late] });
    relay.startFaults();
    for (const n of [1, 2]) at(n, () => send('n1', 'n2', { type: 'X', n }));
    run();
    expect(delivered).toEqual(['1ms n2 X1', '2ms n2 X2', '11ms n2 X1', '12ms n2 X2']);
  });

  test('a partition with "drop" loses messages until it heals', () => {
    const cut = fault(1, { trigger: { at: 0 } }, 'partition', [['n1'], ['n2']], { drop: true });
    const { relay, send, run, at, delivered, events } = setup({ faults: [cut] });
    relay.startFaults();
    at(1, () => send('n1', 'n2', { type: 'lost' }));
    at(2, () => relay.heal());
    at(3, () => send('n1', 'n2', { type: 'kept' }));
    run();
    expect(delivered).toEqual(['3ms n2 kept']);
    expect(events.filter((e) => e.k === 'drop')).toMatchObject([
      { node: 'n2', from: 'n1', fromSeq: 1, why: 'partition' },
    ]);
  });

  test.each([
    ['loss', 1, {}, ['A1', 'A3']],
    ['duplicate', 1, { copies: 2 }, ['A1', 'A2', 'A2', 'A2', 'A3']],
    ['delay', '9ms', { overtake: true }, ['A1', 'A3', 'A2']],
    ['partition', [['n1'], ['n2']], {}, ['A1', 'A2', 'A3']],
  ])('%s can target the second message of a type on a link', (name, value, siblings, expected) => {
    const lasts = name === 'partition' ? { lasts: 5 * MS } : {};
    const trigger = { when: { message: 'A', from: 'n1', to: 'n2', nth: 2 } };
    const { send, run, delivered, events } = setup({
      faults: [fault(1, { trigger, ...lasts }, name, value, siblings)],
    });
    send('n3', 'n2', { type: 'A', n: 9 });
    send('n1', 'n2', { type: 'B' });
    for (let n = 1; n <= 3; n++) send('n1', 'n2', { type: 'A', n });
    run();
    expect(delivered.map((line) => line.split(' ')[2]).filter((type) => type !== 'A9' && type !== 'B')).toEqual(
      expected,
    );
    const kinds = events.filter((e) => e.v === 'fault').map((e) => e.k);
    expect(kinds).toEqual(name === 'partition' ? ['begin', 'end'] : ['strike']);
  });

  test('removing a message from one link does not change the random outcomes on another', () => {
    const outcomes = (skip: number) => {
      const lossFault = fault(1, { trigger: { at: 0 } }, 'loss', 0.5);
      const { relay, send, run, delivered } = setup({ faults: [lossFault] });
      relay.startFaults();
      run();
      for (let n = 0; n < 30; n++) {
        send('n1', 'n2', { type: 'X', n });
        if (n !== skip) send('n1', 'n3', { type: 'Y', n });
      }
      run();
      return delivered.filter((line) => line.includes('n2'));
    };
    expect(outcomes(3)).toEqual(outcomes(-1));
    expect(outcomes(-1).length).toBeGreaterThan(5);
    expect(outcomes(-1).length).toBeLessThan(25);
  });
});

describe('receivers', () => {
  test('messages to a node that is not ready are recorded as held, then delivered in order', () => {
    const { relay, send, delivered, events } = setup();
    relay.started('n2', 2);
    send('n1', 'n2', { type: 'A' });
    send(HARNESS, 'n2', { type: 'init' });
    expect(delivered).toEqual(['0ms n2 init']);
    expect(relay.inFlight()).toBe(1);
    relay.ready('n2');
    expect(delivered).toEqual(['0ms n2 init', '0ms n2 A']);
    expect(events.filter((e) => e.k === 'hold').map((e) => e.why)).toEqual(['starting']);
    expect(events.filter((e) => e.k === 'deliver').map((e) => [e.life, e.delivery])).toEqual([
      [2, 1],
      [2, 2],
    ]);
  });

  test('messages to a node that is down or unknown are recorded as dropped', () => {
    const { relay, send, delivered, events } = setup();
    relay.stopped('n2');
    send('n1', 'n2', { type: 'A' });
    send('n1', 'nobody', { type: 'A' });
    expect(delivered).toEqual([]);
    expect(events.filter((e) => e.k === 'drop').map((e) => [e.node, e.why])).toEqual([
      ['n2', 'down'],
      ['nobody', 'nobody'],
    ]);
  });
});

describe('activity', () => {
  test('excludes background messages', () => {
    const network = { delay: { constant: 5 * MS }, order: 'any' as const, loss: 0, duplicate: 0 };
    const { relay, send, run, at } = setup({ background: ['beat'], network });
    at(1, () => send('n1', 'n2', { type: 'A' }));
    at(7, () => send('n1', 'n2', { type: 'beat' }));
    const waited: number[] = [];
    for (const ms of [3, 8]) at(ms, () => waited.push(relay.inFlight()));
    run();
    expect([...waited, relay.inFlight(), relay.lastActivity()]).toEqual([1, 0, 0, 6 * MS]);
  });

  test('excludes messages to a node that is down', () => {
    const { relay, send, run, at } = setup();
    at(1, () => send('n1', 'n2', { type: 'A' }));
    at(2, () => relay.stopped('n2'));
    at(3, () => send('n1', 'n2', { type: 'A' }));
    run();
    expect(relay.lastActivity()).toBe(1 * MS);
  });
});

test('a reply goes to the client incarnation that waits for it', () => {
  const { relay, send, events } = setup({
    requestingIncarnation: (_client, inReplyTo) => (inReplyTo === 1 ? 1 : undefined),
  });
  relay.started('c1', 2);
  for (const id of [1, 2, 1]) send('n1', 'c1', { type: 'ok', in_reply_to: id });
  expect(
    events.filter(({ k }) => k === 'deliver').map(({ life: incarnation, delivery }) => [incarnation, delivery]),
  ).toEqual([
    [1, 1],
    [2, 1],
    [1, 2],
  ]);
});

describe('payloads', () => {
  test('a malformed payload is recorded in base64 and not delivered', () => {
    const { relay, delivered, events } = setup();
    relay.publish('n1', 1, 'n2', Buffer.from('\n{"i":0}'), {});
    relay.report('n1', 1, Buffer.from('{"kind":"no id"}'), {});
    relay.report('n1', 1, Buffer.from('{"kind":"enter"}'), {});
    expect(delivered).toEqual([]);
    expect(events).toMatchObject([
      { v: 'relay', k: 'garbled', node: 'n1', seq: 1, to: 'n2', raw: Buffer.from('\n{"i":0}').toString('base64') },
      {
        v: 'relay',
        k: 'garbled',
        node: 'n1',
        seq: 2,
        why: expect.stringMatching(/^the event kind ".+" is not a letter, and then/),
      },
      { v: 'node', k: 'enter', node: 'n1', seq: 3 },
    ]);
  });

  test('the subject overrides a false envelope, and the mismatch is recorded', () => {
    const raw: string[] = [];
    const { relay, events } = setup({
      deliver: (_to, _incarnation, _n, payload) => raw.push(Buffer.from(payloadBytes(payload)).toString()),
    });
    relay.publish('n1', 1, 'n2', Buffer.from('{"src":"n3","dest":"n2","body":{"type":"A"}}'), {});
    relay.publish('n1', 1, 'n2', Buffer.from('{"body":{"type":"A"}}'), {});
    const right = '{"src":"n1","dest":"n2","body":{"type":"A"}}';
    expect(raw).toEqual([right, right]);
    expect(events.filter((e) => e.k === 'send').map((e) => e.why)).toEqual(['its src field is "n3"', undefined]);
  });

  test('Ts-Seq is recorded only if it is unexpected, and Ts-Seen whenever it is present', () => {
    const { relay, events } = setup();
    const payload = Buffer.from('{"body":{"type":"A"}}');
    relay.publish('n1', 1, 'n2', payload, { seq: 1, seen: 0 });
    relay.publish('n1', 1, 'n2', payload, { seq: 3 });
    relay.publish('n1', 1, 'n2', payload, { seq: Number.NaN });
    const sends = events
      .filter((e) => e.k === 'send')
      .map(({ seq, claimedSeq, seen, why }) => ({ seq, claimedSeq, seen, why }));
    expect(sends).toEqual([
      { seq: 1, seen: 0 },
      { seq: 2, claimedSeq: 3 },
      { seq: 3, why: 'its Ts-Seq header is not an integer from 0 to 2^31 - 1' },
    ]);
  });
});
