import type { TrafficExchange } from '../../../history/exchange.js';
import {
  findRecoverySteps,
  leavesWorkUndone,
  listHandovers,
  mayOwnShortLease,
  shapeOf,
  summarizeRecovery,
} from './recovery-steps.js';
import { findWireSteps, type WireStep } from './wire-steps.js';

// A lock in Redis. A command is written as `n1 GET lock => nil`, and follows the previous one after 10 ms.

const MS = 1e6;

function findSteps(commands: string[], heldIndex?: number): WireStep[] {
  const exchanges = commands.map((command, i): TrafficExchange => {
    const [sent, reply] = command.split(' => ');
    const [from, verb, key] = sent.split(' ');
    const start = 10 * MS * i;
    const arrival = i === heldIndex ? 10 * MS * commands.length : start + MS;
    return {
      ...{ protocol: 'redis', connection: Number(from.slice(1)), from, to: 'cache1', outcome: 'ok' },
      ...{ start, arrival, replied: arrival, end: arrival + MS },
      ...{ request: sent.slice(from.length + 1), reply, label: `${verb} ${key}`, message: `${verb} ${key}` },
      resources: [key],
      role: verb === 'GET' ? 'read' : 'write',
    };
  });
  const span = { start: 0, end: 1000 * MS };
  const windows = [{ operation: 'renew', from: 0, to: Infinity }];
  const connections = ['n1', 'n2'].map((member) => [member, 'cache1'] as const);
  const groupOf = (member: string) => (member === 'cache1' ? 'cache' : undefined);
  return findWireSteps({ ...span, exchanges, windows, connections }, { ...span, exchanges: [] }, groupOf);
}

const USUAL = findSteps([
  'n1 GET lock => nil',
  'n1 SET lock 17 NX => OK',
  'n1 GET count => 4',
  'n1 SET count 5 => OK',
  'n1 DEL lock => 1',
]);
const KNOWN = new Set(USUAL.map(({ exchange }) => shapeOf(exchange)));
const listRequests = (steps: WireStep[]) => steps.map(({ exchange }) => exchange.request);
const findRecovery = (...commands: string[]) => listRequests(findRecoverySteps(findSteps(commands), KNOWN));

test('a crash leaves work undone only after a write that is not the last', () => {
  expect(listRequests(USUAL.filter((step) => leavesWorkUndone(step, USUAL)))).toEqual([
    'SET lock 17 NX',
    'SET count 5',
  ]);
});

test('other numbers and another member are no recovery', () => {
  expect(
    findRecovery('n2 GET lock => nil', 'n2 SET lock 93 NX => OK', 'n2 GET count => 8', 'n2 SET count 9 => OK'),
  ).toEqual([]);
});

test('a usual write belongs to the recovery if it follows a new reply, and polls count once', () => {
  const polls = ['n2 GET lock => 17', 'n2 GET lock => 17'];
  expect(findRecovery(...polls, 'n2 DEL lock => 1', 'n2 SET lock 93 NX => OK')).toEqual(['GET lock', 'DEL lock']);
});

test('a new reply is no recovery without a write of the same member', () => {
  expect(findRecovery('n2 GET lock => 17', 'n2 SET lock 93 NX => nil', 'n1 DEL lock => 1')).toEqual([]);
});

test('a write that usually changes nothing is a recovery when it does', () => {
  const known = new Set(findSteps(['n1 DEL stale => 0']).map(({ exchange }) => shapeOf(exchange)));
  const find = (reply: number) => findRecoverySteps(findSteps([`n1 DEL stale => ${reply}`]), known).length;
  expect([find(0), find(2)]).toEqual([0, 1]);
});

test('two recoveries differ if other writes follow them', () => {
  function summarize(...rest: string[]): string {
    const steps = findSteps(['n2 GET lock => 17', 'n2 DEL lock => 1', ...rest]);
    return summarizeRecovery(findRecoverySteps(steps, KNOWN), steps);
  }
  expect(summarize('n2 SET count 5 => OK')).toBe(summarize('n2 SET count 6 => OK'));
  expect(summarize('n2 SET count 5 => OK')).not.toBe(summarize());
});

test('a hold ends before each write of the rival, and after the last', () => {
  function listMoments(...rival: string[]) {
    const steps = findSteps(['n1 GET lock => 17', 'n1 DEL lock => 1', ...rival], 1);
    return listHandovers(steps[1], steps).map(({ after, before }) => `${after.label} | ${before?.label ?? 'end'}`);
  }
  expect(listMoments('n2 GET lock => 17', 'n2 DEL lock => 1', 'n2 GET count => 4', 'n2 SET count 5 => OK')).toEqual([
    'GET lock | DEL lock',
    'GET count | SET count',
    'SET count | end',
  ]);
  expect(listMoments('n2 SET other 1 => OK', 'n1 GET lock => 17')).toEqual([]);
});

test('a member may own a short lease only after a recent write of its own', () => {
  function mayOwnLease(earlier: string, holdMs: number): boolean {
    const steps = findSteps([earlier, 'n1 GET journal => 17', 'n1 DEL journal => 1']);
    const exchanges = steps.map(({ exchange }) => exchange);
    return mayOwnShortLease(steps[2], exchanges, holdMs * MS);
  }
  expect(mayOwnLease('n1 SET lock 1 NX => OK', 100)).toBe(true);
  expect(mayOwnLease('n1 SET lock 1 NX => OK', 15)).toBe(false);
  expect(mayOwnLease('n1 SET lock 1 NX => nil', 100)).toBe(false);
  expect(mayOwnLease('n2 SET lock 1 NX => OK', 100)).toBe(false);
});
