import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { invariants } from './checker.js';
import { nameOfInvariantKey } from './names.js';

test.each([
  ['commit/index', 'commit/index'],
  ['leader/7', 'leader/*'],
  [['match', 'n2'], 'match/*'],
  ['slot-18', 'slot-*'],
  ['ab12cd34-ef56', '*'],
  [18, '*'],
])('the key %j belongs to the invariant %s', (key, name) => {
  expect(nameOfInvariantKey(key)).toBe(name);
});

test('thousands of similar failures leave room for another one', () => {
  const names = [...Array.from({ length: 3000 }, (_, i) => `slot ${i} is filled`), 'other'];
  const events = names.map(
    (name): EventLine => ({
      v: 'node',
      k: 'assert',
      node: 'n1',
      body: JSON.stringify({ kind: 'assert', name, ok: false }),
    }),
  );
  const { violations } = invariants.check(historyFromEvents({ nodes: ['n1'] }, events), {});
  expect([...new Set(violations.map(({ name }) => name))]).toEqual([
    ...names.slice(0, 20),
    'slot * is filled',
    'other',
  ]);
});
