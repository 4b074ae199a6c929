import { existsSync, readFileSync } from 'node:fs';
import { chooseHost } from '../../app/host-choice.js';
import { ensureProgramsRunnable } from '../../app/node-programs.js';
import { bundledScenarioFiles } from '../../app/scenario-files.js';
import { createScenarioOverride } from '../../app/scenario-overrides.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { renderBadge } from '../../report/ci/badge.js';
import { type ConformanceRun, conformanceGaps, formatConformanceTable } from '../../report/conformance.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { openScenario } from '../../run/open-scenario.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { pluralize } from '../../support/pluralize.js';
import { SYSTEMS } from '../../systems/registry.js';
import { parseBaseline } from '../baseline/parse-baseline.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import { executeRuns } from '../execution/execute-runs.js';
import { NATS_OPTION } from '../execution/run-one.js';
import { EXIT, worstExitCode } from '../exit-code.js';
import { parseIntegerFlag, parseJobsFlag } from '../flags/numbers.js';
import {
  addExtraCheckerFlag,
  addRequirementFlags,
  parseRequirementFlags,
  type RequirementFlags,
} from '../flags/requirement-flags.js';
import { createHtmlWriter, HTML_OPTION, type HtmlFlags } from '../output/html-file.js';
import { createOutputDirectory, ensureFileWritable, writeOutputFile } from '../output/output-paths.js';
import { addReportFlags, ensureReportFilesWritable, type ReportFlags, writeReports } from '../output/report-files.js';

interface Options extends ReportFlags, RequirementFlags, HtmlFlags {
  node?: string;
  client?: string;
  mix?: boolean;
  first?: string;
  seeds: string;
  jobs: string;
  failFast?: boolean;
  nats?: string;
  out: string;
  baseline?: string;
  badge?: string;
}

/** `touchstone conform`. */
export const addConformCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('conform')
    .description(
      "test your node against all of a system's reference scenarios, easiest first, and suggest what to fix next",
    )
    .argument('<system>', 'the system that your node implements (see touchstone list systems)')
    .option('--node <command>', 'the command that starts your node (default: the reference implementation)')
    .option('--client <command>', 'the command that starts your client (default: the built-in client)')
    .option('--mix', 'run your program as the first node only, and the reference implementation as the others')
    .option('--first <n>', 'run only the n easiest scenarios')
    .option('--seeds <n>', 'run each scenario with this many seeds', '1')
    .option('--fail-fast', 'start no more runs after the first one that fails or cannot complete')
    .option('--jobs <n>', 'run this many scenarios in parallel, each with its own broker', '1')
    .option(...NATS_OPTION)
    .option('--out <dir>', 'the directory in which each run gets a subdirectory', 'runs')
    .option(
      '--baseline <file>',
      'ignore the known failures in this file; if it does not exist, write the current failures to it',
    )
    .option(...HTML_OPTION)
    .option('--badge <file>', 'write an SVG badge with the number of scenarios that passed');
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(command)))
    .addHelpText('after', HELP)
    .action(async (system: string, options: Options) => finish(await conform(system, options, console)));
};

const HELP = `
Examples:
  touchstone conform mutex-ledger --node "python3 my_node.py" --first 3
  touchstone conform shard-bank --node ./my_node --mix --seeds 5
  touchstone conform shard-bank --client "python3 my_client.py"
  touchstone conform branch-bank --node "node my_node.js" --black-box --html conformance.html
  touchstone conform mutex-ledger --node ./my_node --baseline known-failures.txt

Exit codes: 0 everything passed or all failures are in the baseline, 1 a scenario failed, 2 bad usage, 3 undecided,
4 a run could not complete, 130 interrupted.
`;

