import {
  add,
  addInTransaction,
  type FakeService,
  type FakeTask,
  get,
  remove,
  set,
  setIfAbsent,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { integerIn, keyedRandom, randomSequence } from '../../../../hosts/node-api/random.js';
import { trialResultsOf } from '../../compare/trial-results.js';

const RACE = createFakeScenario(['pay', 'cancel']);
const FULL_RACE = createFakeScenario(['pay', 'cancel'], { maxSteps: 150 });
/** All keys are then rows of one table, so that every statement seems to conflict. */
const ONE_TABLE = { protocol: 'postgresql', tableOf: () => 'rows', nameKey: (key: string) => key } as const;

function listTrials(service: FakeService, scenario = RACE) {
  const { tests } = trialResultsOf(runFakeService(service, scenario).log!);
  return tests.map(({ observations }) => observations[0].test!);
}

describe('requests that use different rows of a table', () => {
  function* copy(from: string, to: string): FakeTask {
    const sum = (yield* get(from)) + (yield* get(`${from}-more`));
    yield* set(to, 1 + sum + (yield* get(to)));
  }
  const service: FakeService = { ...ONE_TABLE, pay: () => copy('a', 'b'), cancel: () => copy('c', 'd') };

  test('are held three times each, and the report says so', () => {
    expect(listTrials(service)).toHaveLength(7);
    expect(describeFakeRun(runFakeService(service, RACE))).toMatch(/^pass; trials that would nearly repeat another/);
  });

  test('get every hold with a limit on the steps', () => {
    expect(listTrials(service, FULL_RACE).length).toBeGreaterThan(7);
  });

  test('get every hold within a transaction, whose locks can cause a deadlock', () => {
    const writing = (row: string) => () =>
      addInTransaction(
        ['a', 'b', 'c', 'd'].map((column) => row + column),
        1,
      );
    const locking: FakeService = { ...ONE_TABLE, pay: writing('x'), cancel: writing('y') };
    const listNames = (scenario = RACE) => [...new Set(listTrials(locking, scenario).map(({ name }) => name))];
    expect(listNames()).toEqual(listNames(FULL_RACE));
  });

  test.each([
    ['before the last read', (key: string) => get(key)],
    ['between the last read and a write', (key: string) => set(`${key}-seen`, 1)],
  ])('still show data that they put into shared memory %s', (_name, next) => {
    const storing = (key: string, user: number, delayMs: number): FakeService['pay'] =>
      function* ({ memory }) {
        yield* sleep(delayMs);
        yield* get(key);
        yield* get(key);
        memory.user = user;
        yield* next(key);
        yield* set(key, memory.user);
      };
    const leaking = { ...ONE_TABLE, pay: storing('a', 1, 0), cancel: storing('b', 2, 50) };
    expect(describeFakeRun(runFakeService(leaking, RACE))).toMatch(/^fail: .*held at/);
  });
});

describe('further arguments', () => {
  const request = (client: string, operation: object | string) => ({ client, at: 'n1', do: operation });
  const withNotes = (...notes: number[]) =>
    createFakeScenario(
      ['change', 'pay'],
      {
        races: notes.map((note) => [request('c1', { change: { note } }), request('c2', 'pay')]),
      },
      ['deposit'],
    );
  const serviceWith = (change: (note: number) => FakeTask<unknown>): FakeService => ({
    ...ONE_TABLE,
    *change(_member, args) {
      yield* change(args!.note as number);
    },
    *pay() {
      yield* get('total');
      yield* add('total', 5);
    },
    *deposit() {
      for (const key of ['stock2', 'stock3']) yield* set(key, 10);
    },
  });

  /** Returns the verdicts with only the first argument, and with both. */
  const listVerdicts = (service: FakeService, notes: number[]) =>
    [notes.slice(0, 1), notes].map((some) => runFakeService(service, withNotes(...some)).verdict.verdict);

  test('get no trial if only their values differ', () => {
    const service = serviceWith((note) => add('total', note));
    expect(new Set(listTrials(service, withNotes(2, 3)).map(({ index }) => index))).toEqual(new Set([0]));
    expect(runFakeService(service, withNotes(2, 3)).verdict.verdict).toBe('pass');
  });

  test('are raced if they take another path', () => {
    const service = serviceWith(function* (note) {
      yield* note === 2 ? add('total', note) : set('total', note + (yield* get('total')));
    });
    expect(listVerdicts(service, [2, 3])).toEqual(['pass', 'fail']);
  });

  function* take(key: string, amount: number): FakeTask {
    yield* set(key, Math.max(0, (yield* get(key)) - amount));
  }

  test.each<[string, (note: number) => FakeTask, number, number[]]>([
    ['name the row of the other request', (note) => take(`stock${note}`, 2), 7, [2, 3]],
    ['leave a trace of a lost update', (note) => take('stock3', note), 10, [12, 3]],
  ])('are raced if only they %s', (_name, change, paid, notes) => {
    const service: FakeService = {
      ...serviceWith(change),
      pay: () => take('stock3', paid),
    };
    expect(listVerdicts(service, notes)).toEqual(['pass', 'fail']);
  });

  test('are raced if only they take another lock than the other request', () => {
    function* addLocked(lock: number, amount: number): FakeTask {
      while (!(yield* setIfAbsent(`lock:${lock}`, 1))) yield* sleep(5);
      yield* set('total', (yield* get('total')) + amount);
      yield* remove(`lock:${lock}`);
    }
    const service = { ...serviceWith((note) => addLocked(note > 50 ? 8 : 9, note)), pay: () => addLocked(9, 5) };
    expect(listVerdicts(service, [2, 70])).toEqual(['pass', 'fail']);
  });

  test('are raced if only they make the requests lock different arguments', () => {
    function* addLocked(lock: number, keys: number[], amount: number): FakeTask {
      while (!(yield* setIfAbsent(`lock:${lock}`, 1))) yield* sleep(5);
      for (const key of keys) yield* set(`stock${key}`, (yield* get(`stock${key}`)) + amount);
      yield* remove(`lock:${lock}`);
    }
    const service: FakeService = {
      ...serviceWith(() => sleep(0)),
      *move(_member, args) {
        const { from, to, amount } = args as Record<string, number>;
        yield* addLocked(amount === 40 ? Math.min(from, to) : from, [from, to], amount);
      },
    };
    const verdictWith = (...orders: number[][]) => {
      const races = orders.map(([from, to]) =>
        [40, 70].map((amount, i) => request(`c${i + 1}`, { move: { from, to, amount } })),
      );
      return runFakeService(service, createFakeScenario(['move', 'move'], { races }, ['deposit'])).verdict.verdict;
    };
    expect([verdictWith([2, 3]), verdictWith([2, 3], [3, 2])]).toEqual(['pass', 'fail']);
  });

  test('are raced if only they reach a limit', () => {
    const service = serviceWith(function* (note) {
      if ((yield* get('total')) + note <= 10) yield* add('total', note);
    });
    const raced = listTrials(service, withNotes(2, 3, 7)).map(({ index }) => index);
    expect(new Set(raced)).toEqual(new Set([0, 2]));
  });
});

describe('random requests', () => {
  const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];
  /** Each gets the sum of all that its request has read, and returns what it adds to that. */
  const STATEMENTS: ((key: string, other: string, sum: number) => FakeTask<number>)[] = [
    (key) => get(key),
    function* sumTwo(key, other) {
      return (yield* get(key)) + (yield* get(other));
    },
    function* store(key, _other, sum) {
      yield* set(key, sum + 3);
      return 0;
    },
    function* writeBack(key) {
      yield* set(key, yield* get(key));
      return 0;
    },
    function* transfer(key, other) {
      yield* add(key, -1);
      yield* add(other, 1);
      return 0;
    },
    function* storeIfUnequal(key, other) {
      if ((yield* get(key)) !== (yield* get(other))) yield* add('unequal', 1);
      return 0;
    },
  ];

  function drawService(seed: number): FakeService {
    const next = randomSequence(keyedRandom(seed, 'races', 'service'));
    const pick = <Item>(items: readonly Item[]) => items[integerIn(next(), 0, items.length - 1)];
    function drawHandler(result: string): FakeService['pay'] {
      const statements = [1, 2].map(() => ({ run: pick(STATEMENTS), key: pick(KEYS), other: pick(KEYS) }));
      // Further reads make stretches long enough to lose holds.
      const furtherReads = [1, 2].map(() => `${result}-${pick(KEYS)}`);
      return function* () {
        let sum = 0;
        for (const { run, key, other } of statements) {
          sum += yield* run(key, other, sum);
          for (const further of furtherReads) yield* get(further);
        }
        yield* set(result, sum + 1);
      };
    }
    const service = { ...ONE_TABLE, pay: drawHandler('paid'), cancel: drawHandler('cancelled') };
    return {
      ...service,
      *deposit() {
        for (const key of KEYS) yield* set(key, 10);
      },
    };
  }

  test('have the same verdict as with every hold', () => {
    const scenarios = [{}, { maxSteps: 150 }].map((limit) => createFakeScenario(['pay', 'cancel'], limit, ['deposit']));
    const results = Array.from({ length: 14 }, (_, seed) => {
      const [own, full] = scenarios.map((scenario) => runFakeService(drawService(seed), scenario));
      const countTrials = (result: typeof own) => trialResultsOf(result.log!).tests.length;
      return {
        seed,
        own: own.verdict.verdict,
        full: full.verdict.verdict,
        saved: countTrials(full) - countTrials(own),
      };
    });
    expect(results.filter(({ own, full }) => own !== full)).toEqual([]);
    expect(results.filter(({ full }) => full === 'fail').length).toBeGreaterThan(1);
    expect(results.filter(({ full, saved }) => full === 'pass' && saved > 3).length).toBeGreaterThan(1);
  });
});
