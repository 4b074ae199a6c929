import { readFileSync, writeSync } from 'node:fs';
import { serializability } from '../../checkers/serializability/checker.js';
import { runChecker } from '../../checkers/verdict/run-checker.js';
import { findCertificateFlaw } from '../../src/features/logs/verify/verify.js';
import type { Certificate } from '../../src/history/certificate.js';
import { readHistoryFile } from '../../src/history/io/read.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import type { Transactions } from '../../src/history/transactions/model.js';
import { measureSeconds, parseJsonLines } from '../parse-lines.js';

/** The cost of checking one file at one level, in seconds and MiB. */
export interface CheckMeasurement {
  verdict: string;
  /** The baseline: JSON.parse of every line. */
  parsing: number;
  /** Reading the file and extracting its transactions. */
  reading: number;
  /** From the extracted transactions to the verdict. */
  checking: number;
  /** Peak memory up to the verdict, and memory before the measurement started. */
  peak: number;
  idle: number;
  /** The kind of the certificate. */
  certificate: string;
}

/** The cost of parsing the certificate and verifying it against the transactions, which are already in memory. */
export interface VerifyMeasurement {
  verifying: number;
  answer: string;
  /** Peak memory up to the end of verification. */
  peakVerified: number;
}

// Usage: node measure.js FILE LEVEL. Each measurement runs in its own process so that peak memory is its own. It prints
// one JSON line after the check and another after verification.
const [file, level] = process.argv.slice(2) as [string, string];
const idle = peakMiB();
const startedAt = performance.now();
const history = readHistoryFile(file);
const transactions = transactionsOf(history);
if ('unsupported' in transactions) throw new Error(transactions.unsupported);
const readAt = performance.now();
const { verdict, reason, ...proof } = runChecker(serializability, history, { level });
const checkedAt = performance.now();
const certificate = (proof.certificate ?? {
  kind: 'none',
  level,
  why: 'the checker returned no certificate',
}) as Certificate;
const peakAtVerdict = peakMiB();
printJson<CheckMeasurement>({
  verdict: reason === undefined ? verdict : `${verdict} (${reason})`,
  reading: (readAt - startedAt) / 1000,
  checking: (checkedAt - readAt) / 1000,
  peak: peakAtVerdict,
  idle,
  parsing: timeJsonParse(),
  certificate: certificate.kind,
});
printJson<VerifyMeasurement>(measureVerification(JSON.stringify(certificate), transactions));

function timeJsonParse(): number {
  const bytes = readFileSync(file);
  return measureSeconds(() => parseJsonLines(bytes));
}

function measureVerification(text: string, log: Transactions): VerifyMeasurement {
  let answer = '';
  const verifying = measureSeconds(() => {
    const certificateRead = JSON.parse(text) as Certificate;
    const rejection = certificateRead.kind === 'none' ? undefined : findCertificateFlaw(certificateRead, log);
    answer = certificateRead.kind === 'none' ? '-' : rejection === undefined ? 'holds' : `DOES NOT HOLD: ${rejection}`;
  });
  return { verifying, answer, peakVerified: peakMiB() };
}

function printJson<T>(value: T): void {
  writeSync(1, `${JSON.stringify(value)}\n`);
}

function peakMiB(): number {
  return process.resourceUsage().maxRSS / 1024;
}
