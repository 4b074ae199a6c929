import { type FakeService, get, set } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';

const RACE = createFakeScenario(['pay', 'pay']);

/** Stores how long the payment took, which a hold prolongs. */
const timing = ({ pay }: FakeService): FakeService => ({
  *pay(member) {
    const start = member.readClock();
    yield* get('total');
    yield* pay(member);
    yield* set(`took:${member.generateId()}`, member.readClock() - start);
  },
});

test('a stored duration is not compared', () => {
  expect(compareFakeService(timing(ATOMIC), RACE)).toMatchObject({
    text: 'pass',
    varying: expect.arrayContaining(['took:*.value']),
  });
});

test('a lost update beside a duration still fails', () => {
  expect(compareFakeService(timing(LOST_UPDATE), RACE)).toMatchObject({
    rule: 'no-serial-order',
    allPaths: ['total.value'],
  });
});
