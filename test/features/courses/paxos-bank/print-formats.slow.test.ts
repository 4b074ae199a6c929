import { checkPrintFormat, MIN_FORMAT_PASS_RATE, PRINT_FORMATS } from '../../../campaigns/print-formats.js';

test('right outputs in any format pass or are unknown, and none passes with an impossible balance', () => {
  const results = Object.keys(PRINT_FORMATS).flatMap((name) =>
    [0, 1, 2, 3].map((seed) => checkPrintFormat(name, seed)),
  );
  expect(results.flatMap(({ problem }) => problem ?? [])).toEqual([]);
  const passed = results.filter(({ right }) => right.verdict === 'pass');
  expect(passed.length).toBeGreaterThanOrEqual(MIN_FORMAT_PASS_RATE * results.length);
  expect(passed.map(({ changed }) => changed.verdict)).toEqual(passed.map(() => 'fail'));
});
