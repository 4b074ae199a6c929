import { openGroupStore } from '../../../../test/support/run/store-servers.js';
import type { StoreChange } from '../../../history/trial-events.js';

test('compares the rows that a module dumps as multisets', async () => {
  let tables: object = { users: [{ id: 1, name: 'a' }] };
  const store = openGroupStore('/state.mjs', '', { dump: () => tables, restore: (saved: object) => (tables = saved) });
  await store.save();
  tables = {
    users: [
      { name: 'a', id: 1 },
      { id: 1, name: 'a' },
    ],
    log: [{ at: 1n }],
  };
  expect(await store.read()).toEqual([
    { name: 'users', kind: 'table', added: [{ id: 1, name: 'a' }], removed: [] },
    { name: 'log', kind: 'table', added: [{ at: '1' }], removed: [] },
  ]);
  await store.restore();
  expect(tables).toEqual({ users: [{ id: 1, name: 'a' }] });
});

test('rewinds nested marks', async () => {
  let tables: object = {};
  const store = openGroupStore('/state.mjs', '', { dump: () => tables, restore: (saved: object) => (tables = saved) });
  await store.mark();
  for (const id of [1, 2]) {
    tables = { users: [{ id }] };
    await store.mark();
    for (let trial = 0; trial < 2; trial++) {
      tables = { users: [] };
      expect(await store.read()).toMatchObject([{ removed: [{ id }] }]);
      await store.save();
      expect(await store.read()).toEqual([]);
      await store.rewind(1);
      expect(tables).toEqual({ users: [{ id }] });
    }
    await store.rewind(0);
    expect(tables).toEqual({});
  }
});

let counter = 0;
test.each([
  [{}, 'cannot save the state of the group db: in "dump": there is no such function'],
  [{ dump: () => new Map() }, '"dump" must return lists of rows'],
  [{ dump: () => ({ users: [1] }) }, '"dump" must return lists of rows'],
  [{ dump: () => ({ users: [{ id: counter++ }] }), restore() {} }, 'users still differs after "restore"'],
])('reports a faulty module (%#)', async (module, error) => {
  const store = openGroupStore('/state.mjs', '', module);
  await expect(store.save().then(() => store.restore())).rejects.toThrow(error);
});

test('writes a row through the dump', async () => {
  let tables: object = {
    counters: [
      { name: 'a', next: 1 },
      { name: 'b', next: 1 },
    ],
  };
  const saved = structuredClone(tables);
  const store = openGroupStore('/state.mjs', '', { dump: () => tables, restore: (dump: object) => (tables = dump) });
  await store.save();
  const update: StoreChange = {
    name: 'counters',
    kind: 'table',
    added: [{ name: 'b', next: 9 }],
    removed: [{ next: 1, name: 'b' }],
  };
  const insertion: StoreChange = { name: 'more', kind: 'table', added: [{ next: 9 }], removed: [] };
  for (const change of [update, insertion]) await store.write('db', change);
  expect(await store.read()).toEqual([update, insertion]);
  await expect(store.write('db', update)).rejects.toThrow('counters does not have the row');
  await expect(store.write('cache', update)).rejects.toThrow('the group cache must have "state"');
  await store.restore();
  expect(tables).toEqual(saved);
});
