import { SAMPLE_EVENTS, sampleHistory } from '../../test/support/report/sample-history.js';
import { computeHistoryStatistics } from './statistics.js';

test('what happened, in numbers', () => {
  expect(computeHistoryStatistics(sampleHistory())).toEqual({
    events: 17,
    lasted: 16_000_000,
    operations: 1,
    outcomes: { applied: 1 },
    messages: 4,
    delivered: 4,
    held: 1,
    lost: 0,
    garbled: 0,
    reported: 1,
    faults: 1,
    crashes: 0,
    settled: true,
  });
});

test('what was not answered, and what the harness itself asked', () => {
  const invoke = { v: 'client', k: 'invoke', life: 1, op: 1, body: '{"do":"dump","at":"n1"}' } as const;
  const events = [...SAMPLE_EVENTS.slice(0, 3), { ...invoke, node: 'harness' }];
  expect(computeHistoryStatistics(sampleHistory(events))).toMatchObject({ operations: 1, outcomes: { unanswered: 1 } });
  expect(computeHistoryStatistics(sampleHistory(events))).not.toHaveProperty('settled');
});

test('a timeout is unclear, a definite error failed', () => {
  const invoke = SAMPLE_EVENTS[2]!;
  const end = { v: 'client', node: 'c1', life: 1, op: 1, tx: 'c1-1' } as const;
  expect(computeHistoryStatistics(sampleHistory([invoke, { ...end, k: 'info', why: 'no answer' }])).outcomes).toEqual({
    unclear: 1,
  });
  expect(computeHistoryStatistics(sampleHistory([invoke, { ...end, k: 'fail', why: 'abort' }])).outcomes).toEqual({
    failed: 1,
  });
});

test('nothing', () =>
  expect(computeHistoryStatistics(sampleHistory([]))).toMatchObject({
    events: 0,
    lasted: 0,
    operations: 0,
    outcomes: {},
  }));
