import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CheckSelection, selectChecks } from '../../app/check-selection.js';
import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { UsageError } from '../../app/usage-error.js';
import { detectLogFormat } from '../../history/import/formats.js';
import { readLogHead } from '../../history/import/source.js';
import { readHistoryFile } from '../../history/io/read.js';
import { quoteShellWord, stringifySafely } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import type { CheckOverrides } from '../../run/check-run.js';
import { type MutantResult, rulesNeverViolated, runSystemMutants } from '../../selftest/run-mutants.js';
import { type MutationReport, runHistoryMutations } from '../../selftest/run-mutations.js';
import { didYouMean } from '../../support/did-you-mean.js';
import { pluralize } from '../../support/pluralize.js';
import { SYSTEMS } from '../../systems/registry.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, createProgressLine, layoutFor } from '../console.js';
import { EXIT } from '../exit-code.js';
import { type CheckFlags, formatCheckFlags, parseCheckFlags, validateCheckFlags } from '../flags/check-flags.js';
import { parseIntegerFlag } from '../flags/numbers.js';
import { formatRequirementFlags, type RequirementFlags } from '../flags/requirement-flags.js';
import { createOutputDirectory } from '../output/output-paths.js';
import {
  formatMutantCatalog,
  formatMutationTest,
  type MutationTestReport,
  mutantCatalogJson,
  mutationTestJson,
} from '../output/selftest-report.js';

interface Options extends Pick<CheckFlags, 'checker' | 'level'>, Pick<RequirementFlags, 'blackBox'> {
  seed: string;
  seeds: string;
  most: string;
  out?: string;
  json?: boolean;
}

/** `touchstone selftest`: shows that the checkers notice, by planted bugs or by mistakes in a history. */
export const addSelftestCommand: AddCommand = (program, console, finish) => {
  program
    .command('selftest')
    .description('shows what the checkers notice: 0 all that is their business, 1 something survived, 2 bad input')
    .argument('[system|history]', 'a system, to run its planted bugs; or a history that passes, to make mistakes in it')
    .option('--seeds <count>', 'on how many seeds each planted bug is run', '3')
    .option('--most <count>', 'in how many places of the history each mistake is tried at most', '5')
    .option('--seed <number>', 'the first seed of the runs; or what decides which places are tried', '1')
    .option('--checker <name...>', 'only these checkers, also those that the history does not ask for')
    .option('--level <level>', 'the isolation level at which transactions are judged')
    .option('--black-box', 'take a history that check passes with --black-box')
    .option('--out <folder>', 'keep each history with a mistake that survived')
    .option('--json', 'print one JSON document on stdout, everything else on stderr')
    .addHelpText('after', HELP)
    .action(async (target: string | undefined, options: Options) => {
      validateCheckFlags(options);
      if (target !== undefined && !Object.hasOwn(SYSTEMS, target))
        return finish(testHistory(target, await parseCheckFlags(options), options, console));
      const systemsWithMutants = Object.keys(SYSTEMS).filter((name) => Object.keys(SYSTEMS[name]!.mutants).length > 0);
      if (target !== undefined && !systemsWithMutants.includes(target))
        throw new UsageError(
          `no bugs are planted in ${target}. Systems that have some are ${systemsWithMutants.join(', ')}.`,
        );
      return finish(testMutants(target === undefined ? systemsWithMutants : [target], options, console));
    });
};

const HELP = `
A history is changed as a wrong node, or a wrong recorder of one, would have left it: one mistake in each copy, and
everything that hangs on it with it. Which checker has to find which mistake is settled beforehand: touchstone list
mistakes. Only a violation counts as found. A history that does not pass is bad input, and so are logs of other tools.

Examples:
  touchstone selftest                                     # the planted bugs of all systems
  touchstone selftest mutex-ledger --seeds 10
  touchstone selftest runs/contention-42/history.jsonl
  touchstone selftest history.jsonl --most 100 --seed 7 --out survivors
  touchstone selftest history.jsonl --checker serializability --json | jq .checkers
`;

