import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { isBlocking } from '../../../checkers/base/obligation.js';
import { type CheckSelection, selectChecks } from '../../app/check-selection.js';
import { EXIT } from '../../app/exit-code.js';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { parseIntegerFlag } from '../../app/options/numbers.js';
import { VERDICT_OPTIONS } from '../../app/options/option-table.js';
import type { Requirements } from '../../app/options/run-request.js';
import { formatOptions } from '../../app/options/run-request.js';
import { ensureOutputFile } from '../../app/reports/output-kinds.js';
import { createOutputDirectory } from '../../app/reports/output-paths.js';
import { findSystemFileArgument } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../banks/registry.js';
import type { AddCommand } from '../../cli/command.js';
import { type CliConsole, contextOf, createProgressLine, layoutFor } from '../../cli/console.js';
import { type CheckFlags, formatCheckFlags, parseCheckFlags, validateCheckFlags } from '../../cli/flags/check-flags.js';
import { JSON_OPTION } from '../../cli/output/report-files.js';
import { readHistoryFile } from '../../history/io/read.js';
import { detectLogFormat } from '../../history/logs/read-log.js';
import { readLogHead } from '../../history/logs/source.js';
import { quoteShellWord, stringifySafely } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { replaceFile } from '../../support/files/replace-file.js';
import { didYouMean } from '../../support/text/did-you-mean.js';
import { pluralize } from '../../support/text/pluralize.js';
import { type MutantResult, rulesNeverViolated, runSystemMutants } from './run-mutants.js';
import { type MutationReport, runHistoryMutations } from './run-mutations.js';
import {
  formatMutantCatalog,
  formatMutationTest,
  type MutationTestReport,
  mutantCatalogJson,
  mutationTestJson,
} from './selftest-report.js';
import { formatSuiteTest, suiteTestJson } from './suite/suite-report.js';
import { testSuite } from './suite/test-suite.js';

interface Options extends Pick<CheckFlags, 'checker' | 'level'>, Pick<Requirements, 'blackBox'> {
  seed: string;
  seeds?: string;
  max: string;
  out?: string;
  json?: boolean;
}

const DEFAULT_SEEDS = '3';
/** The suite of a system file chooses its own checks and seeds. */
const HISTORY_FLAGS = ['max', 'seed', 'checker', 'level'];

/** `touchstone selftest`. */
export const addSelftestCommand: AddCommand = (program, console, finish) => {
  program
    .command('selftest')
    .description(
      'show that a conformance suite or the checkers can fail, by running mutants or by mutating a passing history',
    )
    .argument(
      '[system|history]',
      'a system file whose suite is tested, a built-in system whose mutants are run, or a passing history to mutate (default: the mutants of all built-in systems)',
    )
    .option(
      '--seeds <count>',
      `the number of seeds with which each mutant is run (default: ${DEFAULT_SEEDS}, or as in conform for a system file)`,
    )
    .option('--max <count>', 'the maximum number of events at which each mutation is applied', '5')
    .option('--seed <number>', 'the first seed for mutants, or the seed that chooses where a history is mutated', '1')
    .option('--checker <name...>', "test only these checkers, even if the history's header does not list them")
    .option('--level <level>', 'check transactions at this isolation level')
    .option('--black-box', 'accept a history that passes only with touchstone check --black-box')
    .option(
      '--out <folder>',
      'save each mutated history that a checker missed, or the runs of a system file, to this directory',
    )
    .option(...JSON_OPTION)
    .addHelpText('after', HELP)
    .action(async (target: string | undefined, options: Options, command: Command) => {
      if (target !== undefined && findSystemFileArgument(target) !== undefined) {
        const misplaced = HISTORY_FLAGS.find((name) => command.getOptionValueSource(name) === 'cli');
        if (misplaced !== undefined) throw new UsageError(`--${misplaced} does not apply to a system file. Remove it.`);
        return finish(await printSuiteTest(target, options, console));
      }
      validateCheckFlags(options);
      if (target !== undefined && !Object.hasOwn(SYSTEMS, target))
        return finish(testHistory(target, await parseCheckFlags(options), options, console));
      const systemsWithMutants = Object.keys(SYSTEMS).filter((name) => Object.keys(SYSTEMS[name]!.mutants).length > 0);
      if (target !== undefined && !systemsWithMutants.includes(target))
        throw new UsageError(`${target} has no mutants. Systems with mutants: ${systemsWithMutants.join(', ')}.`);
      return finish(testMutants(target === undefined ? systemsWithMutants : [target], options, console));
    });
};

