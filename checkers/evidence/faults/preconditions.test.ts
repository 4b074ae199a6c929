import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import {
  findUntoleratedFault,
  firstStateLoss,
  firstUntoleratedCrash,
  firstUntoleratedRestart,
  whyNoQuorum,
} from './preconditions.js';

const run = (k: string, node?: string, life = 1): HandWrittenEvent => ({ v: 'run', k, ...(node && { node, life }) });
const FLIP: HandWrittenEvent = { v: 'disk', k: 'flipped', node: 'n2' };
const { spec, conditions } = minimalHeader();
const CRASH_TOLERANT = { spec: { ...spec, tolerates: { ...spec.tolerates, crashes: true } } };

test.each<[string, HandWrittenEvent[], crash: number, restart: number, stateLoss: number | undefined]>([
  ['a run without faults', [run('start', 'n1'), run('done'), run('stop', 'n1')], -1, -1, undefined],
  ['the history starts with a crash', [run('crash', 'n1'), FLIP, run('start', 'n1', 2)], 0, 2, 0],
  ['the history starts with a second incarnation', [run('start', 'n1', 2), run('done')], 0, 0, 0],
  ['a bit flips before a crash', [FLIP, run('crash', 'n1')], 1, -1, 0],
  ['a bit flips and no node crashes', [run('start', 'n1'), FLIP], -1, -1, 1],
  ['two nodes crash', [run('start', 'n1'), run('crash', 'n2'), run('crash', 'n1')], 1, -1, 1],
  ['a client crashes', [run('start', 'n1'), run('crash', 'c1')], -1, -1, undefined],
])('finds the first crash, restart and loss of state: %s', (_, lines, ...rows) => {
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

test('names exactly the faults that the system does not tolerate', () => {
  const all = { loss: true, duplication: true, reordering: true, crashes: true };
  expect(findUntoleratedFault(historyFromEvents({ ...CRASH_TOLERANT, conditions: all }, []))?.why).toBe(
    'the scenario injects message loss, message duplication and message reordering, which test does not tolerate',
  );
  expect(
    findUntoleratedFault(historyFromEvents({ ...CRASH_TOLERANT, conditions: { ...conditions, crashes: true } }, []))
      ?.why,
  ).toBeUndefined();
});

test.each([
  [3, 1, false],
  [3, 2, true],
  [4, 1, false],
  [4, 2, true],
])('a cluster of %i nodes with %i down has lost its quorum: %s', (count, down, isBlocked) => {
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
