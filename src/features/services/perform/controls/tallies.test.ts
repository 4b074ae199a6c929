import {
  type FakeOperation,
  type FakeService,
  get,
  remove,
  set,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  shareFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC } from '../../../../../test/support/fake-service/services.js';
import { trialResultsOf } from '../../compare/trial-results.js';

const CHANGE = { change: { note: 0 } };

/** `pay` and `change` raise one count in memory, under different locks. */
function createService(): FakeService {
  function* count(memory: Record<string, number>, lock: string) {
    while (memory[lock]) yield* sleep(1);
    memory[lock] = 1;
    const next = (memory.count ?? 1000) + 1;
    yield* set('count', next);
    Object.assign(memory, { count: next, [lock]: 0 });
  }
  return {
    pay: ({ memory }) => count(memory, 'pay'),
    change: ({ memory }) => count(memory, 'change'),
    cancel: ATOMIC.pay,
  };
}

test('a crash that resets a tally does not hide a lost update in a later scenario', () => {
  const first = createFakeScenario(['pay', 'pay']);
  const { compare } = shareFakeService(createService(), first);
  const earlier = [first, createFakeScenario([CHANGE, CHANGE]), createFakeScenario(['cancel'])];
  expect(earlier.map((scenario) => compare(scenario).verdict.verdict)).toEqual(['pass', 'pass', 'pass']);
  expect(describeFakeRun(compare(createFakeScenario(['pay', CHANGE])))).toMatch(/^fail: compare\/no-serial-order/);
});

test.each<[string, FakeOperation[]]>([
  ['an empty store', []],
  ['a store that has the tally', ['pay']],
])('a race that alone leaves a tally fails without fresh members, in %s', (_, after) => {
  const service: FakeService = {
    protocol: 'postgresql',
    *pay({ memory }) {
      memory.count = (memory.count ?? 1000) + 1;
      if (!(yield* get('closed'))) yield* set('count', memory.count);
    },
    *cancel() {
      yield* set('closed', 1);
      yield* remove('count');
    },
  };
  const first = createFakeScenario(['pay', 'pay']);
  const { compare } = shareFakeService(service, first);
  compare(first);
  const { verdict, log } = compare(createFakeScenario(['pay', 'cancel'], {}, after));
  expect([verdict.verdict, trialResultsOf(log!).neededFreshMembers]).toEqual(['fail', undefined]);
});
