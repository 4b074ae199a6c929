import { isUnchanged, takeSnapshot } from './data-snapshot.js';

const createData = () => ({
  list: [1, Number.NaN, undefined],
  record: { a: 1, b: undefined } as Record<string, unknown>,
  map: new Map([['key', [{ deep: 1 }]]]),
  set: new Set([1]),
});

test.each<[string, (data: ReturnType<typeof createData>) => unknown]>([
  ['a changed item', ({ list }) => list.fill(2, 0, 1)],
  ['an added item', ({ list }) => list.push(undefined)],
  ['a removed item', ({ list }) => list.pop()],
  ['a changed field', ({ record }) => (record.a = '1')],
  ['an added field', ({ record }) => (record.c = undefined)],
  ['a removed field', ({ record }) => delete record.b],
  ['a renamed field', ({ record }) => delete record.b && (record.c = undefined)],
  ['a change within a Map', ({ map }) => map.get('key')![0].deep++],
  ['an emptied Set', ({ set }) => set.clear()],
  ['a change to a copy that replaced the original', (data) => (data.list = [...data.list]).pop()],
])('detects %s', (_, modify) => {
  const data = createData();
  const snapshot = takeSnapshot([null, 'text', data]);
  expect(isUnchanged(snapshot)).toBe(true);
  modify(data);
  expect(isUnchanged(snapshot)).toBe(false);
});
