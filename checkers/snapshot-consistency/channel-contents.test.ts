/** Snapshots without markers whose total is right, so that only their cut and their channels can show a bug. */

import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import type { SnapshotSpec } from '../../src/history/snapshot-spec.js';
import { sum } from '../../src/support/numbers.js';
import { hasHeld } from '../base/hazards.js';
import { runChecker } from '../verdict/run-checker.js';
import { snapshotConsistency } from './checker.js';

const NODES = ['n1', 'n2', 'n3'];
const INITIAL = 100;
const REPORTED: SnapshotSpec = { record: 'record', channel: 'channel' };
const RETURNED: SnapshotSpec = { begin: 'snapshot', record: 'record' };

interface Transfer {
  tx: string;
  from: string;
  to: string;
  amount: number;
  seq: number;
  /** How many sends and receipts its sender, and its receiver, had made with it. */
  sentAt: number;
  receivedAt: number;
}

function createRun() {
  const events: object[] = [];
  const nodes = Object.fromEntries(NODES.map((id) => [id, { seq: 0, seen: 0, balances: [INITIAL] }]));
  const transfers: Transfer[] = [];
  const states = new Map<string, { point: number; balance: number }>();
  const change = (node: string, by: number) => nodes[node].balances.push(nodes[node].balances.at(-1)! + by) - 1;
  function emit(node: string, event: object, body: object): number {
    events.push({ node, seq: ++nodes[node].seq, seen: nodes[node].seen, ...event, body: JSON.stringify(body) });
    return nodes[node].seq;
  }
  const report = (node: string, k: string, body: object) => emit(node, { v: 'node', k }, { snapshot: 's', ...body });
  function record(node: string, kind = 'record'): void {
    if (states.has(node)) return;
    const { balances } = nodes[node];
    states.set(node, { point: balances.length - 1, balance: balances.at(-1)! });
    report(node, kind, { balance: balances.at(-1) });
  }
  function pay(from: string, to: string, amount: number): Transfer {
    const tx = `t${transfers.length + 1}`;
    const seq = emit(from, { v: 'relay', k: 'send', to, type: 'pay', tx }, { amount });
    transfers.push({ tx, from, to, amount, seq, sentAt: change(from, -amount), receivedAt: Infinity });
    return transfers.at(-1)!;
  }
  function receive(transfer: Transfer, recordsFirst = false): void {
    const { from, to, seq, amount } = transfer;
    events.push({ v: 'relay', k: 'deliver', node: to, from, fromSeq: seq });
    nodes[to].seen++;
    if (recordsFirst) record(to);
    transfer.receivedAt = change(to, amount);
    // This shows the receipt before the node's next step.
    emit(to, { v: 'node', k: 'applied' }, {});
  }
  const request = () => events.push({ v: 'client', k: 'invoke', node: 'c1', body: '{"do":"snapshot","at":"n1"}' });
  function reply(channels?: unknown): void {
    const balances = Object.fromEntries([...states].map(([node, { balance }]) => [node, balance]));
    events.push({ v: 'client', k: 'ok', node: 'c1', body: JSON.stringify({ balances, channels }) });
  }
  function check(snapshots: SnapshotSpec) {
    const tolerates = { loss: false, duplication: false, reordering: true, crashes: false };
    const spec = { ...minimalHeader().spec, open: true as const, tolerates, transit: { message: 'pay' }, snapshots };
    const accounts = Object.fromEntries(NODES.map((node) => [node, INITIAL]));
    const all = [...events, { t: 9e9, v: 'run', k: 'settled' }] as HandWrittenEvent[];
    const header = { spec, nodes: NODES, accounts, host: 'sim' as const, scenario: {} };
    return runChecker(snapshotConsistency, historyFromEvents(header, all));
  }
  const recordAll = (kind?: string) => NODES.map((node) => record(node, kind));
  return { nodes, transfers, states, report, record, recordAll, pay, receive, request, reply, check };
}

type Run = ReturnType<typeof createRun>;

function summarize({ verdict, violations: [first], why, coverage }: ReturnType<Run['check']>): string {
  return first ? `${first.rule}: ${first.summary}` : [verdict, why ?? coverage.assumptions ?? []].flat().join(' ');
}

