import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import {
  firstStateLoss,
  firstUntoleratedCrash,
  firstUntoleratedRestart,
  whyFaultsNotTolerated,
  whyNoQuorum,
} from './preconditions.js';

const run = (k: string, node?: string, life = 1): HandWrittenEvent => ({ v: 'run', k, ...(node && { node, life }) });
const FLIP: HandWrittenEvent = { v: 'disk', k: 'flipped', node: 'n2' };
const { spec, conditions } = minimalHeader();
const CRASH_TOLERANT = { spec: { ...spec, tolerates: { ...spec.tolerates, crashes: true } } };

test.each<[string, HandWrittenEvent[], end: number, back: number, forgetting: number | undefined]>([
  ['nothing happens', [run('start', 'n1'), run('done'), run('stop', 'n1')], -1, -1, undefined],
  ['a record begins with a crash', [run('crash', 'n1'), FLIP, run('start', 'n1', 2)], 0, 2, 0],
  ['it begins with a later life', [run('start', 'n1', 2), run('done')], 0, 0, 0],
  ['a bit turns over first', [FLIP, run('crash', 'n1')], 1, -1, 0],
  ['a bit turns over, and nobody falls', [run('start', 'n1'), FLIP], -1, -1, 1],
  ['two fall', [run('start', 'n1'), run('crash', 'n2'), run('crash', 'n1')], 1, -1, 1],
  ['a client falls', [run('start', 'n1'), run('crash', 'c1')], -1, -1, undefined],
])('where a node may have forgotten something: %s', (_, lines, ...rows) => {
  const history = historyFromEvents({}, lines);
  expect([
    firstUntoleratedCrash(history),
    firstUntoleratedRestart(history, 'n1'),
    firstStateLoss(history)?.row,
  ]).toEqual(rows);
  const tolerant = historyFromEvents(CRASH_TOLERANT, lines);
  const flipped = lines.includes(FLIP) ? lines.indexOf(FLIP) : undefined;
  expect([
    firstUntoleratedCrash(tolerant),
    firstUntoleratedRestart(tolerant, 'n1'),
    firstStateLoss(tolerant)?.row,
  ]).toEqual([-1, -1, flipped]);
});

test('all faults are named that a system does not promise to withstand, and no others', () => {
  const all = { loss: true, duplication: true, reordering: true, crashes: true };
  expect(whyFaultsNotTolerated({ ...minimalHeader(), ...CRASH_TOLERANT, conditions: all })).toBe(
    "the scenario's faults lose messages and repeat messages and let messages overtake, which test does not promise to withstand",
  );
  expect(
    whyFaultsNotTolerated({ ...minimalHeader(), ...CRASH_TOLERANT, conditions: { ...conditions, crashes: true } }),
  ).toBeUndefined();
});

test.each([
  [3, 1, false],
  [3, 2, true],
  [4, 1, false],
  [4, 2, true],
])('of %i nodes %i are down at the end: blocked is %s', (count, down, isBlocked) => {
  const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  for (const end of ['settled', 'unsettled']) {
    const lines = [
      ...nodes.map((node, i) => run(i < down ? 'crash' : 'start', node)),
      run(end),
      run('stop', nodes.at(-1)),
    ];
    expect(whyNoQuorum(historyFromEvents({ nodes }, lines)) !== undefined).toBe(isBlocked);
  }
});
