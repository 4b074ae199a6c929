/** Small histories of ledgers that are not linearizable, and the definitions of the checks, evaluated by trying every subset. */

import type { History } from '../../../src/history/history.js';
import { integerIn, keyedRandom } from '../../../src/hosts/node-api/random.js';
import { isLinearizableByBruteForce } from '../linearizability/brute-force.js';
import {
  applyUpdate,
  type Balances,
  drawUpdate,
  INITIAL_BALANCES,
  type LedgerUpdate,
  listShortAccounts,
  type PickInteger,
  toLedgerHistory,
} from './ledger-updates.js';
import { tinyBankModel } from './tiny-bank-runs.js';

interface Span {
  client: string;
  invoke: number;
  /** For an update in doubt, when the client gave up. */
  end: number;
}

type Update = Span & LedgerUpdate & { outcome: 'applied' | 'refused' | 'failed' | 'in-doubt' };
type Read = Span & { balances: Balances };

export interface WeakLedgerRun {
  history: History;
  updates: Update[];
  /** The last is the final read. */
  reads: Read[];
  /** Whether a result was changed after the ledger had computed it. */
  isFaulty: boolean;
}

const ACCOUNTS = Object.keys(INITIAL_BALANCES);
const CLIENTS = 3;

/**
 * At the level `sequential`, updates are atomic and a read returns any earlier state. At the level `saga`, a read may also
 * show any steps of the updates that overlap it.
 */
export function createWeakLedgerRun(seed: number, consistency: 'sequential' | 'serializable' | 'saga'): WeakLedgerRun {
  let draws = 0;
  const pick: PickInteger = (low, high) => integerIn(keyedRandom(seed, 'weak ledger', '')(draws++), low, high);
  const states = [INITIAL_BALANCES];
  const updates: Update[] = [];
  const reads: Read[] = [];
  const count = pick(3, 7);
  for (let i = 0; i < count; i++) {
    // Operations take effect 10 apart, and only neighbors overlap, so each client has one at a time.
    const span = { client: `c${(i % CLIENTS) + 1}`, invoke: 10 * i - pick(1, 9), end: 10 * i + pick(1, 9) + 0.5 };
    if (pick(0, 2) === 0) {
      const state = states[consistency === 'saga' ? states.length - 1 : pick(0, states.length - 1)]!;
      const legs = consistency === 'saga' ? updates.filter(({ end }) => end > span.invoke).flatMap(listUndoneLegs) : [];
      const seen = applyUpdate(state, { legs: legs.filter(() => pick(0, 3) > 0) });
      const account = ACCOUNTS[pick(0, 2)]!;
      const balances = Object.values(seen).some((balance) => balance < 0) ? state : seen;
      reads.push({ ...span, balances: pick(0, 1) === 0 ? balances : { [account]: balances[account]! } });
      continue;
    }
    const update = drawUpdate(pick);
    const isCovered = listShortAccounts(states.at(-1)!, update).length === 0;
    const outcome = (['in-doubt', 'failed', 'failed'] as const).at(pick(0, 7)) ?? (isCovered ? 'applied' : 'refused');
    if (outcome === 'applied' || (outcome === 'in-doubt' && isCovered && pick(0, 1) === 0))
      states.push(applyUpdate(states.at(-1)!, update));
    // A client that gave up continues in a new session.
    updates.push({
      ...span,
      ...update,
      outcome,
      ...(outcome === 'in-doubt' && { client: `c${CLIENTS + 1 + (i % 4)}` }),
    });
  }
  reads.push({ client: 'harness', invoke: 100, end: 101, balances: states.at(-1)! });
  const isFaulty = pick(0, 2) === 0;
  if (isFaulty) corrupt(reads[pick(0, reads.length - 1)]!, updates, pick);
  return { history: toHistory(updates, reads, consistency), updates, reads, isFaulty };
}

const listUndoneLegs = ({ outcome, legs }: Update) => (outcome === 'failed' || outcome === 'refused' ? legs : []);

/** Adds or removes some legs of an update, as a lost or doubled step would. */
function corrupt(read: Read, updates: readonly Update[], pick: PickInteger): void {
  const { legs } = updates[pick(0, updates.length)] ?? drawUpdate(pick);
  const sign = pick(0, 1) === 0 ? 1 : -1;
  const chosen = legs.filter(({ account }) => account in read.balances && pick(0, 3) > 0);
  read.balances = applyUpdate(read.balances, { legs: chosen.map((leg) => ({ ...leg, change: sign * leg.change })) });
}

