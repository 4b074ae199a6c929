import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import {
  parseListLog,
  parseListLogAsVersions,
  parseVersionedLog,
} from '../../../test/support/transactions/parse-ordered-log.js';
import { createSearchBudget } from '../../base/search-budget.js';
import { checkKnownOrder } from './known-order/check.js';

// The verifier ignores versions whose writer is not named, so the certificate must name the relevant writers.
test.each([
  [
    "another transaction's element between own appends",
    parseListLog(['0: a x 1; a x 2; r x 1,3,2', '1: a x 3']),
    'internal',
    3,
  ],
  ['two incompatible lists', parseListLog(['0: a x 1', '1: a x 2', '2: r x 1', '3: r x 2,1']), 'incompatible-order', 4],
  ['an aborted element', parseListLog(['0 fail: a x 1', '1: r x 1']), 'G1a', 2],
  ['a non-repeatable read', parseListLogAsVersions(['0: a x 1', '1: r x -; r x 1']), 'non-repeatable-read', 3],
  [
    'two versions that replace the same one',
    parseVersionedLog(['0: w x 1<-', '1: w x 2<1', '2: w x 3<1']),
    'incompatible-order',
    3,
  ],
])('certifies %s', (_, log, anomaly, operations) => {
  const { certificate } = checkKnownOrder(log, 'read-atomic', createSearchBudget());
  expect(certificate).toMatchObject({ kind: 'pair', anomaly });
  expect('operations' in certificate && certificate.operations.length).toBe(operations);
  expect(findCertificateFlaw(certificate, log)).toBeUndefined();
});
