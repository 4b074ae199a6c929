import type { AppContext } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import { asPathArgument, formatCommandLine } from '../../../app/options/command-line.js';
import { PROGRAM_OPTIONS } from '../../../app/options/option-table.js';
import { formatOptions, type OptionFlags, pickFlags, type RunRequest } from '../../../app/options/run-request.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import { isSelection } from '../../../conform/baseline/apply-baseline.js';
import type { ConformanceSummary } from '../../../conform/report/summary.js';
import { MAX_CONFORMANCE_SEARCH_SEEDS } from '../../../conform/suite-search.js';
import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import { isSimulatedByDefault } from '../../../run/host-traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { scenarioOfSeed } from '../explore/scenario-source.js';
import { listViolatedRules } from '../explore/tally.js';
import type { ExploreReport } from '../session/explore-report.js';
import { exploreSystem } from '../session/explore-system.js';
import { openExploredScenarios } from '../session/explore-target.js';
import { chooseRuleToShrink } from '../session/shrink-failures.js';

/** A search that has run, with its exit code and the failing runs that it saved. */
export interface CompletedSearch {
  report: ExploreReport;
  code: number;
  failures: Report[];
  /** The number of seeds that the search has without `--for`, if that ended it earlier. */
  usualSeeds?: number;
}

/** The search with which `conform --sim` ends, or why the system has none. */
export type ConformanceSearch = CompletedSearch | { problem: string };

/** A violated rule, and the scenarios that violate it, each with its seed. */
export interface FailureToShrink {
  rule: string;
  seeded: Scenario[];
  /** The report of the first of them. */
  source: Report | undefined;
}

export function completedSearchOf(search: ConformanceSearch | undefined): CompletedSearch | undefined {
  return search !== undefined && 'report' in search ? search : undefined;
}

/** The search grows with `--seeds`, because a user who lowers that wants a quick result. */
const SEARCH_SEEDS_PER_SEED = 20;
/** A system with members takes seconds for each seed, so it gets fewer. */
const MEMBER_SEARCH_SEEDS_PER_SEED = 4;

/**
 * A bank's many scenarios leave less to find, and least if its nodes never restart. These seeds still lose each type of its
 * messages.
 */
const BANK_SEARCH_SEEDS = { withCrashes: 52, otherwise: 40 };

/** A model checks every reply, so a bug shows in more of the runs. */
const MODEL_SEARCH_SEEDS = 60;

function countNodeSeeds(nameOrPath: string, { seeds }: RunRequest): number {
  if (seeds !== undefined) return SEARCH_SEEDS_PER_SEED * seeds;
  const { specifications, spec, model } = resolveSystemArgument(nameOrPath);
  if (model !== undefined) return MODEL_SEARCH_SEEDS;
  if (specifications === undefined) return MAX_CONFORMANCE_SEARCH_SEEDS;
  return BANK_SEARCH_SEEDS[spec.tolerates.crashes ? 'withCrashes' : 'otherwise'];
}

/**
 * Runs a short generated search, always on the same seeds, so that its result changes only if the node does. With `request.for`,
 * it goes on with further seeds for that long.
 */
export async function searchAfterScenarios(
  nameOrPath: string,
  { derived, notRun }: ConformanceSummary,
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
): Promise<ConformanceSearch> {
  const { out, jobs, node, transport, simulator, mix, client, blackBox, config, mutant } = request;
  const wanted = derived ? MEMBER_SEARCH_SEEDS_PER_SEED * derived.seeds : countNodeSeeds(nameOrPath, request);
  const failedSeed = isSelection({ notRun }) ? request.lastFailed?.searchSeed : undefined;
  const seeds = Math.min(MAX_CONFORMANCE_SEARCH_SEEDS, wanted);
  const usual = request.for === undefined ? { seeds } : { for: request.for };
  const extent = failedSeed === undefined ? usual : { seeds: 1 };
  const search: RunRequest = {
    ...{ out, jobs, node, transport, simulator, mix, client, blackBox, config, mutant },
    ...{
      sim: true,
      firstSeed: failedSeed ?? 1,
      ...extent,
      shrink: false,
      checkers: [],
      flags: searchFlagsOf(nameOrPath, request),
    },
    // A known failure on an early seed must not hide a new one.
    failFast: request.baseline === undefined,
  };
  const failures: Report[] = [];
  try {
    const { report, code, error } = await exploreSystem(nameOrPath, search, context, {
      onSaved(saved, history) {
        if (saved.verdict === 'fail') failures.push(saved);
        onSaved(saved, history);
      },
    });
    // The report says which seed could not be simulated.
    if (error !== undefined && report.exploration.stop?.reason !== 'not-simulable') throw error;
    const { runs, unknown } = report.exploration.tally;
    const isCutShort = request.for !== undefined && failedSeed === undefined && runs < seeds;
    // A few seeds need not exercise every check or fault.
    if (isCutShort && code === EXIT.undecided && unknown === 0)
      return { problem: `--for left time for ${pluralize(runs, 'seed')}, which is too few to decide.` };
    return { report, code, failures, ...(isCutShort && { usualSeeds: seeds }) };
  } catch (error) {
    // A system file may leave its programs or its configuration to its scenarios.
    if (error instanceof UsageError) return { problem: error.message };
    throw error;
  }
}

/** `--min-ok` is left out, because generated faults may starve a correct node. */
function searchFlagsOf(nameOrPath: string, { flags }: RunRequest): OptionFlags {
  const isAmbiguous = openExploredScenarios(nameOrPath) !== undefined;
  const needsFlag = !isSimulatedByDefault(resolveSystemArgument(nameOrPath));
  return {
    ...pickFlags(flags, [...PROGRAM_OPTIONS, 'blackBox', 'config', 'mutant']),
    ...(needsFlag && { sim: true }),
    ...(isAmbiguous && { generate: true }),
  };
}

/** Returns the first new failure that a search found, if it can be shrunk. */
export function findSearchFailure(
  { scenario, exploration, savedRuns }: ExploreReport,
  isNew: (finding: string) => boolean,
): FailureToShrink | undefined {
  const { tally, stop } = exploration;
  const rule = chooseRuleToShrink(scenario, listViolatedRules(tally).filter(isNew));
  if (rule === undefined || (stop !== undefined && stop.reason !== 'failure')) return undefined;
  const { seeds } = tally.rules[rule]!;
  return { rule, seeded: seeds.map((seed) => scenarioOfSeed(scenario, seed)), source: savedRuns.get(seeds[0]) };
}

/** Formats the last lines of `conform --sim`, which end with the command for a longer search. */
export function formatLongerSearch(nameOrPath: string, request: RunRequest, program: readonly string[]): string {
  const flags = searchFlagsOf(nameOrPath, request);
  const args = [
    asPathArgument(nameOrPath),
    ...formatOptions(flags, ['generate', 'sim', 'config', 'mutant']),
    ...formatOptions(flags),
  ];
  return `To search for deeper bugs with generated scenarios, run:\n${formatCommandLine(program, ['explore', ...args, '--for', '10m'])}\n`;
}
