import type { Command, Option } from 'commander';
import type { CheckSelection } from '../../app/check-selection.js';
import { type OptionsAffecting, VERDICT_OPTIONS } from '../../app/options/option-table.js';
import { formatOptions } from '../../app/options/run-request.js';
import { UsageError } from '../../app/usage-error.js';
import {
  type AssignmentFlags,
  assignmentOutputArgs,
  readAssignmentOutput,
  wantsAssignmentOutput,
} from '../../features/courses/command/read-output.js';
import { INPUT_CONFIG_HELP, SETS_OPTION } from '../../features/courses/inputs/input-settings.js';
import type { History } from '../../history/history.js';
import { HistoryError } from '../../history/io/errors.js';
import { findLogs } from '../../history/logs/store.js';
import type { Report } from '../../report/report.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { isSystemPath } from '../../scenario/system-file/load.js';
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
  warnIgnoredFlags,
} from './check-flags.js';
import { addOptions, declareOption } from './option-flags.js';

/** The flags that `check` and `report` share. */
export interface CheckCommandFlags
  extends Omit<CheckFlags, 'system'>,
    AssignmentFlags,
    ReportFlags,
    Partial<Record<OptionsAffecting<'verdict'>, unknown>> {
  certificate?: string;
}

/** Adds those flags. Each command defines `--output` and `--html` itself, because their meanings differ. */
export function addCheckCommandFlags(command: Command, { output, html }: Record<'output' | 'html', Option>): Command {
  addLogFlags(command.option(...CHECK_OPTIONS.checker))
    .option('--budget <time>', 'give up with the verdict unknown after this time, such as 60s or 5m')
    .option('--certificate <file>', 'write a proof of the verdict, which touchstone verify can check')
    .addOption(html)
    .option(
      '--system <name>',
      "the file that defines the history's system, to run its own checkers; or, with --input, the built-in system whose assignment outputs to check",
    )
    .option('--input <file>', 'the assignment input that the program was given; requires --system')
    .addOption(output)
    .addOption(declareOption('config', INPUT_CONFIG_HELP))
    .option(...SETS_OPTION)
    .option('--patterns <file>', 'describes the lines of an assignment output that are not in a usual format');
  return addReportFlags(addOptions(command, VERDICT_OPTIONS));
}

/** Validates the flags and converts them to a check selection. Throws UsageError. */
export async function parseCheckCommandFlags(
  options: CheckCommandFlags,
  console: CliConsole,
): Promise<CheckSelection & CheckOverrides> {
  validateCheckFlags(options);
  const selection = await parseCheckFlags(hasSystemFile(options) ? options : { ...options, system: undefined });
  // Rejects an invalid --budget before any work is done. Each history gets its own budget later.
  startTimeBudget(options);
  if (options.system !== undefined && !hasSystemFile(options)) {
    const { format, total, negativeBalances, preloaded } = options;
    if (format !== undefined)
      throw new UsageError('--format cannot be used with assignment outputs, which --system and --input describe.');
    warnIgnoredFlags(
      {
        '--total': total,
        '--negative-balances': negativeBalances,
        [preloaded ? '--preloaded' : '--no-preloaded']: preloaded,
        '--initial': options.initial,
        '--nil-reads': options.nilReads,
      },
      'with assignment outputs, which --system and --input describe',
      console,
    );
  }
  if (options.config !== undefined && options.input === undefined)
    throw new UsageError('--config describes the bank of an assignment input, so it requires --system and --input.');
  if (options.sets !== undefined && options.input === undefined)
    throw new UsageError('--sets selects sets of an assignment input, so it requires --system and --input.');
  if (options.patterns !== undefined && options.input === undefined)
    throw new UsageError('--patterns describes assignment outputs, so it requires --system and --input.');
  return selection;
}

/** One input to check. `again` are the arguments of the command that checks it alone. */
export interface CheckInput {
  name: string;
  read(): History;
  again: string[];
  /** Overrides the report's title, path and `show` flags. */
  reportFields: Pick<Report, 'scenario' | 'history' | 'showFlags'>;
}

/** Whether `--system` names a system file. Otherwise it belongs to the flags for assignment outputs. */
function hasSystemFile({ system, input, output }: CheckCommandFlags): boolean {
  return system !== undefined && isSystemPath(system) && input === undefined && output === undefined;
}

/** Returns the histories, logs or assignment output that the arguments name. Throws UsageError. */
export function resolveCheckInputs(files: readonly string[], options: CheckCommandFlags): CheckInput[] {
  const again = (args: string[]) => [
    'check',
    ...args,
    ...formatCheckFlags(options),
    ...formatOptions(options, VERDICT_OPTIONS),
  ];
  if (!hasSystemFile(options) && wantsAssignmentOutput(options)) {
    if (files.length > 0) throw new UsageError('--output cannot be combined with history files.');
    const name = options.output!.join(', ');
    // The history is generated in memory, so it has no path.
    const reportFields = { scenario: `output ${name}`, history: undefined };
    return [
      { name, read: () => readAssignmentOutput(options), again: again(assignmentOutputArgs(options)), reportFields },
    ];
  }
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
    again: again([name]),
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