const HELP = `
A mutant is a reference implementation with a planted bug. For a system file, the reference must pass the suite of "conform",
each of the file's mutants must fail it, and each "must" of its specification needs a scenario and a mutant.

A mutation edits a copy of a history so that it looks as if a node or the recorder had a bug. It also updates the events
that depend on the edit. "touchstone list mutations" shows which rules must detect each mutation. A checker detects it by
reporting a violation, or by reporting that its evidence is malformed or missing. The report counts the two separately.
The history must be a passing Touchstone history.

Examples:
  touchstone selftest ./system.yaml
  touchstone selftest                                     # the mutants of all systems
  touchstone selftest mutex-ledger --seeds 10
  touchstone selftest runs/contention-42/history.jsonl
  touchstone selftest history.jsonl --max 100 --seed 7 --out survivors
  touchstone selftest history.jsonl --checker serializability --json | jq .checkers

Exit codes: 0 everything was detected, 1 a mutant or mutation survived, or a requirement is untested, 2 bad usage or input,
3 the suite is undecided about a mutant. If the reference does not pass the suite, the exit code is that of "conform".
`;

async function printSuiteTest(
  file: string,
  { seeds, out, blackBox, json }: Options,
  console: CliConsole,
): Promise<number> {
  const result = await testSuite(file, { seeds, out, blackBox }, contextOf(console));
  const stream = json === true ? 'err' : 'out';
  console[stream](formatSuiteTest(result, layoutFor(console, stream)));
  if (json === true) console.out(`${stringifySafely(suiteTestJson(result), 2)}\n`);
  return result.code;
}

function testHistory(
  file: string,
  selection: CheckSelection & CheckOverrides,
  options: Options,
  console: CliConsole,
): number {
  const seed = parseIntegerFlag('--seed', options.seed, 0);
  const max = parseIntegerFlag('--max', options.max, 1);
  if (!existsSync(file)) throw unknownTargetError(file);
  const format = detectLogFormat(readLogHead(file));
  if (format !== 'touchstone')
    throw new UsageError(`${file} is another tool's log (${format}). selftest requires a Touchstone history.`);
  const history = readHistoryFile(file);
  if (history.ending === 'torn') throw new UsageError(`${file} is truncated. selftest requires a complete history.`);
  if (options.out !== undefined) createOutputDirectory(options.out);
  const progress = createProgressLine(console);
  try {
    const startedAt = performance.now();
    const checks = runSelectedChecks(history, selection, (text) => progress.show(file, text));
    requirePassing(buildHistoryReport(history, file, checks, selection, console.program), file, options);
    const results = runHistoryMutations(history, selectChecks(history, selection), checks, {
      seed,
      maxSites: max,
      onProgress: ({ done, of, tried }) =>
        progress.show(file, `${done} of ${of} mutation kinds, ${pluralize(tried, 'history', 'histories')} checked`),
    });
    progress.clear();
    if (results.tried.length === 0)
      throw new UsageError(`no mutation applies to ${file}: it has no events that its checks examine.`);
    const seconds = (performance.now() - startedAt) / 1000;
    const flags = [...formatCheckFlags(options), ...formatOptions(options, VERDICT_OPTIONS)];
    const again = ['selftest', file, '--max', String(max), '--seed', String(seed), ...flags];
    const savedHistories = options.out === undefined ? new Map() : saveSurvivors(results, options.out);
    const report: MutationTestReport = {
      file,
      history,
      results,
      seed,
      maxPerMutation: max,
      seconds,
      again,
      savedHistories,
    };
    const isJson = options.json === true;
    (isJson ? console.err : console.out)(
      formatMutationTest(report, console.program, layoutFor(console, isJson ? 'err' : 'out')),
    );
    if (isJson) console.out(`${stringifySafely(mutationTestJson(report), 2)}\n`);
    const hasSurvivors = results.tried.some(({ detections }) =>
      detections.some(({ isFound, excuse }) => !isFound && excuse === undefined),
    );
    return hasSurvivors ? EXIT.notAsExpected : EXIT.asExpected;
  } finally {
    progress.clear();
  }
}

