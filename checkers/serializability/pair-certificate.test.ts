import { findCertificateFlaw } from '../../src/verify/verify.js';
import {
  parseListLog,
  parseListLogAsVersions,
  parseVersionedLog,
} from '../../test/support/transactions/parse-ordered-log.js';
import { createSearchBudget } from '../core/search-budget.js';
import { checkKnownOrder } from './known-order/check.js';

/** What others wrote does not count in a part of a log: the certificate must name who did. */
test.each([
  ['own elements around that of another', parseListLog(['0: a x 1; a x 2; r x 1,3,2', '1: a x 3']), 'internal', 3],
  ['two lists', parseListLog(['0: a x 1', '1: a x 2', '2: r x 1', '3: r x 2,1']), 'incompatible-order', 4],
  ['an aborted element', parseListLog(['0 fail: a x 1', '1: r x 1']), 'G1a', 2],
  ['two reads of one', parseListLogAsVersions(['0: a x 1', '1: r x -; r x 1']), 'non-repeatable-read', 3],
  [
    'two versions in place of one',
    parseVersionedLog(['0: w x 1<-', '1: w x 2<1', '2: w x 3<1']),
    'incompatible-order',
    3,
  ],
])('%s', (_, log, anomaly, operations) => {
  const { certificate } = checkKnownOrder(log, 'read-atomic', createSearchBudget());
  expect(certificate).toMatchObject({ kind: 'pair', anomaly });
  expect('operations' in certificate && certificate.operations.length).toBe(operations);
  expect(findCertificateFlaw(certificate, log)).toBeUndefined();
});
