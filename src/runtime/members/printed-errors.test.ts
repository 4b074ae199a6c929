import { createPrintedErrorSearch, findRepeatedError } from './printed-errors.js';

const repeat = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `[t=0.00000${index}] ${line(index)}\n`).join('');

test('lines that differ only in numbers count as one error, and the most frequent is chosen', () => {
  const log = repeat(5, () => 'cannot open a') + repeat(6, (index) => `write of entry ${index} failed: EIO`);
  expect(findRepeatedError('n1', log)).toEqual({ member: 'n1', line: 'write of entry 5 failed: EIO', count: 6 });
});

test.each([
  [4, 'cannot open a'],
  [9, 'sent a heartbeat'],
  [9, 'error: dial n2: connection refused'],
  [9, 'error: the request timed out'],
])('%i times "%s" is not quoted', (count, line) => {
  expect(
    findRepeatedError(
      'n1',
      repeat(count, () => line),
    ),
  ).toBeUndefined();
});

test('an exception of shared members explains only the scenario in which it was printed', () => {
  const findPrintedErrors = createPrintedErrorSearch();
  let log = '';
  const review = (added: string) => {
    log += added;
    return findPrintedErrors([{ name: 'n1', readPrinted: () => log }]).exceptions?.map(({ message }) => message);
  };
  const trace = (message: string) => `Traceback (most recent call last):\n  File "app.py", line 3, in f\n${message}\n`;
  expect([trace('KeyError: 1'), 'served\n', trace('KeyError: 2')].map(review)).toEqual([
    ['KeyError: 1'],
    [],
    ['KeyError: 2'],
  ]);
});
