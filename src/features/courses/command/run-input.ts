import { setFlagsFromString } from 'node:v8';
import { EXIT, exitCodeOf } from '../../../app/exit-code.js';
import { parseRunRequest } from '../../../app/options/run-request.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { rerunArguments, runAndReport } from '../../../app/run/run-one.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { type CliConsole, contextOf, createProgressLine, layoutFor } from '../../../cli/console.js';
import { openReports, type ReportFlags } from '../../../cli/output/report-files.js';
import { escapeTerminalData } from '../../../report/escape.js';
import type { Report } from '../../../report/report.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import { courseOf } from '../banks/courses.js';
import { assignmentInputToScenario, assignmentOutputLines } from '../inputs/input-scenario.js';
import { formatInputSettings, parseInputSettings } from '../inputs/input-settings.js';
import { wantsWholeProgram } from '../inputs/program-options.js';
import { runWholeProgram } from '../inputs/program-scenario.js';
import { readTextArgument, STANDARD_INPUT } from '../inputs/read-text.js';
import { openGrowingText } from './growing-text.js';
import type { AssignmentFlags } from './read-output.js';
import { streamAssignmentInput } from './stream-input.js';

export type RunAssignmentFlags = ReportFlags &
  AssignmentFlags &
  Partial<Record<'pcap' | 'mutant' | 'program' | 'programOutput' | 'programTimeout', string>>;

/**
 * The state of the nodes, and then that of the checkers, grows with the input. By default V8 lets the heap reach up to
 * four times that size before it collects garbage.
 */
const HEAP_GROWTH_FLAG = '--heap-growing-percent=25';

/** Implements `run` with an assignment input. Returns the exit code. */
export function runAssignment(
  files: readonly string[],
  flags: RunAssignmentFlags,
  console: CliConsole,
): Promise<number> {
  if (flags.mutant !== undefined && (flags.program ?? flags.input) !== undefined)
    throw new UsageError('--mutant requires a scenario, so it cannot be combined with --input or --program.');
  if (wantsWholeProgram(flags)) return runProgram(files, flags, console);
  if (flags.input === undefined && (flags.system === undefined || files.length > 0))
    throw new UsageError('--sets selects sets of an assignment input, so it requires --system and --input.');
  if (flags.pcap !== undefined)
    throw new UsageError('--pcap cannot be combined with --input. Run a scenario of a system with members.');
  return runAssignmentInput(files, flags, console);
}

async function runProgram(files: readonly string[], flags: ReportFlags, console: CliConsole): Promise<number> {
  if (files.length > 0) throw new UsageError('--program cannot be combined with scenario files.');
  const request = await parseRunRequest(flags);
  const reports = openReports(flags, console);
  const { report, result, interrupted } = await runWholeProgram(request.system, request, contextOf(console));
  reports.print(renderTerminalReport(report, result.log, reports.layout));
  reports.add(report, result.log, interrupted ? EXIT.interrupted : exitCodeOf(report));
  return reports.finish();
}

/** Implements `run --system SYSTEM --input FILE`. The assignment output goes to stdout and the report to stderr. */
async function runAssignmentInput(
  files: readonly string[],
  options: ReportFlags & AssignmentFlags,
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
  if (courseOf(system) === undefined)
    throw new UsageError(`${name} has no assignment input format. Run a scenario instead.`);
  const request = await parseRunRequest(options);
  const reports = openReports(options, console);
  const settings = parseInputSettings(system, options);
  setFlagsFromString(HEAP_GROWTH_FLAG);

  // The programs of --client start with the cluster, so all clients must be known by then. Only the whole input
  // shows whether it has the sets of --sets.
  const stream =
    file === '-' && request.client === undefined && settings.sets === undefined
      ? console.openInput?.().stream
      : undefined;
  const growing = stream && openGrowingText(stream);
  await growing?.waitForPause();
  const arrived = growing?.read();
  if (growing !== undefined && !arrived!.isComplete)
    return streamAssignmentInput(system, growing, request, reports, console).finally(growing.close);

  const displayName = file === '-' ? STANDARD_INPUT : file;
  const inputs = courseOf(system)!.readInput(
    (arrived ?? readTextArgument('--input', file)).text,
    displayName,
    settings,
  );
  const progress = createProgressLine(console);
  const scenarios = inputs.map((input, i) => {
    progress.show(displayName, 'preparing the run');
    const part = inputs.length === 1 ? '' : `, part ${i + 1} of ${inputs.length}`;
    const document = assignmentInputToScenario(name, input, `${name} from ${displayName}${part}`);
    return parseScenario(JSON.stringify(document), displayName, RECORDED_SCENARIO_CONTEXT);
  });
  progress.clear();
  const planned = planRuns(scenarios, request, contextOf(console));

  const source = ['--system', name, '--input', file, ...formatInputSettings(options)];
  for (const [i, run] of planned.entries()) {
    const again = rerunArguments(run, request, source);
    const { warning } = inputs[i];
    const amendReport = (report: Report) =>
      warning === undefined ? report : { ...report, remarks: [warning, ...(report.remarks ?? [])] };
    const { report, result, interrupted } = await runAndReport(run, again, request, contextOf(console), {
      amendReport,
    });
    const printer = courseOf(system)?.createPrinter(run.scenario.config, inputs[i]!.nodes, run.hostChoice.kind);
    if (result.log !== undefined && printer !== undefined)
      for (const line of assignmentOutputLines(inputs[i]!, printer, result.log, result.stepRows))
        console.out(`${escapeTerminalData(line)}\n`);
    console.err(renderTerminalReport(report, result.log, layoutFor(console, 'err', reports.layout.isVerbose)));
    reports.add(report, result.log, interrupted ? EXIT.interrupted : exitCodeOf(report));
    if (interrupted) break;
  }
  return reports.finish({ html: { isOverview: planned.length > 1 } });
}
