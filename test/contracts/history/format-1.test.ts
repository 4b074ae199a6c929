import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { countAsPassIfHeld } from '../../../checkers/base/hazards.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { findCertificateFlaw } from '../../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../../src/history/certificate.js';
import type { History } from '../../../src/history/history.js';
import { parseCertificate } from '../../../src/history/io/certificate-file.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { transactionsOf } from '../../../src/history/transactions/from-history.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/**
 * Files that users saved with an old release must still open and get the same verdicts. This folder holds histories and
 * a certificate that version 0.1.0 wrote, before clusters existed. `verdicts.json` has that version's result for each
 * checker: the verdict, or the violated rules. Never regenerate or edit these files.
 */
const FOLDER = join(PACKAGE_ROOT, 'src/history/testdata/format-1');

interface StoredResult {
  events: number;
  ending: History['ending'];
  verdicts: Record<string, string | string[]>;
}

const stored: Record<string, StoredResult> = JSON.parse(readFileSync(join(FOLDER, 'verdicts.json'), 'utf8'));

test.each(Object.entries(stored))('the stored history %s gets its original verdicts', (name, expected) => {
  const history = readHistoryFile(join(FOLDER, `${name}.jsonl.gz`));
  // That version also gave a pass to a check that its run could not have broken.
  const checks = runCheckers(history, history.header.checks).map(countAsPassIfHeld);
  const verdicts = checks.map(({ checker, verdict, violations }) => {
    const rules = new Set(violations.map(({ rule }) => `${checker}/${rule}`));
    return [checker, verdict === 'fail' ? [...rules].sort() : verdict];
  });
  const { length: events, ending } = history;
  expect({ events, ending, verdicts: Object.fromEntries(verdicts) }).toEqual(expected);
});

test('the stored certificate still verifies', () => {
  const transactions = transactionsOf(readHistoryFile(join(FOLDER, 'contention.jsonl.gz')));
  const { certificate, verdict } = parseCertificate(readFileSync(join(FOLDER, 'contention.certificate.json'), 'utf8'));
  if ('unsupported' in transactions) throw new Error(transactions.unsupported);
  expect([verdict, findCertificateFlaw(certificate as Certificate, transactions)]).toEqual(['pass', undefined]);
});
