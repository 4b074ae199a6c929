import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { withInvariantsCheck } from '../../../checkers/core/run-checkers.js';
import { noteRealTimeRun } from '../../features/clusters/setup/missing-simulator.js';
import { countNearbySchedules } from '../../features/search/kept/nearby-schedule.js';
import { trialsOf } from '../../features/services/definition/trials.js';
import { confirmFinding, mergeDataFindings } from '../../features/services/perform/sessions/confirm-finding.js';
import type { SessionPool } from '../../features/services/perform/sessions/session-pool.js';
import { makeRoomFor, recordOnSharedMembers } from '../../features/services/perform/sessions/shared-run.js';
import { reportSlowStartups } from '../../features/simulators/native/slow-startups.js';
import { allowSnapshots, isDueToSnapshots, reviewSnapshots } from '../../features/simulators/native/snapshot-runs.js';
import { HistoryError } from '../../history/io/errors.js';
import { LinkLimitError } from '../../hosts/sim/not-simulable-error.js';
import { escapeTerminal, stringifySafely } from '../../report/escape.js';
import { runToJson } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import { launcherOf, tryLaunchers } from '../../run/launcher.js';
import type { RunResult } from '../../run/result.js';
import { runScenario } from '../../run/run.js';
import type { RecordedSimulation, ScenarioRunOptions } from '../../run/run-options.js';
import type { RunProgress } from '../../run/runner/progress.js';
import { hasUserPrograms } from '../../run/user-programs.js';
import { withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { SimulatorChoice } from '../../scenario/simulator-choice.js';
import { withErrorPath } from '../../support/error-path.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { publishWork } from '../../support/work-channel.js';
import type { AppContext } from '../context.js';
import { asPathArgument } from '../options/command-line.js';
import { checkOverridesOf, formatOptions, parseOptions, type RunRequest } from '../options/run-request.js';
import { createOutputDirectory } from '../reports/output-paths.js';
import { type ConfirmedRun, confirmRun, hasFailedRun, type RepetitionPolicy } from './confirm-run.js';
import { describeHostChoice, type HostChoice, hostChoiceFlags } from './host-choice.js';
import { createProgramPreparer } from './launcher-fallback.js';
import type { PlannedRun } from './plan-runs.js';
import { buildRunReport } from './run-report.js';

/** Lets a command add to the progress line and the report of a run in this process. */
export interface RunHooks extends RepetitionPolicy {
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
  /** Set if other runs follow, which repays saving the members' start-ups. */
  sharesStartups?: boolean | undefined;
  /** The members that the command keeps running for its trials. */
  sessions?: SessionPool | undefined;
}

export interface CompletedRun extends ConfirmedRun {
  report: Report;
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
        onNotice: (text) => context.onNotice(escapeTerminal(text)),
        onJoin(event) {
          progress.clear();
          context.onJoin(event);
        },
        signal,
        keepsTraffic: request.hasPage,
        pcap: request.pcap,
      };
      if (hostChoice.kind === 'sim') onProgress('starting');
      publishWork({
        stage: trialsOf(scenario) ? (trialsOf(scenario)!.races.length > 0 ? 'races' : 'faults') : 'other',
      });
      const snapshots =
        hooks.sharesStartups && hostChoice.kind === 'sim' ? allowSnapshots(scenario, 'dated') : undefined;
      const shared = await recordOnSharedMembers(scenario, hooks.sessions, options);
      if (shared === undefined) await makeRoomFor(scenario, hooks.sessions, options);
      const takeRecorded = () => (recorded = shared ?? hooks.recorded?.());
      const first = await runInSuitableSimulator(scenario, { ...options, snapshots }, takeRecorded, context);
      reportSlowStartups(context);
      const confirm = async (result: RunResult, given: ScenarioRunOptions, policy: RepetitionPolicy) =>
        hooks.isConfirmed || result.isExcerpt
          ? { result, isConfirmed: true }
          : confirmRun(result, given, policy, context);
      const alone = await confirmFinding(first.result, { ...first.options, snapshots: undefined }, hooks);
      let { result, isConfirmed } = alone
        ? { result: alone, isConfirmed: true }
        : await confirm(first.result, first.options, hooks);
      if (alone) again = rerunArguments({ scenario: alone.scenario, hostChoice }, request);
      if (countNearbySchedules(scenario) !== undefined && hostChoice.kind === 'sim' && !hasFailedRun(result)) {
        const { runNearbySchedules } = await import('../../features/search/kept/run-nearby.js');
        // The runs of a command share the cores.
        const jobs = Math.ceil(availableParallelism() / (request.jobs ?? 1));
        result = await runNearbySchedules(result, { ...options, recorded }, jobs);
        if (hasFailedRun(result)) ({ result, isConfirmed } = await confirm(result, options, {}));
      }
      const seconds = (performance.now() - startedAt) / 1000 + (recorded?.seconds ?? 0);
      const report = reportRun(
        result,
        { hostChoice, again, seconds, screened: alone && first.result },
        request,
        context,
        hooks,
      );
      return { report, result, isConfirmed, interrupted: signal.aborted };
    });
  } catch (error) {
    // Touchstone recorded this history itself, so a parse error is an internal error.
    throw error instanceof HistoryError ? new Error(`cannot read the history of this run: ${error.message}`) : error;
  } finally {
    progress.clear();
  }
}

