import { resolveMemberDate } from './member-date.js';

test.each([
  ['2026-03-01', '2026-03-01T00:00:00Z'],
  ['2026-03-01 12:30', '2026-03-01T12:30:00Z'],
  ['2026-03-01T00:30:15+02:00', '2026-02-28T22:30:15Z'],
  ['2026-02-30', undefined],
  ['2026-03-01T25:00', undefined],
  ['1970-01-01', undefined],
  ['tomorrow', undefined],
])('%s is %s', (date, expected) => {
  expect(resolveMemberDate(date, 0)).toBe(expected);
});

test.each([
  ['2026-03-01T00:00:00Z', '2026-03-01T23:59:00Z'],
  ['2026-03-01T23:58:59Z', '2026-03-01T23:59:00Z'],
  ['2026-03-01T23:59:30Z', '2026-03-02T23:59:00Z'],
])('at %s, today is %s, which is never in the past', (now, expected) => {
  expect(resolveMemberDate('today', Date.parse(now))).toBe(expected);
});
