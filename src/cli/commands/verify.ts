import { readFileSync, statSync } from 'node:fs';
import { LEVEL_ALIASES, levelImplies } from '../../../checkers/serializability/levels.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import { LOG_FORMATS, readLog } from '../../history/import/formats.js';
import { CertificateFileError, parseCertificate } from '../../history/io/certificate-file.js';
import { digestTransactions } from '../../history/transactions/digest.js';
import { transactionsOf } from '../../history/transactions/from-history.js';
import { assumePreloaded } from '../../history/transactions/preloaded.js';
import { escapeTerminal } from '../../report/escape.js';
import { VERIFICATION_TIMED_OUT } from '../../verify/exhaustive.js';
import { findCertificateFlaw } from '../../verify/verify.js';
import type { AddCommand } from '../command.js';
import { EXIT } from '../exit-code.js';
import { startTimeBudget } from '../flags/check-flags.js';

/** Bytes of a certificate: one of ten million transactions has fewer. */
const MAX_CERTIFICATE_BYTES = 2 ** 28;

/** `touchstone verify`: checks what proves a verdict, knowing nothing of the checker that gave it. */
export const addVerifyCommand: AddCommand = (program, console, finish) => {
  program
    .command('verify')
    .description(
      're-checks a certificate, independently of the checkers: 0 it holds, 1 it does not, 3 it proves nothing, or in no time',
    )
    .argument('<certificate>', 'what check --certificate FILE wrote')
    .argument('<history>', 'the history that it is about')
    .option('--format <format>', 'what kind of log the history is, where its beginning does not show it')
    .option('--budget <time>', 'where orders have to be tried, try no longer than that, such as 60s')
    .addHelpText('after', HELP)
    .action((file: string, log: string, { format, budget }: { format?: string; budget?: string }) => {
      const patience = startTimeBudget({ ...(budget !== undefined && { budget }) });
      if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
        throw unknownNameError('format', format, Object.keys(LOG_FORMATS));
      const document = readCertificate(file);
      const { certificate, history: recorded } = document;
      const history = readLog(log, format, { preloaded: false });
      const logged = transactionsOf(history);
      if ('unsupported' in logged) {
        throw new UsageError(`${log} has no transactions that a certificate could be about: ${logged.unsupported}.`);
      }
      const operations = logged.micro.length;
      const actual = { events: history.length, transactions: logged.count, operations };
      for (const quantity of ['events', 'transactions', 'operations'] as const) {
        if (recorded?.[quantity] === undefined || recorded[quantity] === actual[quantity]) continue;
        throw new UsageError(
          `${file} is about another history: that had ${recorded[quantity]} ${quantity}, and ${log} has ${actual[quantity]}. Give the history that was checked.`,
        );
      }
      const matchesLog = recorded?.digest === undefined || recorded.digest === digestTransactions(logged);
      // What nobody wrote may have counted as the start.
      const transactions = matchesLog ? logged : assumePreloaded(logged)?.log;
      if (transactions === undefined || (!matchesLog && recorded.digest !== digestTransactions(transactions))) {
        throw new UsageError(
          `${file} is about another history: that had as many transactions as ${log}, but not the same. Give the history that was checked.`,
        );
      }
      if (certificate.kind === 'none') {
        const why = `the check gave no certificate for ${certificate.level}: ${certificate.why}`;
        console.out(`${escapeTerminal(`NOTHING TO VERIFY  ${why}`)}\n`);
        finish(EXIT.undecided);
        return;
      }
      const why = findCertificateFlaw(certificate, transactions, patience?.isOver);
      if (why === VERIFICATION_TIMED_OUT) {
        console.out(`UNDECIDED  ${why}. A longer --budget may do.\n`);
        return finish(EXIT.undecided);
      }
      const isPass = PROVES_PASS.has(certificate.kind);
      const condition = isPass && !matchesLog ? ' if what nobody wrote was there before the log began' : '';
      const claim = `the certificate (${certificate.kind}) that ${certificate.level} ${isPass ? 'holds' : 'is violated'}${condition}`;
      const verdictMismatch = findVerdictMismatch(document);
      const problem =
        why !== undefined
          ? `: ${why}`
          : verdictMismatch !== undefined
            ? ` is right, but ${verdictMismatch}`
            : undefined;
      const line =
        problem === undefined
          ? `HOLDS  ${claim}: ${transactions.count} transactions in ${log}.`
          : `DOES NOT HOLD  ${claim}${problem}.`;
      console.out(`${escapeTerminal(line)}\n`);
      finish(problem === undefined ? EXIT.asExpected : EXIT.notAsExpected);
    });
};

type CertificateDocument = ReturnType<typeof parseCertificate>;

const PROVES_PASS: ReadonlySet<string> = new Set(['order', 'commit-order', 'begin-commit-order']);

const HELP = `
Examples:
  touchstone check history.jsonl --level strict-serializable --certificate proof.json
  touchstone verify proof.json history.jsonl
  touchstone verify proof.json history.edn --format edn
`;

/** Why a certificate that holds does not prove the verdict that it comes with; undefined: it does. */
function findVerdictMismatch({ certificate, verdict, options }: CertificateDocument): string | undefined {
  if (verdict === undefined || verdict === 'unknown') return undefined;
  const isPass = PROVES_PASS.has(certificate.kind);
  if (isPass !== (verdict === 'pass')) return `the verdict that it comes with is ${verdict}`;
  const proved = LEVEL_ALIASES[certificate.level]!;
  const requested = LEVEL_ALIASES[String(options?.level ?? 'serializable')];
  if (requested === undefined) return `the verdict that it comes with is about ${JSON.stringify(options!.level)}`;
  const isEnough = isPass ? levelImplies(proved, requested) : levelImplies(requested, proved);
  return isEnough ? undefined : `the verdict that it comes with, ${verdict}, is about ${requested}`;
}

/** Reads the file that `check --certificate` writes. Throws UsageError. */
function readCertificate(file: string): CertificateDocument {
  const hint = 'verify takes the file that check --certificate FILE wrote, then the history.';
  let text: string;
  try {
    const { size } = statSync(file);
    if (size > MAX_CERTIFICATE_BYTES) throw new Error(`it is larger than ${MAX_CERTIFICATE_BYTES} bytes`);
    text = readFileSync(file, 'utf8');
  } catch (error) {
    throw new UsageError(`cannot read the certificate ${file}: ${(error as Error).message}. ${hint}`);
  }
  try {
    return parseCertificate(text);
  } catch (error) {
    if (!(error instanceof CertificateFileError)) throw error;
    throw new UsageError(`${file} is no certificate: ${error.message}. ${hint}`);
  }
}
