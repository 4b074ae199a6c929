import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';
import { incarnationEndKindsOf, isAlive, liveNodesOf, runMilestonesOf } from './incarnations.js';

const run = (k: string, node?: string): HandWrittenEvent => ({ v: 'run', k, ...(node && { node }) });

test.each(['exit', 'crash', 'stop'])('an incarnation ends at its %s event', (k) => {
  const history = historyFromEvents({}, [
    run('start', 'n1'),
    run('start', 'n2'),
    run(k, 'n1'),
    run('settled'),
    run('stop', 'n2'),
  ]);
  expect([1, 2].map((row) => isAlive(history, history.process[0], row))).toEqual([true, false]);
  expect(liveNodesOf(history)).toEqual(['n2']);
  expect(incarnationEndKindsOf(history).has(history.kind[2])).toBe(true);
});

test.each([
  [['settled', 'healed', 'unsettled', 'done'], { healed: 1, settled: -1, unsettled: 2, done: 3 }],
  [['unsettled', 'settled', 'settled'], { healed: -1, settled: 2, unsettled: -1, done: -1 }],
])('only the last settled or unsettled event counts in %j', (kinds, milestones) => {
  expect(
    runMilestonesOf(
      historyFromEvents(
        {},
        kinds.map((k) => run(k)),
      ),
    ),
  ).toMatchObject(milestones);
});
