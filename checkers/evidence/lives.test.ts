import { type HandWritten, historyFrom } from '../../src/history/files/from-lines.js';
import { isAlive, lifeEnds, livingNodes, runCourse } from './lives.js';

const run = (k: string, node?: string): HandWritten => ({ v: 'run', k, ...(node && { node }) });

test.each(['exit', 'crash', 'stop'])('a life is over at its %s', (k) => {
  const history = historyFrom({}, [
    run('start', 'n1'),
    run('start', 'n2'),
    run(k, 'n1'),
    run('settled'),
    run('stop', 'n2'),
  ]);
  expect([1, 2].map((row) => isAlive(history, history.process[0], row))).toEqual([true, false]);
  expect(livingNodes(history)).toEqual(['n2']);
  expect(lifeEnds(history).has(history.kind[2])).toBe(true);
});

test.each([
  [['settled', 'healed', 'unsettled', 'done'], { healed: 1, settled: -1, unsettled: 2, done: 3 }],
  [['unsettled', 'settled', 'settled'], { healed: -1, settled: 2, unsettled: -1, done: -1 }],
])('of %j it counts how the run ended', (kinds, course) => {
  expect(
    runCourse(
      historyFrom(
        {},
        kinds.map((k) => run(k)),
      ),
    ),
  ).toMatchObject(course);
});
