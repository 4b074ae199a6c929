import * as fc from 'fast-check';
import { addresses, from, setUp, setUpConnected, to } from '../../../../test/support/run/two-machines.js';
import { combineDecisions } from '../../../run/relay/message-outcome.js';

const KEEPALIVE = { idle: 10e9, interval: 2e9, count: 3, user: 0 };

test('a reset reaches both ends, loses the data in flight, and spares other peers', () => {
  const { network, write, take } = setUpConnected();
  network.resetConnections('a', ['c']);
  write('kept');
  expect([take('a'), take('b', 0).join('')]).toEqual([[], 'kept']);
  write('lost');
  network.resetConnections('a', ['b']);
  expect([take('a'), take('b', 0)]).toEqual([['reset'], ['reset']]);
});

test('a stream is ordered and lossless under any partitions, delays, losses and splits', async () => {
  const steps = fc.array(fc.record({ text: fc.string({ minLength: 1 }), isCut: fc.boolean(), ms: fc.nat(300) }));
  await fc.assert(
    fc.property(fc.nat(), steps, (seed, steps) => {
      const { network, write, wait, take } = setUpConnected({
        seed,
        decide: ({ nth }) =>
          combineDecisions([
            { why: 'test', delay: ((seed * nth) % 97) * 1e6, copies: 1, ...(nth % 3 === 0 && { drop: true }) },
          ]),
      });
      network.split('b', 0.2, true);
      for (const { text, isCut, ms } of steps) {
        write(text);
        network.cut(isCut ? [['a', 'b']] : []);
        wait(ms / 1000);
      }
      network.send('a', { kind: 'fin', id: 2 });
      network.cut([]);
      expect(take('b').join('')).toBe(`${steps.map(({ text }) => text).join('')}fin`);
    }),
  );
});

function listArrivals({ write, take }: ReturnType<typeof setUp>): string[] {
  return Array.from({ length: 300 }, () => {
    write('ab');
    write('c');
    return take('b').join('|');
  });
}

test('joins data that is sent together', () => {
  expect(new Set(listArrivals(setUpConnected()))).toEqual(new Set(['abc']));
});

test.each(['a', 'b'])('splits data only while a fault of %s is active, and reports it', (machine) => {
  const world = setUpConnected();
  const { network, traffic } = world;
  expect(new Set(listArrivals(world))).toEqual(new Set(['abc']));
  for (const probability of [0.01, 1]) network.split(machine, probability, true);
  network.split(machine, 0.01, false);
  expect(new Set(listArrivals(world))).toEqual(new Set(['a|b|c', 'ab|c']));
  network.split(machine, 1, false);
  expect(new Set(listArrivals(world))).toEqual(new Set(['abc']));
  const reported = traffic.reduce((sum, { splits = [] }) => sum + splits.length, 0);
  expect([network.countSplits(['a', 'b']), network.countSplits(['c'])]).toEqual([reported, 0]);
  expect(reported).toBeGreaterThan(300);
});

test('a connection that overflows the backlog is tried again with growing delays, until it times out', () => {
  const { network, connect, take } = setUp();
  let attempts = 0;
  network.attach('b', (input) => {
    attempts++;
    if ('id' in input) network.send('b', { kind: 'overflow', id: input.id });
  });
  connect();
  expect([take('a', 2), attempts]).toEqual([[], 2]);
  expect([take('a', 124), take('a', 2), attempts]).toEqual([[], ['timeout'], 7]);
});

test("a paused machine's kernel accepts only what fits into the backlog", () => {
  const { network, take } = setUp();
  network.send('b', { kind: 'listen', protocol: 'tcp', at: to, options: { backlog: 1, reuse: 0 } });
  network.pause('b', true);
  for (const id of [2, 4, 6]) network.send('a', { kind: 'connect', id, from, to });
  expect(take('a', 2)).toEqual(['accepted', 'accepted']);
  network.pause('b', false);
  expect(take('a', 2)).toEqual(['accepted']);
});

test.each<[string, number, (world: ReturnType<typeof setUp>) => void]>([
  ['a crash', 1, () => {}],
  ['a crash after the server has closed', 1, ({ network }) => network.send('b', { kind: 'fin', id: 1 })],
  ['a crash after the client has closed', 0, ({ network }) => network.send('a', { kind: 'fin', id: 2 })],
  ['a crash after a reset', 0, ({ network }) => network.resetConnections('a', ['b'])],
  ['a power loss', 0, ({ network }) => network.detach('b', true)],
])('%s leaves %i connections in TIME_WAIT for a minute', (_, count, prepare) => {
  const world = setUpConnected();
  const { network, wait } = world;
  prepare(world);
  wait(1);
  expect(network.listTimeWait('b', to.port)).toEqual([]);
  network.detach('b', false);
  wait(58);
  expect(network.listTimeWait('b', to.port)).toEqual(Array(count).fill({ at: to, reuse: 2 }));
  wait(3);
  expect(network.listTimeWait('b', to.port)).toEqual([]);
});

test('data for a crashed program frees its port', () => {
  const { network, write, wait } = setUpConnected();
  network.detach('b', false);
  write('x');
  wait(1);
  expect(network.listTimeWait('b', to.port)).toEqual([]);
});

test('a one-way partition holds data and drops datagrams in its direction, and counts both', () => {
  const { network, write, take } = setUpConnected();
  network.cut([['a', 'b']]);
  write('x');
  network.send('a', { kind: 'datagram', from, to, bytes: Buffer.from('lost') });
  network.send('b', { kind: 'datagram', from: to, to: from, bytes: Buffer.from('back') });
  expect([take('a'), take('b'), network.countHits([['a', 'b']])]).toEqual([['back'], [], 2]);
  network.cut([]);
  expect([take('b'), take('a', 2000)]).toEqual([['x'], []]);
});

