import { readFileSync, statSync } from 'node:fs';
import { LEVEL_ALIASES, levelImplies } from '../../../checkers/engines/transactions/levels.js';
import { EXIT } from '../../app/exit-code.js';
import { importOptionsOf } from '../../app/import-options.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import type { AddCommand } from '../../cli/command.js';
import type { CliConsole } from '../../cli/console.js';
import {
  CHECK_OPTIONS,
  type CheckFlags,
  formatCheckFlags,
  printImportWarnings,
  startTimeBudget,
} from '../../cli/flags/check-flags.js';
import type { Certificate, LinearizationCertificate } from '../../history/certificate.js';
import { digestCalls } from '../../history/digest-calls.js';
import { skippedWriteOf } from '../../history/import-notes.js';
import { CertificateFileError, parseCertificate } from '../../history/io/certificate-file.js';
import { LOG_FORMATS, readLog } from '../../history/logs/read-log.js';
import { digestTransactions } from '../../history/transactions/digest.js';
import { transactionsOf } from '../../history/transactions/from-history.js';
import { assumePreloaded } from '../../history/transactions/preloaded.js';
import { escapeTerminal } from '../../report/escape.js';
import { decodeText } from '../../support/text/plain-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { VERIFICATION_TIMED_OUT } from './verify/exhaustive.js';
import { findLinearizationFlaw } from './verify/linearization/verify.js';
import { findCertificateFlaw } from './verify/verify.js';

/** The size limit for a certificate file. A certificate for ten million transactions is smaller. */
const MAX_CERTIFICATE_BYTES = 2 ** 28;

/** `touchstone verify`. It shares no logic with the checker that produced the certificate. */
export const addVerifyCommand: AddCommand = (program, console, finish) => {
  program
    .command('verify')
    .description('verify a certificate against its history, independently of the checkers')
    .argument('<certificate>', 'a file written by touchstone check --certificate')
    .argument('<history>', 'the history that was checked')
    .option(...CHECK_OPTIONS.format)
    .option('--budget <time>', 'give up after this time, such as 60s, if the certificate requires a search over orders')
    .addHelpText('after', HELP)
    .action((file: string, log: string, { format, budget }: { format?: string; budget?: string }) => {
      const timeBudget = startTimeBudget({ ...(budget !== undefined && { budget }) });
      if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
        throw unknownValueError('format', format, Object.keys(LOG_FORMATS));
      const document = readCertificate(file);
      const { certificate, history: recorded } = document;
      if (certificate.kind === 'linearization')
        return finish(verifyLinearization({ ...document, certificate }, { file, log, format }, console));
      const history = readLog(log, format, { preloaded: false });
      printImportWarnings(history, log, console);
      const logged = transactionsOf(history);
      if ('unsupported' in logged) {
        throw new UsageError(`${log} has no transactions to verify a certificate against: ${logged.unsupported}.`);
      }
      const operations = logged.micro.length;
      const actual = { events: history.length, transactions: logged.count, operations };
      for (const quantity of ['events', 'transactions', 'operations'] as const) {
        if (recorded?.[quantity] === undefined || recorded[quantity] === actual[quantity]) continue;
        const unit = quantity === 'operations' ? 'reads and writes' : quantity;
        throw new UsageError(
          `${file} belongs to a different history, which had ${recorded[quantity]} ${unit}; ${log} has ${actual[quantity]}. Pass the history that was checked.`,
        );
      }
      const matchesLog = recorded?.digest === undefined || recorded.digest === digestTransactions(logged);
      // The checker may have treated values that were read but never written as the initial state.
      const transactions = matchesLog ? logged : assumePreloaded(logged)?.log;
      if (transactions === undefined || (!matchesLog && recorded.digest !== digestTransactions(transactions))) {
        throw new UsageError(
          `${file} belongs to a different history, which had as many transactions as ${log} but different ones. Pass the history that was checked.`,
        );
      }
      if (certificate.kind === 'none') {
        const why = `the checker produced no certificate for ${certificate.level}: ${certificate.why}`;
        console.out(`${escapeTerminal(`NOTHING TO VERIFY  ${why}`)}\n`);
        finish(EXIT.undecided);
        return;
      }
      const why = findCertificateFlaw(certificate, transactions, timeBudget?.isOver);
      if (why === VERIFICATION_TIMED_OUT) {
        console.out(`UNDECIDED  ${why}. Try a larger --budget.\n`);
        return finish(EXIT.undecided);
      }
      const isPass = PROVES_PASS.has(certificate.kind);
      const condition =
        isPass && !matchesLog ? ', assuming that values with no writer existed before the log began' : '';
      const claim = `${certificate.level} ${isPass ? 'holds' : 'is violated'}${condition}`;
      const subject = `the ${certificate.kind} certificate`;
      const verdictMismatch = findVerdictMismatch(certificate, document);
      let line = `VALID  ${subject} proves that ${claim} (${pluralize(transactions.count, 'transaction')} in ${log}).`;
      if (why !== undefined) line = `INVALID  ${subject} does not prove that ${claim}: ${why}.`;
      else if (verdictMismatch !== undefined)
        line = `INVALID  ${subject} proves that ${claim}, but ${verdictMismatch}.`;
      console.out(`${escapeTerminal(line)}\n`);
      finish(why === undefined && verdictMismatch === undefined ? EXIT.asExpected : EXIT.notAsExpected);
    });
};

