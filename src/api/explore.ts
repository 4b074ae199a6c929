import { formatExploreReport } from '../app/explore/explore-report.js';
import { exploreScenario } from '../app/explore/explore-scenario.js';
import { saveGeneratedScenario } from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import { formatScenarioYaml } from '../explore/shrink/yaml-writer.js';
import { listViolatedRules } from '../explore/tally.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import { systemReference } from '../run/open-system.js';
import type { Scenario } from '../scenario/scenario.js';
import { ensureTimersAdvance, isLoadableSystem, openScenarioArgument, performCall, summarizeSearch } from './call.js';
import type { ExploreScenarioOptions } from './option-types.js';
import type { SearchSummary } from './search-result.js';

/** The result of `explore`. */
export interface ExploreResult extends SearchSummary {
  /** The reason for the outcome. */
  because: string;
  firstSeed: number;
  /** The numbers of seeds that ran, and of those that passed. */
  runs: number;
  passed: number;
  /** The violated rules, most important first. */
  violations: ExploredViolation[];
}

/** A rule that some seeds violate. */
export interface ExploredViolation {
  /** As `checker/rule`. */
  rule: string;
  /** The number of seeds that violate it. */
  runs: number;
  /** The lowest few of them. */
  seeds: number[];
  /** Describes the violation on the first one. */
  summary: string;
  /** The paths of their saved histories, which `check` accepts. */
  histories: string[];
}

/**
 * Simulates a scenario on many seeds in parallel, groups the failures by rule, and optionally shrinks them.
 *
 * @param scenario The path of a scenario file, the name of a bundled scenario, or the scenario as an object.
 * @throws If the scenario or an option is invalid, or if a program cannot be simulated. A violation is returned, not thrown.
 * @example
 * const result = await explore('mutex-ledger/reference-contention', { node: 'python3 my_node.py', seeds: 200, shrink: true });
 * if (!result.asExpected) throw new Error(result.explain());
 */
export async function exploreSeeds(
  scenario: string | object,
  options: ExploreScenarioOptions = {},
): Promise<ExploreResult> {
  const names = ['seeds', 'firstSeed', 'for', 'jobs', 'shrink', 'rules', 'shrinkTimeout'] as const;
  return await performCall(
    { apiFunction: exploreSeeds, name: 'explore', subject: scenario, options, names },
    async (request, context) => {
      const opened = openScenarioArgument(scenario, 'explore');
      if (!isLoadableSystem(opened.definition))
        throw new UsageError(
          `explore runs seeds in other processes, which cannot load the system object ${opened.system}. Give the scenario the path of the file that exports the system.`,
        );
      if (request.nats !== undefined) await ensureTimersAdvance();
      const file = typeof scenario === 'string' ? opened.file : saveScenarioObject(opened, request.out);
      const { report, code, error } = await exploreScenario({ ...opened, file }, request, context);
      if (error !== undefined) throw error;
      const { tally, firstSeed } = report.exploration;
      return {
        ...summarizeSearch(code, report.shrunk, request, () => formatExploreReport(report, PLAIN_LAYOUT)),
        because: report.outcome.because,
        firstSeed,
        runs: tally.runs,
        passed: tally.pass,
        violations: listViolatedRules(tally).map((rule) => {
          const { runs, seeds, summary } = tally.rules[rule]!;
          return { rule, runs, seeds, summary, histories: seeds.flatMap((seed) => report.histories.get(seed) ?? []) };
        }),
      };
    },
  );
}

/** The report gives a command for each failing seed, which needs a file. */
function saveScenarioObject({ source, definition }: Scenario, out: string): string {
  const document = { ...(source as object), system: systemReference(definition, out) };
  return saveGeneratedScenario(out, 'scenario', formatScenarioYaml(document, []));
}
