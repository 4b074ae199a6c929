import type { Command } from 'commander';
import type { TimeBudget } from '../../../checkers/base/checker.js';
import {
  adaptCustomModel,
  type CheckSelection,
  isJepsenBankLog,
  validateCheckSelection,
} from '../../app/check-selection.js';
import { importUserModule, isModulePath, loadCheckers } from '../../app/checker-files.js';
import { formatStartFlags, importOptionsOf, validateLogSettings } from '../../app/import-options.js';
import { parseIntegerFlag } from '../../app/options/numbers.js';
import { VERDICT_OPTIONS } from '../../app/options/option-table.js';
import { parseOptions } from '../../app/options/run-request.js';
import { resolveSystemFlag } from '../../app/system-argument.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { importWarningsOf } from '../../history/import-notes.js';
import { LOG_FORMATS, readLog } from '../../history/logs/read-log.js';
import { escapeTerminal } from '../../report/escape.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { isSystemPath } from '../../scenario/system-file/load.js';
import { parseDuration } from '../../support/parse-duration.js';
import { mainExportOf } from '../../support/typescript/user-modules.js';
import type { CliConsole } from '../console.js';

/** The flags that select checks and describe an imported log. */
export interface CheckFlags {
  checker?: readonly string[];
  level?: string;
  model?: string;
  format?: string;
  total?: string;
  negativeBalances?: boolean;
  preloaded?: boolean;
  initial?: string;
  nilReads?: string;
  budget?: string;
  /** The path of a system file. */
  system?: string | undefined;
}

/** The definitions of the flags that commands add one by one. */
export const CHECK_OPTIONS = {
  checker: [
    '--checker <name...>',
    'run only these checkers, each of which must pass or fail (not unknown): built-in names (see touchstone list checkers) or paths of custom checkers',
  ],
  system: ['--system <file>', "the file that defines the history's system, to run its own checkers"],
  format: ['--format <format>', 'the format of the log (default: detected from its first lines)'],
} as const;

/** Adds the flags that select a model and describe an imported log. */
export function addLogFlags(command: Command): Command {
  return command
    .option('--level <level>', 'check transactions at this isolation level (default: serializable)')
    .option(
      '--model <model>',
      'check the log against this model, such as cas-register or kv, or your own in ./model.js (default: detected from the log)',
    )
    .option(...CHECK_OPTIONS.format)
    .option('--total <amount>', 'the sum of all balances in a Jepsen bank test (default: the sum in the first read)')
    .option('--negative-balances', 'allow negative balances in a Jepsen bank test')
    .option('--preloaded', 'assume that a value that is read but never written existed before the log began')
    .option(
      '--no-preloaded',
      'assume an empty initial state, so that reading a value that was never written is a violation',
    )
    .option('--initial <value>', 'the value of every register or map key before the log began, such as 0')
    .option(
      '--nil-reads <meaning>',
      'what a register read of nil means: "absent" (it had no value) or "ignore" (the result is unknown, as in Knossos)',
    );
}

/** Throws UsageError if a flag has an invalid value. */
export function validateCheckFlags(flags: CheckFlags): void {
  const { level, model, format, total } = flags;
  validateLogSettings(flags);
  validateCheckSelection(isModulePath(model ?? '') ? { level, hasCustomModel: true } : { level, model });
  if (format !== undefined && !Object.hasOwn(LOG_FORMATS, format))
    throw unknownValueError('format', format, Object.keys(LOG_FORMATS));
  if (total !== undefined) parseIntegerFlag('--total', total, 0);
}

/** Converts the flags to a check selection, loading custom checkers from their files. Throws UsageError. */
export async function parseCheckFlags(options: CheckFlags): Promise<CheckSelection & CheckOverrides> {
  const { checker, level, model } = options;
  const system = resolveSystemFlag(options.system);
  const checkers = checker && (await loadCheckers(checker, ' Put histories before --checker.', system));
  return {
    ...parseOptions(options, VERDICT_OPTIONS),
    ...(system !== undefined && { system }),
    ...(checkers !== undefined && { checkers }),
    ...(level !== undefined && { level }),
    ...(model !== undefined && (await parseModelFlag(model))),
  };
}

async function parseModelFlag(model: string): Promise<CheckSelection> {
  if (!isModulePath(model)) return { model };
  return { customModel: adaptCustomModel(mainExportOf(await importUserModule('--model', model)), model) };
}

/** Reads a log as the flags describe it. Throws HistoryError. */
export function readLogWithFlags(path: string, flags: CheckFlags): History {
  return readLog(path, flags.format, importOptionsOf(flags));
}

/** Returns a message for each given flag that needs a Jepsen bank test, if the log is not one. */
export function misappliedBankFlags(history: History, name: string, { total, negativeBalances }: CheckFlags): string[] {
  if (isJepsenBankLog(history)) return [];
  return givenFlags({ '--total': total, '--negative-balances': negativeBalances }).map(
    (flag) =>
      `${flag} applies only to a Jepsen bank test (transfers and reads of all accounts), and ${name} is not one.`,
  );
}

/** Prints what the importer skipped or assumed, and the flags that it could not apply. */
export function printImportWarnings(history: History, name: string, { err }: CliConsole, flags: CheckFlags = {}): void {
  for (const message of misappliedBankFlags(history, name, flags)) err(`${escapeTerminal(message)}\n`);
  for (const warning of importWarningsOf(history)) err(`${escapeTerminal(`${name}: ${warning}.`)}\n`);
}

/** Warns about each given flag. They are not errors, because existing scripts may pass them. `context` completes "has no effect". */
export function warnIgnoredFlags(flags: Record<string, unknown>, context: string, { err }: CliConsole): void {
  for (const flag of givenFlags(flags)) err(`${flag} has no effect ${context}.\n`);
}

function givenFlags(flags: Record<string, unknown>): string[] {
  return Object.keys(flags).filter((name) => flags[name] !== undefined);
}

/** Starts the time budget given with `--budget`. Returns undefined if there is no limit. Throws UsageError. */
export function startTimeBudget({ budget }: CheckFlags): TimeBudget | undefined {
  if (budget === undefined) return undefined;
  const ns = parseDuration(budget, 's');
  if (ns === undefined) throw new UsageError(`--budget must be a duration such as 60s or 5m, but got "${budget}".`);
  const seconds = ns / 1e9;
  const deadline = performance.now() + seconds * 1000;
  return { isOver: () => performance.now() > deadline, seconds };
}

/** Converts the flags back to command-line arguments. */
export function formatCheckFlags(options: CheckFlags): string[] {
  const { checker, level, model, format, total, negativeBalances, budget, system } = options;
  return [
    ...(system !== undefined && isSystemPath(system) ? ['--system', system] : []),
    ...(checker ?? []).flatMap((name) => ['--checker', name]),
    ...(level === undefined ? [] : ['--level', level]),
    ...(model === undefined ? [] : ['--model', model]),
    ...(format === undefined ? [] : ['--format', format]),
    ...(total === undefined ? [] : ['--total', total]),
    ...(negativeBalances === true ? ['--negative-balances'] : []),
    ...formatStartFlags(options),
    ...(budget === undefined ? [] : ['--budget', budget]),
  ];
}