test.each([
  ['is refused', {}, ['refused']],
  ['is lost without power', { losesPower: true }, []],
  ['is lost if the way back is cut', { isCut: true }, []],
])('a datagram to a crashed machine %s', (_, options, expected) => {
  const given = { losesPower: false, isCut: false, ...options };
  const { network, take } = setUp();
  network.detach('b', given.losesPower);
  network.cut(given.isCut ? [['b', 'a']] : []);
  network.send('a', { kind: 'datagram', from, to, bytes: Buffer.from('x') });
  expect(take('a')).toEqual(expected);
});

test.each([
  [{ ...to, port: 81 }, 'reset'],
  [{ ...to, host: '10.0.0.3' }, 'unreachable'],
])('a connection to %j fails with %s', (address, result) => {
  const { connect, take } = setUp();
  connect(address);
  expect(take('a')).toEqual([result]);
});

test.each(['127.0.0.1', '::1'])('%s leads to another machine only if it is shared', (host) => {
  for (const sharesLocalhost of [false, true]) {
    const { connect, take } = setUp({ layout: { addresses, sharesLocalhost } });
    connect({ ...to, host });
    expect(take('b')).toEqual(sharesLocalhost ? ['connect'] : []);
  }
});

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('connecting times out if %s cannot reach %s', (one, other) => {
  const { network, connect, take } = setUp();
  connect();
  network.cut([[one, other]]);
  expect([take('a', 126), take('a', 2)]).toEqual([[], ['timeout']]);
});

test('unacknowledged data ends the connection after the user timeout, and is not sent again', () => {
  const { network, configure, write, take } = setUpConnected();
  configure({ ...KEEPALIVE, user: 5e9 });
  network.cut([['a', 'b']]);
  write('x');
  expect([take('a', 4), take('a', 2)]).toEqual([[], ['timeout']]);
  network.cut([]);
  expect(take('b')).toEqual([]);
});

test('keepalive tolerates a pause, and detects a machine without power', () => {
  const { network, configure, take } = setUpConnected();
  configure(KEEPALIVE);
  network.pause('b', true);
  expect(take('a', 100)).toEqual([]);
  network.detach('b', true);
  expect([take('a', 14), take('a', 2)]).toEqual([[], ['timeout']]);
});

test('a crash closes connections after their data, and refuses new ones', () => {
  const { network, write, take } = setUpConnected();
  write('x');
  network.detach('a', false);
  expect(take('b').join()).toMatch(/^x,(fin|reset)$/);
  network.send('b', { kind: 'connect', id: 2, from: to, to: from });
  expect(take('b')).toEqual(['reset']);
});

test.each(['data', 'keepalive'])('a connection is half open after a power loss, until %s reveals it', (what) => {
  const { network, start, write, configure, take } = setUpConnected();
  network.send('b', { kind: 'data', id: 1, bytes: Buffer.from('lost') });
  network.detach('b', true);
  start('b');
  expect(take('a', 2000)).toEqual([]);
  if (what === 'data') write('x');
  else configure(KEEPALIVE);
  expect([take('a'), take('b')]).toEqual([['reset'], []]);
});

test("a paused machine's kernel accepts a connection, once", () => {
  const { network, connect, take } = setUp();
  network.attach('b', () => {});
  network.pause('b', true);
  connect();
  expect(take('a')).toEqual(['accepted']);
  network.pause('b', false);
  network.send('b', { kind: 'accepted', id: 1 });
  expect(take('a')).toEqual([]);
});

test('reports the size and checksum of the traffic', () => {
  const { write, wait, traffic } = setUpConnected();
  write('1234');
  write('56789');
  wait(5);
  expect(traffic.at(-1)).toEqual({ from: 'a', to: 'b', bytes: 9, crc: 0xcbf43926 });
});

test('reports how much data a partition has held, and for how long', () => {
  const { network, traffic, write, wait } = setUpConnected();
  network.cut([['a', 'b']]);
  write('held');
  wait(2.1);
  network.cut([]);
  wait(1);
  write('prompt');
  wait(2);
  expect(traffic.flatMap(({ held }) => held ?? [])).toEqual([
    { bytes: 4, since: expect.closeTo(1e9, -7), until: expect.closeTo(3.2e9, -7) },
  ]);
  expect(network.listPeers('a')).toEqual(['b']);
});

test.each([
  [{ isLossless: true, isOrdered: true }, 'abcd'],
  [{ isLossless: true, isOrdered: false }, 'badc'],
  [{ isLossless: false, isOrdered: true }, 'cd'],
])('with %j, datagrams under delays and a partition arrive as %s', (udp, expected) => {
  const { network, take } = setUp({
    udp,
    decide: ({ nth }) => combineDecisions([{ why: 'test', delay: (nth % 2) * 1e8 }]),
  });
  const send = (text: string) => network.send('a', { kind: 'datagram', from, to, bytes: Buffer.from(text) });
  network.cut([['a', 'b']]);
  ['a', 'b'].forEach(send);
  expect(take('b')).toEqual([]);
  network.cut([]);
  expect(take('b').join('')).toBe(expected.slice(0, -2));
  ['c', 'd'].forEach(send);
  expect(take('b').join('')).toBe(expected.slice(-2));
});
