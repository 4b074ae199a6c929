import { formatUnmatchedRequest } from '../../../../checkers/evidence/faults/futile-faults.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { parsePostgresql } from '../traffic/postgresql/dialect.js';
import { describeUnmatchedPattern, mergePatternRemarks } from './unmatched-patterns.js';

const REQUESTS = [
  'BEGIN',
  'SELECT n FROM stock',
  'INSERT INTO orders VALUES (1)',
  'UPDATE stock SET n = 1',
  'COMMIT',
].map(
  (request) =>
    ({ protocol: 'postgresql', from: 'n1', to: 'db1', request, ...parsePostgresql(request).fields }) as TrafficExchange,
);

test('shows the nearest requests for a pattern that matches none', () => {
  expect(describeUnmatchedPattern({ message: 'UPDATE stock', wire: {} }, REQUESTS)).toBeUndefined();
  expect(describeUnmatchedPattern({ message: 'UPDATE stocks', wire: {} }, REQUESTS)).toMatch(
    /^no request matched "UPDATE stocks". Nearest: "UPDATE stock SET n" from n1 to db1, /,
  );
  expect(describeUnmatchedPattern({ message: 'COMMIT', from: 'n2', wire: { from: ['n2'] } }, REQUESTS)).toMatch(
    /^no request from n2 matched "COMMIT". Nearest: "COMMIT" from n1 to db1/,
  );
});

test('the nearest requests replace the general advice', () => {
  const pattern = { message: 'UPDATE stocks', wire: {} };
  expect(mergePatternRemarks(['other', formatUnmatchedRequest(pattern)], [pattern], REQUESTS)).toEqual([
    'other',
    expect.stringContaining('Nearest'),
  ]);
});
