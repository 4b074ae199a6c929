import { readFileSync, writeSync } from 'node:fs';
import { runChecker } from '../../checkers/core/run-checker.js';
import { serializability } from '../../checkers/serializability/checker.js';
import type { Certificate } from '../../src/history/certificate.js';
import { readHistoryFile } from '../../src/history/io/read.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import type { Transactions } from '../../src/history/transactions/model.js';
import { findCertificateFlaw } from '../../src/verify/verify.js';
import { measureSeconds, parseJsonLines } from '../parse-lines.js';

/** What one file at one level costs. Seconds and MiB. */
export interface CheckMeasurement {
  verdict: string;
  /** JSON.parse of every line, for comparison. */
  parsing: number;
  /** The file into columns, and its operations into those of transactions. */
  reading: number;
  /** From the columns to the verdict. */
  checking: number;
  /** The most memory the process ever had until the verdict, and how much of that it had before it began. */
  peak: number;
  idle: number;
  /** What kind of certificate came with the verdict. */
  certificate: string;
}

/** What it costs to verify the certificate: its text parsed, and held against the columns, which are there already. */
export interface VerifyMeasurement {
  verifying: number;
  answer: string;
  /** The most memory the process ever had until the answer. */
  peakVerified: number;
}

// A process of its own for every file and level, so that its memory is nobody else's: node measure.js FILE LEVEL. It prints
// one line when it has the verdict, and another when that is verified.
const [file, level] = process.argv.slice(2) as [string, string];
const idle = peakMiB();
const startedAt = performance.now();
const history = readHistoryFile(file);
const transactions = transactionsOf(history);
if ('unsupported' in transactions) throw new Error(transactions.unsupported);
const readAt = performance.now();
const { verdict, reason, ...proof } = runChecker(serializability, history, { level });
const checkedAt = performance.now();
const certificate = (proof.certificate ?? { kind: 'none', level, why: 'there is none' }) as Certificate;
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

function printJson<What>(value: What): void {
  writeSync(1, `${JSON.stringify(value)}\n`);
}

/** MiB. */
function peakMiB(): number {
  return process.resourceUsage().maxRSS / 1024;
}
