import { readFileSync } from 'node:fs';
import type { SystemSpec } from '../../../history/header.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../history/io/hand-written.js';
import { computeNodeCounters } from './node-counters.js';
import { formatNodeCounters } from './table.js';

type Body = Record<string, unknown>;

/** Writes a history of two clusters, n1 n2 and n3 n4. Each step takes 1 ms, and so does each message. */
function createRun(system: string) {
  const events: HandWrittenEvent[] = [];
  const lives = new Map<string, number>();
  const seqs = new Map<string, number>();
  const next = (key: string) => seqs.set(key, (seqs.get(key) ?? 0) + 1).get(key)!;
  const at = (node: string) => ({ node, life: lives.get(node) ?? 1 });
  let t = 0;
  const step = (event: HandWrittenEvent) => void events.push({ ...event, t: (t += 1e6) });
  const own = (node: string, body: Body) => ({
    ...at(node),
    seq: next(`${node} ${at(node).life}`),
    ...(typeof body.tx === 'string' && { tx: body.tx }),
  });

  function send(from: string, to: string, type: string, body: Body = {}, { inReplyTo = 0, isLost = false } = {}) {
    const msgId = next('message');
    const sent = own(from, body);
    const ids = { msgId, ...(inReplyTo > 0 && { inReplyTo }) };
    events.push({ v: 'relay', k: 'send', t, ...sent, to, type, ...ids, body: JSON.stringify({ type, ...body }) });
    const link = { ...at(to), from, fromLife: sent.life, fromSeq: sent.seq };
    if (isLost) step({ v: 'relay', k: 'drop', ...link, why: 'loss' });
    else step({ v: 'relay', k: 'deliver', ...link, delivery: next(`to ${to} ${link.life}`) });
    return msgId;
  }

  const nodes = ['n1', 'n2', 'n3', 'n4'];
  for (const node of nodes) events.push({ v: 'run', k: 'start', ...at(node), t });
  return {
    send,
    report: (node: string, k: string, body: Body) =>
      step({ v: 'node', k, ...own(node, body), body: JSON.stringify(body) }),
    invoke: () => step({ v: 'client', k: 'invoke', ...at('c1'), op: next('op'), body: '{"do":"transfer"}' }),
    complete: (k: string, body: Body = {}) =>
      step({ v: 'client', k, ...at('c1'), op: seqs.get('op')!, body: JSON.stringify(body) }),
    crash: (node: string) => step({ v: 'run', k: 'crash', ...at(node) }),
    restart(node: string) {
      lives.set(node, at(node).life + 1);
      step({ v: 'run', k: 'start', ...at(node) });
    },
    counters() {
      const spec = JSON.parse(readFileSync(`specs/${system}/spec.json`, 'utf8')) as SystemSpec;
      const groups = { g1: { nodes: ['n1', 'n2'], accounts: ['1'] }, g2: { nodes: ['n3', 'n4'], accounts: ['2'] } };
      return computeNodeCounters(
        historyFromEvents({ format: 2, spec, nodes, clients: ['c1'], groups, accounts: { 1: 5, 2: 5 } }, events),
      );
    },
  };
}

const slots = (...numbers: number[]) => numbers.map((number) => ({ number, phase: 'entry' }));

test('counts a retried transaction once at each node that it reached', () => {
  const run = createRun('paxos-bank');
  run.invoke();
  run.send('c1', 'n4', 'transfer', {}, { isLost: true });
  run.send('c1', 'n3', 'transfer');
  run.send('n2', 'c1', 'error', { code: 11 }, { inReplyTo: run.send('c1', 'n2', 'transfer') });
  run.send('n1', 'c1', 'error', { code: 30 }, { inReplyTo: run.send('c1', 'n1', 'transfer') });
  run.send('n1', 'c1', 'transfer_ok', {}, { inReplyTo: run.send('c1', 'n1', 'transfer') });
  run.complete('ok', { result: 'applied' });
  run.invoke();
  run.send('n1', 'c1', 'transfer_ok', {}, { inReplyTo: run.send('c1', 'n1', 'transfer') });
  run.complete('ok', { result: 'refused' });
  expect(run.counters()).toMatchObject([
    {
      transactions: 2,
      transactionsSuccessful: 1,
      transactionsFailed: 1,
      transactionTimeMs: 6,
      transactionsTimed: 2,
      meanTransactionMs: 3,
      lockTimeouts: 1,
      transactionsPerSecond: 2 / 0.012,
    },
    { transactions: 1, transactionsSuccessful: 0, transactionsFailed: 1, transactionTimeMs: 2, lockTimeouts: 0 },
    { transactions: 1, transactionsSuccessful: 0, transactionsFailed: 0, meanTransactionMs: null },
    { transactions: 0 },
  ]);
});

test('counts elections and proposals across retransmissions, a crash and a change of leader', () => {
  const run = createRun('paxos-bank');
  let ballot = [1, 'n1'];
  for (let i = 0; i < 2; i++) run.send('n1', 'n2', 'PREPARE', { ballot });
  run.report('n1', 'lead', { ballot });
  run.send('n1', 'n2', 'ACCEPT', { ballot, entries: slots(1, 2) });
  run.report('n1', 'accepted', { ballot, accepted: slots(1, 2) });
  run.send('n1', 'n2', 'ACCEPT', { ballot, entries: slots(2, 3) }, { isLost: true });
  for (let i = 0; i < 2; i++) run.send('n2', 'n1', 'ACCEPTED', { ballot, accepted: slots(1, 2) });
  run.crash('n1');
  run.send('n2', 'n1', 'PREPARE', { ballot: [2, 'n2'] }, { isLost: true });
  run.restart('n1');
  ballot = [3, 'n2'];
  run.send('n2', 'n1', 'PREPARE', { ballot });
  run.report('n2', 'lead', { ballot });
  run.send('n2', 'n1', 'NEW-VIEW', { ballot, entries: slots(2) });
  run.report('n2', 'accepted', { ballot, accepted: slots(2) });
  run.send('n1', 'n2', 'ACCEPTED', { ballot, accepted: slots(2) });
  expect(run.counters().slice(0, 2)).toMatchObject([
    { electionsStarted: 1, electionsWon: 1, proposalsMade: 3, proposalsAccepted: 3, startTimeMs: 11, uptimeMs: 5 },
    { electionsStarted: 2, electionsWon: 1, proposalsMade: 1, proposalsAccepted: 3, startTimeMs: 0, uptimeMs: 16 },
  ]);
});