/**
 * If a language's link refuses a program, here or on a worker, repeats the run here in the native simulator. If that refuses a
 * restored member, repeats the run without snapshots. Returns the run with the options that it had.
 */
async function runInSuitableSimulator(
  scenario: Scenario,
  options: ScenarioRunOptions,
  takeRecorded: () => RecordedSimulation | undefined,
  context: AppContext,
): Promise<{ result: RunResult; options: ScenarioRunOptions }> {
  try {
    const attempt = (next?: SimulatorChoice) =>
      next === undefined
        ? runScenario(scenario, { ...options, recorded: takeRecorded() })
        : runScenario(createProgramPreparer(context.onNotice)(withSimulator(scenario, next), options.host), options);
    return { result: await tryLaunchers(scenario, attempt, context.onNotice), options };
  } catch (error) {
    if (isDueToSnapshots(error, options.snapshots) && !(error instanceof LinkLimitError)) {
      reviewSnapshots(options.snapshots, false);
      return runInSuitableSimulator(scenario, { ...options, snapshots: undefined }, takeRecorded, context);
    }
    throw error;
  }
}

interface RunCircumstances {
  hostChoice: HostChoice;
  again: readonly string[];
  seconds: number;
  /** If the run confirms a finding: the run whose trials found it. */
  screened?: RunResult | undefined;
}

/** Builds the report of a run that took `seconds`, and writes verdict.json to the run's directory. */
export function reportRun(
  result: RunResult,
  { hostChoice, again, seconds, screened }: RunCircumstances,
  request: RunRequest,
  context: AppContext,
  hooks: RunHooks = {},
): Report {
  const { scenario } = result;
  const baseReport = buildRunReport(result, describeHostChoice(hostChoice, scenario), again, context.program);
  const skipped = trialsOf(scenario) && request.checkers.length > 0 ? ['added checkers do not run on trials'] : [];
  const dataFindings = mergeDataFindings(result, screened, hooks.knownFindings);
  const fullReport = {
    ...baseReport,
    remarks: [...(baseReport.remarks ?? []), ...skipped, ...(result.host === 'sim' ? [] : noteRealTimeRun(scenario))],
    file: (screened ?? result).scenario.file,
    ...(dataFindings.length > 0 && { dataFindings }),
    ...(screened !== undefined && { findingFile: scenario.file }),
    seconds,
    showFlags: [...(baseReport.showFlags ?? []), ...showFlags(result, request)],
    hasUserPrograms: hasUserPrograms(scenario),
    ...(result.host === 'sim' && launcherOf(scenario).name === 'native' && { isNative: true }),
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
  source: readonly string[] = [
    asPathArgument(shortenBundledPath(scenario.file)),
    ...formatOptions(request.flags, scenario.hasConfigOverride ? ['system', 'config'] : ['system']),
    ...formatOptions(request.flags, ['mutant']),
  ],
): string[] {
  return [
    'run',
    ...source,
    '--seed',
    String(scenario.seed),
    ...hostChoiceFlags(hostChoice, scenario.host),
    ...formatOptions(request.flags),
    ...checkerFlags(namedCheckersOf(request)),
  ];
}

/** A relative path into the project's `node_modules` also works in another checkout, such as the one outside CI. */
function shortenBundledPath(file: string): string {
  const path = relative('', file);
  return file.startsWith(join(PACKAGE_ROOT, 'scenarios/')) && !path.startsWith('..') ? path : file;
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
