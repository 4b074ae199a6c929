import * as fc from 'fast-check';
import { digestData, isSameData } from './data-digest.js';
import { fingerprintOf } from './fingerprint.js';

const leaf = fc.constantFrom<unknown>(0, -0, 1, 1.5, Number.NaN, 1n, '1', '', true, null, undefined);
const key = fc.constantFrom('a', 'b');
const { data } = fc.letrec<{ data: unknown }>((tie) => {
  const entries = fc.array(fc.tuple(key, tie('data')), { maxLength: 2 });
  const list = fc.array(tie('data'), { maxLength: 2 });
  return {
    data: fc.oneof(
      { maxDepth: 2 },
      leaf,
      list,
      list.map((values) => new Set(values)),
      entries.map((pairs) => new Map(pairs)),
      entries.map((pairs) => Object.fromEntries(pairs)),
    ),
  };
});

test('equality and hashes agree with fingerprints', async () => {
  const values = await fc.sample(data, { numRuns: 300, seed: 1 });
  const copies = (await fc.sample(data, { numRuns: 300, seed: 1 })).map((value) => ({
    value,
    text: fingerprintOf(value),
  }));
  const disagreements = values.flatMap((one) => {
    const text = fingerprintOf(one);
    const { hash } = digestData(one);
    return copies.filter((other) => {
      const isSame = text === other.text;
      return isSameData(one, other.value) !== isSame || (digestData(other.value).hash === hash) !== isSame;
    });
  });
  expect(disagreements).toEqual([]);
});