test('counts two-phase commit for the old and the new coordinator', () => {
  const run = createRun('paxos-bank');
  const first = { command: { tx: 'c1-1' } };
  const second = { command: { tx: 'c1-2' } };
  for (const node of ['n3', 'n4']) run.send('n1', node, '2PC-PREPARE', first);
  for (let i = 0; i < 2; i++) run.report('n3', 'hold', { tx: 'c1-1', account: '2' });
  run.crash('n1');
  run.send('n3', 'n2', '2PC-PREPARED', first);
  for (const node of ['n3', 'n4', 'n3']) run.send('n2', node, '2PC-COMMIT', first);
  run.send('n3', 'n2', '2PC-ACK', first);
  run.send('n2', 'n3', '2PC-PREPARE', second);
  run.send('n3', 'n2', '2PC-ABORT', second);
  const decided = { twoPhaseCommits: 1, twoPhaseAborts: 1, twoPhaseTimed: 2, twoPhaseTimeMs: 8 };
  expect(run.counters()).toMatchObject([
    { twoPhaseAsCoordinator: 1, twoPhaseAsParticipant: 0, twoPhaseTimed: 0, uptimeMs: 5 },
    { twoPhaseAsCoordinator: 2, twoPhaseAsParticipant: 0, ...decided },
    { twoPhaseAsCoordinator: 0, twoPhaseAsParticipant: 2, ...decided, locksAcquired: 1 },
    { twoPhaseAsParticipant: 0, twoPhaseTimed: 0, locksAcquired: null },
  ]);
});

test('counts a transfer that a client aborts as failed in both clusters', () => {
  const run = createRun('shard-bank');
  const body = { tx: 'c1-1' };
  run.invoke();
  run.send('n1', 'c1', '2PC-PREPARED', body, { inReplyTo: run.send('c1', 'n1', '2PC-PREPARE', body) });
  run.send('n3', 'c1', 'error', { code: 14 }, { inReplyTo: run.send('c1', 'n3', '2PC-PREPARE', body) });
  run.send('n1', 'c1', '2PC-ACK', body, { inReplyTo: run.send('c1', 'n1', '2PC-ABORT', body) });
  run.complete('fail');
  const [n1, , n3] = run.counters();
  const aborted = {
    transactions: 1,
    transactionsFailed: 1,
    twoPhaseAsCoordinator: null,
    twoPhaseAsParticipant: 1,
    twoPhaseAborts: 1,
  };
  expect(n1).toMatchObject({ ...aborted, transactionTimeMs: 6, twoPhaseTimeMs: 5, lockTimeouts: 0 });
  expect(n3).toMatchObject({ ...aborted, transactionTimeMs: 2, twoPhaseTimeMs: 3, lockTimeouts: 1 });
});

test('a counter is unavailable if a node omits its evidence', () => {
  const run = createRun('paxos-bank');
  const ballot = [1, 'n1'];
  run.send('n1', 'n2', 'PREPARE', { ballot });
  run.send('n1', 'n2', 'ACCEPT', { ballot, entries: slots(1) });
  run.send('n2', 'n1', 'ACCEPTED', { ballot, accepted: slots(1) });
  expect(run.counters().slice(0, 3)).toMatchObject([
    { electionsStarted: 1, electionsWon: null, proposalsMade: 1, proposalsAccepted: null },
    { electionsStarted: 0, electionsWon: 0, proposalsMade: 0, proposalsAccepted: 1 },
    { electionsStarted: null, electionsWon: null, proposalsMade: null, proposalsAccepted: null },
  ]);
});

test('counts critical sections as locks, and nothing for protocols that the system lacks', () => {
  const run = createRun('mutex-ledger');
  for (const request of [1, 2]) run.report('n1', 'enter', { request });
  run.send('n2', 'n1', 'RELEASE');
  const counters = run.counters();
  expect(counters.map(({ locksAcquired }) => locksAcquired)).toEqual([2, null, 0, 0]);
  expect(counters[0]).toMatchObject({ electionsWon: null, twoPhaseCommits: null, lockTimeouts: null });
});

test('tolerates malformed bodies', () => {
  const run = createRun('paxos-bank');
  run.send('n1', 'n2', 'ACCEPT', { ballot: [{ toString: 1 }], entries: [null, { number: '1' }] });
  run.send('n1', 'n3', '2PC-COMMIT', { command: null });
  run.report('n1', 'accepted', { accepted: 7 });
  expect(run.counters()[0]).toMatchObject({ proposalsMade: 0, twoPhaseCommits: 0 });
});

test('the table marks unavailable counters and wraps at the width', () => {
  const lines = formatNodeCounters(createRun('paxos-bank').counters(), 32);
  expect(lines.filter((line) => /^(Counter|Elections won)/.test(line))).toEqual([
    'Counter               n1   n2',
    'Elections won        n/a  n/a',
    'Counter               n3   n4',
    'Elections won        n/a  n/a',
  ]);
});