function testHistory(
  file: string,
  selection: CheckSelection & CheckOverrides,
  options: Options,
  console: CliConsole,
): number {
  const [seed, most] = [parseIntegerFlag('--seed', options.seed, 0), parseIntegerFlag('--most', options.most, 1)];
  if (!existsSync(file)) throw unknownTargetError(file);
  const format = detectLogFormat(readLogHead(file));
  if (format !== 'touchstone')
    throw new UsageError(`${file} is a log of another tool (${format}); selftest takes histories of Touchstone.`);
  const history = readHistoryFile(file);
  if (history.ending === 'torn')
    throw new UsageError(`${file} stops before its end; selftest takes a history that is whole.`);
  if (options.out !== undefined) createOutputDirectory(options.out);
  const progress = createProgressLine(console);
  try {
    const startedAt = performance.now();
    const checks = runSelectedChecks(history, selection, (text) => progress.show(file, text));
    requirePassing(buildHistoryReport(history, file, checks, selection, console.program), file, options);
    const trial = runHistoryMutations(history, selectChecks(history, selection), checks, {
      seed,
      maxSites: most,
      onProgress: ({ done, of, tried }) =>
        progress.show(file, `${done} of ${of} kinds of mistakes, ${pluralize(tried, 'history', 'histories')} judged`),
    });
    progress.clear();
    if (trial.tried.length === 0)
      throw new UsageError(`${file} has nothing in it that could have gone wrong and that its checks would judge.`);
    const seconds = (performance.now() - startedAt) / 1000;
    const flags = [...formatCheckFlags(options), ...formatRequirementFlags(options)];
    const again = ['selftest', file, '--most', String(most), '--seed', String(seed), ...flags];
    const savedHistories = options.out === undefined ? new Map() : saveSurvivors(trial, options.out);
    const report: MutationTestReport = {
      file,
      history,
      trial,
      seed,
      maxPerMutation: most,
      seconds,
      again,
      savedHistories,
    };
    const isJson = options.json === true;
    (isJson ? console.err : console.out)(
      formatMutationTest(report, console.program, layoutFor(console, isJson ? 'err' : 'out')),
    );
    if (isJson) console.out(`${stringifySafely(mutationTestJson(report), 2)}\n`);
    const hasSurvivors = trial.tried.some(({ duties }) =>
      duties.some((duty) => !duty.isFound && duty.excuse === undefined),
    );
    return hasSurvivors ? EXIT.notAsExpected : EXIT.asExpected;
  } finally {
    progress.clear();
  }
}

/** Says no to a history that `check` does not pass: nobody could tell what was found from what was wrong before. */
function requirePassing(
  { asExpected, verdict, because, unmet, program }: Report,
  file: string,
  options: Options,
): void {
  if (asExpected) return;
  const why = verdict === 'pass' ? unmet[0]!.summary : because;
  const check = ['check', file, ...formatCheckFlags(options), ...formatRequirementFlags(options)]
    .map(quoteShellWord)
    .join(' ');
  throw new UsageError(
    `selftest takes a history that passes, and ${file} ${verdict === 'unknown' ? 'is undecided' : 'does not'}: ${why}. See ${program.join(' ')} ${check}`,
  );
}

function unknownTargetError(name: string): UsageError {
  const suggestion = didYouMean(name, Object.keys(SYSTEMS));
  const hint = suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
  const systems = Object.keys(SYSTEMS).join(', ');
  return new UsageError(`there is neither a file nor a system called "${name}".${hint} Systems are ${systems}.`);
}

/** Writes the histories in which a checker has missed what was its business. */
function saveSurvivors({ tried }: MutationReport, out: string): Map<string, string> {
  const savedHistories = new Map<string, string>();
  for (const { mutation: mistake, row, duties, bytes } of tried) {
    if (duties.every(({ isFound }) => isFound)) continue;
    const path = join(out, `${mistake}-${row}.jsonl`);
    writeFileSync(path, bytes());
    savedHistories.set(`${mistake} ${row}`, path);
  }
  return savedHistories;
}

function testMutants(names: readonly string[], options: Options, console: CliConsole): number {
  const [first, seeds] = [parseIntegerFlag('--seed', options.seed, 0), parseIntegerFlag('--seeds', options.seeds, 1)];
  const isJson = options.json === true;
  const [print, layout] = [isJson ? console.err : console.out, layoutFor(console, isJson ? 'err' : 'out')];
  const progress = createProgressLine(console);
  const catalogs: { system: string; bugs: MutantResult[] }[] = [];
  for (const system of names) {
    const bugs: MutantResult[] = [];
    const total = pluralize(Object.keys(SYSTEMS[system]!.mutants).length, 'planted bug');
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
