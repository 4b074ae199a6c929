import { EXIT } from '../../app/exit-code.js';
import { concludeExploration } from '../../app/explore/exploration-outcome.js';
import { type ExploreReport, formatExploreJson, formatExploreReport } from '../../app/explore/explore-report.js';
import {
  chooseExploreHost,
  DEFAULT_EXPLORE_SEEDS,
  type ExploreFlags,
  toRunFlags,
  validateShrinkFlags,
} from '../../app/explore/seed-selection.js';
import { chooseRuleToShrink, SHRINK_TIMEOUT_OPTION, shrinkAndPrint } from '../../app/explore/shrink-failures.js';
import { asPathArgument } from '../../app/options/command-line.js';
import { createHtmlWriter, type HtmlWriter } from '../../app/reports/html-file.js';
import { ensureDirectoryWritable } from '../../app/reports/output-paths.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { rerunArguments, runAndReport } from '../../app/run/run-one.js';
import { createScenarioOverride } from '../../app/run/scenario-overrides.js';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { UsageError } from '../../app/usage-error.js';
import { fileSystemErrorMessage } from '../../app/write-errors.js';
import { obtainExploration } from '../../distributed/executors/distribute-search.js';
import { saveWorkerHistory } from '../../distributed/executors/worker-failures.js';
import type { Exploration } from '../../explore/exploration.js';
import type { ExplorationOutcome } from '../../explore/outcome.js';
import { listViolatedRules } from '../../explore/tally.js';
import { openScenario } from '../../run/open-scenario.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import { CLIENT_OPTION, MIX_OPTION, NODE_OPTION, TRANSPORT_OPTION } from '../flags/program-flags.js';
import { addWorkersFlags } from '../flags/queue-flags.js';
import { addRequirementFlags } from '../flags/requirement-flags.js';
import { buildExploreOverview } from '../output/explore-overview.js';
import { JSON_OPTION } from '../output/report-files.js';

/** `touchstone explore`. */
export const addExploreCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('explore')
    .description('simulate a scenario with many seeds in parallel, and group the failures by rule')
    .argument('<scenario>', 'a scenario file, or the name of a bundled scenario')
    .option(...NODE_OPTION)
    .option(...TRANSPORT_OPTION)
    .option(...MIX_OPTION)
    .option(...CLIENT_OPTION)
    .option(
      '--seeds <N>',
      `the number of seeds to run (default: ${DEFAULT_EXPLORE_SEEDS.sim}, or ${DEFAULT_EXPLORE_SEEDS.nats} with --nats)`,
    )
    .option('--first-seed <N>', 'the first of the consecutive seeds (default: random, or 1 with --shard)')
    .option(
      '--for <duration>',
      'start seeds until this time has passed, such as 10m or 2h; --seeds is then an upper limit',
    )
    .option('--shard <I/N>', 'run only part I of N of the seeds, and write the result to shard-I-of-N.json in --out')
    .option('--merge <path...>', 'report the combined result of these shard files, or of those in these directories')
    .option('--jobs <N>', 'the number of worker processes (default: one per core)')
    .option('--shrink', 'shrink the first failure, and write a minimal scenario that fails in the same way')
    .option('--rule <rule...>', 'with --shrink, shrink the first failure of each of these rules, given as checker/rule')
    .option(...SHRINK_TIMEOUT_OPTION)
    .option(
      '--nats [broker]',
      'run in real time, for nodes that cannot be simulated: embedded (the default), server or a URL',
    )
    .option('--out <dir>', 'the directory for failing histories, shrunk scenarios and shard files', 'runs')
    .option('--html <file>', 'also write an HTML overview, which links to a page for each saved failure')
    .option(...JSON_OPTION);
  addRequirementFlags(addWorkersFlags(command))
    .addHelpText('after', HELP)
    .action(async (file: string, flags: ExploreFlags) => finish(await exploreFile(file, flags, console)));
};

