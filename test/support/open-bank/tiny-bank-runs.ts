import type { SequentialModel, TimedOp } from '../../../checkers/linearizability/search.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { integerIn, keyedRandom } from '../../../src/runtime/node-api/random.js';

export type TinyBankEvidence = 'none' | 'position' | 'versions';

type Counts = Record<string, number>;

/** A request with its result. `stamps` has the position under the key "position", or else the versions. */
interface TinyOp {
  transfer?: { from: string; to: string; amount: number; isApplied: boolean };
  balances?: Counts;
  stamps: Counts;
}

const INITIAL: Counts = { a: 3, b: 2, c: 0 };
const ACCOUNTS = Object.keys(INITIAL);

/** The sequential bank. With `usesStamps`, a transfer must also exceed all earlier stamps, and a read must reach them. */
export function tinyBankModel(usesStamps: boolean): SequentialModel<{ balances: Counts; stamps: Counts }, TinyOp> {
  return {
    initialStates: [{ balances: INITIAL, stamps: {} }],
    step(state, { transfer, balances = {}, stamps }) {
      const gap = Number(transfer?.isApplied === true);
      const isInOrder = Object.entries(stamps).every(([key, value]) => value >= (state.stamps[key] ?? -1) + gap);
      if (usesStamps && !isInOrder) return [];
      if (Object.entries(balances).some(([account, balance]) => state.balances[account] !== balance)) return [];
      const next = { balances: { ...state.balances }, stamps: { ...state.stamps, ...stamps } };
      if (transfer === undefined) return [next];
      const { from, to, amount, isApplied } = transfer;
      if (next.balances[from]! >= amount !== isApplied) return [];
      next.balances[from]! -= gap * amount;
      next.balances[to]! += gap * amount;
      return [next];
    },
  };
}

/** Executes up to seven overlapping operations on a correct bank, and sometimes changes a result or a stamp. */
export function createTinyBankRun(seed: number, evidence: TinyBankEvidence) {
  let draws = 0;
  const pick = (low: number, high: number) => integerIn(keyedRandom(seed, 'tiny bank', '')(draws++), low, high);
  const balances = { ...INITIAL };
  const counters: Counts = { position: 1, a: 1, b: 1, c: 1 };
  const calls = Array.from({ length: pick(2, 7) }, (_, index) => {
    const first = pick(0, 2);
    const from = ACCOUNTS[first]!;
    const to = ACCOUNTS[(first + pick(1, 2)) % 3]!;
    const kind = pick(0, 3);
    const amount = pick(1, 3);
    const isApplied = kind < 2 && balances[from]! >= amount;
    const isInDoubt = kind < 2 && pick(0, 4) === 0;
    if (isApplied && !(isInDoubt && pick(0, 1) === 0)) {
      balances[from]! -= amount;
      balances[to]! += amount;
      for (const key of ['position', from, to]) counters[key]! += pick(1, 2);
    }
    const accounts = kind === 3 ? ACCOUNTS : isApplied ? [from, to] : [from];
    const keys = { none: [], position: ['position'], versions: accounts }[evidence];
    const stamps = Object.fromEntries(keys.map((key) => [key, counters[key]!]));
    const op: TinyOp =
      kind < 2
        ? { transfer: { from, to, amount, isApplied }, stamps }
        : { balances: Object.fromEntries(accounts.map((account) => [account, balances[account]!])), stamps };
    if (pick(0, 11) === 0 && op.balances) op.balances[from]! += pick(1, 2);
    if (pick(0, 7) === 0 && keys.length > 0) stamps[keys[pick(0, keys.length - 1)]!]! += pick(0, 1) === 0 ? -1 : 2;
    // The fractions keep all times distinct.
    return {
      op,
      isInDoubt,
      invoke: 4 * index - pick(1, 9) + index / 20,
      end: 4 * index + pick(1, 9) + index / 20 + 0.5,
    };
  });
  const events = calls.flatMap(({ op, isInDoubt, invoke, end }, index) => {
    const client = { v: 'client', node: `c${index + 1}` };
    const [request, result] = formatTinyOp(op, `t${index}`);
    return [
      { time: invoke, line: { ...client, k: 'invoke', body: { ...request, at: 'n1' } } },
      { time: end, line: isInDoubt ? { ...client, k: 'info' } : { ...client, k: 'ok', body: result } },
    ];
  });
  const lines = [HEADER, ...events.sort((a, b) => a.time - b.time).map(({ line }) => line)];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const tasks = calls.map(({ op, isInDoubt, invoke, end }, operation): TimedOp<TinyOp> => {
    if (!isInDoubt) return { operation, op, invoke, end };
    return { operation, op: { transfer: { ...op.transfer!, isApplied: true }, stamps: {} }, invoke };
  });
  return { history: parseHistory(Buffer.from(text), `seed ${seed}`), tasks };
}

function formatTinyOp({ transfer, balances, stamps }: TinyOp, tx: string): [request: object, result: object] {
  const evidence = 'position' in stamps ? stamps : Object.keys(stamps).length > 0 && { versions: stamps };
  if (transfer !== undefined) {
    const { isApplied, ...terms } = transfer;
    return [
      { do: 'transfer', tx, ...terms },
      { result: isApplied ? 'applied' : 'refused', ...evidence },
    ];
  }
  const [[account, balance], ...others] = Object.entries(balances!) as [[string, number]];
  return others.length > 0
    ? [{ do: 'read' }, { result: 'read', balances, ...evidence }]
    : [
        { do: 'balance', account },
        { result: 'read', account, balance, ...evidence },
      ];
}

const NO_FAULTS = { loss: false, duplication: false, reordering: false, crashes: false };

const HEADER = {
  touchstone: 'history',
  format: 1,
  tool: 'test',
  run: 'tiny',
  sealed: false,
  host: 'import',
  system: 'tiny-bank',
  spec: {
    name: 'tiny-bank',
    observation: 'balance-only',
    open: true,
    messages: {},
    events: {},
    background: [],
    tolerates: NO_FAULTS,
    checks: [],
    totals: { read: 'read', transfer: 'transfer' },
  },
  config: {},
  accounts: INITIAL,
  nodes: ['n1'],
  clients: ['c1', 'c2', 'c3', 'c4', 'c5', 'c6', 'c7'],
  seed: 0,
  checks: [],
  conditions: NO_FAULTS,
  scenario: null,
  identities: 'enforced',
};