function toHistory(updates: readonly Update[], reads: readonly Read[], consistency: string): History {
  const pair = ({ client: node, invoke, end }: Span, request: object, k: string, body?: object) => [
    { time: invoke, line: { v: 'client', k: 'invoke', node, body: { ...request, at: 'n1' } } },
    { time: end, line: { v: 'client', k, node, body } },
  ];
  const events = [
    ...updates.flatMap(({ request, outcome, ...span }, i) => {
      const k = { applied: 'ok', refused: 'ok', failed: 'fail', 'in-doubt': 'info' }[outcome];
      return pair(span, { ...request, tx: `t${i}` }, k, k === 'ok' ? { result: outcome } : undefined);
    }),
    ...reads.flatMap(({ balances, ...span }) => {
      const [[account, balance]] = Object.entries(balances) as [[string, number]];
      return isFull(balances)
        ? pair(span, { do: 'balances' }, 'ok', { balances })
        : pair(span, { do: 'balance', account }, 'ok', { balance });
    }),
    { time: 99, line: { v: 'run', k: 'settled' } },
  ];
  const lines = events.sort((a, b) => a.time - b.time).map(({ line }) => line);
  return toLedgerHistory(lines, { config: { consistency } });
}

const isFull = (balances: Balances) => Object.keys(balances).length === ACCOUNTS.length;
const mayHaveEffect = ({ outcome }: Update) => outcome === 'applied' || outcome === 'in-doubt';
const precedes = (update: Update, later: Span) => update.outcome === 'applied' && update.end < later.invoke;
const shows = (state: Balances, { balances }: Read) =>
  Object.entries(balances).every(([account, balance]) => state[account] === balance);

function listSubsets<Item>(items: readonly Item[]): Item[][] {
  return Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_, i) => (bits >> i) & 1));
}

/** Returns the states after each prefix of each order that respects real time, if the prefix has the required updates. */
function listPrefixStates(updates: readonly Update[], call: Span, required: readonly Update[] = []): Balances[] {
  const candidates = updates.filter((update) => mayHaveEffect(update) && update.invoke < call.end);
  return listSubsets(candidates)
    .filter((set) => set.every((one) => candidates.every((other) => !precedes(other, one) || set.includes(other))))
    .filter((set) => required.every((one) => set.includes(one)))
    .map((set) => set.reduce(applyUpdate, INITIAL_BALANCES));
}

function isFinalReadRight({ updates, reads }: WeakLedgerRun): boolean {
  const applied = updates.filter(({ outcome }) => outcome === 'applied');
  return listPrefixStates(updates, reads.at(-1)!, applied).some((state) => shows(state, reads.at(-1)!));
}

export function areReadsCuts({ updates, reads }: WeakLedgerRun): boolean {
  const full = reads.filter(({ balances }) => isFull(balances));
  return full.every((read) => listPrefixStates(updates, read).some((state) => shows(state, read)));
}

export function areOwnWritesRead({ updates, reads }: WeakLedgerRun): boolean {
  function isFresh(call: Span, fits: (state: Balances) => boolean): boolean {
    const own = updates.filter((update) => update.client === call.client && precedes(update, call));
    return own.length === 0 || listPrefixStates(updates, call, own).some(fits);
  }
  const refusals = updates.filter(({ outcome }) => outcome === 'refused');
  return (
    reads.every((read) => isFresh(read, (state) => shows(state, read))) &&
    refusals.every((refusal) => isFresh(refusal, (state) => listShortAccounts(state, refusal).length > 0))
  );
}

/** Only the final read has a place in time. */
export function hasSerialOrder({ updates, reads }: WeakLedgerRun): boolean {
  const executed = updates.filter(({ outcome }) => outcome !== 'failed');
  const tasks = [
    ...executed.map((update) => ({
      op: { transfer: { ...update, isApplied: update.outcome !== 'refused' }, stamps: {} },
      invoke: 0,
      ...(update.outcome !== 'in-doubt' && { end: 1 }),
    })),
    ...reads.map(({ client, balances }) => {
      const invoke = client === 'harness' ? 2 : 0;
      return { op: { balances, stamps: {} }, invoke, end: invoke + 1 };
    }),
  ];
  return isLinearizableByBruteForce(
    tinyBankModel(false),
    tasks.map((task, operation) => ({ ...task, operation })),
  );
}

/** The generated updates always have the funds, so only the reads can be wrong. */
export function isMoneyConservedAtomically(run: WeakLedgerRun): boolean {
  const isPossible = (read: Read) =>
    Object.values(read.balances).every((balance) => balance >= 0) &&
    listPrefixStates(run.updates, read).some((state) => shows(state, read));
  return run.reads.every(isPossible) && isFinalReadRight(run);
}

export function isMoneyConservedBySaga(run: WeakLedgerRun): boolean {
  const legsOn = (account: string, updates: readonly Update[]) =>
    updates.flatMap(({ legs }) => legs).filter((leg) => leg.account === account);
  const unfinished = run.updates.filter(({ outcome, legs }) => outcome !== 'applied' && legs.length > 2);
  function isPossible(read: Read, account: string, balance: number): boolean {
    if (balance < 0 && !legsOn(account, unfinished).some(({ change }) => change > 0)) return false;
    const steps = legsOn(
      account,
      run.updates.filter(({ invoke }) => invoke < read.end),
    );
    return listSubsets(steps).some((legs) => applyUpdate(INITIAL_BALANCES, { legs })[account] === balance);
  }
  const isRight = (read: Read) => Object.entries(read.balances).every((entry) => isPossible(read, ...entry));
  return run.reads.every(isRight) && isFinalReadRight(run);
}
