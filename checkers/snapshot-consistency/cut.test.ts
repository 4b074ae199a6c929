/** Takes snapshots without markers over channels that reorder, with Lai and Yang's algorithm and with a naive one. */

import * as fc from 'fast-check';
import type { Header } from '../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { sum } from '../../src/support/numbers.js';
import { runChecker } from '../verdict/run-checker.js';
import { snapshotConsistency } from './checker.js';

const NODES = ['n1', 'n2', 'n3'];
const INITIAL = 2 ** 40;

interface Style {
  /** A naive node records only on request, even if it has applied a transfer from beyond the cut. */
  isNaive?: boolean;
  /** A client gets the snapshot, and the nodes report nothing. */
  isReturned?: boolean;
  /** Each transfer is sent twice, under one ID. */
  resends?: boolean;
  /** Transfers have no ID that Touchstone knows. */
  omitsId?: boolean;
  /** Each node reports what it has sent minus what it has received, as in Mattern's algorithm. */
  reportsCounts?: boolean;
  /** All transfers have the same ID, as if one request were executed again and again. */
  reusesId?: boolean;
}

type Choice = [action: number, node: number, pick: number];

function createSystem({ isNaive, isReturned, resends, omitsId, reportsCounts, reusesId }: Style) {
  const events: object[] = [];
  const nodes = NODES.map((id) => ({ id, balance: INITIAL, state: undefined as number | undefined, seq: 0, seen: 0 }));
  type Node = (typeof nodes)[number];
  const inFlight: { from: Node; to: Node; seq: number; amount: number; isAfterCut: boolean }[] = [];
  const applied = new Set<number>();
  let transfers = 0;
  let hasOrphan = false;
  const emit = (node: Node, event: object, body: object) =>
    events.push({ node: node.id, seq: ++node.seq, seen: node.seen, ...event, body: JSON.stringify(body) });

  function record(node: Node): void {
    if (node.state !== undefined) return;
    node.state = node.balance;
    emit(node, { v: 'node', k: isReturned ? 'other' : 'record' }, { snapshot: 's', balance: node.balance });
  }
  /** Amounts are powers of two, so that no other cut has the same balances. */
  function pay(from: Node, to: Node): void {
    const amount = 2 ** transfers++;
    from.balance -= amount;
    for (let copy = 0; copy <= Number(resends ?? false); copy++) {
      const id = omitsId ? {} : { tx: reusesId ? 't' : `t${amount}` };
      emit(from, { v: 'relay', k: 'send', to: to.id, type: 'pay', ...id }, { amount });
      inFlight.push({ from, to, seq: from.seq, amount, isAfterCut: from.state !== undefined });
    }
  }
  function receive(index: number): void {
    const [{ from, to, seq, amount, isAfterCut }] = inFlight.splice(index, 1);
    events.push({ v: 'relay', k: 'deliver', node: to.id, from: from.id, fromSeq: seq });
    to.seen++;
    if (applied.has(amount)) return;
    applied.add(amount);
    if (isAfterCut && !isNaive) record(to);
    hasOrphan ||= isAfterCut && to.state === undefined;
    to.balance += amount;
  }
  /** Whatever the states lack counts as in flight, so the total is always right. */
  function finish(): boolean {
    for (const node of nodes) record(node);
    const amount = NODES.length * INITIAL - sum(nodes.map(({ state }) => state!));
    const balances = Object.fromEntries(nodes.map(({ id, state }) => [id, state]));
    if (isReturned)
      events.push(
        { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"snapshot","at":"n1"}' },
        { v: 'client', k: 'ok', node: 'c1', body: JSON.stringify({ balances, channels: amount }) },
      );
    else if (reportsCounts)
      for (const node of nodes)
        emit(node, { v: 'node', k: 'channel' }, { snapshot: 's', amount: INITIAL - node.state! });
    else emit(nodes[0], { v: 'node', k: 'channel' }, { snapshot: 's', amount });
    return hasOrphan;
  }
  return { events, nodes, inFlight, record, pay, receive, finish };
}

