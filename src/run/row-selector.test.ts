import type { ValueRule } from '../scenario/scenario.js';
import { createRowSelector } from './row-selector.js';
import { matchesValueRule } from './value-rule.js';

const VALUES = [3, '3', 1, 2.5, -1, 3, 'a', true, 'true', null, undefined, [3], {}, '<masked !x>', 0, 7];

test.each<ValueRule>([
  ...[3, '3', true, 'true', 'b', null, '<masked x>'].map((equals) => ({ equals })),
  { oneOf: [3, '3', 'a', 0].map((equals) => ({ equals })) },
  { oneOf: [{ equals: 1 }, { items: [{ equals: 3 }] }, { fields: {} }] },
  { noneOf: [{ equals: 3 }] },
  { between: [0, 3] },
  { between: [2.5, 2.5] },
  { between: [8, 9] },
])('selects what a scan does for %j', (rule) => {
  const rows = [...VALUES.keys()];
  const select = createRowSelector(rows, (row) => VALUES[row]);
  expect(select([['value', rule]])).toEqual(rows.filter((row) => matchesValueRule(rule, VALUES[row])));
});

test('many selections read each value once, and test only the rows of their narrowest condition', () => {
  const rows = Array.from({ length: 1000 }, (_, row) => row);
  let reads = 0;
  let tests = 0;
  const select = createRowSelector(rows, (row, column) => {
    reads++;
    return column === 'id' ? row : 'same';
  });
  const broad = {
    get equals() {
      tests++;
      return 'same';
    },
  };
  for (const row of rows)
    expect(
      select([
        ['kind', broad],
        ['id', { between: [row, row] }],
      ]),
    ).toEqual([row]);
  expect([reads, tests]).toEqual([2000, 2000]);
});
