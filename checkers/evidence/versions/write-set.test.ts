import * as fc from 'fast-check';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { findWriteNotIn, packWriteId, parseWriteSet, withExtraWrite, writeSetContains } from './write-set.js';

const NODES = ['n1', 'n2', 'n3'];
const history = historyFromEvents({ nodes: NODES }, []);
const write = fc.tuple(fc.nat(2), fc.integer({ min: 1, max: 6 }));
const ALL = NODES.flatMap((_, stream) => [1, 2, 3, 4, 5, 6].map((seq) => ({ stream, seq })));

/** A parsed write set, together with a naive membership test for comparison. */
const set = fc.tuple(fc.array(fc.nat(4), { minLength: 3, maxLength: 3 }), fc.array(write)).map(([upTo, also]) => ({
  parsed: parseWriteSet(history, {
    seen: Object.fromEntries(upTo.map((seq, stream) => [NODES[stream], seq])),
    also: also.map(([stream, seq]) => [NODES[stream], seq]),
  })!,
  has: ({ stream, seq }: (typeof ALL)[number]) =>
    seq <= upTo[stream] || also.some(([by, n]) => by === stream && n === seq),
}));

test('membership and set difference agree with a naive implementation', async () => {
  const property = fc.property(set, set, (one, other) => {
    expect(ALL.filter(({ stream, seq }) => writeSetContains(one.parsed, stream, seq))).toEqual(ALL.filter(one.has));
    const difference = ALL.filter((each) => one.has(each) && !other.has(each));
    expect(difference.length === 0 ? [undefined] : difference).toContainEqual(findWriteNotIn(one.parsed, other.parsed));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('extra writes stay sorted and free of duplicates', async () => {
  const property = fc.property(fc.array(write), (writes) => {
    const ids = writes.reduce<readonly number[]>((all, [stream, seq]) => withExtraWrite(all, stream, seq), []);
    expect(ids).toEqual([...new Set(writes.map(([stream, seq]) => packWriteId(stream, seq)))].sort((a, b) => a - b));
  });
  await fc.assert(property, { seed: 1 });
});

test.each([
  [null, undefined],
  [[1], undefined],
  [{ n9: 1 }, undefined],
  [{ n1: -1 }, undefined],
  [{ n1: 1.5 }, undefined],
  [{ n1: 2 ** 31 }, undefined],
  [{}, {}],
  [{}, [['n9', 1]]],
  [{}, [['n1', 'x']]],
  [{}, ['n1']],
])('rejects seen %j with also %j', (seen, also) => expect(parseWriteSet(history, { seen, also })).toBeUndefined());
