import { randomInt } from 'node:crypto';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { UsageError } from '../../app/usage-error.js';
import { fileSystemErrorMessage } from '../../app/write-errors.js';
import { runTwice } from '../../explore/determinism.js';
import { type Exploration, type ExploreOptions, explore } from '../../explore/explore.js';
import { type ExplorationOutcome, evaluateExploration } from '../../explore/outcome.js';
import { openScenario } from '../../run/open-scenario.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, createProgressLine, layoutFor } from '../console.js';
import { runAndReport } from '../execution/run-one.js';
import { rulesToShrink, shrinkFirstFailures, whyNotShrunk } from '../execution/shrink-failures.js';
import { EXIT } from '../exit-code.js';
import { parseIntegerFlag, parseJobsFlag } from '../flags/numbers.js';
import {
  type ExploreReport,
  formatDivergence,
  formatExploreJson,
  formatExploreProgress,
  formatExploreReport,
} from '../output/explore-report.js';
import { ensureDirectoryWritable } from '../output/output-paths.js';
import { JSON_OPTION } from '../output/report-files.js';

interface ExploreFlags {
  seeds: string;
  firstSeed?: string;
  jobs?: string;
  shrink?: boolean;
  rule?: string[];
  out: string;
  json?: boolean;
}

/** `touchstone explore`. */
export const addExploreCommand: AddCommand = (program, console, finish) => {
  program
    .command('explore')
    .description('simulate a scenario with many seeds in parallel, and group the failures by rule')
    .argument('<scenario>', 'a scenario file, or the name of a bundled scenario')
    .option('--seeds <N>', 'the number of seeds to run', '1000')
    .option('--first-seed <N>', 'the first of the consecutive seeds (default: random)')
    .option('--jobs <N>', 'the number of worker processes (default: one per core)')
    .option('--shrink', 'shrink the first failure, and write a minimal scenario that fails in the same way')
    .option('--rule <rule...>', 'with --shrink, shrink the first failure of each of these rules, given as checker/rule')
    .option('--out <dir>', 'the directory for failing histories and shrunk scenarios', 'runs')
    .option(...JSON_OPTION)
    .addHelpText('after', HELP)
    .action(async (file: string, flags: ExploreFlags) => finish(await exploreFile(file, flags, console)));
};

const HELP = `
Examples:
  touchstone explore scenarios/mutex-ledger/reference-contention.yaml
  touchstone explore my-scenario.yaml --seeds 100000 --first-seed 1 --jobs 8
  touchstone explore scenarios/mutex-ledger/mutant-stale-replies.yaml --seeds 100 --shrink
  touchstone explore my-scenario.yaml --shrink --rule mutual-exclusion/overlap --out found

A scenario that expects pass must pass on every seed. A scenario that expects {fail: [...]} must violate each listed rule
on at least one seed, because a bug may need an unlucky schedule, and must never violate another rule. The first seed runs
twice to confirm that the nodes are deterministic. Histories are saved for the first seeds that violate each rule.

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or scenario, 3 undecided, 4 a run could not complete,
130 interrupted.
`;

async function exploreFile(file: string, flags: ExploreFlags, console: CliConsole): Promise<number> {
  const [path, ...more] = resolveScenarioFiles([file]);
  if (more.length > 0)
    throw new UsageError(`explore runs one scenario, but ${file} matches ${more.length + 1}. Name one of them.`);
  const scenario = openScenario(path!);
  requireSimulation(scenario);
  const rules = rulesToShrink(scenario, flags);
  ensureDirectoryWritable(flags.out);
  const options: ExploreOptions = {
    seeds: parseIntegerFlag('--seeds', flags.seeds, 1),
    firstSeed:
      flags.firstSeed === undefined ? randomInt(2 ** 31) : parseIntegerFlag('--first-seed', flags.firstSeed, 0),
    ...(flags.jobs !== undefined && { jobs: parseJobsFlag(flags.jobs) }),
  };
  // Above this limit, consecutive integers are no longer distinct numbers.
  if (options.seeds - 1 > Number.MAX_SAFE_INTEGER - options.firstSeed)
    throw new UsageError(
      `the last of ${options.seeds} seeds from ${options.firstSeed} would be above ${Number.MAX_SAFE_INTEGER}. Lower --first-seed or --seeds.`,
    );
  const print = flags.json === true ? console.err : console.out;
  const { divergence } = runTwice(withSeed(scenario, options.firstSeed));
  if (divergence !== undefined) {
    print(formatDivergence(scenario, divergence, console.program));
    return EXIT.notAsExpected;
  }
  const exploration = await exploreWithProgress(scenario, options, console);
  const outcome = evaluateExploration(scenario.expect, exploration.tally);
  const report: ExploreReport = { scenario, exploration, outcome, histories: new Map(), shrunk: [] };
  let writeError: unknown;
  if (!exploration.interrupted) {
    try {
      await saveFailingHistories(report, flags, console);
      if (flags.shrink === true) {
        report.shrunk = await shrinkFirstFailures(report, rules, flags.out, console);
        report.notShrunk = whyNotShrunk(report);
      }
    } catch (error) {
      // The exploration may have taken hours, so print its results before reporting the write error.
      if (fileSystemErrorMessage(error) === undefined) throw error;
      writeError = error;
    }
  }
  print(formatExploreReport(report, console.program, layoutFor(console, flags.json === true ? 'err' : 'out')));
  if (flags.json === true) console.out(formatExploreJson(report, console.program));
  if (writeError !== undefined) throw writeError;
  return exploration.interrupted ? EXIT.interrupted : EXIT_CODES[outcome.kind];
}

/** Throws UsageError unless the scenario can be simulated. A seed determines a run only in simulation. */
function requireSimulation({ file, host, nodes }: Scenario): void {
  const externalNode = nodes.find(({ run }) => 'command' in run);
  const why =
    externalNode === undefined
      ? 'sets host: nats'
      : `runs an external program as ${externalNode.id}, which cannot be simulated`;
  if (host !== 'nats' && externalNode === undefined) return;
  throw new UsageError(`${file} ${why}. explore requires built-in nodes and host: any or host: sim.`);
}

const EXIT_CODES: Record<ExplorationOutcome['kind'], number> = {
  'as expected': EXIT.asExpected,
  'not as expected': EXIT.notAsExpected,
  undecided: EXIT.undecided,
  broken: EXIT.broken,
};

async function exploreWithProgress(
  scenario: Scenario,
  options: ExploreOptions,
  console: CliConsole,
): Promise<Exploration> {
  const progress = createProgressLine(console);
  try {
    return await console.interruptible((signal) =>
      explore(scenario, {
        ...options,
        signal,
        onProgress: (soFar) => progress.show(scenario.name, formatExploreProgress(soFar)),
      }),
    );
  } finally {
    progress.clear();
  }
}

/** Reruns the first seeds that violated each rule, this time writing their histories to disk. */
async function saveFailingHistories(
  { scenario, exploration, histories }: ExploreReport,
  flags: ExploreFlags,
  console: CliConsole,
) {
  for (const { seeds } of Object.values(exploration.tally.rules)) {
    for (const seed of seeds) {
      if (histories.has(seed)) continue;
      const quiet = { ...console, columns: () => undefined };
      const { result } = await runAndReport(withSeed(scenario, seed), { kind: 'sim' }, [], { out: flags.out }, quiet);
      if (result.history !== undefined) histories.set(seed, result.history);
    }
  }
}
