import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { concludeIncomplete } from '../../../checkers/core/obligations/conclude.js';
import { withInvariantsCheck } from '../../../checkers/core/run-checkers.js';
import { firstDivergence } from '../../engine/explore/determinism.js';
import { traceDivergence } from '../../engine/explore/traced-runs.js';
import { hasUserPrograms } from '../../engine/explore/user-programs.js';
import { hasNativeNodes } from '../../engine/run/native-nodes.js';
import type { RunResult } from '../../engine/run/result.js';
import { type RecordedSimulation, runScenario, type ScenarioRunOptions } from '../../engine/run/run.js';
import type { RunProgress } from '../../engine/run/runner/progress.js';
import { recordInterruptibly } from '../../engine/run/simulate.js';
import { withSimulator } from '../../engine/scenario/overrides.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { HistoryError } from '../../history/io/errors.js';
import { stringifySafely } from '../../report/escape.js';
import { runToJson } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import { PROGRAM_OUTPUT_FILE } from '../../runtime/program/program-io.js';
import { withErrorPath } from '../../support/error-path.js';
import { findSecretsInFile } from '../../support/redact-bytes.js';
import type { AppContext } from '../context.js';
import { formatCallDifference } from '../explore/early-stop.js';
import { asPathArgument } from '../options/command-line.js';
import { checkOverridesOf, formatOptions, parseOptions, type RunRequest } from '../options/run-request.js';
import { createOutputDirectory } from '../reports/output-paths.js';
import { describeHostChoice, type HostChoice, hostChoiceFlags } from './host-choice.js';
import { describeNativeFallback, ensureNativeFallback } from './native-fallback.js';
import type { PlannedRun } from './plan-runs.js';
import { buildRunReport } from './run-report.js';
import { createProgramPreparer } from './simulated-programs.js';

/** Lets a command add to the progress line and the report of a run in this process. */
export interface RunHooks {
  /** The longest time between progress lines when the output is not a terminal. */
  logIntervalMs?: number;
  /** Returns the text of the progress line, or undefined for the usual one. */
  describeProgress?(progress: RunProgress): string | undefined;
  /** Returns the report to use. It is called before verdict.json is written. */
  amendReport?(report: Report, result: RunResult): Report;
  /** Returns the run as a worker has simulated it, or throws the error that it met. */
  recorded?(): RecordedSimulation;
  /** Set if a search has already shown that the run repeats. */
  isConfirmed?: boolean;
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
  { scenario, hostChoice }: PlannedRun,
  again: readonly string[],
  request: RunRequest,
  context: AppContext,
  hooks: RunHooks = {},
): Promise<CompletedRun> {
  createOutputDirectory(request.out);
  const progress = context.openProgress({ logIntervalMs: hooks.logIntervalMs });
  const onProgress = (text: string, figures?: RunProgress): void =>
    progress.show(scenario.name, (figures && hooks.describeProgress?.(figures)) ?? text);
  try {
    return await context.interruptible(async (signal) => {
      const startedAt = performance.now();
      let recorded: RecordedSimulation | undefined;
      const options: ScenarioRunOptions = {
        host: hostChoice,
        out: request.out,
        checkOverrides: checkOverridesOf(request),
        onProgress,
        onJoin(event) {
          progress.clear();
          context.onJoin(event);
        },
        signal,
        keepsTraffic: request.hasPage,
        pcap: request.pcap,
      };
      if (hostChoice.kind === 'sim') onProgress('starting');
      let result = await runInSuitableSimulator(scenario, options, () => (recorded = hooks.recorded?.()), context);
      if (scenario.kept !== undefined) {
        const { runNearbySchedules } = await import('./run-nearby.js');
        // The runs of a command share the cores.
        result = await runNearbySchedules(
          result,
          { ...options, recorded },
          Math.ceil(availableParallelism() / (request.jobs ?? 1)),
        );
      }
      if (!signal.aborted && !hooks.isConfirmed) result = await confirmNativeFailure(result, options, context);
      const seconds = (performance.now() - startedAt) / 1000 + (recorded?.seconds ?? 0);
      const report = reportRun(result, { hostChoice, again, seconds }, request, context, hooks);
      return { report, result, interrupted: signal.aborted };
    });
  } catch (error) {
    // Touchstone recorded this history itself, so a parse error is an internal error.
    throw error instanceof HistoryError ? new Error(`cannot read the history of this run: ${error.message}`) : error;
  } finally {
    progress.clear();
  }
}

/** If a language's link refuses a program, here or on a worker, repeats the run here in the native simulator. */
async function runInSuitableSimulator(
  scenario: Scenario,
  options: ScenarioRunOptions,
  takeRecorded: () => RecordedSimulation | undefined,
  { onNotice }: AppContext,
): Promise<RunResult> {
  try {
    return await runScenario(scenario, { ...options, recorded: takeRecorded() });
  } catch (error) {
    ensureNativeFallback(error, scenario);
    onNotice(describeNativeFallback(error));
    return runScenario(createProgramPreparer(onNotice)(withSimulator(scenario, 'native'), options.host), options);
  }
}

