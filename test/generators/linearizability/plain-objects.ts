/** An operation as a Jepsen log records its invocation. */
export interface ObjectRequest {
  f: string;
  key?: string;
  value: unknown;
}

/** The result of an operation, and the state after it. */
export interface ObjectResponse<State> {
  type: 'ok' | 'fail';
  value: unknown;
  state: State;
}

/** A sequential object that shares no code with the checker. It generates logs and judges them by brute force. */
export interface PlainObject<State = unknown> {
  initial: State;
  /** `below(n)` returns a random integer from 0 to n - 1. `serial` is different for every request. */
  request(below: (n: number) => number, serial: number): ObjectRequest;
  /** Must not modify the state. */
  apply(state: State, request: ObjectRequest): ObjectResponse<State>;
}

const ok = <State>(value: unknown, state: State): ObjectResponse<State> => ({ type: 'ok', value, state });
const fail = <State>(value: unknown, state: State): ObjectResponse<State> => ({ type: 'fail', value, state });

/** A register with this many values and compare-and-set. By default, it has no `cas` and never repeats a value. */
export function plainRegister(values?: number): PlainObject {
  return {
    initial: null,
    request(below, serial) {
      const f = ['read', 'write', 'cas'][below(values === undefined ? 2 : 3)];
      if (f === 'read') return { f, value: null };
      if (values === undefined) return { f, value: serial };
      return { f, value: f === 'write' ? below(values) : [below(values), below(values)] };
    },
    apply(held, { f, value }) {
      if (f !== 'cas') return f === 'read' ? ok(held, held) : ok(value, value);
      const [expected, replacement] = value as unknown[];
      return expected === held ? ok(value, replacement) : fail(value, held);
    },
  };
}

/** Strings by key. They are made of the given pieces, or by default of a new piece for every request. */
export function plainMap(keys: number, pieces?: readonly string[]): PlainObject<Record<string, string>> {
  return {
    initial: {},
    request(below, serial) {
      const chance = below(10);
      const f = chance < 5 ? 'get' : chance < 6 ? 'put' : 'append';
      return {
        f,
        key: String(below(keys)),
        value: f === 'get' ? null : (pieces?.[below(pieces.length)] ?? `${serial},`),
      };
    },
    apply(texts, { f, key = '', value }) {
      const held = texts[key] ?? '';
      return f === 'get' ? ok(held, texts) : ok(value, { ...texts, [key]: `${f === 'append' ? held : ''}${value}` });
    },
  };
}

export const plainMutex: PlainObject<boolean> = {
  initial: false,
  request: (below) => ({ f: below(2) === 0 ? 'acquire' : 'release', value: null }),
  apply: (isHeld, { f }) => (isHeld === (f === 'release') ? ok(null, !isHeld) : fail(null, isHeld)),
};

/** A queue with this many values. By default, it never repeats a value. */
export function plainQueue(values?: number): PlainObject<readonly unknown[]> {
  return {
    initial: [],
    request: (below, serial) =>
      below(2) === 0
        ? { f: 'dequeue', value: null }
        : { f: 'enqueue', value: values === undefined ? serial : below(values) },
    apply: (queue, { f, value }) =>
      f === 'enqueue' ? ok(value, [...queue, value]) : ok(queue[0] ?? null, queue.slice(1)),
  };
}

export function plainMultiRegister(keys: number, values: number): PlainObject<Record<string, unknown>> {
  return {
    initial: {},
    request: (below) => ({
      f: 'txn',
      value: Array.from({ length: 1 + below(2) }, () =>
        below(2) === 0 ? ['r', below(keys), null] : ['w', below(keys), below(values)],
      ),
    }),
    apply(before, { value }) {
      const held = { ...before };
      const results = (value as [string, number, unknown][]).map(([action, key, written]) => {
        if (action === 'w') held[key] = written;
        return [action, key, held[key] ?? null];
      });
      return ok(results, held);
    },
  };
}

export function plainBank(accounts: number, balance: number, maxAmount: number): PlainObject<Record<number, number>> {
  return {
    initial: { ...Array.from({ length: accounts }, () => balance) },
    request(below) {
      if (below(5) === 0) return { f: 'read', value: null };
      const from = below(accounts);
      const to = (from + 1 + below(accounts - 1)) % accounts;
      return { f: 'transfer', value: { from, to, amount: 1 + below(maxAmount) } };
    },
    apply(balances, { f, value }) {
      if (f === 'read') return ok(balances, balances);
      const { from, to, amount } = value as { from: number; to: number; amount: number };
      if (balances[from] < amount) return fail(value, balances);
      return ok(value, { ...balances, [from]: balances[from] - amount, [to]: balances[to] + amount });
    },
  };
}

/** One balance. A withdrawal returns whether it was covered. */
export const plainWallet: PlainObject<number> = {
  initial: 0,
  request(below) {
    const f = ['deposit', 'withdraw', 'balance'][below(3)];
    return { f, value: f === 'balance' ? null : 1 + below(20) };
  },
  apply(balance, { f, value }) {
    if (f === 'balance') return ok(balance, balance);
    const amount = value as number;
    if (f === 'deposit') return ok(amount, balance + amount);
    return amount <= balance ? ok(true, balance - amount) : ok(false, balance);
  },
};
