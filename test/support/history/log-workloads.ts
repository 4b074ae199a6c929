/** Chooses an element at random. */
export type PickOne = <T>(choices: readonly T[]) => T;

/** One operation of a client. `fields` are further keys of its operation maps. */
export interface LogRequest {
  f: string;
  value: unknown;
  fields?: Record<string, unknown>;
  /** What the client sends to the server, if the log does not show it. */
  offsets?: Record<string, number>;
  /** The test waits for the system to converge before this operation. */
  followsPause?: boolean;
}

/** A definite error. */
export const REJECTED = Symbol('rejected');

/** A correct server for one object, and the requests that a Jepsen test would send to it. */
// biome-ignore lint/suspicious/noExplicitAny: each workload has its own state and values, which only it reads.
export interface LogWorkload<State = any, Value = any, Output = any> {
  /** Whether the workload can run under `jepsen.independent`. The others have keys of their own, or no state. */
  hasPairs: boolean;
  init(): State;
  /** Receives the output of each request. */
  client(pick: PickOne): Generator<LogRequest, void, Output>;
  /** Modifies the state. Returns the output, which is undefined for a plain acknowledgement. */
  execute(state: State, request: LogRequest & { value: Value }): Output | typeof REJECTED;
  /** Returns the `:value` of the completion. The default is the output, or else the value of the request. */
  complete?(request: LogRequest & { value: Value }, output: Output): unknown;
}

const ROUNDS = 40;
const READ = { f: 'read', value: null };
const FINAL_READ = { ...READ, fields: { 'final?': true }, followsPause: true };

/** Returns a client that makes one of the requests in each round, and then the final ones. */
function mixOf(choices: (round: number) => LogRequest[], ...final: LogRequest[]): LogWorkload['client'] {
  return function* (pick) {
    for (let round = 1; round <= ROUNDS; round++) yield pick(choices(round));
    // The last write makes sure that the final reads have something new to return.
    yield choices(ROUNDS + 1)[0]!;
    yield* final;
  };
}

const register: LogWorkload<{ value: unknown }> = {
  hasPairs: true,
  init: () => ({ value: null }),
  client: mixOf((n) => [{ f: 'write', value: n }, { f: 'cas', value: [n - 1, n] }, READ, READ], READ),
  execute(state, { f, value }) {
    if (f === 'read') return state.value;
    if (f === 'cas' && state.value !== value[0]) return REJECTED;
    state.value = f === 'cas' ? value[1] : value;
    return undefined;
  },
};

const GET = { f: 'get', value: null };

const map: LogWorkload<{ text: string }> = {
  hasPairs: true,
  init: () => ({ text: '' }),
  client: mixOf((n) => [{ f: 'append', value: `a${n};` }, { f: 'put', value: `p${n};` }, GET, GET], GET),
  execute(state, { f, value }) {
    if (f === 'get') return state.text;
    state.text = f === 'put' ? value : state.text + value;
    return undefined;
  },
};

const mutex: LogWorkload<{ isHeld: boolean }> = {
  hasPairs: true,
  init: () => ({ isHeld: false }),
  client: mixOf(() => ['acquire', 'release'].map((f) => ({ f, value: null }))),
  execute(state, { f }) {
    if (state.isHeld === (f === 'acquire')) return REJECTED;
    state.isHeld = !state.isHeld;
    return undefined;
  },
};

/** Like Jepsen's clients, it reports an empty queue as an error, so only the drain shows a loss. */
const queue: LogWorkload<number[]> = {
  hasPairs: true,
  init: () => [],
  client: mixOf(
    (n) => [
      { f: 'enqueue', value: n },
      { f: 'dequeue', value: null },
    ],
    { f: 'drain', value: null },
  ),
  execute(values, { f, value }) {
    if (f === 'enqueue') return void values.push(value);
    return f === 'drain' ? values.splice(0) : (values.shift() ?? REJECTED);
  },
};

const set: LogWorkload<Set<number>> = {
  hasPairs: true,
  init: () => new Set(),
  client: mixOf((n) => [{ f: 'add', value: n }, READ], FINAL_READ, FINAL_READ),
  execute: (elements, { f, value }) => (f === 'add' ? void elements.add(value) : [...elements]),
};

