import * as fc from 'fast-check';
import { type FakeService, set } from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';
import { checkModelTrial } from '../../../../../test/support/history/trial-histories.js';
import type { StoreChange } from '../../../../history/trial-events.js';
import { integerIn, keyedRandom, randomSequence } from '../../../../hosts/node-api/random.js';

test('a line under the wrong order fails, although both IDs are masked', () => {
  const random = randomSequence(keyedRandom(1, 'ids', 'n1'));
  const generateId = () => integerIn(random(), 1e7, 9e7);
  const ordering = (usesLatestId: boolean): FakeService => ({
    *pay({ memory }) {
      const id = generateId();
      memory.latest = id;
      yield* set(`order:${id}`, 1);
      yield* set(`line:${generateId()}`, usesLatestId ? memory.latest : id);
    },
  });
  const race = createFakeScenario(['pay', 'pay']);
  const found = compareFakeService(ordering(true), race);
  expect(found).toMatchObject({ rule: 'no-serial-order', paths: ['line:*.value'], ignorable: [] });
  expect(found.text).toMatch(/for one ID in line:\*.value, the number of references is [02] instead of 1/);
  expect(compareFakeService(ordering(false), race).text).toBe('pass');
});

/** A line names its order by its index. */
interface Line {
  item: string;
  parent: number;
}

/** The orders take the first IDs, and the lines the next ones. */
function toTables(orderCount: number, lines: readonly Line[], ids: readonly (number | string)[]): StoreChange[] {
  const table = { kind: 'table' as const, primaryKey: ['id'], removed: [] };
  return [
    { ...table, name: 'orders', added: ids.slice(0, orderCount).map((id) => ({ id, state: 'open' })) },
    {
      ...table,
      name: 'lines',
      added: lines.map(({ item, parent }, i) => ({ id: ids[orderCount + i], order_id: ids[parent], item })),
    },
  ];
}

test('renaming IDs never changes a verdict, but moving a line to another order does', async () => {
  const formats = [(n: number) => n, (n: number) => `${n}-0000-4000-8000-00000000cafe`];
  const renaming = fc.uniqueArray(fc.integer({ min: 2e7, max: 99_999_999 }), { minLength: 8, maxLength: 8 });
  const basket = fc.array(fc.constantFrom('tea', 'milk'), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(basket, renaming, fc.constantFrom(...formats), fc.nat(), (items, ids, format, choice) => {
      const listLines = (orderCount: number) =>
        Array.from({ length: orderCount }, (_, parent) => items.map((item) => ({ item, parent }))).flat();
      function serially(order: string[], number: number) {
        const count = order.filter((name) => name === 'order').length;
        return {
          changes: toTables(
            count,
            listLines(count),
            ids.map((_, i) => format(1e7 + 100 * number + i)),
          ),
        };
      }
      const check = (lines: Line[]) =>
        checkModelTrial(serially, {
          order: ['order', 'order'],
          changes: toTables(
            2,
            lines,
            ids.map((id) => format(id)),
          ),
        }).verdict;
      const lines = listLines(2);
      const moved = choice % lines.length;
      expect(check(choice % 2 ? lines : lines.toReversed())).toBe('pass');
      expect(check(lines.with(moved, { ...lines[moved], parent: 1 - lines[moved].parent }))).toBe('fail');
    }),
    { seed: 1, numRuns: 4 },
  );
});
