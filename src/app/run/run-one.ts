import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CliConsole, createProgressLine } from '../../cli/console.js';
import { formatProgramFlags, type ProgramFlags } from '../../cli/flags/program-flags.js';
import { formatRequirementFlags, parseRequirementFlags } from '../../cli/flags/requirement-flags.js';
import { createJoinPrinter } from '../../cli/output/join-printer.js';
import type { ReportFlags } from '../../cli/output/report-files.js';
import { hasUserPrograms } from '../../explore/user-programs.js';
import { HistoryError } from '../../history/io/errors.js';
import { stringifySafely } from '../../report/escape.js';
import { runToJson } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import type { RunResult } from '../../run/result.js';
import { type RecordedSimulation, runScenario } from '../../run/run.js';
import type { RunProgress } from '../../run/runner/progress.js';
import type { Scenario } from '../../scenario/scenario.js';
import { withErrorPath } from '../../support/error-path.js';
import { parseIntegerFlag } from '../options/numbers.js';
import type { HtmlFlags } from '../reports/html-file.js';
import { createOutputDirectory } from '../reports/output-paths.js';
import { describeHostChoice, type HostChoice, type HostFlags, hostChoiceFlags } from './host-choice.js';
import { buildRunReport } from './run-report.js';
import { createScenarioOverride } from './scenario-overrides.js';

export interface RunFlags extends ReportFlags, HostFlags, HtmlFlags, ProgramFlags {
  seed?: string;
  jobs?: string;
  out: string;
  system?: string;
  input?: string;
  config?: readonly string[];
  blackBox?: boolean;
  minOk?: string;
  checker?: readonly string[];
}

export const NATS_OPTION = [
  '--nats <broker>',
  'the NATS broker: embedded (the default), server (starts a local nats-server) or a URL',
] as const;

/** Parses `--seed` and the program flags into a function that applies them to a scenario. Throws UsageError. */
export function parseOverrideFlags({ seed, node, transport, client, mix }: RunFlags): (scenario: Scenario) => Scenario {
  return createScenarioOverride({
    seed: seed === undefined ? undefined : parseIntegerFlag('--seed', seed, 0),
    node,
    transport,
    client,
    mix,
  });
}

/** Lets a command add to the progress line and the report of a run in this process. */
export interface RunHooks {
  /** The time between progress lines when the output is not a terminal. */
  logIntervalMs?: number;
  /** Returns the text of the progress line, or undefined for the usual one. */
  describeProgress?(progress: RunProgress): string | undefined;
  /** Returns the report to use. It is called before verdict.json is written. */
  amendReport?(report: Report, result: RunResult): Report;
  /** Returns the run as a worker has simulated it, or throws the error that it met. */
  recorded?(): RecordedSimulation;
}

export interface CompletedRun {
  report: Report;
  result: RunResult;
  interrupted: boolean;
}

/**
 * Runs one scenario, builds its report and writes verdict.json to the run's directory. `again` holds the arguments
 * of the command that repeats the run.
 */
export async function runAndReport(
  scenario: Scenario,
  hostChoice: HostChoice,
  again: readonly string[],
  options: RunFlags,
  console: CliConsole,
  hooks: RunHooks = {},
): Promise<CompletedRun> {
  const requirements = await parseRequirementFlags(options);
  createOutputDirectory(options.out);
  const progress = createProgressLine(console, undefined, hooks.logIntervalMs);
  const onProgress = (text: string, figures?: RunProgress): void =>
    progress.show(scenario.name, (figures && hooks.describeProgress?.(figures)) ?? text);
  try {
    return await console.interruptible(async (signal) => {
      const startedAt = performance.now();
      const recorded = hooks.recorded?.();
      const result = await runScenario(scenario, {
        host: hostChoice,
        out: options.out,
        checkOverrides: requirements,
        onProgress,
        onJoin: createJoinPrinter(console, progress),
        signal,
        recorded,
      });
      const seconds = (performance.now() - startedAt) / 1000 + (recorded?.seconds ?? 0);
      const report = reportRun(result, { hostChoice, again, seconds }, options, console, hooks);
      return { report, result, interrupted: signal.aborted };
    });
  } catch (error) {
    // Touchstone recorded this history itself, so a parse error is an internal error.
    throw error instanceof HistoryError ? new Error(`cannot read the history of this run: ${error.message}`) : error;
  } finally {
    progress.clear();
  }
}

/** Builds the report of a run that took `seconds`, and writes verdict.json to the run's directory. */
export function reportRun(
  result: RunResult,
  { hostChoice, again, seconds }: { hostChoice: HostChoice; again: readonly string[]; seconds: number },
  options: RunFlags,
  console: CliConsole,
  hooks: RunHooks = {},
): Report {
  const { scenario } = result;
  const baseReport = buildRunReport(result, describeHostChoice(hostChoice, scenario), again, console.program);
  const fullReport = {
    ...baseReport,
    file: scenario.file,
    seconds,
    showFlags: [...(baseReport.showFlags ?? []), ...showFlags(result, options)],
    hasUserPrograms: hasUserPrograms(scenario),
  };
  const report = hooks.amendReport?.(fullReport, result) ?? fullReport;
  if (result.history !== undefined) {
    const path = join(dirname(result.history), 'verdict.json');
    withErrorPath(path, () => writeFileSync(path, `${stringifySafely(runToJson(report), 2)}\n`));
  }
  return report;
}

/** Returns the arguments of the command that repeats a run. `source` holds those that name the scenario. */
export function rerunArguments(
  scenario: Scenario,
  hostChoice: HostChoice,
  source: readonly string[],
  options: RunFlags,
): string[] {
  return [
    'run',
    ...source,
    '--seed',
    String(scenario.seed),
    ...hostChoiceFlags(hostChoice),
    ...formatProgramFlags(options),
    ...formatRequirementFlags(options),
    ...checkerFlags(options.checker),
  ];
}

/**
 * Returns the flags that make `show` number the violations as the run's report does. By default `show` runs only the
 * scenario's checks. If a checker added with `--checker` failed, all failed checkers must be named, in the same order.
 */
function showFlags({ checks, scenario }: RunResult, { checker = [] }: RunFlags): string[] {
  const failed = checks.filter(({ verdict }) => verdict === 'fail').map((check) => check.checker);
  const failedInScenario = failed.filter((name) => scenario.checks.some((check) => check.name === name));
  return failedInScenario.length === failed.length ? [] : checkerFlags([...failedInScenario, ...checker]);
}

function checkerFlags(names: readonly string[] = []): string[] {
  return [...new Set(names)].flatMap((name) => ['--checker', name]);
}
