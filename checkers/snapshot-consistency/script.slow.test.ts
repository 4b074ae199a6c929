import * as fc from 'fast-check';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { createFindings } from '../base/findings.js';
import { checkSnapshotScript } from './script.js';

const NODES = ['n1', 'n2', 'n3'];
const START = 4;

/** The complete state of a brute-force model, small enough to serialize as a map key. */
interface Model {
  balances: number[];
  /** Indexed by receiver * 3 + sender. -1 stands for a marker. */
  queues: number[][];
  recorded: (number | undefined)[];
  contents: number[];
  open: boolean[];
}

function createModel(): Model {
  return {
    balances: NODES.map(() => START),
    queues: Array.from({ length: 9 }, () => []),
    recorded: NODES.map(() => undefined),
    contents: Array(9).fill(0),
    open: Array(9).fill(false),
  };
}

const copy = (model: Model): Model => structuredClone(model);

function record(model: Model, node: number, first?: number): void {
  model.recorded[node] = model.balances[node]!;
  for (const other of [0, 1, 2].filter((one) => one !== node)) {
    model.open[node * 3 + other] = other !== first;
    model.queues[other * 3 + node]!.push(-1);
  }
}

function receive(model: Model, node: number, from: number): number {
  const message = model.queues[node * 3 + from]!.shift()!;
  if (message === -1) {
    if (model.recorded[node] === undefined) record(model, node, from);
    else model.open[node * 3 + from] = false;
  } else {
    model.balances[node]! += message;
    if (model.open[node * 3 + from]) model.contents[node * 3 + from]! += message;
  }
  return message;
}

/** Returns every state that results from consuming all messages, in any order. */
function drained(model: Model): Model[] {
  const ends = new Map<string, Model>();
  const seen = new Set<string>();
  const todo = [model];
  for (let next = todo.pop(); next !== undefined; next = todo.pop()) {
    const key = JSON.stringify(next);
    if (seen.has(key)) continue;
    seen.add(key);
    const busy = next.queues.flatMap((queue, at) => (queue.length > 0 ? [at] : []));
    if (busy.length === 0) ends.set(key, next);
    for (const at of busy) {
      const after = copy(next);
      receive(after, Math.floor(at / 3), at % 3);
      todo.push(after);
    }
  }
  return [...ends.values()];
}

const cutOf = ({ recorded, contents }: Model) => JSON.stringify([recorded, contents]);

interface Script {
  before: { kind: number; a: number; b: number; amount: number }[];
  starter: number;
  within: { kind: number; a: number; b: number; amount: number }[];
  pick: number;
  /**
   * Changes one number of the collected snapshot. With `moves`, shifts that amount between a channel and its receiver.
   */
  change?: { at: number; by: number; moves: boolean };
}

const acts = (maxLength: number) =>
  fc.array(
    fc.record({
      kind: fc.nat(2),
      a: fc.nat(2),
      b: fc.nat(2),
      amount: fc.integer({ min: 1, max: 5 }).map((n) => Math.max(1, n - 2)),
    }),
    {
      maxLength,
    },
  );
const scripts: fc.Arbitrary<Script> = fc.record({
  before: acts(5),
  starter: fc.nat(2),
  within: acts(4),
  pick: fc.nat(1000),
  change: fc.option(fc.record({ at: fc.nat(11), by: fc.integer({ min: -3, max: 3 }), moves: fc.boolean() }), {
    nil: undefined,
  }),
});

/** Runs a script with one of the possible drain orders, and optionally corrupts the collected snapshot. */
function play({ before, starter, within, pick, change }: Script) {
  const model = createModel();
  const lines: object[] = [];
  let op = 0;
  const addOperation = (args: object, result: object) => {
    lines.push({ v: 'client', k: 'invoke', node: 'c1', op: ++op, body: JSON.stringify(args) });
    lines.push({ v: 'client', k: 'ok', node: 'c1', op, body: JSON.stringify(result) });
  };
  const act = ({ kind, a, b, amount }: Script['before'][number]) => {
    if (a === b) return;
    if (kind < 2) {
      const isRefused = amount > model.balances[a]!;
      if (!isRefused) {
        model.balances[a]! -= amount;
        model.queues[b * 3 + a]!.push(amount);
      }
      addOperation({ do: 'send', at: NODES[a], to: NODES[b], amount }, { result: isRefused ? 'refused' : 'applied' });
    } else if (model.queues[a * 3 + b]!.length > 0) {
      const message = receive(model, a, b);
      const what = message < 0 ? { message: 'TOKEN' } : { message: 'PAY', amount: message };
      addOperation({ do: 'receive', at: NODES[a] }, { from: NODES[b], ...what });
    }
  };
  before.forEach(act);
  record(model, starter);
  addOperation({ do: 'snapshot', at: NODES[starter], snapshot: 's' }, {});
  within.forEach(act);
  addOperation({ do: 'drain', at: 'n1' }, {});
  const ends = drained(model);
  const { recorded, contents } = ends[pick % ends.length]!;
  const numbers = [...(recorded as number[]), ...contents];
  // Skip the diagonal: a node has no channel to itself.
  if (change !== undefined && ![3, 7, 11].includes(change.at)) {
    numbers[change.at]! += change.by;
    if (change.moves && change.at > 2) numbers[Math.floor(change.at / 3) - 1]! -= change.by;
  }
  for (const [n, node] of NODES.entries()) {
    const channels = [0, 1, 2]
      .filter((other) => other !== n)
      .map((other) => ({ from: NODES[other], amount: numbers[3 + n * 3 + other] }));
    addOperation({ do: 'collect', at: node, snapshot: 's' }, { snapshot: 's', balance: numbers[n], channels });
  }
  const isPossible = ends.some((end) => cutOf(end) === JSON.stringify([numbers.slice(0, 3), numbers.slice(3)]));
  return { lines, isPossible };
}

