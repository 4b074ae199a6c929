import { hasKnownSource, listSeries, type Sample } from './word-series.js';

function needsControl(values: readonly string[]): boolean {
  const samples = values.map(
    (value): Sample => ({
      rows: [
        { table: 't', source: { name: 't', kind: 'table' }, sign: 1, cells: [{ column: 'c', position: '', value }] },
      ],
      clock: [0, 0],
      knownIds: new Set(),
    }),
  );
  return !listSeries(samples, 't.c').every(hasKnownSource);
}

const bcrypt = (start: string, filler: string) => `$2b$10$${start.padEnd(53, filler)}`;

test.each([
  ['IDs of which one looks like a name', ['mdtcnAvhRI', 'EM3skz3QQq', 'WeFc8h3Fc9'], false],
  ['password hashes with short words', [bcrypt('B.', 'x1'), bcrypt('9O/', 'y2'), bcrypt('mC.', 'z3')], false],
  ['states of equal length', ['notYetPaid', 'processing', 'dispatched'], true],
  ['an ID and a shorter state', ['EM3skz3QQq', 'cancelled'], true],
  ['an amount beside a token', ['EM3skz3QQq/1010', 'WeFc8h3Fc9/1020'], true],
  ['amounts in dollars', ['$10$20', '$20$30'], true],
])('whether %s need a control', (_name, values, expected) => {
  expect(needsControl(values)).toBe(expected);
});
