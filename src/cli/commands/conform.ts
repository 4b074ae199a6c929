import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { rulesInReportOrder } from '../../../checkers/core/violation-order.js';
import { compareWithBaseline, createBaseline, findNewGaps } from '../../app/conform/baseline/apply-baseline.js';
import { type Baseline, parseBaseline } from '../../app/conform/baseline/parse-baseline.js';
import { openConformanceScenarios, type SelectionFlags, selectScenarios } from '../../app/conform/select-scenarios.js';
import { createSimulationGuard } from '../../app/conform/simulation-guard.js';
import { EXIT, worstExitCode } from '../../app/exit-code.js';
import {
  chooseRuleToShrink,
  parseShrinkTimeout,
  SHRINK_TIMEOUT_OPTION,
  type ShrinkFlags,
  shrinkAndPrint,
} from '../../app/explore/shrink-failures.js';
import { shrunkFileToJson } from '../../app/explore/shrink-report.js';
import { parseIntegerFlag, parseJobsFlag } from '../../app/options/numbers.js';
import { createHtmlWriter, HTML_OPTION, type HtmlFlags } from '../../app/reports/html-file.js';
import { createOutputDirectory, ensureFileWritable, writeOutputFile } from '../../app/reports/output-paths.js';
import { executeRuns, type FinishedRun, MAX_PLANNED_RUNS, type PlannedRun } from '../../app/run/execute-runs.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { NATS_OPTION } from '../../app/run/run-one.js';
import { resolveSystemArgument } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../catalog/registry.js';
import { createWorkerExecutor } from '../../distributed/executors/run-on-workers.js';
import type { ShrunkFile } from '../../explore/shrink/scenario-file.js';
import { renderBadge } from '../../report/ci/badge.js';
import { type ConformanceRun, isInconclusive, measureCoverage } from '../../report/conformance/conformance-run.js';
import {
  describeUnsupportedFeature,
  formatSummaryText,
  renderSummaryHtml,
  renderSummaryMarkdown,
} from '../../report/conformance/render-summary.js';
import {
  type ConformancePlan,
  type ConformanceSummary,
  summarizeConformance,
} from '../../report/conformance/summary.js';
import { formatConformanceTable } from '../../report/conformance/table.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { renderJsonReport } from '../../report/json.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { rerunCommandOf } from '../../report/report.js';
import { findUnsupportedFeature } from '../../run/unsupported-features.js';
import { withSeed } from '../../scenario/overrides.js';
import { VERSION } from '../../support/package-root.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import { TRANSPORT_OPTION } from '../flags/program-flags.js';
import { addWorkersFlags, parseWorkersFlags, type WorkersFlags } from '../flags/queue-flags.js';
import {
  addExtraCheckerFlag,
  addRequirementFlags,
  parseRequirementFlags,
  type RequirementFlags,
} from '../flags/requirement-flags.js';
import { createRunLinePrinter } from '../output/conformance-lines.js';
import { addReportFlags, ensureReportFilesWritable, type ReportFlags, writeReports } from '../output/report-files.js';

interface Options extends WorkersFlags, ReportFlags, RequirementFlags, HtmlFlags, SelectionFlags, ShrinkFlags {
  seeds?: string;
  jobs?: string;
  shrink: boolean;
  failFast?: boolean;
  baseline?: string;
  badge?: string;
}

/** A simulated run is cheap enough to try several schedules of each scenario by default. */
const DEFAULT_SIMULATED_SEEDS = 5;

/** `touchstone conform`. */
export const addConformCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('conform')
    .description(
      "test your node against all of a system's reference scenarios, easiest first, and suggest what to fix next",
    )
    .argument(
      '<system>',
      'the system that your node implements (see touchstone list systems), or the path of a system file',
    )
    .option(
      '--node <command>',
      'the command that starts your node (default: the reference implementation, or the node of a system file)',
    )
    .option(...TRANSPORT_OPTION)
    .option('--client <command>', 'the command that starts your client (default: the built-in client)')
    .option('--mix', 'run your program as the first node only, and the reference implementation as the others')
    .option('--sim', 'run in the deterministic simulator, which adds disk faults, and shrink the first failure')
    .option('--first <n>', 'run only the n easiest scenarios')
    .option(
      '--seeds <n>',
      `run each scenario with this many seeds (default: 1, or ${DEFAULT_SIMULATED_SEEDS} with --sim)`,
    )
    .option('--fail-fast', 'start no more runs after the first one that fails or cannot complete')
    .option('--jobs <n>', 'the number of parallel runs (default: 1, or one per core with --sim)')
    .option('--no-shrink', 'with --sim, do not shrink the first failure')
    .option(...SHRINK_TIMEOUT_OPTION)
    .option(...NATS_OPTION)
    .option('--out <dir>', 'the directory in which each run gets a subdirectory', 'runs')
    .option(
      '--baseline <file>',
      'ignore the known failures in this file; if it does not exist, write the current failures to it',
    )
    .option(...HTML_OPTION)
    .option('--badge <file>', 'write an SVG badge with the number of scenarios that passed');
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(addWorkersFlags(command))))
    .addHelpText('after', HELP)
    .action(async (system: string, options: Options) => finish(await conform(system, options, console)));
};

