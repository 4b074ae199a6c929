import { rulesInReportOrder } from '../../checkers/base/violation-order.js';
import { listOptionsAddedTo, type OptionName } from '../app/options/option-table.js';
import type { ConformanceRun } from '../app/run/conformance-run.js';
import { formatConformanceResults } from '../conform/conclusion.js';
import { formatBriefConclusion } from '../conform/report/brief-failure.js';
import { formatBriefVerdict } from '../conform/report/brief-verdict.js';
import type { ConformanceSummary } from '../conform/report/summary.js';
import { testConformance } from '../conform/test-conformance.js';
import { deriveReportOutcome } from '../report/outcome.js';
import { reportTitle } from '../report/report.js';
import type { TextLayout } from '../report/terminal/layout.js';
import { ensureSystemName, ensureTimersAdvance, performCall } from './call.js';
import type { ConformOptions } from './option-types.js';
import type { SearchSummary } from './search-summary.js';
import { summarizeOutcome } from './search-summary.js';

/** The result of `conform`. The field `search` is declared in src/features/search/api.ts. */
export interface ConformResult extends SearchSummary {
  /** What was and was not tested, as in the key `conformance` of `touchstone conform --json`. */
  summary: ConformanceSummary;
  /** The runs that ended, easiest scenario first. */
  runs: ConformRun[];
}

/** One seed of one reference scenario. */
export interface ConformRun {
  /** The scenario's title. */
  scenario: string;
  seed: number;
  asExpected: boolean;
  /** The reason for the result. */
  because: string;
  /** The violated rules as `checker/rule`, most important first. */
  violated: string[];
  /** The path of the history, which `check` accepts. Undefined if no node could start. */
  history: string | undefined;
}

/**
 * Tests a node against a system's reference scenarios, easiest first.
 *
 * @param system The name of a built-in system, or the path of a system file.
 * @throws If the system or an option is invalid. A violation is returned, not thrown.
 * @example
 * const result = await conform('mutex-ledger', { node: 'python3 my_node.py', sim: true });
 * if (!result.asExpected) throw new Error(result.explain());
 */
export async function conform(system: string, options: ConformOptions = {}): Promise<ConformResult> {
  const names = [
    'sim',
    'checkers',
    'config',
    'mutant',
    'first',
    'only',
    'for',
    'seeds',
    ...(listOptionsAddedTo('conform') as (OptionName & keyof ConformOptions)[]),
    'failFast',
    'jobs',
    'shrink',
    'shrinkTimeout',
    'saveFailures',
    'baseline',
    'updateBaseline',
  ] as const;
  return await performCall(
    { apiFunction: conform, name: 'conform', subject: system, options, names },
    async (request, context) => {
      ensureSystemName(system, 'conform');
      if (request.sim !== true) await ensureTimersAdvance();
      // A custom checker is an object of this process.
      const jobs = request.checkers.some((checker) => typeof checker !== 'string') ? 1 : request.jobs;
      const outcome = await testConformance(system, { ...request, jobs }, context);
      const { runs, summary, conclusion, verdict, followUp, code } = outcome;
      const formatResults = (layout: TextLayout) =>
        layout.isVerbose
          ? [`${formatConformanceResults(outcome, layout)}\n${conclusion}\n`, ...followUp.format(layout)].join('\n')
          : formatBriefVerdict(outcome, verdict.code, layout) + formatBriefConclusion(verdict, followUp, layout);
      return {
        ...summarizeOutcome(code, formatResults),
        summary,
        runs: runs.map(toConformRun),
        ...followUp.toResultFields(),
      };
    },
  );
}

function toConformRun({ report }: ConformanceRun): ConformRun {
  const { seed, asExpected, history, checks } = report;
  const because = deriveReportOutcome(report).summary;
  return { scenario: reportTitle(report), seed, asExpected, because, violated: rulesInReportOrder(checks), history };
}
