import type { Header } from '../../../src/history/header.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { checkAgainstModel } from '../../../test/support/checkers/model-histories.js';
import { historyOfSteps } from '../../../test/support/checkers/transaction-histories.js';
import type { CustomModel } from '../../base/user-model.js';
import { CHECKERS } from '../../registry.js';
import { runChecker } from '../run-checker.js';

/** Returns the first violated rule, or else the verdict. */
function check(name: string, steps: string, header?: Partial<Header>, options?: Record<string, unknown>): string {
  const { verdict, violations } = runChecker(CHECKERS[name], historyOfSteps(steps, header), options);
  return violations[0]?.rule ?? verdict;
}

const SEED = 'c9 begin; c9 put x 8; c9 put y 9; c9 commit';
const READ_BOTH = (x: unknown, y: unknown) => `c3 begin; c3 get x ${x}; c3 get y ${y}; c3 commit`;

test.each([
  ['transactions in turn', `c1 begin; c1 get x 8; c1 put x 1; c1 commit; ${READ_BOTH(1, 9)}`, 'pass', 'pass'],
  [
    'a lost update',
    `c1 begin; c2 begin; c1 get x 8; c2 get x 8; c1 put x 1; c2 put x 2; c1 commit; c2 commit; ${READ_BOTH(2, 9)}`,
    'lost-update',
    'pass',
  ],
  [
    'a lost update that the commit refuses',
    `c1 begin; c2 begin; c1 get x 8; c2 get x 8; c1 put x 1; c2 put x 2; c1 commit; c2 commit-; ${READ_BOTH(1, 9)}`,
    'pass',
    'pass',
  ],
  [
    'write skew',
    'c1 begin; c2 begin; c1 get x 8; c1 get y 9; c2 get x 8; c2 get y 9; c1 put x 1; c2 put y 2; c1 commit; c2 commit',
    'write-skew',
    'pass',
  ],
  ['a read of a transaction that aborts', `c1 begin; c1 put x 1; ${READ_BOTH(1, 9)}; c1 abort`, 'G1a', 'torn-read'],
  ['a read of a transaction that never ends', `c1 begin; c1 put x 1; ${READ_BOTH(1, 9)}`, 'G1a', 'torn-read'],
  [
    'a read of a transaction that had an error',
    `c1 begin; c1 put x 1; c1 get! y; c1 commit; ${READ_BOTH(1, 9)}`,
    'G1a',
    'torn-read',
  ],
  [
    'a read of an intermediate write',
    `c1 begin; c1 put x 1; ${READ_BOTH(1, 9)}; c1 put x 2; c1 commit`,
    'G1b',
    'torn-read',
  ],
  [
    'a non-repeatable read',
    'c1 begin; c1 get x 8; c2 begin; c2 put x 1; c2 commit; c1 get x 1; c1 commit',
    'non-repeatable-read',
    'torn-read',
  ],
  [
    'a non-repeatable read that the commit refuses',
    `c1 begin; c1 get x 8; c2 begin; c2 put x 1; c2 commit; c1 get x 1; c1 commit!; ${READ_BOTH(1, 9)}`,
    'pass',
    'pass',
  ],
  [
    'a commit in doubt that took effect',
    `c1 begin; c1 put x 1; c1 put y 2; c1 commit?; c1 abort; ${READ_BOTH(1, 2)}`,
    'pass',
    'pass',
  ],
  [
    'a commit in doubt that did not',
    `c1 begin; c1 put x 1; c1 put y 2; c1 commit?; ${READ_BOTH(8, 9)}`,
    'pass',
    'pass',
  ],
  [
    'a commit in doubt whose repetition fails',
    `c1 begin; c1 put x 1; c1 commit?; c1 commit!; ${READ_BOTH(1, 9)}`,
    'pass',
    'pass',
  ],
  [
    'a write in doubt that arrives after a later one',
    `c1 begin; c1 put? x 1; c1 put x 2; c1 commit; ${READ_BOTH(1, 9)}`,
    'pass',
    'pass',
  ],
  ['a scan with half of a transaction', 'c1 scan {"x":8}', 'fractured-read', 'torn-read'],
  ['an update without a meaning', `c1 wipe; ${READ_BOTH(null, 9)}`, 'unknown', 'unknown'],
  ['a write after its commit', `c1 begin; c1 commit; c1 put x 1; ${READ_BOTH(1, 9)}`, 'unknown', 'unknown'],
  ['a scan without a map', 'c1 scan 7', 'unknown', 'unknown'],
])('%s', (_, steps, serializability, snapshots) => {
  expect(check('serializability', `${SEED}; ${steps}`)).toBe(serializability);
  expect(check('snapshot-consistency', `${SEED}; ${steps}`)).toBe(snapshots);
});

