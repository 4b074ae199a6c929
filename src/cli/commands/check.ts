import { OBJECT_MODELS } from '../../../checkers/linearizability/checker.js';
import { ISOLATION_LEVELS } from '../../../checkers/serializability/levels.js';
import { buildHistoryReport, runSelectedChecks, withImportWarnings } from '../../app/history-report.js';
import { UsageError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { LOG_FORMATS, readLog } from '../../history/import/formats.js';
import { importWarningsOf } from '../../history/import/warnings.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { areSubmissions, checkSubmissions } from '../assignment/check-submissions.js';
import {
  type AssignmentFlags,
  assignmentOutputArgs,
  readAssignmentOutput,
  wantsAssignmentOutput,
} from '../assignment/read-output.js';
import type { AddCommand } from '../command.js';
import { createProgressLine, layoutFor } from '../console.js';
import { handleCliError } from '../error-handler.js';
import { exitCodeOf, worstExitCode } from '../exit-code.js';
import {
  type CheckFlags,
  formatCheckFlags,
  importOptionsFromFlags,
  parseCheckFlags,
  startTimeBudget,
  validateBankFlags,
  validateCheckFlags,
} from '../flags/check-flags.js';
import { addRequirementFlags, formatRequirementFlags, type RequirementFlags } from '../flags/requirement-flags.js';
import { writeCertificate } from '../output/certificate-file.js';
import { createHtmlWriter, HTML_OPTION, type HtmlFlags } from '../output/html-file.js';
import { ensureFileWritable } from '../output/output-paths.js';
import { addReportFlags, ensureReportFilesWritable, type ReportFlags, writeReports } from '../output/report-files.js';

interface Options extends CheckFlags, AssignmentFlags, ReportFlags, RequirementFlags, HtmlFlags {
  certificate?: string;
}

/**
 * `touchstone check`: judges histories that exist. The verdict is about the history, whatever verdict its scenario expected;
 * steps and final balances have to be as the scenario says.
 */
export const addCheckCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('check')
    .description('judges histories that exist: 0 all hold, 1 one is violated, 2 not readable, 3 undecided')
    .argument('[history...]', 'history.jsonl of a run, one written by hand, or a log of another tool')
    .option(
      '--checker <name...>',
      'only these checks, each of which must then be decided (touchstone list checkers, or a file with one of your own)',
    )
    .option('--level <level>', 'judge transactions, and at this isolation level (default: serializable)')
    .option('--model <model>', 'judge single objects, and as this kind of them (default: what the log shows)')
    .option('--format <format>', 'what kind of log it is, where its beginning does not show it')
    .option('--total <amount>', 'what the accounts of a Jepsen bank hold in all (default: what the first read finds)')
    .option('--negative-balances', 'accounts of a Jepsen bank may be below zero')
    .option('--preloaded', 'what transactions read and nobody wrote was there before the log began')
    .option('--no-preloaded', 'nothing was: who reads such has read thin air')
    .option('--budget <time>', 'wait no longer for a verdict than that, such as 60s')
    .option('--certificate <file>', 'write what proves the verdict, as one line of JSON')
    .option(...HTML_OPTION)
    .option('--system <name>', 'judge what a program of your own printed: its system (touchstone list systems), ...')
    .option('--input <file>', '... the original input that it was given ...')
    .option('--output <file...>', '... and the files that it wrote');
  addReportFlags(addRequirementFlags(command))
    .addHelpText('after', HELP)
    .action(async (files: string[], options: Options) => {
      validateCheckFlags(options);
      const selection = await parseCheckFlags(options);
      startTimeBudget(options);
      if (areSubmissions(files, options)) {
        ensureReportFilesWritable(options);
        return finish(checkSubmissions(files, selection, options, console));
      }
      const inputs = resolveInputs(files, options);
      ensureReportFilesWritable(options);
      ensureFileWritable('--certificate', options.certificate);
      const print = options.json === true ? console.err : console.out;
      const layout = layoutFor(console, options.json === true ? 'err' : 'out');
      const progress = createProgressLine(console);
      const reports: Report[] = [];
      const codes: number[] = [];
      const htmlWriter = createHtmlWriter(options, inputs.length);
      for (const [index, { name, read, args, reportFields }] of inputs.entries()) {
        try {
          progress.show(name, 'reading it');
          const budget = startTimeBudget(options);
          const history = read();
          validateBankFlags(history, name, options);
          const onProgress = (text: string): void => progress.show(name, text);
          const checks = withImportWarnings(
            runSelectedChecks(history, selection, onProgress, budget),
            importWarningsOf(history),
          );
          const again = ['check', ...args, ...formatCheckFlags(options), ...formatRequirementFlags(options)];
          const report = {
            ...buildHistoryReport(history, name, checks, selection, console.program),
            ...reportFields,
            again,
          };
          progress.clear();
          for (const warning of importWarningsOf(history))
            console.err(escapeTerminal(`${name}: ${warning}.`).concat('\n'));
          print(`${index > 0 ? '\n' : ''}${renderTerminalReport(report, history, layout)}`);
          if (options.certificate !== undefined)
            writeCertificate(options.certificate, checks, { history, name }, console);
          htmlWriter.add(report, history);
          reports.push(report);
          codes.push(exitCodeOf(report));
        } catch (error) {
          progress.clear();
          codes.push(handleCliError(error, console));
        }
      }
      writeReports(reports, options, console);
      htmlWriter.write();
      finish(worstExitCode(codes));
    });
};

