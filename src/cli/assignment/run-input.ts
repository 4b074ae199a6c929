import { EXIT, exitCodeOf, worstExitCode } from '../../app/exit-code.js';
import { assignmentInputToScenario, assignmentOutputLines } from '../../app/live/input-scenario.js';
import { createHtmlWriter } from '../../app/reports/html-file.js';
import { chooseHost, externalNodesOf } from '../../app/run/host-choice.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { parseOverrideFlags, type RunFlags, rerunArguments, runAndReport } from '../../app/run/run-one.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { SYSTEMS } from '../../catalog/registry.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { parseScenario } from '../../scenario/parse.js';
import { type CliConsole, createProgressLine, layoutFor } from '../console.js';
import { parseRequirementFlags } from '../flags/requirement-flags.js';
import { ensureReportFilesWritable, writeReports } from '../output/report-files.js';
import { openGrowingText } from './growing-text.js';
import { formatConfigFlags, parseInputSettings } from './input-settings.js';
import { readTextArgument, STANDARD_INPUT } from './read-text.js';
import { streamAssignmentInput } from './stream-input.js';

/** Implements `run --system SYSTEM --input FILE`. The assignment output goes to stdout and the report to stderr. */
export async function runAssignmentInput(
  files: readonly string[],
  options: RunFlags,
  console: CliConsole,
): Promise<number> {
  const { system: name, input: file } = options;
  if (name === undefined || file === undefined)
    throw new UsageError(
      '--system and --input must be given together, as in: run --system mutex-ledger --input transfers.txt',
    );
  if (files.length > 0) throw new UsageError('--input cannot be combined with scenario files.');
  if (options.json === true)
    throw new UsageError(
      "--input cannot be combined with --json, because it prints the assignment output on stdout. Read verdict.json in the run's directory instead.",
    );
  if (!Object.hasOwn(SYSTEMS, name)) throw unknownValueError('system', name, Object.keys(SYSTEMS));
  const system = SYSTEMS[name]!;
  if (system.readInput === undefined)
    throw new UsageError(`${name} has no assignment input format. Run a scenario instead.`);
  const override = parseOverrideFlags(options);
  const settings = parseInputSettings(system, options);

  // The programs of --client start with the cluster, so all clients must be known by then.
  const stream = file === '-' && options.client === undefined ? console.openInput?.().stream : undefined;
  const growing = stream && openGrowingText(stream);
  await growing?.waitForPause();
  const arrived = growing?.read();
  if (growing !== undefined && !arrived!.isComplete)
    return streamAssignmentInput(system, growing, options, console).finally(growing.close);

  const displayName = file === '-' ? STANDARD_INPUT : file;
  const inputs = system.readInput((arrived ?? readTextArgument('--input', file)).text, displayName, settings);
  const warning = inputs.find((input) => input.warning !== undefined)?.warning;
  if (warning !== undefined) console.err(`Note: ${warning}.\n`);
  const progress = createProgressLine(console);
  const scenarios = inputs.map((input, i) => {
    progress.show(displayName, 'preparing the run');
    const part = inputs.length === 1 ? '' : `, part ${i + 1} of ${inputs.length}`;
    const document = assignmentInputToScenario(name, input, `${name} from ${displayName}${part}`);
    return override(parseScenario(JSON.stringify(document), displayName, RECORDED_SCENARIO_CONTEXT));
  });
  progress.clear();
  const hostChoices = scenarios.map((scenario) => chooseHost(scenario, options, console.env));
  ensureProgramsRunnable(scenarios, externalNodesOf(hostChoices[0]!));
  ensureReportFilesWritable(options);
  await parseRequirementFlags(options);

  const source = ['--system', name, '--input', file, ...formatConfigFlags(options)];
  const reports: Report[] = [];
  const codes: number[] = [];
  const htmlWriter = createHtmlWriter(options, scenarios.length);
  for (const [i, scenario] of scenarios.entries()) {
    const again = rerunArguments(scenario, hostChoices[i]!, source, options);
    const { report, result, interrupted } = await runAndReport(scenario, hostChoices[i]!, again, options, console);
    const printer = system.createPrinter?.(scenario.config, inputs[i]!.nodes, hostChoices[i]!.kind);
    if (result.log !== undefined && printer !== undefined)
      for (const line of assignmentOutputLines(inputs[i]!, printer, result.log, result.stepRows))
        console.out(`${escapeTerminal(line)}\n`);
    const text = renderTerminalReport(report, result.log, layoutFor(console, 'err'));
    console.err(inputs[i]!.renameAccounts?.(text) ?? text);
    reports.push(report);
    htmlWriter.add(report, result.log);
    codes.push(interrupted ? EXIT.interrupted : exitCodeOf(report));
    if (interrupted) break;
  }
  writeReports(reports, options, console);
  htmlWriter.write();
  return worstExitCode(codes);
}