test('two names for the key of the steps put a violation in doubt', () => {
  const { spec } = historyOfSteps(SEED).header;
  const store = { means: 'put', rename: { txn: 'id', value: 'text', key: 'slots' } };
  const header = { spec: { ...spec, meanings: { operations: { ...spec.meanings!.operations, store } } } };
  const checkRead = (value: unknown) =>
    runChecker(CHECKERS.serializability, historyOfSteps(`c1 begin; c1 put x 1; c1 get x ${value}; c1 commit`, header));
  const doubt = expect.stringContaining('the "key" of "store" as "slots", but "fetch" sends it as "key"');
  expect(checkRead(null)).toMatchObject({ verdict: 'unknown', why: doubt });
  expect(checkRead(2).violations[0].summary).toEqual(doubt);
});

test('a violation cites every step of its transactions', () => {
  const history = historyOfSteps('c1 begin; c1 put x 1; c2 begin; c2 get x 1; c2 commit; c1 abort');
  expect(runChecker(CHECKERS.serializability, history).violations[0].events).toEqual([0, 1, 3, 5, 7, 9, 11]);
});

test.each([
  ['an old scan', 'c1 put x 1; c1 put y 2; c1 scan {"x":1}', undefined, 'pass'],
  ["a scan that lacks a client's earlier write", 'c1 put x 1; c1 put y 2; c2 scan {"y":2}', 'eventual', 'torn-read'],
  ['the same, if the client has moved', 'c1 put x 1; c1@n2 put y 2; c2@n2 scan {"y":2}', 'eventual', 'pass'],
  ["a scan that lacks another client's earlier write", 'c1 put x 1; c2 put y 2; c3 scan {"y":2}', undefined, 'unknown'],
  ['the same, with one order', 'c1 put x 1; c2 put y 2; c3 scan {"y":2}', 'serializable', 'torn-read'],
  ['the same, without one', 'c1 put x 1; c2 put y 2; c3 scan {"y":2}', 'eventual', 'pass'],
  ['only empty scans', 'c1 put x 1; c1 put y 2; c2 scan {}', undefined, 'unknown'],
])('without transactions: %s', (_, steps, consistency, expected) => {
  expect(check('snapshot-consistency', steps, { config: { consistency } })).toBe(expected);
});

test('an operation that is only named scan need not return all keys', () => {
  const history = historyOfSteps(`${SEED}; c1 range {"x":8}; ${READ_BOTH(8, 9)}`);
  expect(runChecker(CHECKERS.serializability, history).verdict).toBe('pass');
});

test('a model reads each step, and knows the updates without a meaning', () => {
  const model = {
    init: () => ({ x: null }),
    operations: {
      ...{ open() {}, finish() {} },
      store: (state, { text }) => void (state.x = text),
      wipe: (state) => void (state.x = null),
      fetch: ({ x }) => ({ text: x }),
    },
  } satisfies CustomModel;
  const verdictOf = (name: string, last: string) => {
    const steps = `c1 begin; c1 put x 1; c1 get x 1; c1 commit; c2 wipe; c3 begin; c3 commit?; c4 begin; c4 get x ${last}`;
    return checkAgainstModel(name, model, historyOfSteps(steps)).verdict;
  };
  expect(['null', '1'].map((last) => verdictOf('linearizability', last))).toEqual(['pass', 'fail']);
  expect(['null', '2'].map((last) => verdictOf('serializability', last))).toEqual(['pass', 'fail']);
});

test('the checks of registers read a scan as a read of each key', () => {
  expect(check('read-your-writes', 'c1 put x 1; c1 scan {"x":1}')).toBe('pass');
  expect(check('read-your-writes', 'c1 put x 1; c1 scan {}')).toBe('stale-read');
});

/**
 * The twin shares no code with the checkers. It tries every outcome of each commit and write in doubt, every order of the
 * transactions, and for snapshot-consistency every prefix of that order as each one's snapshot.
 */
