import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeHostChoice, type HostChoice, type HostFlags, hostChoiceFlags } from '../../app/host-choice.js';
import { buildRunReport } from '../../app/run-report.js';
import { splitCommand } from '../../app/split-command.js';
import { HistoryError } from '../../history/io/errors.js';
import { stringifySafely } from '../../report/escape.js';
import { runToJson } from '../../report/json.js';
import type { Report } from '../../report/report.js';
import type { RunResult } from '../../run/result.js';
import { runScenario } from '../../run/run.js';
import { withClientCommand, withNodeCommand, withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { withErrorPath } from '../../support/error-path.js';
import { type CliConsole, createProgressLine } from '../console.js';
import { parseIntegerFlag } from '../flags/numbers.js';
import { formatRequirementFlags, parseRequirementFlags } from '../flags/requirement-flags.js';
import type { HtmlFlags } from '../output/html-file.js';
import { createOutputDirectory } from '../output/output-paths.js';
import type { ReportFlags } from '../output/report-files.js';

export interface RunFlags extends ReportFlags, HostFlags, HtmlFlags {
  seed?: string;
  jobs?: string;
  node?: string;
  client?: string;
  out: string;
  system?: string;
  input?: string;
  blackBox?: boolean;
  minOk?: string;
  checker?: readonly string[];
}

/** Reads the flags that override what a scenario says; throws UsageError. */
export function parseOverrideFlags(options: RunFlags): (scenario: Scenario) => Scenario {
  const seed = options.seed === undefined ? undefined : parseIntegerFlag('--seed', options.seed, 0);
  const command = options.node === undefined ? undefined : splitCommand(options.node);
  const client = options.client === undefined ? undefined : splitCommand(options.client, '--client');
  return (scenario) => {
    const seeded = seed === undefined ? scenario : withSeed(scenario, seed);
    const withNodes = command === undefined ? seeded : withNodeCommand(seeded, command);
    return client === undefined ? withNodes : withClientCommand(withNodes, client);
  };
}

export interface CompletedRun {
  report: Report;
  result: RunResult;
  interrupted: boolean;
}

/** Runs one scenario and says what came of it; its folder also gets its verdict. `source`: the words that name it. */
export async function runAndReport(
  scenario: Scenario,
  hostChoice: HostChoice,
  source: readonly string[],
  options: RunFlags,
  console: CliConsole,
): Promise<CompletedRun> {
  const requirements = await parseRequirementFlags(options);
  createOutputDirectory(options.out);
  const progress = createProgressLine(console);
  const onProgress = (text: string): void => progress.show(scenario.name, text);
  try {
    return await console.interruptible(async (signal) => {
      const startedAt = performance.now();
      const result = await runScenario(scenario, {
        host: hostChoice,
        out: options.out,
        demands: requirements,
        onProgress,
        signal,
      });
      const again = [
        ...source,
        '--seed',
        String(scenario.seed),
        ...hostChoiceFlags(hostChoice),
        ...optionalFlag('--node', options.node),
        ...optionalFlag('--client', options.client),
        ...formatRequirementFlags(options),
        ...checkerFlags(options.checker),
      ];
      const seconds = (performance.now() - startedAt) / 1000;
      const baseReport = buildRunReport(result, describeHostChoice(hostChoice), ['run', ...again], console.program);
      const report = { ...baseReport, file: scenario.file, seconds, showFlags: showFlags(result, options) };
      if (result.history !== undefined) {
        const path = join(dirname(result.history), 'verdict.json');
        withErrorPath(path, () => writeFileSync(path, `${stringifySafely(runToJson(report), 2)}\n`));
      }
      return { report, result, interrupted: signal.aborted };
    });
  } catch (error) {
    // What this run itself has recorded is not the user's to mend.
    throw error instanceof HistoryError ? new Error(`the history of this run cannot be read: ${error.message}`) : error;
  } finally {
    progress.clear();
  }
}

/** A history asks for the checks of its scenario by itself, and lists what they found first. */
function showFlags({ checks, scenario }: RunResult, { checker }: RunFlags): string[] {
  const scenarioCheckFailed = scenario.checks.some(({ name }) =>
    checks.some((one) => one.checker === name && one.verdict === 'fail'),
  );
  return scenarioCheckFailed ? [] : checkerFlags(checker);
}

function checkerFlags(args: readonly string[] = []): string[] {
  return [...new Set(args)].flatMap((word) => ['--checker', word]);
}

function optionalFlag(flag: string, value: string | undefined): string[] {
  return value === undefined ? [] : [flag, value];
}
