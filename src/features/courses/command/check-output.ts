import type { CheckSelection } from '../../../app/check-selection.js';
import { UsageError } from '../../../app/usage-error.js';
import { checkAllInputs } from '../../../cli/check/check-all.js';
import {
  chooseHtmlFile,
  type ReportCommandFlags,
  reportFiles,
  reportOneInput,
  reportOverview,
} from '../../../cli/commands/report.js';
import type { CliConsole } from '../../../cli/console.js';
import { warnIgnoredFlags } from '../../../cli/flags/check-flags.js';
import { type CheckInput, formatCheckCommand, parseCheckCommandFlags } from '../../../cli/flags/check-inputs.js';
import type { CheckOverrides } from '../../../run/check-run.js';
import { areSubmissions, checkSubmissions } from './check-submissions.js';
import { printPatternAdvice } from './pattern-advice.js';
import { type AssignmentFlags, assignmentOutputArgs, ensureOutputFlags, readAssignmentOutput } from './read-output.js';

export type CheckOutputFlags = ReportCommandFlags & AssignmentFlags;

/** Implements `check` for one assignment output, or for submissions. Returns the exit code. */
export async function checkOutputs(
  files: readonly string[],
  options: CheckOutputFlags,
  console: CliConsole,
): Promise<number> {
  const selection = await parseOutputFlags(options, console);
  return areSubmissions(files, options)
    ? checkSubmissions(files, selection, options, console)
    : checkAllInputs([resolveOutput(files, options)], selection, options, console);
}

/** Implements `report` for them. Returns the exit code. */
export async function reportOutputs(
  files: readonly string[],
  flags: CheckOutputFlags,
  console: CliConsole,
): Promise<number> {
  if (flags.input === undefined && (files.length === 0 || files.length === 2)) {
    const ignored = { '--config': flags.config, '--sets': flags.sets, '--patterns': flags.patterns };
    if (files.length === 2) warnIgnoredFlags(ignored, 'when comparing two histories', console);
    return reportFiles(files, flags, console);
  }
  // As in `check`, the files after `--output a` are further parts of that output.
  const output = flags.input === undefined ? undefined : flags.output && [...flags.output, ...files];
  const options = { ...flags, output, html: chooseHtmlFile([flags.o, flags.html]) };
  const selection = await parseOutputFlags(options, console);
  if (areSubmissions(files, options))
    return reportOverview(options, console, (withPage, quiet) => checkSubmissions(files, selection, withPage, quiet));
  return reportOneInput(resolveOutput([], options), output![0], selection, options, console);
}

async function parseOutputFlags(
  options: CheckOutputFlags,
  console: CliConsole,
): Promise<CheckSelection & CheckOverrides> {
  const selection = await parseCheckCommandFlags({ ...options, system: undefined });
  if (options.system !== undefined && options.input !== undefined) {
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

function resolveOutput(files: readonly string[], options: CheckOutputFlags): CheckInput {
  ensureOutputFlags(options);
  if (files.length > 0) throw new UsageError('--output cannot be combined with history files.');
  const name = options.output!.join(', ');
  return {
    name,
    read: () => readAssignmentOutput(options),
    again: formatCheckCommand(assignmentOutputArgs(options), options),
    // The history is generated in memory, so it has no path.
    reportFields: { scenario: `output ${name}`, history: undefined },
    advise: printPatternAdvice,
  };
}
