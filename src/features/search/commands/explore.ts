import { Option } from 'commander';
import { EXIT } from '../../../app/exit-code.js';
import { PROGRAM_OPTIONS, VERDICT_OPTIONS } from '../../../app/options/option-table.js';
import { parseRunRequest } from '../../../app/options/run-request.js';
import { createHtmlWriter } from '../../../app/reports/html-file.js';
import { writeOutputFile } from '../../../app/reports/output-paths.js';
import { SYSTEMS } from '../../../banks/registry.js';
import type { AddCommand } from '../../../cli/command.js';
import { setExtensibleAction } from '../../../cli/command-extension.js';
import { type CliConsole, contextOf, layoutFor } from '../../../cli/console.js';
import { addOptions, declareOption } from '../../../cli/flags/option-flags.js';
import { isOnGithub, printGithubAnnotations } from '../../../cli/output/github-annotations.js';
import {
  JSON_OPTION,
  JUNIT_OPTION,
  type ReportFlags,
  textOutputOf,
  VERBOSE_OPTION,
} from '../../../cli/output/report-files.js';
import { requireOneScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { membersOf } from '../../clusters/members/section.js';
import { outsideOf } from '../../clusters/outside/section.js';
import { wantsWholeProgram } from '../../courses/inputs/program-options.js';
import { WHOLE_PROGRAM_OPTIONS } from '../../courses/options.js';
import { exploreWholeProgram } from '../session/explore-program.js';
import {
  type ExploreReport,
  formatExploreJson,
  formatExploreReport,
  formatFailureNeeds,
} from '../session/explore-report.js';
import { type ExploreHooks, exploreScenario } from '../session/explore-scenario.js';
import { exploreSystem } from '../session/explore-system.js';
import { openExploredScenarios } from '../session/explore-target.js';
import { formatExploration, formatFindingNotice, isSearchCutToScreen } from '../session/explore-text.js';
import { DEFAULT_EXPLORE_SEEDS } from '../session/seed-selection.js';
import { annotateExploration, renderExploreJunit } from './explore-ci.js';
import { buildExploreOverview } from './explore-overview.js';
import { createShrinkPrinter } from './shrink-printer.js';

export interface ExploreFlags extends Pick<ReportFlags, 'json' | 'html' | 'junit' | 'verbose'> {
  jobs?: string;
  generate?: boolean;
  program?: string;
  config?: string[];
  /** True if the flag was given without a broker. */
  nats?: string | true;
}

/** `touchstone explore`. */
export const addExploreCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('explore')
    .description('search for bugs with a generated scenario for each seed, or simulate one scenario with many seeds')
    .argument(
      '<system-or-scenario>',
      'a system or system file, for which scenarios are generated, or a scenario file or bundled scenario',
    );
  addOptions(command, [
    ...PROGRAM_OPTIONS,
    declareOption('nodes', 'with a system: the number of nodes (default: each seed chooses)'),
    declareOption('config', 'fix a key of the configuration, such as items=1000 (repeatable)'),
    'mutant',
    ...WHOLE_PROGRAM_OPTIONS,
    'withFaults',
    'withoutFaults',
    'generate',
    declareOption(
      'seeds',
      `the number of seeds to run (default: ${DEFAULT_EXPLORE_SEEDS.sim}, or ${DEFAULT_EXPLORE_SEEDS.nats} in real time: with --nats, and for members without --sim; 100 with --program)`,
    ),
    'firstSeed',
    'for',
    'jobs',
    declareOption('failFast', 'stop at the lowest seed that fails (the default for a system)'),
    declareOption(
      'failFast',
      'run all seeds, and group the failures by rule (the default for a scenario)',
      '--no-fail-fast',
    ),
    declareOption('shrink', 'write a minimal scenario that fails like the first failure (the default for a system)'),
    declareOption('shrink', 'do not shrink (the default for a scenario)', '--no-shrink'),
    'rules',
    'shrinkTimeout',
    'saveFailures',
    'known',
    declareOption('sim', 'simulate the servers of a system with members, so that failures repeat and shrink'),
    declareOption(
      'nats',
      'run a scenario in real time, for nodes that cannot be simulated: embedded (the default), server or a URL',
      '--nats [broker]',
    ),
    declareOption('out', 'the directory for failing histories, shrunk scenarios and shard files'),
    new Option('--html <file>', 'also write an HTML overview, which links to a page for each saved failure'),
    new Option(...JUNIT_OPTION),
    new Option(...VERBOSE_OPTION),
    new Option(...JSON_OPTION),
  ]);
  addOptions(command, VERDICT_OPTIONS).addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, ([file], flags: ExploreFlags) => exploreFile(file, flags, console));
};

