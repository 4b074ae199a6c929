import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { mutualExclusion } from './checker.js';

/** n1 grants a lease of 1 s every 1.5 s, each to another node. A grant takes `delays[i]` ms, and its holder enters at once. */
function listBrokenRules(tokens: readonly number[], delays: readonly number[]): string[] {
  const holders = tokens.map((_, i) => `n${i + 2}`);
  const events = tokens.flatMap((token, i) => {
    const [sent, arrived] = [1500 * i, 1500 * i + delays[i]].map((ms) => ms * 1e6 + i);
    const node = holders[i];
    return [
      { t: sent, v: 'relay', k: 'send', node: 'n1', seq: i + 1, to: node, type: 'grant', body: `{"fence":${token}}` },
      { t: arrived, v: 'relay', k: 'deliver', node, from: 'n1', fromSeq: i + 1 },
      ...['enter', 'leave'].map((k) => ({ t: arrived, v: 'node', k, node, body: `{"token":${token}}` })),
    ];
  });
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const header = { spec, nodes: ['n1', ...holders], host: 'sim' as const };
  const history = historyFromEvents(header, events.sort((a, b) => a.t - b.t) as HandWrittenEvent[]);
  return [...new Set(mutualExclusion.check(history, {}).violations.map(({ rule }) => rule))];
}

test('the verdict on tokens depends on the order of their grants, and not on when the holders enter', async () => {
  const delays = fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 3, maxLength: 3 });
  const ascending = fc.uniqueArray(fc.nat(99), { minLength: 3, maxLength: 3 }).map((all) => all.sort((a, b) => a - b));
  await fc.assert(
    fc.property(ascending, delays, ([a, b, c], late) => {
      expect(listBrokenRules([a, b, c], late)).toEqual([]);
      for (const wrong of [
        [b, a, c],
        [a, c, b],
        [a, b, b],
      ])
        expect(listBrokenRules(wrong, late)).toEqual(['token']);
    }),
    { seed: 1, numRuns: 30 },
  );
});
