import { parseFindingId } from '../../../checkers/base/finding-id.js';
import {
  ensureSystemName,
  ensureTimersAdvance,
  isLoadableSystem,
  openScenarioArgument,
  performCall,
} from '../../api/call.js';
import type { ExploreScenarioOptions } from '../../api/option-types.js';
import type { SearchSummary } from '../../api/search-summary.js';
import type { AppContext } from '../../app/context.js';
import { EXIT } from '../../app/exit-code.js';
import { openWithSettings } from '../../app/options/deployment-settings.js';
import type { RunRequest } from '../../app/options/run-request.js';
import { saveScenarioDocument } from '../../app/scenario-files.js';
import { UsageError } from '../../app/usage-error.js';
import { wantsWholeProgram } from '../courses/inputs/program-options.js';
import { WHOLE_PROGRAM_OPTIONS } from '../courses/options.js';
import { generatesScenarios } from './explore/scenario-source.js';
import { listViolatedRules } from './explore/tally.js';
import { SETUP_OPTIONS } from './options.js';
import { summarizeSearch } from './search-result.js';
import type { ExplorationProgress, FailureNeed, KeptFailureState } from './session/exploration-progress.js';
import { exploreWholeProgram } from './session/explore-program.js';
import type { ExploreReport } from './session/explore-report.js';
import { type ExploredScenario, exploreScenario } from './session/explore-scenario.js';
import { exploreSystem } from './session/explore-system.js';
import { openExploredScenarios } from './session/explore-target.js';
import { formatExploration } from './session/explore-text.js';
import { omittedFaultsOf } from './session/fault-choice.js';
import { countKnownRuns } from './session/known-failures.js';
import { measureSearchProgress } from './session/search-progress.js';

declare module '../../api/conform.js' {
  interface ConformResult {
    /** The short generated search that follows the scenarios in the simulator, if it ran. */
    search?: ExploreResult;
  }
}

/** The result of `explore`. */
export interface ExploreResult extends SearchSummary, ExplorationProgress {
  /** The reason for the outcome. */
  because: string;
  firstSeed: number;
  /** The numbers of seeds that ran, and of those that passed. */
  runs: number;
  passed: number;
  /** The violated rules, most important first. */
  violations: ExploredViolation[];
  /** If the scenarios were generated: the kinds of fault that were left out. */
  omitted?: string[];
  /** With `known`: the kept files in that folder. */
  known?: KeptFailureState[];
}

/** A rule that some seeds violate. */
export interface ExploredViolation {
  /** As `checker/rule`. */
  rule: string;
  /** The name of a reported invariant, or the exception of a crash. */
  name?: string;
  /** The number of seeds that violate it. */
  runs: number;
  /** The lowest few of them. */
  seeds: number[];
  /** Describes the violation on the first one. */
  summary: string;
  /** The paths of their saved histories, which `check` accepts. */
  histories: string[];
  /** If the scenarios were generated: the paths of their files, which `run` accepts. */
  scenarios?: string[];
  /** If the failure was rerun under stronger assumptions: what it passed without. */
  needs?: FailureNeed[];
}

/**
 * Simulates many seeds in parallel, and groups the failures by rule. Given a system, it generates a scenario for each seed,
 * and by default stops at the first failure and shrinks it.
 *
 * @param scenario The name of a system or the path of a system file; or the path of a scenario file, the name of a bundled scenario, or the scenario as an object.
 * @throws If the scenario or an option is invalid, or if a program cannot be simulated. A violation is returned, not thrown.
 * @example
 * const result = await explore('mutex-ledger/reference-contention', { node: 'python3 my_node.py', seeds: 200, shrink: true });
 * expect(result).toSatisfy();
 */
export async function exploreSeeds(
  scenario: string | object,
  options: ExploreScenarioOptions = {},
): Promise<ExploreResult> {
  const names = [
    'seeds',
    'firstSeed',
    'for',
    'jobs',
    'failFast',
    'shrink',
    'rules',
    'shrinkTimeout',
    'saveFailures',
    'known',
    'generate',
    'sim',
    ...SETUP_OPTIONS,
    ...WHOLE_PROGRAM_OPTIONS,
  ] as const;
  return await performCall(
    { apiFunction: exploreSeeds, name: 'explore', subject: scenario, options, names },
    async (request, context) => {
      const { report, code, error } = await exploreArgument(scenario, request, context);
      if (error !== undefined) throw error;
      return toExploreResult(report, code);
    },
  );
}

/** @internal Its parameters would bring the types of Node.js into the published declarations. */
export function toExploreResult(report: ExploreReport, code: number): ExploreResult {
  const { tally, firstSeed } = report.exploration;
  return {
    ...summarizeSearch(code, report.shrunk, (layout) => formatExploration(report, layout), report.exploration),
    because: report.outcome.because,
    firstSeed,
    runs: tally.runs,
    passed: tally.pass,
    ...measureSearchProgress(report.exploration, report.scenario),
    ...(report.scenario.generator && { omitted: omittedFaultsOf(report.scenario) }),
    ...(report.review && { known: countKnownRuns(report.review, tally) }),
    violations: listViolatedRules(tally).map((rule) => {
      const { runs, seeds, summary } = tally.rules[rule]!;
      const pathsIn = (files: Map<number, string>) => seeds.flatMap((seed) => files.get(seed) ?? []);
      const scenarios = generatesScenarios(report.scenario) && { scenarios: pathsIn(report.scenarioFiles) };
      const needs = report.needs?.get(rule);
      return {
        ...parseFindingId(rule),
        runs,
        seeds,
        summary,
        histories: pathsIn(report.histories),
        ...scenarios,
        ...(needs && { needs }),
      };
    }),
  };
}

async function exploreArgument(
  given: string | object,
  request: RunRequest,
  context: AppContext,
): Promise<ExploredScenario> {
  if (wantsWholeProgram(request, ['input', 'sets'])) return exploreWholeProgram(given, request, context);
  if (request.generate === true) {
    ensureSystemName(given, 'explore');
    return exploreSystem(given as string, request, context);
  }
  const isPath = typeof given === 'string';
  const scenarios = isPath
    ? openExploredScenarios(given, request.config)
    : openWithSettings(request.config, (config) => openScenarioArgument(given, 'explore', undefined, config));
  if (scenarios === undefined) return exploreSystem(given as string, request, context);
  let latest: ExploredScenario | undefined;
  for (const opened of scenarios) {
    if (!isLoadableSystem(opened.definition))
      throw new UsageError(
        `explore runs seeds in other processes, which cannot load the system object ${opened.system}. Give the scenario the path of the file that exports the system.`,
      );
    if (request.nats !== undefined) await ensureTimersAdvance();
    // The report gives a command for each failing seed, which needs a file.
    const file = isPath ? opened.file : saveScenarioDocument(opened, request.out, 'scenario');
    latest = await exploreScenario({ ...opened, file }, request, context);
    if (latest.code !== EXIT.asExpected || latest.error !== undefined) break;
  }
  return latest!;
}
