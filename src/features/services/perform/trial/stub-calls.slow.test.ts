import {
  type FakeMember,
  type FakeService,
  type FakeTask,
  get,
  post,
  set,
  setIfAbsent,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';

// What trials find in the calls to a third party. Each test has a bug and its corrected version.

const RACE = createFakeScenario(['pay', 'pay']);
const FAULTS = createFakeScenario(['pay']);
const CHARGES = 'provider POST /charges';
const REFUNDED = { verdict: 'pass', notes: { compensated: ['pay + pay with provider POST /refunds'] } };
const REPEATABLE = { compare: { repeatable: [CHARGES] } };

const charge = (key?: string) => post('/charges', { amount: 5 }, key);

/** Charges the card, and then records that. A crash between the two makes the client's retry charge again. */
function chargingWith(keyOf: (member: FakeMember) => string | undefined): FakeService {
  return {
    *pay(member) {
      if (yield* get('paid')) return;
      yield* charge(keyOf(member));
      yield* set('paid', 1);
    },
  };
}

const WITHOUT_KEY = chargingWith(() => undefined);
const WITH_STABLE_KEY = chargingWith(() => 'order-1');

test('two requests charge twice, unless they send the same key', () => {
  expect(compareFakeService(WITHOUT_KEY, RACE)).toMatchObject({
    rule: 'no-serial-order',
    paths: [CHARGES],
    repeated: [],
    ignorable: [],
  });
  expect(compareFakeService(WITH_STABLE_KEY, RACE).text).toBe('pass');
});

describe('after a fault', () => {
  test.each([
    ['no key', WITHOUT_KEY],
    ['a new key for each attempt', chargingWith(({ generateId }) => `attempt-${generateId()}`)],
  ])('a charge with %s is repeated, and the finding offers "repeatable"', (_name, service) => {
    expect(compareFakeService(service, FAULTS)).toMatchObject({
      rule: 'not-atomic',
      repeated: [CHARGES],
      ignorable: [],
    });
  });
});

describe('compare.repeatable', () => {
  const faults = createFakeScenario(['pay'], REPEATABLE);

  test('lets a fault repeat the call that it names', () => {
    expect(compareFakeService(WITHOUT_KEY, faults)).toMatchObject({ verdict: 'pass', usedWaivers: [CHARGES] });
    const other = createFakeScenario(['pay'], { compare: { repeatable: ['provider POST /mails'] } });
    expect(compareFakeService(WITHOUT_KEY, other)).toMatchObject({ rule: 'not-atomic', usedWaivers: [] });
  });

  test('does not excuse a lost call', () => {
    const service: FakeService = {
      *pay() {
        if (yield* setIfAbsent('paid', 1)) yield* charge();
      },
    };
    const found = compareFakeService(service, faults);
    expect(found).toMatchObject({ rule: 'not-atomic', repeated: [] });
    expect(found.text).toContain(`${CHARGES} lacks a row`);
  });

  test('does not excuse a surplus call in a race', () => {
    const race = createFakeScenario(['pay', 'pay'], REPEATABLE);
    expect(compareFakeService(WITHOUT_KEY, race)).toMatchObject({ rule: 'no-serial-order', paths: [CHARGES] });
  });
});

test('the loser of a race may take its charge back, but another call does not do that', () => {
  const losingWith = (react: (id: number) => FakeTask<unknown>): FakeService => ({
    *pay() {
      if (yield* get('paid')) return 409;
      const id = yield* charge();
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* react(id);
      return 409;
    },
  });
  const refunding = losingWith((id) => post('/refunds', { charge: id }));
  const alerting = losingWith(() => post('/alerts', { amount: 5 }));
  expect(compareFakeService(refunding, RACE)).toMatchObject(REFUNDED);
  let nonce = 0;
  const stamped: FakeService = {
    *pay() {
      if (yield* get('paid')) return 409;
      const id = yield* post('/charges', { amount: 5, nonce: ++nonce });
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* post('/refunds', { charge: id, amount: 5, nonce: ++nonce });
      return 409;
    },
  };
  expect(compareFakeService(stamped, RACE).verdict).toBe('pass');
  const underpaying = losingWith((id) => post('/refunds', { charge: id, amount: 1 }));
  expect(compareFakeService(underpaying, RACE)).toMatchObject({ paths: [CHARGES] });
  expect(compareFakeService(alerting, RACE)).toMatchObject({ rule: 'no-serial-order', paths: [CHARGES] });
});

test('one refund and an unrelated call do not take two charges back', () => {
  const order = { order: 'order-12345678' };
  const endingWith = (lastCall: () => FakeTask<unknown>): FakeService => ({
    *pay() {
      if (yield* get('paid')) return 409;
      yield* post('/charges', order);
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* post('/charges', order);
      yield* post('/refunds', order);
      yield* lastCall();
      return 409;
    },
  });
  const refundingTwice = endingWith(() => post('/refunds', order));
  const alerting = endingWith(() => post('/alerts', { level: 'low' }));
  expect(compareFakeService(refundingTwice, RACE)).toMatchObject(REFUNDED);
  expect(compareFakeService(alerting, RACE)).toMatchObject({ rule: 'no-serial-order', paths: [CHARGES] });
});

test('one refund may take back both the authorization of a payment and its capture', () => {
  const service: FakeService = {
    *pay() {
      if (yield* get('paid')) return 409;
      const payment = { order: 'order-12345678' };
      yield* post('/authorizations', payment);
      yield* post('/captures', payment);
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* post('/refunds', payment);
      return 409;
    },
  };
  expect(compareFakeService(service, RACE)).toMatchObject(REFUNDED);
});

test('an alert that looks like a refund is named in a note', () => {
  const service: FakeService = {
    *pay() {
      if (yield* get('paid')) return 409;
      const id = yield* charge();
      if (yield* setIfAbsent('paid', 1)) return 200;
      yield* post('/alerts', { charge: id });
      return 409;
    },
  };
  expect(compareFakeService(service, RACE).text).toMatch(/assumed to undo a surplus call.*provider POST \/alerts/);
});

test('a call on a route that no serial run uses gets the note "unexpected-call"', () => {
  const service: FakeService = {
    *pay() {
      try {
        yield* set('paid', 1);
        return 200;
      } catch {
        yield* post('/alerts', { level: 'low' });
        return 500;
      }
    },
  };
  const { notes, text } = compareFakeService(service, FAULTS);
  expect(notes).toEqual({ 'unexpected-call': ['pay + fault with provider POST /alerts'] });
  expect(text).toMatch(/^pass; .*no serial run does\. The call was not compared/);
});

test('an idempotency key may be a field of the body', () => {
  const chargingWith = (field: string, key: string | null = 'order-1'): FakeService => ({
    *pay() {
      if (yield* get('paid')) return;
      yield* post('/charges', { amount: 5, [field]: key });
      yield* set('paid', 1);
    },
  });
  expect(compareFakeService(chargingWith('idempotency_key'), RACE).text).toBe('pass');
  for (const key of [null, ''])
    expect(compareFakeService(chargingWith('idempotency_key', key), RACE)).toMatchObject({ paths: [CHARGES] });
  expect(compareFakeService(chargingWith('description'), RACE)).toMatchObject({ paths: [CHARGES] });
});

test('a call that "ignore" names does not take a charge back', () => {
  const service: FakeService = {
    *pay() {
      if (yield* get('paid')) return;
      yield* post('/receipts', { charge: yield* charge() });
      yield* set('paid', 1);
    },
  };
  const race = createFakeScenario(['pay', 'pay'], { compare: { ignore: ['provider POST /receipts'] } });
  expect(compareFakeService(service, race)).toMatchObject({ rule: 'no-serial-order', paths: [CHARGES] });
});