const HELP = `
Examples:
  touchstone explore bank --node "python3 my_bank.py" --transport stdio
  touchstone explore lin-kv --node ./my_node --for 10m --nodes 5
  touchstone explore ./lock.yaml --save-failures failures --known failures
  touchstone explore ./lock.yaml --seeds 200 --no-fail-fast --verbose --junit search.xml
  touchstone explore ./lock.yaml --with-faults skew --without-faults power-loss,reorder
  touchstone explore ./etcd/system.yaml --sim --for 10m
  touchstone explore mutex-ledger --mutant stale-replies
  touchstone explore snapshot-bank --program "python3 master.py {input}"
  touchstone explore mutex-ledger/reference-contention --node "python3 my_node.py" --shrink
  touchstone explore my-scenario.yaml --seeds 100000 --first-seed 1 --jobs 8
  touchstone explore my-scenario.yaml --mutant stale-replies --seeds 100 --shrink --html seeds.html
  touchstone explore my-scenario.yaml --shrink --rule mutual-exclusion/overlap --out found
  touchstone explore my-scenario.yaml --node "java -jar node.jar" --nats --seeds 200
  touchstone explore my-scenario.yaml --for 10m
  touchstone explore my-scenario.yaml --seeds 100000 --shard 2/4 --out shards
  touchstone explore my-scenario.yaml --merge shards --shrink
  touchstone explore my-scenario.yaml --seeds 1000000 --workers nats://10.0.0.5:4222

For a system, a pilot run measures the nodes, and each seed then draws a cluster, a workload and faults. The search stops at
the first failure, saves its scenario and shrinks it. A run that the faults starve is counted and not held against the nodes,
but at least half of the runs must pass.

A scenario that expects pass must pass on every seed. A scenario that expects {fail: [...]} must violate each listed rule
on at least one seed, because a bug may need an unlucky schedule, and must never violate another rule. The history and the
nodes' output are saved for the first seeds that violate each rule.

Some seeds are repeated to confirm that the nodes are deterministic. The exploration ends at once if a node is not (exit
code 4), cannot be simulated (2) or hangs (4).

With --shard, --seeds is the total of all shards. A shard exits with 0 even if an expected violation did not occur in it,
so always merge. Give the merge the same system or scenario, programs, --nats, --black-box and --min-ok as the shards. Its result
is undecided if a shard is missing or was interrupted, unless another one found a failure.

With --workers, start "touchstone worker" on each machine, with the same --node. If this command is killed or interrupted,
the same command resumes the job. Seeds that no worker ran make the result undecided, unless another seed failed.

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or scenario, 3 undecided, 4 a run could not complete,
130 interrupted.
`;

/** Returns the exit code. By default, the seeds run on this machine. */
export async function exploreFile(
  file: string,
  flags: ExploreFlags,
  console: CliConsole,
  search?: ExploreHooks['search'],
): Promise<number> {
  const isProgram = wantsWholeProgram(flags, ['input', 'sets']);
  const scenarios = isProgram || flags.generate === true ? undefined : openExploredScenarios(file, flags.config);
  if (scenarios === undefined) return exploreTarget(file, undefined, flags, console, search);
  // A report file, a shard and a job each describe one scenario.
  if ((flags.json ?? flags.junit ?? flags.html ?? search) !== undefined) requireOneScenario(scenarios);
  for (const scenario of scenarios) {
    const code = await exploreTarget(file, scenario, flags, console, search);
    if (code !== EXIT.asExpected) return code;
  }
  return EXIT.asExpected;
}

