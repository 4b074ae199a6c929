import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { uniqueIds } from './checker.js';

const request = fc.record({
  key: fc.constantFrom('a', 'b'),
  outcome: fc.constantFrom('ok', 'ok', 'fail', 'info'),
  id: fc.constantFrom<unknown>(1, '1', 1.5, false, [1], '[1]', [1, 2], [2, 1], { n: 1, t: 2 }, { t: 2, n: 1 }),
});

test('reports exactly the requests that repeat an earlier ID of their key', async () => {
  let repeated = 0;
  await fc.assert(
    fc.property(fc.array(request, { minLength: 3, maxLength: 12 }), (requests) => {
      const events = requests.flatMap(({ key, outcome, id }): EventLine[] => [
        { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify({ do: 'generate', key }) },
        { v: 'client', k: outcome, node: 'c1', body: JSON.stringify({ id }) },
      ]);
      const issued = requests.filter(({ outcome }) => outcome === 'ok');
      const expected = issued.filter((one, i) =>
        issued.slice(0, i).some((other) => one.key === other.key && isDeepStrictEqual(one.id, other.id)),
      );
      repeated += Number(expected.length > 0);
      const { violations } = uniqueIds.check(historyFromEvents({ clients: ['c1'] }, events), {});
      expect(violations).toHaveLength(expected.length);
    }),
    { seed: 1, numRuns: 500 },
  );
  expect(repeated > 50 && repeated < 450).toBe(true);
});