type CertificateDocument = ReturnType<typeof parseCertificate>;

/** Replays a linearization and prints the result. Returns the exit code. Throws UsageError. */
function verifyLinearization(
  {
    certificate,
    assumptions = {},
    history: recorded,
    verdict,
  }: CertificateDocument & { certificate: LinearizationCertificate },
  { file, log, format }: { file: string; log: string; format: string | undefined },
  console: CliConsole,
): number {
  const history = readLog(log, format, importOptionsOf({ ...assumptions, model: certificate.model }));
  printImportWarnings(history, log, console);
  if (recorded?.events !== undefined && recorded.events !== history.length)
    throw new UsageError(
      `${file} belongs to a different history, which had ${recorded.events} events; ${log} has ${history.length}. Pass the history that was checked.`,
    );
  if (recorded?.digest !== undefined && recorded.digest !== digestCalls(history).digest)
    throw new UsageError(
      `${file} belongs to a different history, which had as many events as ${log} but different ones. Pass the history that was checked.`,
    );
  const flags = formatCheckFlags(assumptions as CheckFlags);
  const claim = `the ${certificate.model} is linearizable${flags.length === 0 ? '' : `, given ${flags.join(' ')}`}`;
  const skippedWrite = skippedWriteOf(history);
  const why =
    skippedWrite === undefined
      ? findLinearizationFlaw(certificate, history)
      : `the operation ${skippedWrite} was skipped, and it may have written`;
  let line = `VALID  the certificate proves that ${claim} (${pluralize(certificate.order.length, 'operation')} in ${log}).`;
  if (why !== undefined) line = `INVALID  the certificate does not prove that ${claim}: ${why}.`;
  else if (verdict === 'fail')
    line = `INVALID  the certificate proves that ${claim}, but the recorded verdict is fail.`;
  console.out(`${escapeTerminal(line)}\n`);
  return why === undefined && verdict !== 'fail' ? EXIT.asExpected : EXIT.notAsExpected;
}

const PROVES_PASS: ReadonlySet<string> = new Set(['order', 'commit-order', 'begin-commit-order']);

const HELP = `
Examples:
  touchstone check history.jsonl --level strict-serializable --certificate proof.json
  touchstone verify proof.json history.jsonl
  touchstone verify proof.json history.edn --format edn

Exit codes: 0 the certificate is valid, 1 it is invalid, 2 bad usage or input, 3 the file contains no proof or the budget
ran out.
`;

/** Returns why a correct certificate does not support the verdict recorded with it, or undefined if it does. */
function findVerdictMismatch(certificate: Certificate, { verdict, options }: CertificateDocument): string | undefined {
  if (verdict === undefined || verdict === 'unknown') return undefined;
  const isPass = PROVES_PASS.has(certificate.kind);
  if (isPass !== (verdict === 'pass')) return `the recorded verdict is ${verdict}`;
  const proved = LEVEL_ALIASES[certificate.level]!;
  const requested = LEVEL_ALIASES[String(options?.level ?? 'serializable')];
  if (requested === undefined) return `the recorded verdict is for the unknown level ${JSON.stringify(options!.level)}`;
  const isEnough = isPass ? levelImplies(proved, requested) : levelImplies(requested, proved);
  return isEnough ? undefined : `the recorded verdict (${verdict}) is for ${requested}`;
}

/** Reads the file that `check --certificate` writes. Throws UsageError. */
function readCertificate(file: string): CertificateDocument {
  const hint = 'Pass the file written by check --certificate first, and the history second.';
  let text: string;
  try {
    const { size } = statSync(file);
    if (size > MAX_CERTIFICATE_BYTES) throw new Error(`it is larger than ${MAX_CERTIFICATE_BYTES} bytes`);
    text = decodeText(readFileSync(file));
  } catch (error) {
    throw new UsageError(`cannot read the certificate ${file}: ${(error as Error).message}. ${hint}`);
  }
  try {
    return parseCertificate(text);
  } catch (error) {
    if (!(error instanceof CertificateFileError)) throw error;
    throw new UsageError(`${file} is not a certificate: ${error.message}. ${hint}`);
  }
}
