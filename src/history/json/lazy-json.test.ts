import * as fc from 'fast-check';
import { parseWithExactNumbers } from '../../support/exact-numbers.js';
import { copyLazyJsonFields, createLazyJson, lazyJsonText } from './lazy-json.js';

test('a copy of any object is what JSON makes of it', async () => {
  const values = fc.anything({ withDate: true, withMap: true, withBoxedValues: true, withSparseArray: true });
  await fc.assert(
    fc.property(fc.dictionary(fc.oneof(fc.string(), fc.constant('__proto__')), values), (fields) => {
      const json = createLazyJson(fields);
      expect(copyLazyJsonFields(json)).toEqual(parseWithExactNumbers(JSON.stringify(fields)));
      expect(lazyJsonText(json)).toBe(JSON.stringify(fields));
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('neither the sender nor a receiver can change a captured object', () => {
  const fields = { type: 'a', list: [{ n: 1 }] };
  const json = createLazyJson(fields);
  for (const holder of [fields, copyLazyJsonFields(json) as typeof fields]) {
    holder.type = 'b';
    holder.list[0]!.n++;
  }
  expect(lazyJsonText(json)).toBe('{"type":"a","list":[{"n":1}]}');
});