const HELP = `
Steps and final balances of a recorded run have to be as its scenario says, unless --checker or --level ask for less.

Levels, the weaker first: ${Object.keys(ISOLATION_LEVELS).join(', ')}.
strict is strict-serializable. causal, prefix and strong-session- count the order of sessions, strict- that of time.

Models: ${Object.keys(OBJECT_MODELS).join(', ')}.

Formats:
${Object.entries(LOG_FORMATS)
  .map(([name, { says: description }]) => `  ${name.padEnd(10)}  ${description}`)
  .join('\n')}

What each format holds, and how it is judged: specs/logs.md.

Examples:
  touchstone check runs/contention-42/history.jsonl
  touchstone check runs/*/history.jsonl --checker mutual-exclusion --checker lamport-clock
  touchstone check history.jsonl --json | jq .runs[0].verdict
  touchstone check store/latest/history.edn --level snapshot-isolation
  touchstone check history.edn --level strict --certificate proof.json; touchstone verify proof.json history.edn
  touchstone check etcd.log; touchstone check runs/my-run/history.jsonl --model bank
  touchstone check bank.json --format json --total 100 --negative-balances
  zstd -dc hist.txt.zst | touchstone check - --format plume --level causal
  touchstone check --system branch-bank --input input.json --output output.json
  touchstone check --system branch-bank --input input.json submissions/* --csv marks.csv

With --system and --input, each file that is named is what somebody's program printed; so is a folder of files, with all of them. A
folder of folders has one in each.
`;

/** What there is to judge: how it is called, read, and asked for again. */
interface CheckInput {
  name: string;
  read(): History;
  args: string[];
  /** How the report names it. */
  reportFields: Pick<Report, 'scenario' | 'history' | 'showFlags'>;
}

function resolveInputs(files: readonly string[], options: Options): CheckInput[] {
  if (wantsAssignmentOutput(options)) {
    if (files.length > 0) throw new UsageError('--output takes the place of histories: give one or the other.');
    if (options.format !== undefined)
      throw new UsageError('--format is for histories; --output has the form of its system.');
    const name = options.output!.join(', ');
    // What was made of an output is in no file.
    const reportFields = { scenario: `output ${name}`, history: undefined };
    return [{ name, read: () => readAssignmentOutput(options), args: assignmentOutputArgs(options), reportFields }];
  }
  if (files.length === 0)
    throw new UsageError(
      'check takes the path of at least one history, such as runs/my-run/history.jsonl, before its flags.',
    );
  if (files.length > 1 && options.certificate !== undefined)
    throw new UsageError('--certificate names one file, so it goes with one history.');
  const { budget: _, ...showOptions } = options;
  return files.map((name) => ({
    name,
    read: () => readLog(name, options.format, importOptionsFromFlags(options)),
    args: [name],
    // What came by a pipe is in no file.
    reportFields:
      name === '-' ? { scenario: 'standard input', history: undefined } : { showFlags: formatCheckFlags(showOptions) },
  }));
}
