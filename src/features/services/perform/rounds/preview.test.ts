import {
  add,
  type FakeMember,
  type FakeService,
  type FakeTask,
  get,
  set,
  setText,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import { createFakeScenario, shareFakeService } from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC } from '../../../../../test/support/fake-service/services.js';
import type { Scenario } from '../../../../scenario/scenario.js';

// What a dry run learns about the data that the comparison will leave out.

const PAY = createFakeScenario(['pay'], { reads: ['show'] });

/** Also checks that the member has started only once. */
function preview(service: FakeService, ...scenarios: Scenario[]) {
  let starts = 0;
  function* start(member: FakeMember): FakeTask {
    starts++;
    if (service.start) yield* service.start(member);
  }
  const result = shareFakeService({ *show() {}, ...service, start }, scenarios[0]).preview(...scenarios);
  expect(starts).toBe(1);
  return result;
}

const paying = (more: (member: FakeMember) => FakeTask<unknown>): FakeService => ({
  *pay(member) {
    yield* add('total', 5);
    yield* more(member);
  },
});

const ticking = (key: string, amount: number) =>
  function* (): FakeTask {
    for (;;) {
      yield* sleep(500);
      yield* add(key, amount);
    }
  };

const nextRandom = ({ memory }: FakeMember) => (memory.random = ((memory.random ?? 7) * 48271) % 2147483647);
const nextNumber = ({ memory }: FakeMember) => (memory.last = (memory.last ?? 0) + 1);

test('a service without noise has an empty list', () => {
  expect(preview(ATOMIC, PAY)).toEqual({ paths: [] });
});

test.each<[string, (member: FakeMember) => FakeTask]>([
  ['time', ({ readClock }) => setText('extra', new Date(readClock()).toISOString())],
  ['id', (member) => setText('extra', `ticket-${1e7 + (nextRandom(member) % 1e7)}`)],
  ['generated', (member) => set('extra', nextRandom(member) % 9973)],
  ['choice', (member) => setText('extra', ['red', 'green', 'blue'][nextRandom(member) % 3])],
  ['untested', ({ readClock }) => set('extra', 4096 * readClock())],
])('a column gets the reason "%s"', (reason, write) => {
  expect(preview(paying(write), PAY)).toEqual({ paths: [{ path: 'extra.value', reason }] });
});

test('the numbers of new rows may come from a counter', () => {
  const service = paying((member) => setText(`invoice:${member.generateId()}`, `INV-${nextNumber(member)}`));
  expect(preview(service, PAY).paths).toContainEqual({ path: 'invoice:*.value', reason: 'counter' });
});

test('a number that grows with the delay of the network is a duration', () => {
  const service = paying(function* (member) {
    const start = member.readClock();
    yield* get('total');
    yield* sleep(nextNumber(member) % 2);
    yield* set('took', member.readClock() - start);
  });
  expect(preview(service, PAY).paths).toEqual([{ path: 'took.value', reason: 'duration' }]);
});

test('a value that alternates is left to the attempts of the suite', () => {
  const service = paying((member) => setText('side', nextNumber(member) % 2 ? 'left' : 'right'));
  expect(preview(service, PAY).paths).toEqual([{ path: 'side.value', reason: 'unsteady' }]);
});

test('an entry of compare.ignore is listed instead of what it hides', () => {
  const service = paying((member) => set('code', nextRandom(member)));
  const scenario = createFakeScenario(['pay'], { compare: { ignore: ['code'] } });
  expect(preview(service, scenario).paths).toEqual([{ path: 'code', reason: 'ignored' }]);
});

describe('a number that a read changes', () => {
  const show = () => add('credits', -1);
  const charging = (amount: number) => ({ ...paying(() => add('credits', amount)), show });
  const afterRead = createFakeScenario(['pay'], { reads: ['show'] }, ['show']);
  const CREDITS = { path: 'credits.value', reason: 'read', operations: ['show'] };

  test('is listed with that read, unless the update changes it by another amount', () => {
    expect(preview(charging(-1), afterRead).paths).toEqual([CREDITS]);
    expect(preview(charging(100), afterRead).paths).toEqual([]);
  });

  test('is marked if only some scenarios compare it', () => {
    const service = { ...charging(100), cancel: () => add('total', -5) };
    const cancel = createFakeScenario(['cancel'], { reads: ['show'] }, ['show']);
    expect(preview(service, cancel, afterRead).paths).toEqual([{ ...CREDITS, isSometimesCompared: true }]);
  });
});

test.each([
  ['beats', 'idle'],
  ['total', 'contested'],
])('a timer that changes "%s" gives the reason "%s"', (key, reason) => {
  const { paths } = preview({ ...ATOMIC, start: ticking(key, -1) }, createFakeScenario(['pay'], { wait: '600ms' }));
  expect(paths.filter(({ path }) => path.startsWith(key)).map((one) => one.reason)).toContain(reason);
});

test('a cached balance that runs out comes from memory', () => {
  const service: FakeService = {
    *pay({ memory }) {
      memory.balance = (memory.balance ?? 55) - 10;
      if (memory.balance < 0) return 409;
      yield* set('balance', memory.balance);
      return 200;
    },
  };
  expect(preview(service, PAY).paths).toEqual([{ path: 'balance.value', reason: 'memory' }]);
});

test('an update runs in the state that it needs, and in no further one', () => {
  let cancellations = 0;
  const service: FakeService = {
    ...ATOMIC,
    *cancel({ readClock }) {
      cancellations++;
      if ((yield* get('total')) === 0) return 409;
      yield* set('cancelled_at', readClock());
      return 200;
    },
  };
  const states = [[], ['pay'], ['pay', 'pay']] as const;
  const { paths } = preview(service, ...states.map((after) => createFakeScenario(['cancel'], {}, after)));
  expect([paths, cancellations]).toEqual([[{ path: 'cancelled_at.value', reason: 'time' }], 4]);
});

test('a restore that fails is the reason for an incomplete list', () => {
  expect(preview({ ...ATOMIC, restoreError: 'cannot restore it' }, PAY)).toEqual({
    paths: [],
    incomplete: 'cannot restore it',
  });
});

test('in real time, the waits are short', () => {
  const scenario = createFakeScenario(['pay']);
  const service = paying((member) => set('code', nextRandom(member) % 9973));
  const { preview, now } = shareFakeService(service, scenario, 'nats');
  expect(preview(scenario).paths).toEqual([{ path: 'code.value', reason: 'generated' }]);
  expect(now()).toBeLessThan(5e9);
});
