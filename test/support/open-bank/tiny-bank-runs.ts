import type { SequentialModel, TimedOp } from '../../../checkers/engines/order/model.js';
import { integerIn, keyedRandom } from '../../../src/hosts/node-api/random.js';
import {
  applyUpdate,
  type Balances,
  drawUpdate,
  INITIAL_BALANCES,
  type LedgerUpdate,
  listShortAccounts,
  toLedgerHistory,
} from './ledger-updates.js';

export type TinyBankEvidence = 'none' | 'position' | 'versions';

type Counts = Record<string, number>;

/** A request with its result. `stamps` has the position under the key "position", or else the versions. */
interface TinyOp {
  transfer?: LedgerUpdate & { isApplied: boolean };
  balances?: Counts;
  stamps: Counts;
}

const ACCOUNTS = Object.keys(INITIAL_BALANCES);

/** The sequential bank. With `usesStamps`, a transfer must also exceed all earlier stamps, and a read must reach them. */
export function tinyBankModel(usesStamps: boolean): SequentialModel<{ balances: Counts; stamps: Counts }, TinyOp> {
  return {
    initialStates: [{ balances: INITIAL_BALANCES, stamps: {} }],
    step(state, { transfer, balances = {}, stamps }) {
      const gap = Number(transfer?.isApplied === true);
      const isInOrder = Object.entries(stamps).every(([key, value]) => value >= (state.stamps[key] ?? -1) + gap);
      if (usesStamps && !isInOrder) return [];
      if (Object.entries(balances).some(([account, balance]) => state.balances[account] !== balance)) return [];
      const next = { balances: { ...state.balances }, stamps: { ...state.stamps, ...stamps } };
      if (transfer === undefined) return [next];
      if ((listShortAccounts(next.balances, transfer).length === 0) !== transfer.isApplied) return [];
      return [transfer.isApplied ? { ...next, balances: applyUpdate(next.balances, transfer) } : next];
    },
  };
}

/** Executes up to seven overlapping operations on a correct bank, and sometimes changes a result or a stamp. */
export function createTinyBankRun(seed: number, evidence: TinyBankEvidence) {
  let draws = 0;
  const pick = (low: number, high: number) => integerIn(keyedRandom(seed, 'tiny bank', '')(draws++), low, high);
  let balances: Balances = INITIAL_BALANCES;
  const counters: Counts = { position: 1, a: 1, b: 1, c: 1 };
  const calls = Array.from({ length: pick(2, 7) }, (_, index) => {
    const from = ACCOUNTS[pick(0, 2)]!;
    const update = drawUpdate(pick);
    const changed = update.legs.map(({ account }) => account);
    const debited = update.legs.filter(({ change }) => change < 0).map(({ account }) => account);
    const kind = pick(0, 3);
    const isApplied = kind < 2 && listShortAccounts(balances, update).length === 0;
    const isInDoubt = kind < 2 && pick(0, 4) === 0;
    if (isApplied && !(isInDoubt && pick(0, 1) === 0)) {
      balances = applyUpdate(balances, update);
      for (const key of ['position', ...changed]) counters[key]! += pick(1, 2);
    }
    const accounts = [isApplied ? changed : debited, [from], ACCOUNTS][Math.max(0, kind - 1)]!;
    const keys = { none: [], position: ['position'], versions: accounts }[evidence];
    const stamps = Object.fromEntries(keys.map((key) => [key, counters[key]!]));
    const op: TinyOp =
      kind < 2
        ? { transfer: { ...update, isApplied }, stamps }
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
  const lines = events.sort((a, b) => a.time - b.time).map(({ line }) => line);
  const tasks = calls.map(({ op, isInDoubt, invoke, end }, operation): TimedOp<TinyOp> => {
    if (!isInDoubt) return { operation, op, invoke, end };
    return { operation, op: { transfer: { ...op.transfer!, isApplied: true }, stamps: {} }, invoke };
  });
  return { history: toLedgerHistory(lines), tasks };
}

function formatTinyOp({ transfer, balances, stamps }: TinyOp, tx: string): [request: object, result: object] {
  const evidence = 'position' in stamps ? stamps : Object.keys(stamps).length > 0 && { versions: stamps };
  if (transfer !== undefined) {
    const { isApplied, request } = transfer;
    return [
      { ...request, tx },
      { result: isApplied ? 'applied' : 'refused', ...evidence },
    ];
  }
  const [[account, balance], ...others] = Object.entries(balances!) as [[string, number]];
  return others.length > 0
    ? [{ do: 'balances' }, { result: 'read', balances, ...evidence }]
    : [
        { do: 'balance', account },
        { result: 'read', account, balance, ...evidence },
      ];
}
