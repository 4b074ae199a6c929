import type { AppContext } from '../app/context.js';
import { createTimeEstimate } from './time-estimate.js';

test('the estimate counts the costly runs that are still to come', () => {
  let shown = '';
  let now = 0;
  const context = { openProgress: () => ({ show: (_label: string, text: string) => void (shown = text), clear() {} }) };
  const estimate = createTimeEstimate([1, 1, 1, 60, 60], context as unknown as AppContext, () => now);
  for (const index of [0, 1, 2]) {
    now += 2000;
    estimate.countRun(index);
  }
  estimate.context.openProgress().show('compare', 'in trials');
  expect(shown).toBe('in trials; 2 to go, about 4 minutes');
});
