import type { Command, Option } from 'commander';
import type { CheckSelection } from '../../app/check-selection.js';
import { type OptionsAffecting, VERDICT_OPTIONS } from '../../app/options/option-table.js';
import { formatOptions } from '../../app/options/run-request.js';
import { UsageError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { HistoryError } from '../../history/io/errors.js';
import { findLogs } from '../../history/logs/store.js';
import type { Report } from '../../report/report.js';
import type { CheckOverrides } from '../../run/check-run.js';
import type { CliConsole } from '../console.js';
import { addReportFlags, type ReportFlags } from '../output/report-files.js';
import {
  addLogFlags,
  CHECK_OPTIONS,
  type CheckFlags,
  formatCheckFlags,
  parseCheckFlags,
  readLogWithFlags,
  startTimeBudget,
  validateCheckFlags,
} from './check-flags.js';
import { addOptions } from './option-flags.js';

/** The flags that `check` and `report` share. */
export interface CheckCommandFlags
  extends CheckFlags,
    ReportFlags,
    Partial<Record<OptionsAffecting<'verdict'>, unknown>> {
  certificate?: string;
}

/** Adds those flags. Each command defines `--html` itself, because its meanings differ. */
export function addCheckCommandFlags(command: Command, html: Option): Command {
  addLogFlags(command.option(...CHECK_OPTIONS.checker))
    .option('--budget <time>', 'give up with the verdict unknown after this time, such as 60s or 5m')
    .option('--certificate <file>', 'write a proof of the verdict, which touchstone verify can check')
    .addOption(html)
    .option(
      '--system <name>',
      "the file that defines the history's system, to run its own checkers; or, with --input, the built-in system whose assignment outputs to check",
    );
  return addReportFlags(addOptions(command, VERDICT_OPTIONS));
}

/** Validates the flags and converts them to a check selection. Throws UsageError. */
export async function parseCheckCommandFlags(options: CheckCommandFlags): Promise<CheckSelection & CheckOverrides> {
  validateCheckFlags(options);
  const selection = await parseCheckFlags(options);
  // Rejects an invalid --budget before any work is done. Each history gets its own budget later.
  startTimeBudget(options);
  return selection;
}

/** One input to check. `again` are the arguments of the command that checks it alone. */
export interface CheckInput {
  name: string;
  read(): History;
  again: string[];
  /** Overrides the report's title, path and `show` flags. */
  reportFields: Pick<Report, 'scenario' | 'history' | 'showFlags'>;
  /** Prints what the user can do about an unknown verdict. `check` checks another reading of the same input. */
  advise?(history: History, report: Report, check: (history: History) => Report, console: CliConsole): void;
}

/** Returns the arguments of a command that checks `input` with these flags. */
export function formatCheckCommand(input: readonly string[], options: CheckCommandFlags): string[] {
  return ['check', ...input, ...formatCheckFlags(options), ...formatOptions(options, VERDICT_OPTIONS)];
}

/** Returns the histories and logs that the arguments name. Throws UsageError. */
export function resolveCheckInputs(files: readonly string[], options: CheckCommandFlags): CheckInput[] {
  if (files.length === 0)
    throw new UsageError(
      'check needs at least one history, such as runs/my-run/history.jsonl. Put it before the flags.',
    );
  const logs = files.flatMap(expandFolder);
  if (logs.length > 1 && options.certificate !== undefined)
    throw new UsageError('--certificate writes one file, so it requires exactly one history.');
  const { budget: _, ...showOptions } = options;
  return logs.map((name) => ({
    name,
    read: () => readLogWithFlags(name, options),
    again: formatCheckCommand([name], options),
    // Standard input cannot be read a second time, so the report gets no path to show.
    reportFields:
      name === '-' ? { scenario: 'standard input', history: undefined } : { showFlags: formatCheckFlags(showOptions) },
  }));
}

/** A folder without runs is kept, so that reading it reports the error and the other inputs are still checked. */
function expandFolder(path: string): string[] {
  try {
    return findLogs(path);
  } catch (error) {
    if (error instanceof HistoryError) return [path];
    throw error;
  }
}