const HELP = `
Examples:
  touchstone explore mutex-ledger/reference-contention --node "python3 my_node.py" --shrink
  touchstone explore my-scenario.yaml --seeds 100000 --first-seed 1 --jobs 8
  touchstone explore scenarios/mutex-ledger/mutant-stale-replies.yaml --seeds 100 --shrink --html seeds.html
  touchstone explore my-scenario.yaml --shrink --rule mutual-exclusion/overlap --out found
  touchstone explore my-scenario.yaml --node "java -jar node.jar" --nats --seeds 200
  touchstone explore my-scenario.yaml --for 10m
  touchstone explore my-scenario.yaml --seeds 100000 --shard 2/4 --out shards
  touchstone explore my-scenario.yaml --merge shards --shrink
  touchstone explore my-scenario.yaml --seeds 1000000 --workers nats://10.0.0.5:4222

A scenario that expects pass must pass on every seed. A scenario that expects {fail: [...]} must violate each listed rule
on at least one seed, because a bug may need an unlucky schedule, and must never violate another rule. The history and the
nodes' output are saved for the first seeds that violate each rule.

Some seeds are repeated to confirm that the nodes are deterministic. The exploration ends at once if a node is not (exit
code 1), cannot be simulated (2) or hangs (4).

With --shard, --seeds is the total of all shards. A shard exits with 0 even if an expected violation did not occur in it,
so always merge. Give the merge the same scenario, programs, --nats, --black-box and --min-ok as the shards. Its result
is undecided if a shard is missing or was interrupted, unless another one found a failure.

With --workers, start "touchstone worker" on each machine, with the same --node. If this command is killed or interrupted,
the same command resumes the job. Seeds that no worker ran make the result undecided, unless another seed failed.

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or scenario, 3 undecided, 4 a run could not complete,
130 interrupted.
`;

async function exploreFile(file: string, flags: ExploreFlags, console: CliConsole): Promise<number> {
  const [path, ...more] = resolveScenarioFiles([file]);
  if (more.length > 0)
    throw new UsageError(`explore runs one scenario, but ${file} matches ${more.length + 1}. Name one of them.`);
  const scenario = createScenarioOverride(flags)(openScenario(path!));
  const hostChoice = chooseExploreHost(scenario, flags, console);
  validateShrinkFlags(scenario, flags);
  ensureProgramsRunnable([scenario]);
  ensureDirectoryWritable(flags.out);

  const htmlWriter = createHtmlWriter(flags, Infinity);
  const histories = new Map<number, string>();
  const saved = { histories, htmlWriter };
  const { exploration, shard, workerHistories } = await obtainExploration(
    { scenario, hostChoice },
    saved,
    flags,
    console,
  );
  // The file is written first, so that it survives a second interrupt or a CI timeout during the steps below.
  let writeError = await catchWriteError(async () => shard?.write());
  const { stop } = exploration;
  const outcome = concludeExploration(scenario, exploration, shard);
  const { program } = console;
  const report: ExploreReport = {
    scenario,
    hostChoice,
    flags,
    program,
    exploration,
    outcome,
    histories,
    shrunk: [],
    shard,
  };
  const isRepeatable =
    hostChoice.kind === 'sim' &&
    workerHistories === undefined &&
    !exploration.interrupted &&
    stop?.reason !== 'nondeterministic';
  const rules = flags.shrink === true && isRepeatable ? rulesToShrink(scenario, exploration, flags) : undefined;
  if (rules?.length === 0 && EXIT_CODES[outcome.kind] !== EXIT.asExpected && stop === undefined)
    report.notShrunk = whyNotShrunk(exploration);

  if (isRepeatable) writeError ??= await catchWriteError(() => saveFailingRuns(report, htmlWriter, flags, console));
  writeError ??= await catchWriteError(async () => {
    for (const [seed, history] of workerHistories ?? [])
      histories.set(seed, saveWorkerHistory(flags.out, seed, history));
  });
  const stream = flags.json === true ? 'err' : 'out';
  // If not even the first seed could be simulated, the error below says all that there is to say.
  if (stop?.reason !== 'not-simulable' || exploration.tally.runs > 0)
    console[stream](formatExploreReport(report, layoutFor(console, stream)));
  if (outcome.kind === 'as expected' && hasUndisturbedWorkload(scenario)) console.err(UNDISTURBED_NOTE);
  // The page is written before shrinking, which the user may interrupt, and again after it.
  htmlWriter.write({ arrange: (saved) => buildExploreOverview(report, saved) });
  writeError ??= await catchWriteError(async () => {
    for (const rule of exploration.interrupted ? [] : (rules ?? [])) {
      const failures = repeatableSeeds(exploration, exploration.tally.rules[rule]).map((seed) =>
        withSeed(scenario, seed),
      );
      report.shrunk.push(await shrinkAndPrint(failures, rule, flags, console));
    }
  });
  if (report.shrunk.length > 0) htmlWriter.write({ arrange: (saved) => buildExploreOverview(report, saved) });
  if (flags.json === true) console.out(formatExploreJson(report));
  if (writeError !== undefined) throw writeError;
  if (stop?.reason === 'not-simulable') throw new UsageError(stop.message);
  return exploration.interrupted ? EXIT.interrupted : EXIT_CODES[outcome.kind];
}

