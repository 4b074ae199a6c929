import { formatThousands, pluralize } from './pluralize.js';

test('uses the singular only for a count of one', () => {
  expect([pluralize(1, 'message'), pluralize(0, 'crash', 'crashes'), pluralize(1204567, 'event')]).toEqual([
    '1 message',
    '0 crashes',
    '1,204,567 events',
  ]);
});

test('separates thousands with commas', () => {
  expect([formatThousands(999), formatThousands(1000)]).toEqual(['999', '1,000']);
});
