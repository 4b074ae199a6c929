import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { UsageError } from '../../app/usage-error.js';
import { readLog } from '../../history/import/formats.js';
import { escapeTerminal } from '../../report/escape.js';
import { findFirstDifference } from '../../report/first-difference.js';
import { formatHistoryDifference, renderDifferencePage } from '../../report/html/difference-page.js';
import { numberViolations } from '../../report/violations.js';
import type { AddCommand } from '../command.js';
import type { CliConsole } from '../console.js';
import {
  type CheckFlags,
  formatCheckFlags,
  importOptionsFromFlags,
  parseCheckFlags,
  validateCheckFlags,
} from '../flags/check-flags.js';
import { parseIntegerFlag } from '../flags/numbers.js';
import { writeHtmlReport } from '../output/html-file.js';
import { ensureFileWritable, writeOutputFile } from '../output/output-paths.js';

interface Options extends CheckFlags {
  output?: string;
  violation?: string;
}

/** `touchstone report`: a judged history as a page that opens anywhere. */
export const addReportCommand: AddCommand = (program, console, finish) => {
  program
    .command('report')
    .description('writes a page about a history: the verdict, and a picture of each violation')
    .argument('<history>', 'history.jsonl of a run, or a log of another tool')
    .argument('[other]', 'another run of the same: then the page shows where the two first come apart')
    .option('-o, --output <file>', 'where the page goes (default: beside the history)')
    .option('--violation <K>', 'only the K-th violation')
    .option('--checker <name...>', 'as for check')
    .option('--level <level>', 'as for check')
    .option('--model <model>', 'as for check')
    .option('--format <format>', 'as for check')
    .option('--preloaded', 'as for check')
    .option('--no-preloaded', 'as for check')
    .addHelpText('after', HELP)
    .action(async (file: string, other: string | undefined, options: Options) => {
      validateCheckFlags(options);
      if (other !== undefined) return finish(compareHistories(file, other, options, console));
      const violationNumber =
        options.violation === undefined ? undefined : parseIntegerFlag('--violation', options.violation, 1);
      const outputPath = options.output ?? defaultOutputPath(file);
      ensureFileWritable('--output', outputPath);
      const selection = await parseCheckFlags(options);
      const history = readLog(file, options.format, importOptionsFromFlags(options));
      const checks = runSelectedChecks(history, selection);
      if (violationNumber !== undefined && violationNumber > numberViolations(checks).length)
        throw new UsageError(
          `--violation ${violationNumber}: this history has ${numberViolations(checks).length} that are listed.`,
        );
      const report = buildHistoryReport(history, file, checks, selection, console.program);
      const again = ['check', file, ...formatCheckFlags(options)];
      writeHtmlReport('--output', outputPath, { ...report, again }, history, violationNumber);
      console.out(`${escapeTerminal(outputPath)}\n`);
      finish(0);
    });
};

function compareHistories(file: string, other: string, options: Options, console: CliConsole): number {
  if (options.violation !== undefined) throw new UsageError('--violation is about one history: give one.');
  const outputPath = options.output ?? defaultOutputPath(file, 'difference');
  ensureFileWritable('--output', outputPath);
  const [first, second] = [file, other].map((name) => ({ name, history: readLog(name, options.format, {}) }));
  const runs = [first!, second!] as const;
  const difference = findFirstDifference(first!.history, second!.history);
  writeOutputFile('--output', outputPath, renderDifferencePage(difference, runs));
  const summary =
    difference === undefined ? 'everybody did the same in both' : formatHistoryDifference(difference, runs);
  console.out(`${escapeTerminal(summary)}\n${escapeTerminal(outputPath)}\n`);
  return 0;
}

const HELP = `
Examples:
  touchstone report runs/contention-42/history.jsonl
  touchstone report history.edn --level snapshot-isolation -o finding.html
  touchstone report runs/contention-42/history.jsonl --violation 1 -o for-the-issue.html
  touchstone report runs/before/history.jsonl runs/after/history.jsonl

The page needs nothing else, loads nothing, and executes nothing that is in the history. It is written whatever the verdict; exit code 0.
`;

/** A run's folder has one page; of another log it bears the name. */
function defaultOutputPath(file: string, name = 'report'): string {
  if (file === '-') return `${name}.html`;
  const isRun = existsSync(join(dirname(file), 'verdict.json')) || !statSync(file, { throwIfNoEntry: false })?.isFile();
  return isRun ? join(dirname(file), `${name}.html`) : `${file}.${name === 'report' ? '' : `${name}.`}html`;
}