/** t1 of 3, t2 of 1 and t3 of 2 go from n1 to n2, and t4 of 3 from n3 to n1. They all cross the cut. */
function crossCut(kind?: string): Run {
  const run = createRun();
  run.request();
  for (const amount of [3, 1, 2]) run.pay('n1', 'n2', amount);
  run.pay('n3', 'n1', 3);
  run.recordAll(kind);
  for (const transfer of run.transfers) run.receive(transfer);
  return run;
}

const FROM_N3 = ['n1', { from: 'n3', amount: 3 }] as const;

test.each<[string, (readonly [string, object])[], RegExp]>([
  ['that are right', [['n2', { from: 'n1', amount: [2, 1, 3] }], FROM_N3], /^pass$/],
  ['without their senders', [['n2', { amount: 9 }]], /^pass$/],
  [
    'that their senders report',
    [
      ['n1', { to: 'n2', amount: 6 }],
      ['n3', { to: 'n1', amount: 3 }],
    ],
    /^pass$/,
  ],
  [
    'of which one has the money of another',
    [
      ['n2', { from: 'n1', amount: 9 }],
      ['n1', { from: 'n3', amount: 0 }],
    ],
    /^channel: snapshot s has 9 in flight from n1 to n2. Expected 6/,
  ],
  [
    'with one amount twice',
    [
      ['n2', { from: 'n1', amount: [3, 3] }],
      ['n1', { from: 'n3', amount: [3] }],
    ],
    /^channel: snapshot s has a transfer of 3 from n1 to n2 in flight twice. Expected it once/,
  ],
  [
    'with one ID twice',
    [['n2', { amount: 9, transfers: ['t1', 't2', 't3', 't1'] }]],
    /^channel: snapshot s has transfer t1 from n1 in flight twice/,
  ],
  [
    'that one node reports without their receivers',
    [
      ['n3', { from: 'n1', amount: 6 }],
      ['n3', { from: 'n3', amount: 3 }],
    ],
    /^pass$/,
  ],
  [
    'that one node may have collected',
    [
      ['n2', { from: 'n1', amount: 6 }],
      ['n2', { from: 'n3', amount: 3 }],
    ],
    /^unknown .*give each a field "to"/,
  ],
])('channels %s', (_, channels, expected) => {
  const run = crossCut();
  for (const [node, fields] of channels) run.report(node, 'channel', fields);
  run.reply();
  expect(summarize(run.check(REPORTED))).toMatch(expected);
});

test.each([
  ['record', /^channel: .* has 9 in flight from n1 to n2/],
  ['other', /^unknown .*Let each node report its own state/],
])('wrong channels in a reply fail if the nodes report their own states (%s)', (kind, expected) => {
  const run = crossCut(kind);
  run.reply([{ from: 'n1', to: 'n2', amount: 9 }]);
  expect(summarize(run.check(RETURNED))).toMatch(expected);
});

test.each([
  ['waits for a transfer', true, true, /^pass$/],
  ['does not wait for it', true, false, /^total: .*no snapshots.channel, so the channels must be empty/],
  ['has nothing to wait for', false, true, /^unknown no transfer was in flight/],
])('an algorithm that stops the world %s', (_, isInFlight, waits, expected) => {
  const run = createRun();
  const transfer = run.pay('n1', 'n2', 3);
  if (!isInFlight) run.receive(transfer);
  run.request();
  if (isInFlight && waits) run.receive(transfer);
  run.recordAll();
  run.reply();
  expect(summarize(run.check(RETURNED))).toMatch(expected);
});

test('a channel may list a transfer of 0', () => {
  const run = createRun();
  run.request();
  for (const amount of [3, 0]) run.pay('n1', 'n2', amount);
  run.recordAll();
  run.report('n2', 'channel', { from: 'n1', amount: 3, transfers: ['t1', 't2'] });
  run.reply();
  expect(summarize(run.check(REPORTED))).toBe('pass');
});

test('money that a lost reply may have shown is not missing', () => {
  expect(summarize(crossCut().check(RETURNED))).toMatch(/^unknown .*no reply to "snapshot" came/);
});

test('a wrong cut fails although an older one has the same balances', () => {
  const run = createRun();
  run.receive(run.pay('n1', 'n2', 3));
  run.receive(run.pay('n2', 'n1', 3));
  run.pay('n1', 'n3', 3);
  run.request();
  run.record('n1');
  run.receive(run.pay('n1', 'n2', 3));
  run.recordAll();
  run.reply([]);
  expect(summarize(run.check(RETURNED))).toMatch(/^cut: the state that n2 recorded/);
});