describe('random interleavings agree with a brute-force search', () => {
  interface Access {
    kind: 'get' | 'put' | 'put?';
    key: string;
    value: number | null;
  }
  interface Planned {
    accesses: Access[];
    ending: 'commit' | 'commit?' | 'commit!' | 'commit-' | 'abort' | 'none';
  }
  type State = Record<string, number | null>;

  function plan(seed: number): { transactions: Planned[]; steps: string } {
    const random = randomSequence(keyedRandom(seed, 'steps', 'test'));
    const pick = <T>(values: readonly T[]) => values[integerIn(random(), 0, values.length - 1)];
    let unique = 0;
    const transactions = Array.from(
      { length: pick([2, 3, 4]) },
      (): Planned => ({
        accesses: Array.from({ length: pick([1, 2, 3]) }, () => ({
          kind: pick(['get', 'get', 'get', 'get', 'put', 'put', 'put', 'put?'] as const),
          key: pick(['x', 'y']),
          value: ++unique,
        })),
        ending: pick([...Array(12).fill('commit'), 'commit?', 'commit?', 'commit!', 'commit-', 'abort', 'none']),
      }),
    );
    const all = transactions.flatMap(({ accesses }) => accesses);
    for (const { accesses } of transactions)
      for (const [i, read] of accesses.entries()) {
        if (read.kind !== 'get') continue;
        const isWrite = ({ kind, key }: Access) => kind !== 'get' && key === read.key;
        const others = all.filter((one) => isWrite(one) && !accesses.includes(one));
        const own = accesses.slice(0, i).findLast(isWrite);
        read.value = own && random() < 0.9 ? own.value : pick([null, ...others.map(({ value }) => value)]);
      }
    const queues = transactions.map(({ accesses, ending }, t) =>
      ['begin', ...accesses.map(({ kind, key, value }) => `${kind} ${key} ${value}`), ending]
        .filter((step) => step !== 'none')
        .map((step) => `c${t + 1} ${step}`),
    );
    const steps: string[] = [];
    while (queues.flat().length > 0) steps.push(pick(queues.filter(({ length }) => length > 0)).shift()!);
    return { transactions, steps: steps.join('; ') };
  }

  /** A write in doubt is executed at any later point of its transaction, or never. */
  function* listExecutions(accesses: readonly Access[]): Generator<Access[]> {
    const i = accesses.findIndex(({ kind }) => kind === 'put?');
    if (i < 0) return yield [...accesses];
    const others = accesses.toSpliced(i, 1);
    yield* listExecutions(others);
    for (let at = i; at <= others.length; at++)
      yield* listExecutions(others.toSpliced(at, 0, { ...accesses[i], kind: 'put' }));
  }

  function explains(snapshot: State, accesses: readonly Access[]): boolean {
    const state = { ...snapshot };
    return accesses.every(({ kind, key, value }) => (kind === 'get' ? state[key] : (state[key] = value)) === value);
  }

  function hasOrder(rest: readonly Planned[], states: readonly State[], mayBeOld: boolean): boolean {
    if (rest.every(({ ending }) => ending !== 'commit')) return true;
    return rest.some(({ accesses, ending }, t) =>
      listExecutions(ending === 'commit' || ending === 'commit?' ? accesses : []).some((executed) => {
        // The reads of a transaction in doubt are not checked.
        const checked = ending === 'commit' ? executed : [];
        if (!states.slice(mayBeOld ? 0 : -1).some((snapshot) => explains(snapshot, checked))) return false;
        const writes = executed.filter(({ kind }) => kind === 'put').map(({ key, value }) => [key, value]);
        return hasOrder(
          rest.toSpliced(t, 1),
          [...states, { ...states.at(-1), ...Object.fromEntries(writes) }],
          mayBeOld,
        );
      }),
    );
  }

  test.each([
    ['serializability', false],
    ['snapshot-consistency', true],
  ])('%s', (name, mayBeOld) => {
    const counts = { valid: 0, invalid: 0 };
    for (let seed = 1; seed <= 400; seed++) {
      const { transactions, steps } = plan(seed);
      const isMixed = ({ accesses, ending }: Planned) =>
        ending === 'commit' && ['get', 'put'].every((kind) => accesses.some((one) => one.kind === kind));
      // Otherwise the order of the updates must respect real time too, which the next test covers.
      if (mayBeOld && !transactions.some(isMixed)) continue;
      const isValid = hasOrder(transactions, [{ x: null, y: null }], mayBeOld);
      const { violations } = runChecker(CHECKERS[name], historyOfSteps(steps, { nodes: ['n1'] }));
      expect({ steps, isValid: violations.length === 0 }).toEqual({ steps, isValid });
      counts[isValid ? 'valid' : 'invalid']++;
    }
    expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(50);
  });

  test('scans of a store whose writes follow each other', () => {
    let torn = 0;
    for (let seed = 1; seed <= 200; seed++) {
      const random = randomSequence(keyedRandom(seed, 'scans', 'test'));
      const pick = <T>(values: readonly T[]) => values[integerIn(random(), 0, values.length - 1)];
      const states: State[] = [{ x: null, y: null }];
      const steps: string[] = [];
      for (let value = 1; value <= 4; value++) {
        const key = pick(['x', 'y']);
        steps.push(`${pick(['c1', 'c2'])} put ${key} ${value}`);
        states.push({ ...states.at(-1), [key]: value });
      }
      const scans = [1, 2].map(() => ({ x: pick(states).x, y: pick(states).y }));
      const isValid = scans.every(({ x, y }) => states.some((state) => state.x === x && state.y === y));
      const text = [...steps, ...scans.map((scan) => `c1 scan ${JSON.stringify(scan)}`)].join('; ');
      const isTorn = check('snapshot-consistency', text, { nodes: ['n1'] }) === 'torn-read';
      expect({ text, isTorn }).toEqual({ text, isTorn: !isValid });
      torn += Number(isTorn);
    }
    expect(torn).toBeGreaterThan(30);
  });
});
