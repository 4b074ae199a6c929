import { sampleHistory } from '../../test/support/report/sample-history.js';
import { whyNoFinalState } from '../evidence/faults/preconditions.js';
import { isRemedyFutile } from './run-checker.js';

test('a failure of "given" is not blamed on the time to settle', () => {
  const history = sampleHistory([{ v: 'run', k: 'given', why: '"login" ended with: timeout' }]);
  expect(whyNoFinalState(history)).toEqual(['incomplete-history', 'a request of "given" failed']);
  expect(isRemedyFutile(history, 'incomplete-history')).toBe(true);
});
