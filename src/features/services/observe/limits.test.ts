import {
  createScriptInputs,
  createStubbedModel,
  type StubbedReply,
  type StubbedService,
} from '../../../../test/support/fake-service/script-model.js';
import { findLimit, MAX_REPETITIONS } from './limits.js';

const INPUTS = createScriptInputs('add: {http: POST /add}');
const REFUSED: StubbedReply = { effect: 'refused', result: { status: 409 } };

/** `reply` gets the number of the request, from 1. Returns how many requests precede the two that race. */
async function countPreparing(reply: (count: number, waitedMs: number) => StubbedReply, isRealTime = false) {
  function start(): StubbedService {
    let count = 0;
    return (_name, _args, waitedMs) => reply(++count, waitedMs);
  }
  return (await findLimit(INPUTS, createStubbedModel(INPUTS, start, isRealTime), 'add'))?.preparing.length;
}

test.each([
  [1, undefined],
  [2, 1],
  [3, 2],
  [MAX_REPETITIONS - 1, MAX_REPETITIONS - 2],
  [MAX_REPETITIONS, undefined],
])('a limit of %d is raced after %s requests', async (limit, expected) => {
  expect(await countPreparing((count) => (count > limit ? REFUSED : {}))).toBe(expected);
});

test('a reply that says something new from then on shows a limit', async () => {
  expect(await countPreparing((count) => ({ result: { state: count > 4 ? 'waitlisted' : 'booked' } }))).toBe(3);
});

test.each<[string, (count: number) => Record<string, unknown>]>([
  ['numbers and IDs', (count) => ({ total: 5 * count, id: `order-${count}` })],
  ['a word that comes and goes', (count) => ({ state: count === 5 ? 'slow' : 'booked' })],
])('replies that differ in %s show no limit', async (_name, resultOf) => {
  expect(await countPreparing((count) => ({ result: resultOf(count) }))).toBeUndefined();
});

test('a rate limit is left out, because it ends by itself', async () => {
  expect(await countPreparing((count, waitedMs) => (count > 5 && waitedMs < 10_000 ? REFUSED : {}))).toBeUndefined();
});

test.each([
  [429, undefined],
  [409, 4],
])('in real time, only the status %d decides whether a limit lasts', async (status, expected) => {
  expect(await countPreparing((count) => (count > 5 ? { ...REFUSED, result: { status } } : {}), true)).toBe(expected);
});

test('a request that cannot be repeated varies the argument that lets it reach the limit', async () => {
  const inputs = createScriptInputs('book: {http: POST /book, args: {show: {int: [1, 9]}, seat: {int: [1, 50]}}}');
  function start(): StubbedService {
    const taken: Record<string, unknown>[] = [];
    return (_name, args) => {
      const sold = taken.filter(({ show }) => show === args.show);
      if (sold.length === 3 || sold.some(({ seat }) => seat === args.seat)) return REFUSED;
      taken.push(args);
      return {};
    };
  }
  const { preparing, together } = (await findLimit(inputs, createStubbedModel(inputs, start), 'book'))!;
  const countValues = (key: string) =>
    new Set([...preparing, ...together].map((step) => Object(step).do.book[key])).size;
  expect([preparing.length, countValues('show'), countValues('seat')]).toEqual([2, 1, 4]);
  expect(together).toMatchObject([{ client: 'c1' }, { client: 'c2' }]);
});

test('a run that does not finish shows no limit', async () => {
  const model = { ...createStubbedModel(INPUTS, () => () => ({})), trace: async () => 'unfinished' as const };
  expect(await findLimit(INPUTS, model, 'add')).toBeUndefined();
});