const HELP = `
Examples:
  touchstone conform mutex-ledger --node "python3 my_node.py" --sim
  touchstone conform paxos-bank --node "node my_node.js" --sim --seeds 50 --fail-fast
  touchstone conform paxos-bank --node "python3 my_node.py" --sim --seeds 200 --workers nats://10.0.0.5:4222
  touchstone conform mutex-ledger --node "python3 my_node.py" --first 3
  touchstone conform shard-bank --node ./my_node --mix --seeds 5
  touchstone conform paxos-bank --node ./my_node --jobs 4 --fail-fast
  touchstone conform shard-bank --client "python3 my_client.py"
  touchstone conform branch-bank --node "node my_node.js" --black-box --html conformance.html
  touchstone conform mutex-ledger --node ./my_node --baseline known-failures.txt
  touchstone conform ./lock.yaml --sim

For a system file, conform runs the scenarios of that system in the folder "scenarios" beside it, except those that
expect a failure. If the file extends a built-in system, it also runs that system's reference scenarios. To test a bank
at a weaker level, use a file with "extends: bank" and "config: {consistency: eventual}".

Exit codes: 0 everything passed or all failures are in the baseline, 1 a scenario failed, 2 bad usage, 3 undecided,
4 a run could not complete, 130 interrupted. A baseline never excuses 4 or 130.
`;

