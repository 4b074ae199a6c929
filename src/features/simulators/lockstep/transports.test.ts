import { HANDLING_TIMER } from '../../../history/event.js';
import { createSeenCorrector } from './transports.js';

/** Each output is the `seen` that the program wrote, and the number of the line that it was handling. */
test.each([
  [
    'before its handler',
    [
      [1, 1],
      [2, 2],
      [2, HANDLING_TIMER],
      [3, 3],
    ],
    [1, 2, 2, 3],
  ],
  [
    'after its handler',
    [
      [0, 1],
      [1, 2],
      [2, HANDLING_TIMER],
      [2, 3],
    ],
    [1, 2, 2, 3],
  ],
  [
    'after its handler, and whose first reply waits for the disk',
    [
      [undefined, 1],
      [2, 2],
      [2, 3],
    ],
    [undefined, 2, 3],
  ],
  [
    'before its handler, but holds a line back',
    [
      [1, 1],
      [1, 2],
      [3, 3],
    ],
    [1, 1, 3],
  ],
])('corrects "seen" only where it is late, for a program that sets it %s', (_, outputs, expected) => {
  const correct = createSeenCorrector();
  expect(outputs.map(([seen, handling]) => correct(seen, handling))).toEqual(expected);
});
