import type { TrafficExchange } from '../../../history/exchange.js';
import { estimateLagMs } from './lag.js';
import type { WireStep } from './wire-steps.js';

const send = (label: string, role: TrafficExchange['role'], ms = 0) =>
  ({ from: 'worker1', to: 'db1', label, role, resources: [label.split(' ')[1]], start: 1e6 * ms }) as TrafficExchange;

/** A step of the request that was sent at `requestMs`, and answered at once. */
function step(exchange: TrafficExchange, requestMs: number, lagMs: number): WireStep {
  const effect = exchange.role === 'read' ? 'none' : 'lasting';
  const time = 1e6 * (requestMs + lagMs);
  return { exchange, accesses: [exchange], effect, time, lagMs, afterReplyMs: lagMs } as unknown as WireStep;
}

const SWEEP = send('SELECT orders', 'read');
const idleFor = (isRealTime: boolean) => ({
  exchanges: [0, 5000, 10_000].flatMap((ms) => [
    send('SELECT orders', 'read', ms),
    send('UPDATE workers', 'write', ms),
  ]),
  start: 0,
  end: 10e9,
  isRealTime,
});

test("real time waits for a sweep only if a step may be the sweep's", () => {
  const twice = (firstMs: number, secondMs: number) => [step(SWEEP, 0, firstMs), step(SWEEP, 1000, secondMs)];
  expect(estimateLagMs(twice(20, 30), idleFor(true))).toBe(60);
  expect(estimateLagMs(twice(20, 1500), idleFor(true))).toBe(6500);
  expect(estimateLagMs([step(SWEEP, 0, 20)], idleFor(true))).toBe(5020);
  expect(estimateLagMs(twice(20, 30), idleFor(false))).toBe(5030);
});

test("real time waits for a request's late write, but not for a worker's upkeep", () => {
  const job = step(send('UPDATE points', 'write'), 0, 30);
  const late = (label: string) => [job, step(send(label, 'write'), 0, 20_000)];
  expect(estimateLagMs(late('UPDATE workers'), idleFor(true))).toBe(60);
  expect(estimateLagMs(late('UPDATE orders'), idleFor(true))).toBe(40_000);
  const startup = [{ ...send('SET mutex', 'write'), protocol: 'redis' as const }];
  expect(estimateLagMs(late('SET mutex'), { ...idleFor(true), startup })).toBe(60);
});

test('real time does not wait for the heartbeat of a worker whose key names its process', () => {
  const write = (label: string, key: string) => ({
    ...send(label, 'write'),
    protocol: 'redis' as const,
    resources: [key],
  });
  const exchanges = [write('SET host:*', 'host:41')];
  const idle = { ...idleFor(true), exchanges, startup: [write('SET stock:*', 'stock:1')] };
  const waitFor = (label: string, key: string) => estimateLagMs([step(write(label, key), 0, 30_000)], idle);
  expect(waitFor('SET host:*', 'host:97')).toBe(0);
  expect(waitFor('INCR host:*', 'host:97')).toBe(60_000);
  expect(waitFor('SET stock:*', 'stock:7')).toBe(60_000);
});