async function conform(system: string, options: Options, console: CliConsole): Promise<number> {
  if (!Object.hasOwn(SYSTEMS, system)) throw unknownValueError('system', system, Object.keys(SYSTEMS));
  const seeds = parseIntegerFlag('--seeds', options.seeds, 1);
  const jobs = parseJobsFlag(options.jobs);
  if (options.mix === true && options.node === undefined)
    throw new UsageError('--mix requires --node, the command that starts your node.');
  await parseRequirementFlags(options);
  const references = loadReferenceScenarios(system);
  const scenarios = selectScenarios(references, options);
  ensureProgramsRunnable(scenarios);
  ensureReportFilesWritable(options);
  for (const flag of ['badge', 'baseline'] as const) ensureFileWritable(`--${flag}`, options[flag]);

  createOutputDirectory(options.out);

  const print = options.json === true ? console.err : console.out;
  const runs: ConformanceRun[] = [];
  const htmlWriter = createHtmlWriter(options, scenarios.length * seeds);
  const codes: number[] = [];
  const planned = scenarios.flatMap((scenario) => {
    const hostChoice = chooseHost(scenario, options, console.env);
    return Array.from({ length: seeds }, (_, n) => ({ scenario: withSeed(scenario, scenario.seed + n), hostChoice }));
  });
  const { interrupted } = await executeRuns(planned, jobs, options, console, {
    shouldStop: ({ code }) => options.failFast === true && code !== EXIT.asExpected && code !== EXIT.undecided,
    onRun({ index, report, code, loadHistory }) {
      const number = Math.floor(index / seeds) + 1;
      runs.push({ number, report });
      if (options.html !== undefined) htmlWriter.add(report, loadHistory());
      codes.push(code);
      const { kind } = deriveReportOutcome(report);
      print(`${String(number).padStart(3)}  ${kind.padEnd(8)} ${escapeTerminal(planned[index]!.scenario.name)}\n`);
    },
  });
  if (interrupted) codes.push(EXIT.interrupted);
  const simulationOnly = references.filter(({ host }) => host === 'sim').length;
  print(`\n${formatConformanceTable(runs, layoutFor(console, options.json === true ? 'err' : 'out'))}\n`);
  writeReports(
    runs.map(({ report }) => report),
    options,
    console,
  );
  htmlWriter.write();
  if (options.badge !== undefined) writeOutputFile('--badge', options.badge, renderBadge(runs));
  if (simulationOnly > 0) print(`Skipped ${pluralize(simulationOnly, 'simulation-only scenario')} of ${system}.\n`);
  const code =
    options.baseline === undefined
      ? worstExitCode(codes)
      : compareWithBaseline(options.baseline, system, runs, codes, print);
  print(`${formatNextFix(runs, console)}\n`);
  return code;
}

function loadReferenceScenarios(system: string): Scenario[] {
  return bundledScenarioFiles(system)
    .filter((file) => /\/reference-[^/]*$/.test(file))
    .map(openScenario);
}

/**
 * Returns the reference scenarios that can run on a broker, starting with those that have the fewest operations, faults
 * and nodes.
 */
function selectScenarios(references: readonly Scenario[], { node, client, mix, first: maxCount }: Options): Scenario[] {
  const overrideNodes = createScenarioOverride({ node });
  const overrideClient = createScenarioOverride({ client });
  const effort = ({ workload, steps = [], faults, nodes }: Scenario) =>
    (workload?.operations ?? steps.length) + 30 * faults.length + 3 * nodes.length;
  return references
    .filter(({ host }) => host !== 'sim')
    .sort((a, b) => effort(a) - effort(b))
    .slice(0, maxCount === undefined ? undefined : parseIntegerFlag('--first', maxCount, 1))
    .map(overrideClient)
    .map((scenario) => {
      const allReplaced = overrideNodes(scenario);
      return mix === true ? { ...scenario, nodes: [allReplaced.nodes[0]!, ...scenario.nodes.slice(1)] } : allReplaced;
    });
}

/**
 * Returns an exit code that counts only failures missing from the baseline. If the file does not exist, writes the
 * current failures to it.
 */
function compareWithBaseline(
  file: string,
  system: string,
  runs: readonly ConformanceRun[],
  codes: readonly number[],
  print: (text: string) => void,
): number {
  const gaps = conformanceGaps(runs);
  if (!existsSync(file)) {
    writeOutputFile('--baseline', file, gaps.map((gap) => `${gap}\n`).join(''));
    print(
      `Wrote ${pluralize(gaps.length, 'known failure')} to ${escapeTerminal(file)}. From now on, only new failures count.\n`,
    );
    return EXIT.asExpected;
  }
  const known = parseBaseline(readFileSync(file, 'utf8'), system);
  const newGaps = gaps.filter((gap) => !known.has(gap));
  for (const gap of newGaps) print(`not in the baseline: ${escapeTerminal(gap)}\n`);
  if (codes.includes(EXIT.interrupted)) return EXIT.interrupted;
  return newGaps.length === 0 ? EXIT.asExpected : EXIT.notAsExpected;
}

/** Suggests one thing to fix: the easiest scenario that failed or broke, or else the easiest one that did not pass. */
function formatNextFix(runs: readonly ConformanceRun[], { program }: CliConsole): string {
  const gaps = runs.filter(({ report }) => !report.asExpected);
  const first = gaps.find(({ report }) => report.broken !== undefined || report.verdict === 'fail') ?? gaps[0];
  if (first === undefined) return 'All scenarios passed.';
  const { history, checks, showFlags = [] } = first.report;
  const hasViolation = checks.some(({ violations }) => violations.length > 0);
  const showCommand = [...program, 'show', history ?? '', ...(hasViolation ? ['--violation', '1', ...showFlags] : [])]
    .map(quoteShellWord)
    .join(' ');
  const { summary } = deriveReportOutcome(first.report);
  return escapeTerminal(`Fix next: ${summary}`) + (history === undefined ? '' : `\n${showCommand}`);
}