async function conform(nameOrPath: string, options: Options, console: CliConsole): Promise<number> {
  const definition = resolveSystemArgument(nameOrPath);
  const system = definition.name;
  const host = options.sim === true ? 'sim' : 'nats';
  const defaults =
    host === 'sim' ? { seeds: DEFAULT_SIMULATED_SEEDS, jobs: availableParallelism() } : { seeds: 1, jobs: 1 };
  const seeds = options.seeds === undefined ? defaults.seeds : parseIntegerFlag('--seeds', options.seeds, 1);
  const jobs = options.jobs === undefined ? defaults.jobs : parseJobsFlag(options.jobs);
  if (host !== 'sim' && options.shrinkTimeout !== undefined)
    throw new UsageError('--shrink-timeout requires --sim, because only simulated runs can be shrunk.');
  const workers = parseWorkersFlags(options, console);
  if (workers !== undefined && host !== 'sim')
    throw new UsageError('--workers requires --sim, because workers only simulate.');
  if (workers !== undefined && options.jobs !== undefined)
    throw new UsageError('--jobs cannot be combined with --workers. Pass it to each "touchstone worker" instead.');
  parseShrinkTimeout(options);
  const requirements = await parseRequirementFlags(options);
  const { selected, scenarios } = selectScenarios(system, openConformanceScenarios(definition), options, console.env);
  if (selected.length * seeds > MAX_PLANNED_RUNS)
    throw new UsageError(`--seeds ${seeds} would start more than ${MAX_PLANNED_RUNS} runs. Use fewer seeds.`);
  ensureProgramsRunnable(selected.map(({ scenario }) => scenario));
  ensureReportFilesWritable(options);
  ensureFileWritable('--badge', options.badge);
  const builtIn = SYSTEMS[definition.inheritsScenariosOf ?? system];
  const isReference = definition.node === undefined && builtIn !== undefined && definition.program === builtIn.program;
  const userNodes = options.mix === true ? 'first' : options.node === undefined && isReference ? 'none' : 'all';
  const plan: ConformancePlan = { system, spec: definition.spec, userNodes, host, seeds, scenarios };
  const baseline = readBaseline(options.baseline, plan);
  const planned = selected.flatMap(({ scenario, hostChoice }) =>
    Array.from({ length: seeds }, (_, n) => ({ scenario: withSeed(scenario, scenario.seed + n), hostChoice })),
  );
  const executor = workers && createWorkerExecutor(selected, { seeds, requirements, workers }, console);
  const htmlWriter = createHtmlWriter(options, planned.length);
  createOutputDirectory(options.out);

  const stream = options.json === true ? 'err' : 'out';
  const [print, layout] = [console[stream], layoutFor(console, stream)];
  const runs: ConformanceRun[] = [];
  const codes: number[] = [];
  const toRun = ({ index, report, code }: FinishedRun): ConformanceRun => ({
    number: Math.floor(index / seeds) + 1,
    report,
    interrupted: code === EXIT.interrupted,
  });
  /** The optional feature that the programs lack, by the number of a scenario that needs it. */
  const unsupported = new Map<number, string>();
  const guard = createSimulationGuard(planned, workers !== undefined);
  const lines = createRunLinePrinter(plan, print);
  // An inherited scenario names the built-in system, so the command that repeats it must name the file.
  const runFlags = definition.inheritsScenariosOf === undefined ? options : { ...options, system: nameOrPath };
  const { interrupted, isCutShort } = await executeRuns(planned, executor ?? jobs, runFlags, console, {
    review: guard.review,
    shouldStop: (finished) =>
      finished.stop !== undefined ||
      (options.failFast === true && isFailure(toRun(finished), baseline) && missingFeatureOf(finished) === undefined),
    onRun(finished) {
      const [run, history] = [toRun(finished), finished.coverage === undefined ? finished.loadHistory() : undefined];
      const feature = history && missingFeatureOf(finished, history);
      if (feature !== undefined) {
        if (!unsupported.has(run.number)) lines.addUnsupported(run, feature);
        return void unsupported.set(run.number, feature);
      }
      if (finished.coverage !== undefined) run.coverage = finished.coverage;
      else if (history !== undefined && run.report.broken === undefined && !run.interrupted)
        run.coverage = measureCoverage(run.report, history, plan.spec.promises ?? []);
      runs.push(run);
      codes.push(finished.code);
      htmlWriter.add(run.report, history);
      lines.add(run);
      // The guard explains the first stop at the end. Parallel runs that stopped too would only repeat it.
      if (finished.errorText !== undefined && finished.stop === undefined) console.err(finished.errorText);
    },
  });
  lines.flush();

  const stoppedBy = interrupted ? 'interrupted' : (guard.stopReason() ?? (isCutShort ? 'workers' : 'fail-fast'));
  const summary = summarizeConformance(plan, runs, stoppedBy, unsupported);
  const table = formatConformanceTable(runs, layout);
  print(`\n${table === '' ? '' : `${table}\n`}${formatSummaryText(summary, layout)}\n`);
  const reports = runs.map(({ report }) => report);
  const skipped = [...unsupported].map(([number, feature]) => ({
    name: selected[number - 1]!.scenario.name,
    why: describeUnsupportedFeature(feature),
  }));
  // The files are written before shrinking, which the user may interrupt. Only the JSON document waits for it.
  writeReports(reports, { ...options, json: false }, console, renderSummaryMarkdown(summary), undefined, skipped);
  const { started, total } = summary.scenarios;
  htmlWriter.write({
    summary: renderSummaryHtml(summary),
    subject: `${summary.system}, ${started} of ${total} scenarios`,
  });
  if (options.badge !== undefined) writeOutputFile('--badge', options.badge, renderBadge(summary));
  let code = worstExitCode(codes);
  if (baseline !== undefined) code = compareWithBaseline(baseline, runs, print);
  else if (options.baseline !== undefined) code = createBaseline(options.baseline, runs, summary, interrupted, print);
  print(`${guard.explain() ?? formatConclusion(runs, summary, baseline, console)}\n`);
  const canShrink = host === 'sim' && options.shrink && !interrupted && guard.stopReason() === undefined;
  const failures = runs.filter((run) => isFailure(run, baseline));
  const shrunk = canShrink ? await shrinkFirstFailure(failures, selected, options, console) : [];
  if (options.json === true) {
    const simulated = host === 'sim' && {
      shrunk: shrunk.map((file) => shrunkFileToJson(file, options, console.program)),
    };
    console.out(renderJsonReport(VERSION, reports, { conformance: summary, ...simulated }));
  }
  return interrupted ? EXIT.interrupted : code;
}