const UNDISTURBED_NOTE = `Note: this scenario has neither network delays nor faults, so replicas hardly lag and most bugs stay hidden.
Add "network: {delay: {exponential: 5ms}}" to it, and then faults.
`;

/** Applies only to the systems whose protocol the user designs. The others come with scenarios for each of their rules. */
function hasUndisturbedWorkload({ system, definition, workload, faults, outside, source }: Scenario): boolean {
  if (system !== 'bank' && definition.file === undefined) return false;
  const { network } = source as { network?: unknown };
  return workload !== undefined && network === undefined && faults.length === 0 && outside === undefined;
}

const EXIT_CODES: Record<ExplorationOutcome['kind'], number> = {
  'as expected': EXIT.asExpected,
  'not as expected': EXIT.notAsExpected,
  undecided: EXIT.undecided,
  broken: EXIT.broken,
  // A CI matrix must not fail because a bug needs a seed of another shard.
  deferred: EXIT.asExpected,
};

/** Returns the rules given with `--rule`, or else the first one in the report. */
function rulesToShrink(scenario: Scenario, { tally }: Exploration, flags: ExploreFlags): string[] {
  const rule = chooseRuleToShrink(scenario, listViolatedRules(tally));
  return flags.rule ?? (rule === undefined ? [] : [rule]);
}

function whyNotShrunk({ tally }: Exploration): string {
  const isUnmet = Object.keys(tally.unmet).length > 0;
  return `no check found a violation${isUnmet ? '; unmet expectations about steps, final states and targets cannot be shrunk' : ''}`;
}

/** Returns the seeds of a finding, except one that hangs: every repetition would wait for the timeout again. */
function repeatableSeeds({ stop }: Exploration, finding: { seeds: number[] } | undefined): number[] {
  return (finding?.seeds ?? []).filter((seed) => seed !== stop?.seed);
}

/** Reruns the first failing seeds to save their histories and output. Marks the exploration if it is interrupted. */
async function saveFailingRuns(
  { scenario, hostChoice, exploration, histories }: ExploreReport,
  htmlWriter: HtmlWriter,
  exploreFlags: ExploreFlags,
  console: CliConsole,
): Promise<void> {
  const { rules, unmet } = exploration.tally;
  const findings = [...Object.values(rules), ...Object.values(unmet)];
  const quiet = { ...console, columns: () => undefined };
  const flags = toRunFlags(exploreFlags);
  for (const seed of new Set(findings.flatMap((finding) => repeatableSeeds(exploration, finding)))) {
    const failing = withSeed(scenario, seed);
    const again = rerunArguments(failing, hostChoice, [asPathArgument(scenario.file)], flags);
    const { report, result, interrupted } = await runAndReport(failing, hostChoice, again, flags, quiet);
    exploration.interrupted = interrupted;
    if (interrupted) return;
    if (result.history !== undefined) histories.set(seed, result.history);
    htmlWriter.add(report, result.log);
  }
}

/** Returns a file system error instead of throwing it. An exploration may take hours, so its results are printed first. */
async function catchWriteError(work: () => Promise<void>): Promise<unknown> {
  try {
    return await work();
  } catch (error) {
    if (fileSystemErrorMessage(error) === undefined) throw error;
    return error;
  }
}
