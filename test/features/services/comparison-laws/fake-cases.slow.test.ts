import { keyedRandom, randomSequence } from '../../../../src/hosts/node-api/random.js';
import { add, type FakeMember, type FakeService, set, setText } from '../../../support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../support/fake-service/run-fake.js';
import { pickOne } from '../../../support/fake-service/style.js';

// The smallest fake services that have broken a law.

test.each<[string, (amount: number) => string]>([
  ['1010', (amount) => `${amount}`],
  ['$1,010.00', (amount) => `$${amount.toLocaleString('en-US')}.00`],
  ['1,010.00', (amount) => `${amount.toLocaleString('en-US')}.00`],
  ['1010 points', (amount) => `${amount} points`],
  ['10001010', (amount) => `${1e7 + amount}`],
])('amount-forms: a lost update of a balance in memory is found in the form %s', (_form, format) => {
  const changeBy = (amount: number, counter: string) =>
    function* ({ memory }: FakeMember) {
      const balance = (memory.balance ?? 1000) + amount;
      yield* setText('balance', format(balance));
      memory.balance = balance;
      yield* add(counter, 1);
    };
  const service = { pay: changeBy(10, 'deposits'), cancel: changeBy(-3, 'withdrawals') };
  expect(compareFakeService(service, createFakeScenario(['pay', 'cancel'])).verdict).toBe('fail');
});

test.each([1, 2, 3])('random-choice: tickets may go to any of three agents, with the seed %d', (seed) => {
  // The generator is outside the member, so a fresh start does not repeat its choices.
  const random = randomSequence(keyedRandom(seed, 'agent', 'tickets'));
  const service: FakeService = {
    *pay({ generateId }) {
      yield* set(`ticket:${generateId()}`, pickOne(random, [1, 2, 3]));
    },
  };
  expect(compareFakeService(service, createFakeScenario(['pay', 'pay'])).text).toMatch(/^pass/);
});