/** Withdraws the verdict of a failing native run that does not repeat, because something has escaped the simulator. */
async function confirmNativeFailure(
  result: RunResult,
  { signal, onProgress }: ScenarioRunOptions,
  { onNotice }: AppContext,
): Promise<RunResult> {
  const { scenario, host, history, verdict, unmet } = result;
  const hasFailed = verdict.verdict === 'fail' || unmet.length > 0;
  if (!hasFailed || host !== 'sim' || !hasNativeNodes(scenario) || history === undefined) return result;
  onProgress?.('repeating the failing run');
  const repeated = await recordInterruptibly(signal, scenario, Infinity, {});
  const divergence = repeated && firstDivergence(readFileSync(history), repeated.serialize());
  if (divergence === undefined) return result;
  const traced = traceDivergence(scenario, { seed: scenario.seed, ...divergence });
  onNotice(['Note: the run did not repeat.', ...formatCallDifference(traced)].join('\n'));
  const because = `the native simulator could not repeat this run: a second one differs at event #${divergence.row} (see docs/simulator.md#what-it-cannot-see)`;
  return { ...result, checks: [], unmet: [], verdict: concludeIncomplete(because), asExpected: false, broken: because };
}

/** Builds the report of a run that took `seconds`, and writes verdict.json to the run's directory. */
export function reportRun(
  result: RunResult,
  { hostChoice, again, seconds }: { hostChoice: HostChoice; again: readonly string[]; seconds: number },
  request: RunRequest,
  context: AppContext,
  hooks: RunHooks = {},
): Report {
  const { scenario } = result;
  const baseReport = buildRunReport(result, describeHostChoice(hostChoice, scenario), again, context.program);
  const output = scenario.program && result.history && join(dirname(result.history), PROGRAM_OUTPUT_FILE);
  const rawFiles = { history: result.history, 'packet capture': request.pcap, [`file ${PROGRAM_OUTPUT_FILE}`]: output };
  const secretRemarks = Object.entries(rawFiles).flatMap(([kind, path]) => {
    const names = path === undefined ? [] : findSecretsInFile(path);
    return names.length === 0 ? [] : `the ${kind} is not masked, and holds a secret from ${names.join(', ')}`;
  });
  const fullReport = {
    ...baseReport,
    remarks: [...(baseReport.remarks ?? []), ...secretRemarks],
    secretRemarks,
    file: scenario.file,
    seconds,
    showFlags: [...(baseReport.showFlags ?? []), ...showFlags(result, request)],
    hasUserPrograms: hasUserPrograms(scenario),
    ...(result.host === 'sim' && hasNativeNodes(scenario) && { isNative: true }),
  };
  const report = hooks.amendReport?.(fullReport, result) ?? fullReport;
  if (result.history !== undefined) {
    const path = join(dirname(result.history), 'verdict.json');
    withErrorPath(path, () => writeFileSync(path, `${stringifySafely(runToJson(report), 2)}\n`));
  }
  return report;
}

/** Returns the arguments of the command that repeats a run. `source` holds those that name the scenario, by default its file. */
export function rerunArguments(
  { scenario, hostChoice }: PlannedRun,
  request: RunRequest,
  source: readonly string[] = [asPathArgument(scenario.file), ...formatOptions(request.flags, ['system'])],
): string[] {
  return [
    'run',
    ...source,
    '--seed',
    String(scenario.seed),
    ...hostChoiceFlags(hostChoice),
    ...formatOptions(request.flags),
    ...checkerFlags(namedCheckersOf(request)),
  ];
}

/**
 * Returns the flags that make `show` number the violations as the run's report does. By default `show` runs only the
 * scenario's checks. If a checker added with `--checker` failed, all failed checkers must be named, in the same order.
 */
function showFlags({ checks, scenario }: RunResult, request: RunRequest): string[] {
  const failed = checks.filter(({ verdict }) => verdict === 'fail').map((check) => check.checker);
  const failedInScenario = failed.filter((name) =>
    withInvariantsCheck(scenario.checks).some((check) => check.name === name),
  );
  return failedInScenario.length === failed.length
    ? []
    : checkerFlags([...failedInScenario, ...namedCheckersOf(request)]);
}

/** Returns the names and paths of the added checkers. A checker that the library got as an object has neither. */
function namedCheckersOf({ flags }: RunRequest): readonly string[] {
  return parseOptions(flags, ['checkers']).checkers ?? [];
}

function checkerFlags(names: readonly string[]): string[] {
  return [...new Set(names)].flatMap((name) => ['--checker', name]);
}
