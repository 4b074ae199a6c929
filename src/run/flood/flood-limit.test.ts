import { formatBatchLine, MAX_BATCH_LINES, parseBatch } from '../../hosts/process/batch.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import { createRelay } from '../relay/relay.js';
import { createHostListener, type RunComponents } from '../runner/dispatch.js';
import type { RunContext } from '../runner/run-context.js';
import { createFloodLimit, type FloodLimitOptions, MAX_RUN_BYTES } from './flood-limit.js';
import { INCARNATION_LIMITS } from './incarnation-limits.js';

const SMALL = new Uint8Array(100);

/** Returns a limit, with a clock and a network that the test controls. */
function setup(nodeCount = 3, options: Partial<FloodLimitOptions> = {}) {
  const reports: string[] = [];
  const network = { ms: 0, delayMs: 1, isDisturbed: false, inFlight: 0, unread: {} as Record<string, number> };
  const limit = createFloodLimit({
    nodes: Array.from({ length: nodeCount }, (_, i) => `n${i + 1}`),
    services: ['lin-kv'],
    accountCount: 0,
    now: () => network.ms * 1e6,
    isDisturbed: () => network.isDisturbed,
    delay: () => network.delayMs * 1e6,
    countInFlight: () => network.inFlight,
    countUnread: (node) => network.unread[node] ?? 0,
    isCallerDriven: false,
    cutOff: (node, incarnation, why) => reports.push(`${node}.${incarnation} ${why}`),
    factor: 1,
    onFlood: (why) => reports.push(why),
    ...options,
  });

  /** Sends up to `count` messages, and returns how many were admitted. */
  function send(count: number, { from = 'n1', to = 'n2', type = 'PING', isBackground = false, payload = SMALL } = {}) {
    return countAdmitted(count, () => {
      const isAdmitted = limit.admitPublication(from, 1, payload.length, to);
      if (isAdmitted) limit.onSend({ from, to, type, isBackground, payload });
      return isAdmitted;
    });
  }
  function request(count: number): void {
    for (let i = 0; i < count; i++) limit.onDelivery('c1', 'n1', 1, SMALL);
  }
  /** Calls `act` once in each millisecond. */
  function during(ms: number, act: () => unknown): void {
    for (const end = network.ms + ms; network.ms < end && reports.length === 0; network.ms++) act();
  }
  return { limit, reports, network, send, request, during };
}

/** Calls `publish` until it returns false, at most `max` times, and returns the number of successes. */
function countAdmitted(max: number, publish: () => boolean): number {
  let admitted = 0;
  while (admitted < max && publish()) admitted++;
  return admitted;
}

describe('a flood', () => {
  test('is reported once, with its nodes and types, and nothing is admitted afterwards', () => {
    const { reports, send, during } = setup();
    during(30_000, () => send(6) + send(2, { from: 'n2', type: 'PONG' }));
    expect(reports).toEqual([
      expect.stringMatching(
        /limit: [\d,]+ messages in 0\.\d+ s, from n1 75%, n2 25%; types "PING" 75%, "PONG" 25%\. .*"limits: {traffic: 10}"/,
      ),
    ]);
    expect(send(1, { from: 'n3' })).toBe(0);
  });

  test.each([
    ['of protocol messages', {}, 11_000],
    ['of heartbeats', { isBackground: true }, 101_000],
    ['to the sender itself', { to: 'n1' }, 11_000],
    ['to a service', { to: 'lin-kv', isBackground: true }, 51_000],
    ['of large messages', { isBackground: true, payload: new Uint8Array(1e6) }, 50],
  ])('%s gains nothing from a quiet hour before it', (_, message, max) => {
    const { reports, network, send } = setup();
    network.ms = 3600_000;
    expect(send(1e6, message)).toBeLessThan(max);
    expect(reports).toHaveLength(1);
  });

  test.each([
    ['to a node', { isBackground: true, payload: new Uint8Array(1e6) }],
    ['to a client', { to: 'c1', payload: new Uint8Array(1e6) }],
    ['that keep the system from settling', {}],
  ])('may have ten times as many messages %s with "traffic: 10"', (_, message) => {
    const [usual, raised] = [1, 10].map((factor) => setup(3, { factor }).send(1e6, message));
    expect(raised / usual).toBeCloseTo(10, 0);
  });

  test('of events or malformed publications is reported', () => {
    const [events, malformed] = [setup(), setup()];
    for (let i = 0; i < 151_000; i++) {
      events.limit.onReport('n2', 'tick', 50);
      malformed.limit.onMalformed('n2', 50);
    }
    expect(events.reports).toEqual([expect.stringMatching(/ local events .* n2 100%; types "tick" 100%/)]);
    expect(malformed.reports).toEqual([expect.stringMatching(/ n2 100%; types "malformed" 100%/)]);
  });

  test('in one batch of events is counted line by line, and its rest is not recorded', () => {
    // This allows 1,500 events, and the bytes of the whole batch would count as fewer.
    const { limit, reports } = setup(1, { factor: 0.01 });
    let recorded = 0;
    const relay = createRelay({
      nodes: ['n1'],
      clients: [],
      seed: 1,
      network: { delay: { constant: 0 }, order: 'fifo', loss: 0, duplicate: 0 },
      faults: [],
      background: [],
      now: () => 0,
      schedule: createEventQueue().schedule,
      record: () => recorded++,
      applyFault() {},
      deliver() {},
      observer: limit,
    });
    relay.started('n1', 1);
    const components = { relay, floodLimit: limit, clientProcesses: new Map() } as unknown as RunComponents;
    const listener = createHostListener(() => ({ run: {} as RunContext, components }));
    const batch = formatBatchLine('.', 1, undefined, '{"kind":"tick"}').repeat(MAX_BATCH_LINES);
    parseBatch(Buffer.from(batch), (_dest, payload, order) => listener.reported('n1', 1, payload, order));
    expect(reports).toEqual([expect.stringMatching(/ local events .* n1 100%; types "tick" 100%/)]);
    expect(recorded).toBeCloseTo(1500, -1);
  });

  test.each(['inFlight', 'unread'])('that grows slowly is stopped by its backlog: %s', (place) => {
    const { reports, network, send, during } = setup(10);
    let total = 0;
    during(10_000, () => {
      total += send(20, { isBackground: true });
      if (place === 'inFlight') network.inFlight = total;
      else network.unread = { n1: total / 3, n2: total / 3, n3: total / 3 };
    });
    expect(reports).toHaveLength(1);
    expect(total).toBeLessThan(100_000);
  });

  test('that doubles is stopped during a fault too', () => {
    const { network, send, request } = setup();
    request(10);
    network.isDisturbed = true;
    let total = 0;
    for (let count = 1; count < 1e6; count *= 2, network.ms += 2000) total += send(count);
    expect(total).toBeLessThan(300_000);
  });
});