function checkLines(lines: object[]) {
  const tolerates = { loss: false, duplication: false, reordering: false, crashes: false };
  const snapshots = { begin: 'snapshot', marker: 'TOKEN', record: 'record', channel: 'channel', collect: 'collect' };
  const script = { send: 'send', receive: 'receive', drain: 'drain' };
  const spec = {
    ...{ name: 'test', observation: 'chain' as const, messages: {}, events: {}, background: [], tolerates, checks: [] },
    snapshots: { ...snapshots, script },
    transit: { message: 'PAY', debit: 'debit', credit: 'credit' },
  };
  const accounts = Object.fromEntries(NODES.map((node) => [node, START]));
  const history = historyFromEvents({ spec, accounts, nodes: NODES, clients: ['c1'] }, lines as never);
  const findings = createFindings(history);
  const counts = checkSnapshotScript(history, findings);
  const { violations, unjudged } = findings.done({});
  return {
    counts,
    rules: violations.map(({ rule }) => rule),
    summaries: violations.map(({ summary }) => summary),
    reasons: unjudged!.map(({ reason }) => reason),
    details: unjudged!.map(({ why }) => why),
  };
}

test('accepts a collected snapshot exactly if some order of receipts produces it', async () => {
  const seen = { possible: 0, impossible: 0, orders: new Set<string>() };
  await fc.assert(
    fc.property(scripts, (script) => {
      const { lines, isPossible } = play(script);
      seen[isPossible ? 'possible' : 'impossible']++;
      const { rules, counts } = checkLines(lines);
      for (const rule of rules) seen.orders.add(rule);
      expect({ accepted: rules.length === 0, snapshots: counts!.snapshots }).toEqual({
        accepted: isPossible,
        snapshots: 1,
      });
    }),
    { seed: 1, numRuns: 160 },
  );
  expect([...seen.orders].sort()).toEqual(['script-channel', 'script-state']);
  expect(seen.impossible).toBeGreaterThan(40);
  expect(seen.possible).toBeGreaterThan(40);
});

test('requires that the first marker arrives through a channel that the node had emptied', () => {
  const script = {
    before: [
      { kind: 0, a: 0, b: 1, amount: 3 },
      { kind: 0, a: 2, b: 1, amount: 2 },
    ],
    starter: 0,
    within: [],
    pick: 0,
  };
  const { lines } = play(script);
  const collected = [
    {
      snapshot: 's',
      balance: 1,
      channels: [
        { from: 'n2', amount: 0 },
        { from: 'n3', amount: 0 },
      ],
    },
    {
      snapshot: 's',
      balance: 4,
      channels: [
        { from: 'n1', amount: 3 },
        { from: 'n3', amount: 2 },
      ],
    },
    {
      snapshot: 's',
      balance: 2,
      channels: [
        { from: 'n1', amount: 0 },
        { from: 'n2', amount: 0 },
      ],
    },
  ];
  for (const [n, part] of collected.entries()) Object.assign(lines.at(2 * n - 5)!, { body: JSON.stringify(part) });
  expect(checkLines(lines).rules).toEqual(['script-cut']);
});

/** Checks a script given as pairs of arguments and results. */
function checkCommands(...commands: [asked: object, result: object][]) {
  return checkLines(
    commands.flatMap(([args, result]) => [
      { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify(args) },
      { v: 'client', k: 'ok', node: 'c1', body: JSON.stringify(result) },
    ]),
  );
}

