import { createPrintedErrorSearch } from './printed-errors.js';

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