function check(events: readonly object[], header: Partial<Header> = {}, loss = true): string {
  const spec = {
    ...minimalHeader().spec,
    open: true as const,
    tolerates: { loss, duplication: true, reordering: true, crashes: false },
    transit: { message: 'pay' },
    snapshots: { begin: 'snapshot', record: 'record', channel: 'channel' },
  };
  const accounts = Object.fromEntries(NODES.map((node) => [node, INITIAL]));
  const all = [...events, { v: 'run', k: 'settled' }] as HandWrittenEvent[];
  const history = historyFromEvents({ spec, nodes: NODES, accounts, ...header }, all);
  const { verdict, violations, coverage } = runChecker(snapshotConsistency, history);
  return [verdict, ...violations.map(({ rule }) => rule), ...(coverage.assumptions ?? [])].join(' ');
}

function play(style: Style, choices: readonly Choice[]) {
  const { events, nodes, inFlight, record, pay, receive, finish } = createSystem(style);
  pay(nodes[0], nodes[1]);
  receive(0);
  for (const [action, index, pick] of choices) {
    if (action === 0) record(nodes[index]);
    else if (action > 3 && inFlight.length > 0) receive(pick % inFlight.length);
    else pay(nodes[index], nodes[(index + 1 + (pick % 2)) % NODES.length]);
  }
  const hasOrphan = finish();
  return { hasOrphan, verdict: check(events, {}, !style.omitsId) };
}

const schedules = fc.array(fc.tuple(fc.nat(7), fc.nat(2), fc.nat(11)), { minLength: 15, maxLength: 30 });

test.each<[string, Style, RegExp]>([
  ['that nodes report', {}, /^fail cut$/],
  ['whose transfers are sent again', { resends: true }, /^fail cut$/],
  ['whose transfers are sent again without an ID', { resends: true, omitsId: true }, /^fail cut$/],
  ['whose transfers share an ID', { reusesId: true }, /^fail cut$/],
  ['that a client gets', { isReturned: true }, /^(fail cut|unknown)$/],
])('a snapshot %s passes exactly if its cut is consistent', async (_, style, wrongVerdict) => {
  const wrongCuts: boolean[] = [];
  await fc.assert(
    fc.property(fc.boolean(), fc.noBias(schedules), (isNaive, schedule) => {
      const { hasOrphan, verdict } = play({ ...style, isNaive }, schedule);
      wrongCuts.push(hasOrphan);
      expect(verdict).toMatch(hasOrphan ? wrongVerdict : /^pass$/);
    }),
    { seed: 1, numRuns: 60 },
  );
  expect(new Set(wrongCuts).size).toBe(2);
});

/** n2 consumes the transfers of 1 and 2, and then records a balance that differs by `error` from their sum. */
function recordAfterTwoTransfers(style: Style, error: number): object[] {
  const { events, nodes, record, pay, receive, finish } = createSystem(style);
  const [n1, n2, n3] = nodes;
  pay(n1, n2);
  pay(n3, n2);
  pay(n1, n3);
  receive(0);
  receive(0);
  n2.balance += error;
  record(n2);
  finish();
  return events;
}

const BY_TOTALS = /^pass the snapshots were checked by their totals/;

test.each<Style>([{}, { reportsCounts: true }])('a node that holds a transfer back passes (%j)', (style) => {
  expect(check(recordAfterTwoTransfers(style, -1))).toMatch(BY_TOTALS);
});

test('a state with more money than its node has consumed does not pass', () => {
  expect(check(recordAfterTwoTransfers({}, 1))).toBe('unknown');
});

test('collected states without a cut are undecided, because a node may have held a transfer back', () => {
  const events = recordAfterTwoTransfers({ isReturned: true }, -1);
  expect(check(events)).toBe('unknown');
  expect(check(events, { conditions: { ...minimalHeader().conditions, reordering: true } })).toBe('unknown');
});
