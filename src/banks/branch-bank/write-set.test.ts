import * as fc from 'fast-check';
import {
  type BranchWriteId,
  countWritesInSet,
  EMPTY_WRITE_SET,
  hasAllWrites,
  hasWrite,
  unionWriteSets,
  withWrite,
  writeSetOfBody,
} from './write-set.js';

const set = (...ids: BranchWriteId[]) => ids.reduce(withWrite, EMPTY_WRITE_SET);

test('stores contiguous writes as one number and lists the others until the gap is filled', () => {
  const gapped = set(['n1', 1], ['n1', 3], ['n2', 2]);
  expect(gapped).toEqual({
    seen: { n1: 1 },
    also: [
      ['n1', 3],
      ['n2', 2],
    ],
  });
  expect(withWrite(gapped, ['n1', 2])).toEqual({ seen: { n1: 3 }, also: [['n2', 2]] });
  expect(set(['n1', 1], ['n1', 1])).toEqual({ seen: { n1: 1 } });
});

test('extracts only the write set from a message body, and treats malformed fields as empty', () => {
  expect(writeSetOfBody({ type: 'query_ok', balance: 4, seen: { n1: 2 }, also: [['n2', 3]] })).toEqual({
    seen: { n1: 2 },
    also: [['n2', 3]],
  });
  expect(writeSetOfBody({ type: 'query' })).toEqual(EMPTY_WRITE_SET);
  expect(writeSetOfBody({ type: 'query', seen: null, also: 'all' })).toEqual(EMPTY_WRITE_SET);
});

test('membership, union, size and inclusion agree with a plain set of strings', async () => {
  const ids = fc.array(fc.tuple(fc.constantFrom('n1', 'n2'), fc.integer({ min: 1, max: 6 })), { maxLength: 10 });
  const toStrings = (list: readonly BranchWriteId[]) => new Set(list.map(String));
  await fc.assert(
    fc.property(ids, ids, (a, b) => {
      const both = unionWriteSets(set(...a), set(...b));
      const expected = toStrings([...a, ...b]);
      const all = ['n1', 'n2'].flatMap((by) => [1, 2, 3, 4, 5, 6, 7].map((seq): BranchWriteId => [by, seq]));
      expect(all.filter((id) => hasWrite(both, id)).map(String)).toEqual(
        all.map(String).filter((id) => expected.has(id)),
      );
      expect(countWritesInSet(both)).toBe(expected.size);
      expect(both).toEqual(set(...b, ...a));
      expect(hasAllWrites(set(...a), set(...b))).toBe([...toStrings(b)].every((id) => toStrings(a).has(id)));
    }),
    { seed: 6, numRuns: 300 },
  );
});