const counter: LogWorkload<{ sum: number }> = {
  hasPairs: true,
  init: () => ({ sum: 0 }),
  client: mixOf((n) => [{ f: 'add', value: n }, READ], FINAL_READ, FINAL_READ),
  execute(state, { f, value }) {
    if (f === 'read') return state.sum;
    state.sum += value;
    return undefined;
  },
};

const uniqueIds: LogWorkload<{ next: number }> = {
  hasPairs: true,
  init: () => ({ next: 0 }),
  client: mixOf(() => [{ f: 'generate', value: null }]),
  execute: (state) => `id-${state.next++}`,
};

const echo: LogWorkload<null> = {
  hasPairs: false,
  init: () => null,
  client: mixOf((n) => [{ f: 'echo', value: `please echo ${n}` }]),
  execute: (_, { value }) => value,
  complete: (_, output) => ({ type: 'echo_ok', echo: output }),
};

const bank: LogWorkload<number[]> = {
  hasPairs: false,
  init: () => [500, 500, 500],
  client: mixOf((n) => [{ f: 'transfer', value: { from: n % 3, to: (n + 1) % 3, amount: n } }, READ], READ),
  execute(balances, { f, value }) {
    if (f === 'read') return { ...balances };
    balances[value.from]! -= value.amount;
    balances[value.to]! += value.amount;
    return undefined;
  },
};

type MicroOperation = [action: string, key: string, value: unknown];

/** Every transaction reads two keys and then writes one. The output is the results of the reads, by key. */
function transactions(write: 'append' | 'w'): LogWorkload<Record<string, unknown>, MicroOperation[]> {
  return {
    hasPairs: false,
    init: () => ({}),
    client: mixOf((n) =>
      ['x', 'y'].map((key) => ({
        f: 'txn',
        value: [
          ['r', 'x', null],
          ['r', 'y', null],
          [write, key, n],
        ],
      })),
    ),
    execute(state, { value: [, , last] }) {
      const [, key, written] = last!;
      const results = { x: state.x ?? null, y: state.y ?? null };
      state[key] = write === 'w' ? written : [...((state[key] as unknown[]) ?? []), written];
      return results;
    },
    complete: ({ value }, results) =>
      value.map(([action, key, written]) => [action, key, action === 'r' ? (results[key] ?? null) : written]),
  };
}

const kafka: LogWorkload<Record<string, number[]>> = {
  hasPairs: false,
  init: () => ({ a: [], b: [] }),
  *client(pick) {
    const fields = { process: 9 };
    let offsets: Record<string, number> = { a: 0, b: 0 };
    function* poll(followsPause = false): Generator<LogRequest, void, Record<string, number[][]> | typeof REJECTED> {
      const messages = yield { f: 'poll', value: [['poll']], fields, offsets, followsPause };
      for (const [key, pairs] of Object.entries(messages === REJECTED ? {} : messages))
        offsets = { ...offsets, [key]: Math.max(offsets[key]!, ...pairs.map(([offset]) => offset! + 1)) };
    }
    const assign = { f: 'assign', value: ['a', 'b'], fields };
    for (let round = 1; round <= ROUNDS; round++) {
      if (round % 5 === 1) yield assign;
      yield { f: 'send', value: [['send', pick(['a', 'b']), round]] };
      if (round % 3 === 0) yield* poll();
    }
    yield { ...assign, fields: { ...fields, 'seek-to-beginning?': true } };
    offsets = { a: 0, b: 0 };
    yield* poll();
    yield* poll(true);
  },
  execute(logs, { f, value, offsets = {} }) {
    if (f === 'assign') return undefined;
    if (f === 'send') return logs[value[0][1]]!.push(value[0][2]) - 1;
    const pairsFrom = (key: string) => logs[key]!.map((message, offset) => [offset, message]).slice(offsets[key]);
    return { a: pairsFrom('a'), b: pairsFrom('b') };
  },
  complete({ f, value }, output) {
    if (f === 'assign') return value;
    return f === 'send' ? [['send', value[0][1], [output, value[0][2]]]] : [['poll', output]];
  },
};

/** A generator for each workload that a model names. */
export const LOG_WORKLOADS: Readonly<Record<string, LogWorkload>> = {
  register,
  map,
  mutex,
  queue,
  set,
  counter,
  'unique-ids': uniqueIds,
  echo,
  bank,
  kafka,
  'list-append': transactions('append'),
  'rw-register': transactions('w'),
  'multi-register': transactions('w'),
};
