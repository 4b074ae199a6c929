import {
  createScriptInputs,
  createStatement,
  createStubbedModel,
  type StubbedReply,
  type StubbedService,
} from '../../../../test/support/fake-service/script-model.js';
import { findReadEffects } from './read-effects.js';

const INPUTS = createScriptInputs('add: {http: POST /add}, show: {http: GET /show}');
const SELECT = createStatement('SELECT totals');
const UPDATE = createStatement('UPDATE totals');
const LOG = createStatement('INSERT log');

interface Shop {
  total: number;
  reads: number;
  /** `add` clears it. */
  cached?: number | undefined;
}

async function observe(show: (shop: Shop) => StubbedReply, writes = [UPDATE]) {
  function start(): StubbedService {
    const shop: Shop = { total: 0, reads: 0 };
    return (name) => {
      if (name === 'show') return show(Object.assign(shop, { reads: shop.reads + 1 }));
      Object.assign(shop, { total: shop.total + 5, cached: undefined });
      return { accesses: writes };
    };
  }
  const { firstWrites, writers, remembered } = await findReadEffects(INPUTS, createStubbedModel(INPUTS, start));
  return {
    firstWrites: firstWrites.get('show')!.map(({ label }) => label),
    writers,
    remembered: remembered.get('add') ?? [],
  };
}

const NO_EFFECTS = { firstWrites: [], writers: [], remembered: [] };
const select = (total: number) => ({ ...SELECT, reply: `total=${total}` });

test('a plain read has no effects', async () => {
  expect(await observe(({ total }) => ({ result: { total }, accesses: [select(total)] }))).toEqual(NO_EFFECTS);
});

test('a row that only the first read creates is a first write', async () => {
  const insert = createStatement('INSERT carts');
  expect(await observe(({ reads }) => ({ accesses: reads === 1 ? [SELECT, insert] : [SELECT] }))).toEqual({
    ...NO_EFFECTS,
    firstWrites: ['INSERT carts'],
    writers: ['show'],
  });
});

test('an upsert that changes a row only the first time is a first write too', async () => {
  const upsert = (reads: number) => createStatement('INSERT carts', { changedRows: reads === 1 ? 1 : 0 });
  expect((await observe(({ reads }) => ({ accesses: [upsert(reads), SELECT] }))).firstWrites).toEqual(['INSERT carts']);
});

test('a read that updates other columns of a table than the updates do is a writer', async () => {
  const setting = (assignment: string) => ({ ...UPDATE, request: `UPDATE totals SET ${assignment} WHERE id = 1` });
  const findWriters = async (assignment: string) =>
    (await observe(() => ({ accesses: [setting(assignment)] }), [setting('calls = 7')])).writers;
  expect([await findWriters('credits = 9'), await findWriters('calls = 8')]).toEqual([['show'], []]);
});

test('a read that always writes is a writer, unless other operations write the same', async () => {
  const show = () => ({ accesses: [SELECT, LOG] });
  expect(await observe(show)).toEqual({ ...NO_EFFECTS, writers: ['show'] });
  expect(await observe(show, [UPDATE, LOG])).toEqual(NO_EFFECTS);
});

test.each([{ changedRows: 0 }, { outcome: 'error' } as const])(
  'a statement with %j has not written',
  async (fields) => {
    expect(await observe(() => ({ accesses: [SELECT, createStatement('DELETE sessions', fields)] }))).toEqual(
      NO_EFFECTS,
    );
  },
);

describe('a reply', () => {
  test('comes from memory if a second read gives it without a query', async () => {
    const { remembered } = await observe((shop) => {
      const accesses = shop.cached === undefined ? [select(shop.total)] : [];
      shop.cached ??= shop.total;
      return { result: { total: shop.cached }, accesses };
    });
    expect(remembered).toEqual(['show']);
  });

  test('comes from memory if the read never asks a store', async () => {
    expect((await observe(({ total }) => ({ result: { total } }))).remembered).toEqual(['show']);
  });

  test.each<[string, (shop: Shop) => StubbedReply]>([
    ['never changes', () => ({ result: { version: 1 } })],
    ['changes with each read', ({ reads }) => ({ result: { reads } })],
    [
      'comes from a view of the table',
      ({ total }) => ({ result: { total }, accesses: [createStatement('SELECT summary', { reply: `${total}` })] }),
    ],
  ])('that %s is not remembered', async (_name, show) => {
    expect(await observe(show)).toEqual(NO_EFFECTS);
  });
});

test('a run that does not finish shows no effects', async () => {
  const model = { ...createStubbedModel(INPUTS, () => () => ({})), trace: async () => 'unfinished' as const };
  const { writers, remembered } = await findReadEffects(INPUTS, model);
  expect([writers, [...remembered.values()].flat()]).toEqual([[], []]);
});
