import { SAMPLE_EVENTS, sampleHistory } from '../../test/support/report/sample-history.js';
import { computeHistoryStatistics } from './statistics.js';

test('counts operations, messages, faults and events', () => {
  expect(computeHistoryStatistics(sampleHistory())).toEqual({
    events: 17,
    duration: 16_000_000,
    operations: 1,
    outcomes: { applied: 1 },
    messages: 4,
    delivered: 4,
    held: 1,
    lost: 0,
    malformed: 0,
    localEvents: 1,
    faults: 1,
    crashes: 0,
    settled: true,
  });
});

test("counts an open operation as pending and ignores the harness's own operations", () => {
  const invoke = { v: 'client', k: 'invoke', life: 1, op: 1, body: '{"do":"dump","at":"n1"}' } as const;
  const events = [...SAMPLE_EVENTS.slice(0, 3), { ...invoke, node: 'harness' }];
  expect(computeHistoryStatistics(sampleHistory(events))).toMatchObject({ operations: 1, outcomes: { pending: 1 } });
  expect(computeHistoryStatistics(sampleHistory(events))).not.toHaveProperty('settled');
});

test('counts a timeout as indeterminate and a definite error as failed', () => {
  const invoke = SAMPLE_EVENTS[2]!;
  const end = { v: 'client', node: 'c1', life: 1, op: 1, tx: 'c1-1' } as const;
  expect(computeHistoryStatistics(sampleHistory([invoke, { ...end, k: 'info', why: 'no answer' }])).outcomes).toEqual({
    indeterminate: 1,
  });
  expect(computeHistoryStatistics(sampleHistory([invoke, { ...end, k: 'fail', why: 'abort' }])).outcomes).toEqual({
    failed: 1,
  });
});

test('handles an empty history', () =>
  expect(computeHistoryStatistics(sampleHistory([]))).toMatchObject({
    events: 0,
    duration: 0,
    operations: 0,
    outcomes: {},
  }));