/** Describes the money in flight as finely as a style of report does. */
const STYLES: Record<string, (inFlight: readonly Transfer[]) => object[]> = {
  'the sum': (inFlight) => [{ amount: sum(inFlight.map(({ amount }) => amount)) }],
  'the sum of each channel': (inFlight) =>
    byChannel(inFlight, (own) => ({ amount: sum(own.map(({ amount }) => amount)) })),
  'lists of amounts': (inFlight) => byChannel(inFlight, (own) => ({ amount: own.map(({ amount }) => amount).sort() })),
  IDs: (inFlight) =>
    byChannel(inFlight, (own) => ({
      amount: sum(own.map(({ amount }) => amount)),
      transfers: own.map(({ tx }) => tx).sort(),
    })),
};

function byChannel(inFlight: readonly Transfer[], describe: (own: Transfer[]) => object): object[] {
  return NODES.flatMap((from) =>
    NODES.map((to) => ({ from, to, ...describe(inFlight.filter((one) => one.from === from && one.to === to)) })),
  );
}

const crosses = (cut: Record<string, number>) => (one: Transfer) =>
  one.sentAt <= cut[one.from] && one.receivedAt > cut[one.to];
const isOrphanOf = (cut: Record<string, number>) => (one: Transfer) =>
  one.sentAt > cut[one.from] && one.receivedAt <= cut[one.to];

function listCuts({ nodes, states }: Run): Record<string, number>[] {
  const pointsOf = (node: string) =>
    [...nodes[node].balances.keys()].filter(
      (i) => i <= states.get(node)!.point && nodes[node].balances[i] === states.get(node)!.balance,
    );
  return pointsOf('n1').flatMap((n1) => pointsOf('n2').flatMap((n2) => pointsOf('n3').map((n3) => ({ n1, n2, n3 }))));
}

/** Plays the algorithm of Lai and Yang, which a naive node breaks. Returns transfers that make the total right, if there are any. */
function play(run: Run, choices: readonly number[][], isNaive: boolean, swap: number): Transfer[] | undefined {
  const { transfers, states } = run;
  run.pay('n1', 'n2', 1);
  for (const [action, index, pick] of choices) {
    const pending = transfers.filter(({ receivedAt }) => receivedAt === Infinity);
    const next = pending[pick % pending.length];
    if (action === 0) run.record(NODES[index]);
    else if (action > 6 && next)
      run.receive(next, !isNaive && next.sentAt > (states.get(next.from)?.point ?? Infinity));
    else run.pay(NODES[index], NODES[(index + 1 + (pick % 2)) % 3], 1 + (pick >> 3));
  }
  run.recordAll();
  const cut = Object.fromEntries([...states].map(([node, { point }]) => [node, point]));
  const shown = transfers.filter(crosses(cut));
  for (const orphan of transfers.filter(isOrphanOf(cut)))
    if (shown.splice(shown.findIndex(({ amount }) => amount === orphan.amount) >>> 0, 1).length === 0) return undefined;
  const other = transfers[swap];
  return shown.map((one, i) => (i === 0 && one.amount === other?.amount ? other : one));
}

test.each(Object.entries(STYLES))(
  'with %s, a snapshot passes exactly if some consistent cut has it',
  async (_, describe) => {
    const verdicts = new Set<string>();
    const choices = fc.noBias(fc.array(fc.tuple(fc.nat(11), fc.nat(2), fc.nat(15)), { minLength: 20, maxLength: 30 }));
    await fc.assert(
      fc.property(choices, fc.boolean(), fc.noBias(fc.nat(9)), (schedule, isNaive, swap) => {
        const run = createRun();
        const shown = play(run, schedule, isNaive, swap);
        if (shown === undefined) return;
        for (const fields of describe(shown)) run.report('n1', 'channel', fields);
        const isRight = listCuts(run).some(
          (cut) =>
            !run.transfers.some(isOrphanOf(cut)) &&
            JSON.stringify(describe(run.transfers.filter(crosses(cut)))) === JSON.stringify(describe(shown)),
        );
        const result = run.check(REPORTED);
        verdicts.add(result.verdict);
        expect(hasHeld(result) ? 'pass' : result.verdict).toBe(isRight ? 'pass' : 'fail');
      }),
      { seed: 1, numRuns: 100 },
    );
    expect([...verdicts]).toEqual(expect.arrayContaining(['pass', 'fail']));
  },
);