/** Without `scenario`, `file` names a system. */
async function exploreTarget(
  file: string,
  scenario: Scenario | undefined,
  flags: ExploreFlags,
  console: CliConsole,
  search: ExploreHooks['search'],
): Promise<number> {
  const isProgram = wantsWholeProgram(flags, ['input', 'sets']);
  if (scenario !== undefined && Object.hasOwn(SYSTEMS, file))
    console.err(`Note: ${file} names one scenario. To generate scenarios for the system ${file}, add --generate.\n`);
  const request = await parseRunRequest({ ...flags, nats: flags.nats === true ? 'embedded' : flags.nats });
  const context = contextOf(console);
  const { print, layout } = textOutputOf(flags, console);
  const htmlWriter = createHtmlWriter(flags.html);
  const writeHtml = (report: ExploreReport): void =>
    htmlWriter.write({ isOverview: true, arrange: (saved, addPage) => buildExploreOverview(report, saved, addPage) });
  // A failure on one screen shows the shrunk run, so it is printed last. Any other report is printed as it grows.
  let isPrintedLast = false;
  const printPart = (text: string): void => (isPrintedLast ? undefined : print(text));
  const hooks: ExploreHooks = {
    search,
    onSaved: htmlWriter.add,
    onExplored(report) {
      const { stop, tally } = report.exploration;
      isPrintedLast = isSearchCutToScreen(report, layout);
      const isFollowedByRuns =
        !report.exploration.interrupted &&
        (scenario === undefined || request.shrink === true || request.saveFailures !== undefined);
      if (isPrintedLast && isFollowedByRuns)
        console.ticker?.setNotice(formatFindingNotice(report, layoutFor(console, 'err')));
      // If not even the first seed could be simulated, the error says all that there is to say.
      if (stop?.reason !== 'not-simulable' || tally.runs > 0) printPart(formatExploreReport(report, layout));
      if (report.outcome.kind === 'as expected' && scenario && hasUndisturbedWorkload(scenario))
        console.err(UNDISTURBED_NOTE);
      // The page is written before shrinking, which the user may interrupt, and again after it.
      writeHtml(report);
    },
    ...createShrinkPrinter(request, printPart, console.program, layout),
  };
  const { report, code, error } = await (scenario === undefined
    ? (isProgram ? exploreWholeProgram : exploreSystem)(file, request, context, hooks)
    : exploreScenario(scenario, request, context, hooks));
  console.ticker?.setNotice(undefined);
  if (isPrintedLast) print(formatExploration(report, layout));
  else for (const line of formatFailureNeeds(report, layout)) print(`${line}\n`);
  if (report.shrunk.length > 0) writeHtml(report);
  if (flags.json === true) console.out(formatExploreJson(report));
  if (flags.junit !== undefined) writeOutputFile('--junit', flags.junit, renderExploreJunit(report, flags.verbose));
  if (isOnGithub(console)) printGithubAnnotations(annotateExploration(report), request.out, console);
  if (error !== undefined) throw error;
  return code;
}

const UNDISTURBED_NOTE = `Note: this scenario has neither network delays nor faults, so replicas hardly lag and most bugs stay hidden.
Add "network: {delay: {exponential: 5ms}}" to it, and then faults.
`;

/** Applies only to the systems whose protocol the user designs. The others come with scenarios for each of their rules. */
function hasUndisturbedWorkload(scenario: Scenario): boolean {
  const { system, definition, workload, faults, source } = scenario;
  const outside = outsideOf(scenario);
  const members = membersOf(scenario);
  if (system !== 'bank' && definition.file === undefined) return false;
  const { network } = source as { network?: unknown };
  return workload !== undefined && network === undefined && faults.length === 0 && (outside ?? members) === undefined;
}
