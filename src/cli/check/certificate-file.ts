import { countAsPassIfHeld } from '../../../checkers/base/hazards.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { writeOutputFile } from '../../app/reports/output-paths.js';
import type { CertificateFile, LogAssumptions } from '../../history/certificate.js';
import { digestCalls } from '../../history/digest-calls.js';
import type { History } from '../../history/history.js';
import { digestTransactions } from '../../history/transactions/digest.js';
import { transactionsOf } from '../../history/transactions/from-history.js';
import type { CliConsole } from '../console.js';

/**
 * Writes the first certificate among the verdicts as one line of JSON, and prints a confirmation on stderr. Throws
 * UsageError.
 */
export function writeCertificate(
  file: string,
  checks: readonly Verdict[],
  { history, name, flags }: { history: History; name: string; flags: LogAssumptions },
  console: CliConsole,
): void {
  const check = checks.find(({ certificate }) => certificate !== undefined);
  if (check === undefined) {
    console.err('--certificate: no checker produced a certificate, so no file was written.\n');
    return;
  }
  const { checker, options, verdict } = countAsPassIfHeld(check);
  const certificate = check.certificate as CertificateFile['certificate'];
  const { preloaded, initial, nilReads, negativeBalances } = flags;
  const transactions = transactionsOf(history);
  const size =
    'unsupported' in transactions
      ? { transactions: 0, operations: 0 }
      : {
          transactions: transactions.count,
          operations: transactions.micro.length,
          digest: digestTransactions(transactions),
        };
  const historyInfo = {
    file: name,
    events: history.length,
    ...size,
    ...(certificate.kind === 'linearization' && digestCalls(history)),
  };
  const document: CertificateFile = {
    touchstone: 'certificate',
    checker,
    options,
    verdict,
    certificate,
    ...(certificate.kind === 'linearization' && { assumptions: { preloaded, initial, nilReads, negativeBalances } }),
    history: historyInfo,
  };
  writeOutputFile('--certificate', file, `${JSON.stringify(document)}\n`);
  console.err(`Wrote the ${check.checker} certificate to ${file}.\n`);
}
