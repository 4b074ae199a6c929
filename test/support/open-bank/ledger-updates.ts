/** The sequential ledger for brute-force twins and generated histories. It shares no code with the checkers. */

import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';

export type Balances = Readonly<Record<string, number>>;

/** Returns an integer from `low` to `high`. */
export type PickInteger = (low: number, high: number) => number;

export interface LedgerUpdate {
  /** The body of the invocation, without `tx`. */
  request: object;
  /** One for each account. */
  legs: readonly { account: string; change: number }[];
}

export const INITIAL_BALANCES: Balances = { a: 3, b: 2, c: 0 };

/** Draws a transfer, a post with one or two debits, a deposit or a withdrawal. */
export function drawUpdate(pick: PickInteger, accounts = Object.keys(INITIAL_BALANCES)): LedgerUpdate {
  const unused = [...accounts];
  const [from, to, third] = [0, 1, 2].map(() => unused.splice(pick(0, unused.length - 1), 1)[0]!);
  const amount = pick(1, 3);
  const toLegs = (...changes: number[]) => changes.map((change, i) => ({ account: [from, to, third][i]!, change }));
  const kind = pick(0, 5);
  if (kind === 0) return { request: { do: 'deposit', account: from, amount }, legs: toLegs(amount) };
  if (kind === 1) return { request: { do: 'withdraw', account: from, amount }, legs: toLegs(-amount) };
  if (kind <= 3) return { request: { do: 'transfer', from, to, amount }, legs: toLegs(-amount, amount) };
  const legs = kind === 4 ? toLegs(-amount - 1, amount, 1) : toLegs(-amount, -1, amount + 1);
  return { request: { do: 'post', legs }, legs };
}

export function applyUpdate(balances: Balances, { legs }: Pick<LedgerUpdate, 'legs'>): Balances {
  const next = { ...balances };
  for (const { account, change } of legs) next[account]! += change;
  return next;
}

export function listShortAccounts(balances: Balances, { legs }: Pick<LedgerUpdate, 'legs'>): string[] {
  return legs.filter(({ account, change }) => change < 0 && balances[account]! < -change).map(({ account }) => account);
}

const NO_FAULTS = { loss: false, duplication: false, reordering: false, crashes: false };

/** Returns a history file with these events. `header` replaces fields of the header. */
export function formatLedgerHistory(events: readonly object[], header: object = {}): Buffer {
  const spec = {
    name: 'ledger',
    observation: 'balance-only',
    open: true,
    messages: {},
    events: {},
    background: [],
    tolerates: NO_FAULTS,
    checks: [],
    totals: { read: 'balances', transfer: 'transfer' },
  };
  const first = {
    touchstone: 'history',
    format: 1,
    tool: 'test',
    run: 'ledger',
    sealed: false,
    host: 'import',
    system: spec.name,
    spec,
    config: {},
    accounts: INITIAL_BALANCES,
    nodes: ['n1'],
    clients: ['c1', 'c2', 'c3', 'c4', 'c5', 'c6', 'c7'],
    seed: 0,
    checks: [],
    conditions: NO_FAULTS,
    scenario: null,
    identities: 'enforced',
    ...header,
  };
  return Buffer.from([first, ...events].map((line) => `${JSON.stringify(line)}\n`).join(''));
}

export function toLedgerHistory(events: readonly object[], header?: object): History {
  return parseHistory(formatLedgerHistory(events, header), 'ledger');
}
