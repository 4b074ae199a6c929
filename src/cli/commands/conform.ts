import { existsSync, readFileSync } from 'node:fs';
import { chooseHost } from '../../app/host-choice.js';
import { ensureProgramsRunnable } from '../../app/node-programs.js';
import { bundledScenarioFiles } from '../../app/scenario-files.js';
import { splitCommand } from '../../app/split-command.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import { renderBadge } from '../../report/ci/badge.js';
import {
  type ConformanceRun,
  conformanceGaps,
  firstProblemOf,
  formatConformanceTable,
} from '../../report/conformance.js';
import { escapeTerminal, quoteShellWord } from '../../report/escape.js';
import { reportOutcome } from '../../report/report.js';
import { openScenario } from '../../run/open-scenario.js';
import { withClientCommand, withNodeCommand, withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { pluralize } from '../../support/pluralize.js';
import { SYSTEMS } from '../../systems/registry.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import { runAndReport } from '../execution/run-one.js';
import { EXIT, exitCodeOf, worstExitCode } from '../exit-code.js';
import { parseIntegerFlag } from '../flags/numbers.js';
import {
  addExtraCheckerFlag,
  addRequirementFlags,
  parseRequirementFlags,
  type RequirementFlags,
} from '../flags/requirement-flags.js';
import { createHtmlWriter, HTML_OPTION, type HtmlFlags } from '../output/html-file.js';
import { ensureFileWritable, writeOutputFile } from '../output/output-paths.js';
import { addReportFlags, ensureReportFilesWritable, type ReportFlags, writeReports } from '../output/report-files.js';

interface Options extends ReportFlags, RequirementFlags, HtmlFlags {
  node?: string;
  client?: string;
  mix?: boolean;
  first?: string;
  seeds: string;
  nats?: string;
  out: string;
  baseline?: string;
  badge?: string;
}

/** `touchstone conform`: whether somebody's node keeps the contract of a system, and what to mend next. */
export const addConformCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('conform')
    .description(
      'tries a node of yours in all scenarios of its system, the easy ones first, and says what to mend next',
    )
    .argument('<system>', 'the system whose contract it keeps (touchstone list systems)')
    .option('--node <command>', 'the program of your node; without it, our own is tried')
    .option('--client <command>', 'the program of your client; without it, our own asks')
    .option('--mix', 'only the first node is yours, and speaks with ours')
    .option('--first <n>', 'only so many scenarios, the easiest ones')
    .option('--seeds <n>', 'so many runs of each scenario', '1')
    .option('--nats <broker>', 'embedded (the default), server, or the URL of your own')
    .option('--out <dir>', 'where each run gets a folder', 'runs')
    .option('--baseline <file>', 'gaps that are known: only others count. Written where there is no such file')
    .option(...HTML_OPTION)
    .option('--badge <file>', 'write a picture that says how much holds, as SVG');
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

Exit codes: 0 all holds, or no more is missing than the baseline says; 1 something does not; 3 something could not be judged.
`;

async function conform(system: string, options: Options, console: CliConsole): Promise<number> {
  if (!Object.hasOwn(SYSTEMS, system)) throw unknownNameError('system', system, Object.keys(SYSTEMS));
  const seeds = parseIntegerFlag('--seeds', options.seeds, 1);
  if (options.mix === true && options.node === undefined)
    throw new UsageError('--mix puts a node of yours among ours: say which by --node.');
  await parseRequirementFlags(options);
  const references = loadReferenceScenarios(system);
  const scenarios = selectScenarios(references, options);
  ensureProgramsRunnable(scenarios);
  ensureReportFilesWritable(options);
  for (const flag of ['badge', 'baseline'] as const) ensureFileWritable(`--${flag}`, options[flag]);

  const print = options.json === true ? console.err : console.out;
  const runs: ConformanceRun[] = [];
  const htmlWriter = createHtmlWriter(options, scenarios.length * seeds);
  const codes: number[] = [];
  let wasInterrupted = false;
  for (const [i, scenario] of scenarios.entries()) {
    const hostChoice = chooseHost(scenario, options, console.env);
    for (let n = 0; n < seeds && !wasInterrupted; n++) {
      const seeded = withSeed(scenario, scenario.seed + n);
      const { report, result, interrupted } = await runAndReport(seeded, hostChoice, [scenario.file], options, console);
      const conformanceRun = { number: i + 1, report };
      runs.push(conformanceRun);
      htmlWriter.add(report, result.log);
      codes.push(interrupted ? EXIT.interrupted : exitCodeOf(report));
      wasInterrupted = interrupted;
      print(`${String(i + 1).padStart(3)}  ${reportOutcome(report).padEnd(8)} ${escapeTerminal(scenario.name)}\n`);
    }
  }
  const simulationOnly = references.filter(({ host }) => host === 'sim').length;
  print(`\n${formatConformanceTable(runs, layoutFor(console, options.json === true ? 'err' : 'out'))}\n`);
  writeReports(
    runs.map(({ report }) => report),
    options,
    console,
  );
  htmlWriter.write();
  if (options.badge !== undefined) writeOutputFile('--badge', options.badge, renderBadge(runs));
  if (simulationOnly > 0)
    print(`${pluralize(simulationOnly, 'more scenario')} of ${system} can only be simulated: not tried.\n`);
  const code =
    options.baseline === undefined ? worstExitCode(codes) : compareWithBaseline(options.baseline, runs, codes, print);
  print(`${formatNextFix(runs, console)}\n`);
  return code;
}

function loadReferenceScenarios(system: string): Scenario[] {
  return bundledScenarioFiles(system)
    .filter((file) => /\/reference-[^/]*$/.test(file))
    .map(openScenario);
}

/** The references' scenarios that can run on a broker, the shorter and calmer ones first. */
function selectScenarios(references: readonly Scenario[], { node, client, mix, first: maxCount }: Options): Scenario[] {
  const command = node === undefined ? undefined : splitCommand(node);
  const clientCommand = client === undefined ? undefined : splitCommand(client, '--client');
  const effort = ({ workload, steps = [], faults, nodes }: Scenario) =>
    (workload?.operations ?? steps.length) + 30 * faults.length + 3 * nodes.length;
  return references
    .filter(({ host }) => host !== 'sim')
    .sort((a, b) => effort(a) - effort(b))
    .slice(0, maxCount === undefined ? undefined : parseIntegerFlag('--first', maxCount, 1))
    .map((scenario) => (clientCommand === undefined ? scenario : withClientCommand(scenario, clientCommand)))
    .map((scenario) => {
      if (command === undefined) return scenario;
      const allReplaced = withNodeCommand(scenario, command);
      const [first, ...rest] = allReplaced.nodes;
      return mix === true ? { ...scenario, nodes: [first!, ...scenario.nodes.slice(1, rest.length + 1)] } : allReplaced;
    });
}

/** Gaps that are in the baseline are known. Where there is none yet, what is missing now becomes it. */
function compareWithBaseline(
  file: string,
  runs: readonly ConformanceRun[],
  codes: readonly number[],
  print: (text: string) => void,
): number {
  const gaps = conformanceGaps(runs);
  if (!existsSync(file)) {
    writeOutputFile('--baseline', file, gaps.map((gap) => `${gap}\n`).join(''));
    print(`${gaps.length} gaps were written to ${escapeTerminal(file)}: from now on only others count.\n`);
    return EXIT.asExpected;
  }
  const known = new Set(readFileSync(file, 'utf8').split(/\r?\n/));
  const newGaps = gaps.filter((gap) => !known.has(gap));
  for (const gap of newGaps) print(`not in the baseline: ${escapeTerminal(gap)}\n`);
  if (codes.includes(EXIT.interrupted)) return EXIT.interrupted;
  return newGaps.length === 0 ? EXIT.asExpected : EXIT.notAsExpected;
}

/** The one thing to mend next: what is wrong in the easiest scenario, or else what is missing there. */
function formatNextFix(runs: readonly ConformanceRun[], { program }: CliConsole): string {
  const gaps = runs.filter(({ report }) => !report.asExpected);
  const first = gaps.find(({ report }) => report.broken !== undefined || report.verdict === 'fail') ?? gaps[0];
  if (first === undefined) return 'All holds.';
  const { history, checks, showFlags = [] } = first.report;
  const hasViolation = checks.some(({ violations }) => violations.length > 0);
  const showCommand = [...program, 'show', history ?? '', ...(hasViolation ? ['--violation', '1', ...showFlags] : [])]
    .map(quoteShellWord)
    .join(' ');
  return (
    escapeTerminal(`Mend next: ${firstProblemOf(first.report)}`) + (history === undefined ? '' : `\n${showCommand}`)
  );
}
