import type { Verdict } from '../../checkers/base/verdict.js';
import { withShortCertificate } from './certificate.js';

const verdict = (transactions: number): Verdict => ({
  checker: 'serializability',
  options: {},
  verdict: 'pass',
  violations: [],
  coverage: { counts: {}, warnings: [], unjudged: [] },
  certificate: {
    kind: 'order',
    level: 'serializable',
    transactions: Array.from({ length: transactions }, (_, t) => t),
  },
});

test('keeps a short certificate and replaces the lists of a long one with a note', () => {
  const short = verdict(10_000);
  expect(withShortCertificate(short)).toBe(short);
  expect(withShortCertificate(verdict(10_001))).toEqual({
    ...short,
    certificate: {
      kind: 'order',
      level: 'serializable',
      omitted: '10001 entries; use check --certificate FILE to write them',
    },
  });
});
