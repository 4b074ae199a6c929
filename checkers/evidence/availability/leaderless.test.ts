import type { Header } from '../../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';
import { readSystemSpec } from '../../../src/system/spec-file.js';
import { findLeaderlessPeriods } from './leaderless.js';

const NODES = ['n1', 'n2', 'n3'];
const PAXOS = { spec: readSystemSpec('paxos-bank'), config: { patienceMs: 100 } };
const RAFT = { spec: readSystemSpec('bank') };

type Timed = [ms: number, event: object];

const lead = (ms: number, node: string): Timed => [ms, { v: 'node', k: 'lead', node }];
const crash = (ms: number, node: string): Timed => [ms, { v: 'run', k: 'crash', node }];
const pause = (ms: number, node: string): Timed => [
  ms,
  { v: 'fault', k: 'begin', fault: 1, body: JSON.stringify({ name: 'pause', options: { nodes: [node] } }) },
];

/** Returns 40 messages from n2 to n3, one every 100 ms. Without a latency, they are lost. */
function repeatMessage(bodyOf: (round: number) => { type: string }, latency?: number): Timed[] {
  return Array.from({ length: 40 }, (_, i): Timed[] => {
    const ms = 100 * (i + 1);
    const seq = i + 1;
    const body = bodyOf(i + 1);
    const send: Timed = [
      ms,
      { v: 'relay', k: 'send', node: 'n2', seq, to: 'n3', type: body.type, body: JSON.stringify(body) },
    ];
    const delivery = { v: 'relay', k: 'deliver', node: 'n3', from: 'n2', fromLife: 1, fromSeq: seq };
    return latency === undefined ? [send] : [send, [ms + latency, delivery]];
  }).flat();
}

const prepare = (round: number) => ({ type: 'PREPARE', ballot: [round, 'n2'] });

function findPeriods(header: Partial<Header>, ...events: Timed[]) {
  const starts = NODES.flatMap((node) => ['start', 'ready'].map((k): Timed => [0, { v: 'run', k, node }]));
  const sorted = [...starts, ...events].sort(([a], [b]) => a - b);
  const lines = sorted.map(([ms, event]) => ({ t: ms * 1e6, ...event }) as HandWrittenEvent);
  return findLeaderlessPeriods(historyFromEvents({ ...header, nodes: NODES }, lines));
}

test('measures the time from the crash of a leader to the next, and counts the ballots that failed', () => {
  expect(findPeriods(PAXOS, lead(1, 'n1'), crash(50, 'n1'), ...repeatMessage(prepare, 1), lead(4050, 'n2'))).toEqual([
    { cluster: '', start: 50e6, duration: 4000e6, healthy: 4000e6, timeout: 100e6, ballots: 39 },
  ]);
});

test('finds a cluster that never elects anybody', () => {
  expect(findPeriods(PAXOS, ...repeatMessage(prepare, 1))).toMatchObject([{ ballots: 40 }]);
});

test('a paused leader does not lead', () => {
  expect(findPeriods(PAXOS, lead(1, 'n1'), ...repeatMessage(prepare, 1))).toEqual([]);
  expect(findPeriods(PAXOS, lead(1, 'n1'), pause(50, 'n1'), ...repeatMessage(prepare, 1))).toHaveLength(1);
});

test.each<[string, Timed[]]>([
  ['a majority has crashed', [crash(60, 'n3'), ...repeatMessage(prepare)]],
  ['the rest of the majority is paused', [pause(60, 'n3'), ...repeatMessage(prepare, 1)]],
  ['the messages are lost', repeatMessage(prepare)],
  ['a round trip takes longer than the timeout', repeatMessage(prepare, 80)],
  ['a leader that reports nothing sends heartbeats', repeatMessage(() => ({ type: 'HEARTBEAT' }), 1)],
])('finds nothing if %s', (_, events) => {
  expect(findPeriods(PAXOS, lead(1, 'n1'), crash(50, 'n1'), ...events)).toEqual([]);
});

test("counts the terms of a bank's own protocol, provided that its nodes report their leaders", () => {
  const votes = repeatMessage((term) => ({ type: 'request_vote', term }), 1);
  expect(findPeriods(RAFT, lead(1, 'n1'), crash(50, 'n1'), ...votes)).toMatchObject([{ ballots: 40 }]);
  expect(findPeriods(RAFT, crash(50, 'n1'), ...votes)).toEqual([]);
});

test('finds nothing if a protocol of its own has a long timeout, and elects a leader in its second term', () => {
  const votes = repeatMessage((round) => ({ type: 'request_vote', term: round < 20 ? 2 : 3 }), 1);
  expect(findPeriods(RAFT, lead(1, 'n1'), crash(50, 'n1'), ...votes, lead(4050, 'n2'))).toEqual([]);
});