describe('correct traffic stays within the limits:', () => {
  test('25 nodes that all exchange heartbeats and replies every millisecond', () => {
    const { reports, send, during } = setup(25);
    during(300, () => send(2 * 25 * 24, { isBackground: true }));
    expect(reports).toEqual([]);
  });

  test('200 requests that are retransmitted through a partition, and the replies to all copies', () => {
    const { limit, reports, network, send, request, during } = setup();
    network.isDisturbed = true;
    request(200);
    during(10_000, () => send(40));
    limit.onFaultEnd();
    network.isDisturbed = false;
    network.ms++;
    expect(send(400_000, { from: 'n2' })).toBe(400_000);
    expect(reports).toEqual([]);
  });

  test('requests that are retransmitted every millisecond on a slow network', () => {
    const { reports, network, send, request, during } = setup();
    network.delayMs = 200;
    request(50);
    during(400, () => send(50 * 2 * 2));
    expect(reports).toEqual([]);
  });

  test.each([
    ['on a slow network', { delayMs: 900 }, (total: number) => ({ inFlight: total })],
    ['to a node that hangs', {}, (total: number) => ({ unread: { n2: total } })],
    ['during a fault', { isDisturbed: true }, (total: number) => ({ unread: { n2: total, n3: total } })],
    ['in recurring bursts', {}, (total: number) => ({ inFlight: total % 30_000 })],
  ])('heartbeats that pile up %s', (_, conditions, pileUp) => {
    const { reports, network, send, during } = setup(10);
    Object.assign(network, conditions);
    let total = 0;
    during(900, () => Object.assign(network, pileUp((total += send(200, { isBackground: true })))));
    expect(reports).toEqual([]);
  });

  test('a long benchmark in which no time passes', () => {
    const { reports, send, request } = setup();
    for (let i = 0; i < 5000; i++) {
      request(1);
      send(60);
    }
    expect(reports).toEqual([]);
  });

  test('gossip of a state that has grown with the requests', () => {
    const { reports, send, request, during } = setup(5);
    request(2000);
    const payload = new Uint8Array(20_000);
    during(10_000, () => send(2, { isBackground: true, payload }));
    expect(reports).toEqual([]);
  });
});

describe('an incarnation', () => {
  test('may send more to clients with each delivery, and is reported once', () => {
    const { reports, send, request } = setup();
    request(3);
    expect(send(200_000, { to: 'c1' })).toBe(103_000);
    expect(send(1)).toBe(0);
    const why = 'n1 published more than 103000 messages and events after receiving 3 messages';
    expect(reports).toEqual([expect.stringContaining(why)]);
  });

  test('has a limit on bytes', () => {
    const { reports, send, request } = setup();
    request(1);
    expect(send(1000, { to: 'c1', payload: new Uint8Array(2 ** 20) })).toBe(65);
    expect(reports).toEqual([
      expect.stringContaining('n1 published more than 68157440 bytes after receiving 1 message'),
    ]);
  });

  test('has a limit on broker errors', () => {
    const { limit, reports, send } = setup();
    expect(countAdmitted(1000, () => limit.admitBrokerError('n1', 1))).toBe(INCARNATION_LIMITS.brokerErrors);
    expect(send(1)).toBe(0);
    expect(reports).toEqual(['n1.1 was killed after the broker reported 100 forbidden actions']);
  });
});

test('the whole run has a limit on bytes', () => {
  const { limit, reports } = setup();
  for (let incarnation = 1; incarnation <= 33; incarnation++)
    for (let i = 0; i < 63; i++) limit.admitPublication('n1', incarnation, 2 ** 20, 'c1');
  expect(reports).toEqual([expect.stringContaining(`the nodes published more than ${MAX_RUN_BYTES} bytes`)]);
});
