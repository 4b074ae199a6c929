import { SYSTEMS } from '../../systems/registry.js';
import { possibleResults } from './possible-results.js';

test.each([
  ['paxos-bank', 'transfer', ['applied', 'refused']],
  ['paxos-bank', 'balance', ['read']],
  ['paxos-bank', 'balance-linearizable', ['applied', 'refused', 'read']],
  ['branch-bank', 'deposit', ['applied']],
])('what a %s can answer to %s', (system, operation, results) => {
  expect(possibleResults(SYSTEMS[system]!.spec, operation)).toEqual(results);
});

test('of a system that does not say it, nobody knows', () => {
  const { spec } = SYSTEMS['paxos-bank']!;
  expect(possibleResults({ ...spec, messages: {} }, 'transfer')).toEqual([]);
});