const sent = (at: string, to: string, amount: number, result = 'applied'): [object, object] => [
  { do: 'send', at, to, amount },
  { result },
];
const received = (args: object, result: object): [object, object] => [{ do: 'receive', at: 'n2', ...args }, result];
const pay = (from: string, amount: number) => ({ from, message: 'PAY', amount });

test.each<[string, string | undefined, [object, object][]]>([
  [
    'refusing to send the whole balance',
    'the send of 4 from n1 to n2 was refused, but n1 held 4.',
    [sent('n1', 'n2', 4, 'refused')],
  ],
  ['refusing to send more than the balance', undefined, [sent('n1', 'n2', 5, 'refused')]],
  [
    'sending more than the balance',
    'the send of 5 from n1 to n2 was applied, but n1 held only 4.',
    [sent('n1', 'n2', 5)],
  ],
  [
    'sending the same money twice',
    'the send of 1 from n1 to n2 was applied, but n1 held only 0.',
    [sent('n1', 'n3', 4), sent('n1', 'n2', 1)],
  ],
  ['receiving nothing when all channels are empty', undefined, [received({}, {})]],
  ['receiving nothing from an empty channel', undefined, [sent('n1', 'n2', 1), received({ from: 'n3' }, {})]],
  ['receiving the next message', undefined, [sent('n1', 'n2', 1), received({}, pay('n1', 1))]],
  [
    'receiving the next message of the requested channel',
    undefined,
    [sent('n3', 'n2', 2), sent('n1', 'n2', 1), received({ from: 'n1' }, pay('n1', 1))],
  ],
  [
    'receiving nothing although a message is waiting',
    'n2 received nothing, but a message was waiting for it.',
    [sent('n1', 'n2', 1), received({}, {})],
  ],
  [
    'receiving nothing although the requested channel has a message',
    'n2 received nothing, but the next message in the channel was PAY 1 from n1.',
    [sent('n1', 'n2', 1), received({ from: 'n1' }, {})],
  ],
  [
    'receiving from an empty channel',
    'n2 received PAY 1 from n1, but the channel from n1 to n2 was empty.',
    [received({}, pay('n1', 1))],
  ],
  [
    'receiving from another channel than the requested one',
    'n2 received PAY 2 from n3, but the next message in the channel was PAY 1 from n1.',
    [sent('n1', 'n2', 1), sent('n3', 'n2', 2), received({ from: 'n1' }, pay('n3', 2))],
  ],
  [
    'receiving a later message first',
    'n2 received PAY 2 from n1, but the next message in the channel was PAY 1 from n1. Cause: the message overtook an earlier one.',
    [sent('n1', 'n2', 1), sent('n1', 'n2', 2), received({}, pay('n1', 2))],
  ],
  [
    'receiving a message that was never sent',
    'n2 received PAY 3 from n1, but the next message in the channel was PAY 1 from n1.',
    [sent('n1', 'n2', 1), received({}, pay('n1', 3)), sent('n1', 'n2', 4)],
  ],
])('checks a command against the earlier ones: %s', (_, summary, commands) => {
  expect(checkCommands(...commands).summaries).toEqual(summary === undefined ? [] : [summary]);
});

test.each<[string, [object, object]]>([
  ['a send to itself', sent('n1', 'n1', 1)],
  ['a send to an unknown node', sent('n1', 'n9', 1)],
  ['a send from an unknown node', sent('n9', 'n1', 1)],
  ['a negative amount', sent('n1', 'n2', -1)],
  ['a fractional amount', sent('n1', 'n2', 0.5)],
  ['a receive at an unknown node', received({ at: 'n9' }, {})],
])('stops checking at a command that cannot be replayed: %s', (_, command) => {
  expect(checkCommands(command, sent('n1', 'n2', 9)).summaries).toEqual([]);
  expect(new Set(checkCommands(command).reasons)).toEqual(new Set(['unsupported']));
});

test('an imported script without a snapshot is unknown only if it has no result to check', () => {
  const none = 'there is nothing to check: no collected snapshot, no receipt and no refusal';
  expect(checkCommands(sent('n1', 'n2', 0)).details).toEqual([none]);
  expect(checkCommands(received({}, {})).details).toEqual([none]);
  expect(checkCommands(sent('n1', 'n2', 5, 'refused')).details).toEqual([]);
  expect(checkCommands(sent('n1', 'n2', 1), received({}, pay('n1', 1))).details).toEqual([]);
});

test('counts the commands and receipts', () => {
  const counts = { commands: 2, receipts: 1, snapshots: 0, crossing: 0 };
  expect(checkCommands(sent('n1', 'n2', 1), received({}, pay('n1', 1))).counts).toEqual(counts);
});