/**
 * Rejects a history that does not pass, because a detected mutation could not be distinguished from an existing violation.
 */
function requirePassing(
  { asExpected, verdict, because, unmet, program, obligations = [] }: Report,
  file: string,
  options: Options,
): void {
  // A mutation can break a check that the run happened not to exercise.
  const open = obligations.filter(isBlocking);
  const isUnexercised = verdict === 'unknown' && open.length > 0 && open.every(({ cause }) => cause === 'chance');
  if (asExpected || isUnexercised) return;
  const why = verdict === 'pass' ? unmet[0]!.summary : because;
  const check = ['check', file, ...formatCheckFlags(options), ...formatOptions(options, VERDICT_OPTIONS)]
    .map(quoteShellWord)
    .join(' ');
  throw new UsageError(
    `selftest requires a passing history, but ${file} ${verdict === 'unknown' ? 'is undecided' : 'fails'}: ${why.replace(/\.$/, '')}. See ${program.join(' ')} ${check}`,
  );
}

function unknownTargetError(name: string): UsageError {
  const suggestion = didYouMean(name, Object.keys(SYSTEMS));
  const hint = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const systems = Object.keys(SYSTEMS).join(', ');
  return new UsageError(`"${name}" is neither a file nor a system.${hint} Systems: ${systems}.`);
}

/** Writes each mutated history that a responsible checker did not detect. */
function saveSurvivors({ tried }: MutationReport, out: string): Map<string, string> {
  const savedHistories = new Map<string, string>();
  for (const { mutation, row, detections, bytes } of tried) {
    if (detections.every(({ isFound }) => isFound)) continue;
    const path = join(out, `${mutation}-${row}.jsonl`);
    ensureOutputFile('--out', path, 'history');
    replaceFile(path, bytes());
    savedHistories.set(`${mutation} ${row}`, path);
  }
  return savedHistories;
}

function testMutants(names: readonly string[], options: Options, console: CliConsole): number {
  const first = parseIntegerFlag('--seed', options.seed, 0);
  const seeds = parseIntegerFlag('--seeds', options.seeds ?? DEFAULT_SEEDS, 1);
  const isJson = options.json === true;
  const print = isJson ? console.err : console.out;
  const layout = layoutFor(console, isJson ? 'err' : 'out');
  const progress = createProgressLine(console);
  const catalogs: { system: string; bugs: MutantResult[] }[] = [];
  for (const system of names) {
    const bugs: MutantResult[] = [];
    const total = pluralize(Object.keys(SYSTEMS[system]!.mutants).length, 'mutant');
    progress.show(system, `0 of ${total}`);
    for (const bug of runSystemMutants(SYSTEMS[system]!, first, seeds))
      progress.show(system, `${bugs.push(bug)} of ${total}`);
    progress.clear();
    print(`${catalogs.length > 0 ? '\n' : ''}${formatMutantCatalog({ system, bugs, first, seeds }, layout)}`);
    catalogs.push({ system, bugs });
  }
  if (isJson) console.out(`${stringifySafely(mutantCatalogJson(catalogs, first, seeds), 2)}\n`);
  const hasSurvivors = catalogs.some(({ bugs }) => bugs.some((bug) => rulesNeverViolated(bug).length > 0));
  return hasSurvivors ? EXIT.notAsExpected : EXIT.asExpected;
}