/**
 * Returns the optional feature for lack of which a run performed no operation. Such a run is left out of the results:
 * all that it could show is how the nodes start, and every other scenario shows that too.
 */
function missingFeatureOf(run: FinishedRun, history = run.loadHistory()): string | undefined {
  const isComplete = run.code !== EXIT.interrupted && run.stop === undefined && run.report.broken === undefined;
  return isComplete && history !== undefined ? findUnsupportedFeature(history) : undefined;
}

/** Shrinks the first failure that violates one of its scenario's own checks. Unmet expectations cannot be shrunk. */
async function shrinkFirstFailure(
  failures: readonly ConformanceRun[],
  selected: readonly PlannedRun[],
  options: Options,
  console: CliConsole,
): Promise<ShrunkFile[]> {
  for (const { number, report } of failures) {
    const { scenario } = selected[number - 1]!;
    const rule = chooseRuleToShrink(scenario, rulesInReportOrder(report.checks));
    if (rule === undefined) continue;
    const alike = failures.filter((run) => run.number === number && violatedRules(run.report.checks).includes(rule));
    const seeded = alike.slice(0, MAX_SHRINK_ATTEMPTS).map((run) => withSeed(scenario, run.report.seed));
    return [await shrinkAndPrint(seeded, rule, options, console)];
  }
  return [];
}

/** Not every run can be expressed as explicit steps, so a few failing seeds are tried. */
const MAX_SHRINK_ATTEMPTS = 3;

/** Returns the baseline if its file exists. Otherwise checks that it can be written. Throws UsageError. */
function readBaseline(file: string | undefined, { system, scenarios }: ConformancePlan): Baseline | undefined {
  if (file === undefined || !existsSync(file)) return void ensureFileWritable('--baseline', file);
  try {
    return parseBaseline(
      readFileSync(file, 'utf8'),
      system,
      scenarios.map(({ name }) => name),
    );
  } catch (error) {
    throw new UsageError(`--baseline cannot read ${file}: ${(error as Error).message}.`);
  }
}

/** Returns true if the run by itself makes `conform` fail. A run that is merely undecided or a known failure does not. */
function isFailure(run: ConformanceRun, baseline: Baseline | undefined): boolean {
  if (isInconclusive(run)) return true;
  if (baseline !== undefined) return findNewGaps([run], baseline).length > 0;
  return !run.report.asExpected && deriveReportOutcome(run.report).kind !== 'unknown';
}

/**
 * Suggests one thing to fix: the easiest scenario that makes the test fail, or else the easiest one that did not pass.
 * If there is none, claims success only for what ran.
 */
function formatConclusion(
  runs: readonly ConformanceRun[],
  { scenarios, notRun, notSupported, host }: ConformanceSummary,
  baseline: Baseline | undefined,
  { program }: CliConsole,
): string {
  const gaps = runs.filter(({ report, interrupted }) => !report.asExpected && interrupted !== true);
  const first =
    gaps.find((run) => isFailure(run, baseline)) ?? gaps.find((run) => isFailure(run, undefined)) ?? gaps[0];
  if (first === undefined) {
    if (scenarios.passed < scenarios.started || notRun.some(({ reason }) => reason === 'interrupted'))
      return 'Interrupted before all scenarios had run.';
    if (notSupported !== undefined && notRun.every(({ reason }) => reason === 'unsupported-feature'))
      return `All required scenarios passed. Not supported: ${notSupported.join(', ')}.`;
    return notRun.length === 0
      ? 'All scenarios passed.'
      : `All scenarios that ran passed (${scenarios.passed} of ${scenarios.total}).`;
  }
  const { history, checks, showFlags = [] } = first.report;
  const hasViolation = checks.some(({ violations }) => violations.length > 0);
  const showCommand = [...program, 'show', history ?? '', ...(hasViolation ? ['--violation', '1', ...showFlags] : [])]
    .map(quoteShellWord)
    .join(' ');
  const { summary } = deriveReportOutcome(first.report);
  const commands = [
    ...(history === undefined ? [] : [showCommand]),
    ...(host === 'sim' ? [rerunCommandOf(first.report)] : []),
  ];
  return [escapeTerminal(`Fix next: ${summary}`), ...commands].join('\n');
}
