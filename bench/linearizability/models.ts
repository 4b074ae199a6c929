import type { CustomModel } from '../../checkers/base/user-model.js';
import { type PlainObject, plainMap } from '../../test/generators/linearizability/plain-objects.js';

const ACCOUNTS = 3;

/** Moves money between accounts. Account -1 is the outside world, which has any amount. */
interface Transfer {
  from: number;
  to: number;
  amount: number;
}

/** Two models as a user would write them. porcupine/main.go has the same two in Go. */
export const BENCH_MODELS = {
  'key-value': {
    init: () => '',
    step(text, { f, value }, output) {
      if (f === 'get') return [output === undefined || output === text, text];
      return [true, f === 'put' ? (value as string) : text + value];
    },
    partition: ({ key }) => key,
    isRead: ({ f }) => f === 'get',
  } satisfies CustomModel<string>,
  accounts: {
    init: () => new Array(ACCOUNTS).fill(0),
    step(balances, { f, value }, output) {
      if (f === 'balance') return [output === undefined || output === balances[value as number], balances];
      const { from, to, amount } = value as Transfer;
      if (from >= 0 && balances[from] < amount) return [output !== true, balances];
      if (output === false) return [false];
      const next = [...balances];
      if (from >= 0) next[from] -= amount;
      if (to >= 0) next[to] += amount;
      return [true, next];
    },
    isRead: ({ f }) => f === 'balance',
  } satisfies CustomModel<number[]>,
};

export type BenchModelName = keyof typeof BENCH_MODELS;

const plainAccounts: PlainObject<readonly number[]> = {
  initial: new Array(ACCOUNTS).fill(0),
  request(below) {
    if (below(3) === 0) return { f: 'balance', value: below(ACCOUNTS) };
    const from = below(ACCOUNTS + 1);
    const to = (from + 1 + below(ACCOUNTS)) % (ACCOUNTS + 1);
    return { f: 'transfer', value: { from: from - 1, to: to - 1, amount: 1 + below(20) } };
  },
  apply(state, { f, value }) {
    if (f === 'balance') return { type: 'ok', value: state[value as number], state };
    const { from, to, amount } = value as Transfer;
    if (from >= 0 && state[from] < amount) return { type: 'ok', value: false, state };
    const next = state.map(
      (balance, account) => balance + amount * (Number(account === to) - Number(account === from)),
    );
    return { type: 'ok', value: true, state: next };
  },
};

/** The objects that generate logs for the models. */
export const BENCH_OBJECTS = { keyValue: plainMap, accounts: plainAccounts };
