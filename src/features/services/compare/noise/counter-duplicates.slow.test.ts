import { type FakeService, setText, sleep } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';

const RACE = createFakeScenario(['pay', 'pay']);

test.each([
  ['INV-#', 1],
  ['#/2027', 4],
  ['2027.01.#', 4],
  ['27E#', 1],
  ['INV-#', 8],
  ['INV-#', 10],
])('two requests must not get the same number of the form %s, padded to %d digits', (form, digits) => {
  const invoicing = (reservesFirst: boolean): FakeService => ({
    *pay({ memory, generateId }) {
      const number = (memory.last ?? 0) + 1;
      if (reservesFirst) memory.last = number;
      yield* setText(`invoice:${generateId()}`, form.replace('#', `${number}`.padStart(digits, '0')));
      if (!reservesFirst) memory.last = number;
    },
  });
  const found = compareFakeService(invoicing(false), RACE);
  expect(found).toMatchObject({ rule: 'no-serial-order', paths: ['invoice:*.value'] });
  expect(found.text).toContain('<duplicate');
  expect(compareFakeService(invoicing(true), RACE).text).toBe('pass');
});

test.each(['pay', 'cancel'] as const)(
  'pay and %s may share the reading of a clock that ticks once for each request',
  (other) => {
    const stamping: FakeService['pay'] = function* ({ generateId, readClock }) {
      yield* setText(`receipt:${generateId()}`, `t${Math.floor(readClock() / 1000)}`);
      yield* sleep(900);
    };
    const race = createFakeScenario(['pay', other]);
    expect(compareFakeService({ pay: stamping, cancel: stamping }, race).verdict).toBe('pass');
  },
);

test.each<[string, string, (run: number, request: number) => number]>([
  ['a counter', 'fail', (run, request) => 2 * run + request],
  ['a clock', 'pass', (run, request) => 500 * run + 100 * request],
  ['a random code', 'pass', (run, request) => ((run * 1237) % 9973) + request],
])('two equal values of %s give the verdict %s', (_name, verdict, numberOf) => {
  const toChanges = (numbers: number[]) => [
    { name: 'tickets', kind: 'table' as const, added: numbers.map((number) => ({ code: `T-${number}` })), removed: [] },
  ];
  const serially = (order: string[], run: number) => ({
    changes: order.includes('buy') ? toChanges(order.map((_, request) => numberOf(run, request))) : [],
  });
  const trial = { order: ['buy', 'buy'], changes: toChanges([99_999, 99_999]) };
  expect(checkModelTrial(serially, trial).verdict).toBe(verdict);
});
