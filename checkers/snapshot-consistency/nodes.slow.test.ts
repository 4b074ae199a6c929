import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { sum } from '../../src/support/numbers.js';
import { runChecker } from '../verdict/run-checker.js';
import { snapshotConsistency } from './checker.js';

/** Runs the algorithm of Chandy and Lamport on random schedules, with nodes that report it in different ways. */

interface Style {
  /** What names a snapshot in the markers, and in the events. */
  markerId?: (round: number) => unknown;
  eventId?: (round: number) => unknown;
  channels?: 'list' | 'not if empty' | 'each transfer';
  reportsStateLast?: boolean;
  isRing?: boolean;
  omitsSeen?: boolean;
  hasUnnamedMarker?: boolean;
}

type Bug = 'loses a transfer' | 'counts a transfer twice' | undefined;
type Choice = [action: number, node: number, pick: number];

const NODES = ['n1', 'n2', 'n3'];
const INITIAL = 20;

function createNetwork({ omitsSeen }: Style) {
  const events: HandWrittenEvent[] = [];
  const counters = Object.fromEntries(NODES.map((node) => [node, { seq: 0, seen: 0 }]));
  const inFlight: { from: string; to: string; seq: number; amount: number | undefined }[] = [];
  function emit(node: string, event: object, body: object): void {
    const { seq, seen } = counters[node];
    counters[node].seq++;
    const order = { seq: seq + 1, ...(!omitsSeen && { seen }) };
    events.push({ t: events.length * 1e6, node, ...order, ...event, body: JSON.stringify(body) } as HandWrittenEvent);
  }
  return {
    events,
    inFlight,
    report: (node: string, k: string, body: object) => emit(node, { v: 'node', k }, body),
    send(from: string, to: string, body: { amount?: number; snapshot?: unknown }): void {
      emit(from, { v: 'relay', k: 'send', to, type: body.amount === undefined ? 'marker' : 'pay' }, body);
      inFlight.push({ from, to, seq: counters[from].seq, amount: body.amount });
    },
    /** Delivers the oldest message on the channel of that one. */
    deliver(index: number) {
      const { from, to } = inFlight[index];
      const [message] = inFlight.splice(
        inFlight.findIndex((one) => one.from === from && one.to === to),
        1,
      );
      counters[to].seen++;
      events.push({ t: events.length * 1e6, v: 'relay', k: 'deliver', node: to, from, fromSeq: message.seq });
      return message;
    },
  };
}

/** Returns the history, and the money in each snapshot as the nodes know it. */
function play(style: Style, bug: Bug, choices: readonly Choice[]) {
  const { events, inFlight, report, send, deliver } = createNetwork(style);
  const peersOf = (node: string, step: number) =>
    style.isRing ? [NODES[(NODES.indexOf(node) + step) % 3]] : NODES.filter((other) => other !== node);
  const balances = Object.fromEntries(NODES.map((node) => [node, INITIAL]));
  const recordings = Object.fromEntries(
    NODES.map((node) => [node, [] as { balance: number; open: Map<string, number[]> }[]]),
  );
  const markers = new Map<string, number>();
  const totals: number[] = [];
  const idOf = (round: number) => ({ snapshot: style.eventId?.(round) });
  function record(node: string): void {
    const balance = balances[node];
    const round = recordings[node].push({ balance, open: new Map(peersOf(node, 2).map((peer) => [peer, []])) }) - 1;
    totals[round] = (totals[round] ?? 0) + balance;
    if (!style.reportsStateLast) report(node, 'record', { ...idOf(round), balance });
    for (const peer of peersOf(node, 1)) send(node, peer, { snapshot: style.markerId?.(round) });
  }
  function onTransfer(from: string, to: string, amount: number): void {
    balances[to] += amount;
    const times = bug === undefined || amount < 3 ? 1 : bug === 'loses a transfer' ? 0 : 2;
    for (const [round, { open }] of recordings[to].entries())
      for (let i = 0; i < times && open.has(from); i++) {
        open.get(from)!.push(amount);
        totals[round] += amount;
        if (style.channels === 'each transfer') report(to, 'channel', { ...idOf(round), amount });
      }
  }
  function onMarker(from: string, to: string): void {
    const round = markers.get(from + to) ?? 0;
    markers.set(from + to, round + 1);
    if (recordings[to].length === round) record(to);
    const { balance, open } = recordings[to][round];
    const amounts = open.get(from)!;
    open.delete(from);
    if (style.channels !== 'each transfer' && (style.channels !== 'not if empty' || amounts.length > 0))
      report(to, 'channel', { ...idOf(round), from, amount: style.channels === 'list' ? amounts : sum(amounts) });
    if (style.reportsStateLast && open.size === 0) report(to, 'record', { ...idOf(round), balance });
  }
  function receive(index: number): void {
    const { from, to, amount } = deliver(index);
    if (amount === undefined) onMarker(from, to);
    else onTransfer(from, to, amount);
  }
  for (const [action, index, pick] of [...choices, [0, 0, 0]]) {
    const node = NODES[index];
    const amount = 1 + (pick % 3);
    if (action === 0) record(node);
    else if (action > 5 && inFlight.length > 0) receive(pick % inFlight.length);
    else if (balances[node] >= amount) {
      balances[node] -= amount;
      send(node, peersOf(node, 1).at(pick % 2 === 0 ? 0 : -1)!, { amount });
    }
  }
  while (inFlight.length > 0) receive(0);
  const spec = {
    ...minimalHeader().spec,
    open: true as const,
    transit: { message: 'pay' },
    snapshots: {
      begin: 'snapshot',
      ...(!style.hasUnnamedMarker && { marker: 'marker' }),
      record: 'record',
      channel: 'channel',
    },
  };
  const accounts = Object.fromEntries(NODES.map((node) => [node, INITIAL]));
  const settled = { t: events.length * 1e6, v: 'run', k: 'settled' } as const;
  return { history: historyFromEvents({ spec, nodes: NODES, accounts }, [...events, settled]), totals };
}

