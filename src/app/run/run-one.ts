import { dirname, join, relative } from 'node:path';
import { withInvariantsCheck } from '../../../checkers/verdict/run-checkers.js';
import { HistoryError } from '../../history/io/errors.js';
import { escapeTerminal, stringifySafely } from '../../report/escape.js';
import { runToJson } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import { scenarioNameOf } from '../../report/report.js';
import { launcherOf } from '../../run/launcher.js';
import { systemReference } from '../../run/open-system.js';
import type { RunResult } from '../../run/result.js';
import { runScenario } from '../../run/run.js';
import type { ScenarioRunOptions } from '../../run/run-options.js';
import type { RunProgress } from '../../run/runner/progress.js';
import { authorOf } from '../../run/scenario-author.js';
import { hasUserPrograms } from '../../run/user-programs.js';
import { isEdgeName } from '../../scenario/edges/derive-edges.js';
import type { Scenario } from '../../scenario/scenario.js';
import { replaceFile } from '../../support/files/replace-file.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { publishWork } from '../../support/work-channel.js';
import type { AppContext } from '../context.js';
import { asPathArgument } from '../options/command-line.js';
import { checkOverridesOf, formatOptions, parseOptions, type RunRequest } from '../options/run-request.js';
import { createOutputDirectory } from '../reports/output-paths.js';
import { describeHostChoice, type HostChoice, hostChoiceFlags, noteRealTimeRun } from './host-choice.js';
import { type PerformedRun, type RunHooks, withPerformers } from './performer.js';
import type { PlannedRun } from './plan-runs.js';
import { buildRunReport } from './run-report.js';

export interface CompletedRun extends Pick<PerformedRun, 'result' | 'isConfirmed'> {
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
      publishWork({ stage: 'other' });
      const performed = await withPerformers({ scenario, options, request, context, hooks }, async (run) => {
        const recorded = run.hooks.recorded?.();
        const result = await runScenario(run.scenario, { ...run.options, recorded });
        const isConfirmed = hooks.isConfirmed === true || result.isExcerpt === true;
        return { result, options: run.options, isConfirmed, recordedSeconds: recorded?.seconds ?? 0 };
      });
      const { result, isConfirmed } = performed;
      const seconds = (performance.now() - startedAt) / 1000 + performed.recordedSeconds;
      const report = reportRun(result, { hostChoice, again, seconds, ...performed }, request, context, hooks);
      return { report, result, isConfirmed, interrupted: signal.aborted };
    });
  } catch (error) {
    // Touchstone recorded this history itself, so a parse error is an internal error.
    throw error instanceof HistoryError ? new Error(`cannot read the history of this run: ${error.message}`) : error;
  } finally {
    progress.clear();
  }
}

interface RunCircumstances extends Pick<PerformedRun, 'amendReport'> {
  hostChoice: HostChoice;
  again: readonly string[];
  seconds: number;
}

/** Builds the report of a run that took `seconds`, and writes verdict.json to the run's directory. */
export function reportRun(
  result: RunResult,
  { hostChoice, again, seconds, amendReport }: RunCircumstances,
  request: RunRequest,
  context: AppContext,
  hooks: RunHooks = {},
): Report {
  const { scenario } = result;
  const built = buildRunReport(result, describeHostChoice(hostChoice, scenario), again, context.program);
  const ownReport = { ...built, file: scenario.file };
  const baseReport = amendReport?.(ownReport, result) ?? ownReport;
  const fullReport = {
    ...baseReport,
    remarks: [...(baseReport.remarks ?? []), ...(result.host === 'sim' ? [] : noteRealTimeRun(scenario))],
    seconds,
    showFlags: [...(baseReport.showFlags ?? []), ...showFlags(result, request)],
    hasUserPrograms: hasUserPrograms(scenario),
    ...(result.host === 'sim' && launcherOf(scenario).name === 'native' && { isNative: true }),
  };
  const report = hooks.amendReport?.(fullReport, result) ?? fullReport;
  if (result.history !== undefined) {
    const path = join(dirname(result.history), 'verdict.json');
    replaceFile(path, `${stringifySafely(runToJson(report), 2)}\n`);
  }
  return report;
}

/** Returns the arguments of the command that repeats a run. `source` holds those that name the scenario, by default its file. */
export function rerunArguments(
  { scenario, hostChoice }: PlannedRun,
  request: RunRequest,
  source: readonly string[] = [
    ...nameScenario(scenario, request),
    ...formatOptions(request.flags, scenario.hasConfigOverride ? ['config', 'mutant'] : ['mutant']),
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

/** Returns the arguments that open these scenarios again, for an error that came before any run. */
export function rerunFilesArguments(files: readonly string[], { flags }: RunRequest): string[] {
  const selection = formatOptions(flags, ['system', 'config', 'mutant', 'sim', 'nats']);
  return ['run', ...files.map(asPathArgument), ...selection, ...formatOptions(flags)];
}

/** An edge scenario goes by its name, because another checkout lacks its file. */
function nameScenario({ file, source, definition }: Scenario, { flags }: RunRequest): string[] {
  const name = scenarioNameOf(file);
  if (!isEdgeName(name) || authorOf({ scenario: source }) === 'user')
    return [asPathArgument(shortenBundledPath(file)), ...formatOptions(flags, ['system'])];
  return definition.file === undefined
    ? [`${definition.name}/${name}`]
    : [name, '--system', systemReference(definition)];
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
