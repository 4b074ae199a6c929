import { SYSTEMS } from '../../banks/registry.js';
import { possibleResults } from './possible-results.js';

test.each([
  ['paxos-bank', 'transfer', ['applied', 'refused']],
  ['paxos-bank', 'balance', ['read']],
  ['paxos-bank', 'balance-linearizable', ['applied', 'refused', 'read', 'moved']],
  ['branch-bank', 'deposit', ['applied']],
])('lists the results of %s for %s', (system, operation, results) => {
  expect(possibleResults(SYSTEMS[system]!.spec, operation)).toEqual(results);
});

test('returns an empty list if the spec lists no results', () => {
  const { spec } = SYSTEMS['paxos-bank']!;
  expect(possibleResults({ ...spec, messages: {} }, 'transfer')).toEqual([]);
});