const NAMED = { markerId: (round: number) => `s${round}`, eventId: (round: number) => `s${round}` };

/** The last column is the least share of runs that must be decided. A run without any channel event is not. */
test.each<[string, Style, number]>([
  ['named snapshots', NAMED, 1],
  ['numbered snapshots', { markerId: Number, eventId: Number }, 1],
  ['no names at all', {}, 1],
  ['names only in the markers', { markerId: Number }, 1],
  ['names only in the events', { eventId: Number }, 1],
  ['lists of amounts', { channels: 'list' }, 1],
  ['a state that is reported with the last channel', { reportsStateLast: true }, 1],
  ['a ring', { isRing: true }, 1],
  ['no order evidence', { ...NAMED, omitsSeen: true }, 0.9],
  ['no marker in the system file', { ...NAMED, hasUnnamedMarker: true }, 0.9],
  ['no event for an empty channel', { ...NAMED, channels: 'not if empty' }, 0.7],
  ['an event for each transfer', { ...NAMED, channels: 'each transfer' }, 0.7],
  ['one name for all snapshots', { markerId: () => 's', eventId: () => 's' }, 0.2],
  ['no names, and no event for an empty channel', { channels: 'not if empty' }, 0.2],
  ['no names, and an event for each transfer', { channels: 'each transfer' }, 0.2],
])('with %s, a run fails exactly if a snapshot has a wrong total', async (_, style, decidedShare) => {
  const verdicts: string[] = [];
  const choices = fc.array(fc.tuple(fc.integer({ min: 0, max: 11 }), fc.nat(2), fc.nat(11)), {
    minLength: 15,
    maxLength: 30,
  });
  const bugs = fc.constantFrom<Bug>(undefined, undefined, 'loses a transfer', 'counts a transfer twice');
  await fc.assert(
    fc.property(bugs, fc.noBias(choices), (bug, schedule) => {
      const { history, totals } = play(style, bug, schedule);
      const { verdict, reason } = runChecker(snapshotConsistency, history);
      // A pass without money in flight is reported as not exercised.
      const outcome = reason === 'vacuous' ? 'pass' : verdict;
      verdicts.push(outcome);
      expect([totals.every((total) => total === 3 * INITIAL) ? 'pass' : 'fail', 'unknown']).toContain(outcome);
    }),
    { seed: 1, numRuns: 60 },
  );
  expect(verdicts).toEqual(expect.arrayContaining(['pass', 'fail']));
  expect(verdicts.filter((verdict) => verdict !== 'unknown').length).toBeGreaterThanOrEqual(
    decidedShare * verdicts.length,
  );
});
