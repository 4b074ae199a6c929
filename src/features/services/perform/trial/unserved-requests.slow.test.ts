import { add, type FakeService, get, set, sleep } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

/** After each start, it answers with this status for five seconds. With a 504, it has done the work anyway. */
function warmingUp({ pay, cancel }: FakeService, status = 503): FakeService {
  const guard = (handler: FakeService['pay']): FakeService['pay'] =>
    function* (member) {
      const isWarm = member.memory.isWarm === 1;
      const reply = isWarm || status === 504 ? yield* handler(member) : undefined;
      return isWarm ? (reply ?? 200) : status;
    };
  return {
    pay: guard(pay),
    ...(cancel && { cancel: guard(cancel) }),
    *start({ memory }) {
      yield* sleep(5000);
      memory.isWarm = 1;
    },
  };
}

test.each([502, 503, 504])('trials wait for a service that first answers %i', (status) => {
  const race = createFakeScenario(['pay', 'pay']);
  expect(compareFakeService(warmingUp(ATOMIC, status), race).text).toBe('pass');
  expect(compareFakeService(warmingUp(LOST_UPDATE, status), race).rule).toBe('no-serial-order');
});

test('fresh members get as long as the first ones have needed', () => {
  const race = createFakeScenario(['pay', 'pay'], { fresh: true });
  expect(compareFakeService(warmingUp(ATOMIC), race).text).toBe('pass');
  expect(compareFakeService(warmingUp(LOST_UPDATE), race).rule).toBe('no-serial-order');
});

test('the steps that prepare the state are sent again, from the first state', () => {
  const service: FakeService = {
    ...ATOMIC,
    *cancel() {
      // It works only after exactly one payment.
      if ((yield* get('total')) !== 5) return 409;
      yield* set('refunds', (yield* get('refunds')) + 1);
      return 200;
    },
  };
  const race = createFakeScenario(['cancel', 'cancel'], {}, ['pay']);
  expect(compareFakeService(warmingUp(service, 504), race).rule).toBe('no-serial-order');
});

test('after a crash, a client that completes its request waits for the service too', () => {
  const service: FakeService = {
    *pay() {
      yield* set('order', 1);
      yield* set('receipt', 1);
    },
  };
  const faults = createFakeScenario(['pay']);
  expect(compareFakeService(warmingUp(service), faults).verdict).toBe(compareFakeService(service, faults).verdict);
  expect(compareFakeService(service, faults).verdict).toBe('pass');
});

test('a request that is never served ends the wait', () => {
  const service: FakeService = {
    *pay() {
      yield* add('attempts', 0);
      return 503;
    },
  };
  expect(compareFakeService(service, createFakeScenario(['pay', 'pay'])).verdict).toBe('unknown');
});

test('fresh members also get that time if a request of the preparation is the first to come too early', () => {
  const remembering: FakeService = {
    ...ATOMIC,
    *pay({ memory }) {
      memory.price = (memory.price ?? 0) + 5;
      yield* add('total', memory.price);
    },
  };
  const race = createFakeScenario(['pay', 'pay'], {}, ['pay']);
  expect(compareFakeService(warmingUp(remembering), race).text).toMatch(/^pass/);
});
