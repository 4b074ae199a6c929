/** With `--sim`, `conform` follows its scenarios with a short generated search, and shrinks the first failure. */

import type { ConformResult } from '../../../api/conform.js';
import { EXIT } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { isSelection } from '../../../conform/baseline/apply-baseline.js';
import { exitCodeOfRuns, type TestedSuite } from '../../../conform/conclude-suite.js';
import type { ConformanceTest, FollowUpResult, SmallestFailure, SuiteStages } from '../../../conform/suite.js';
import { PLAIN_LAYOUT, type TextLayout } from '../../../report/terminal/layout.js';
import { toExploreResult } from '../api.js';
import { createShrinkPrinter } from '../commands/shrink-printer.js';
import { summarizeFindings } from '../search-result.js';
import { explorationToJson } from '../session/explore-report.js';
import { shrinkFailure } from '../session/shrink-failures.js';
import { formatRerun, formatShrunkFile, formatShrunkParts, shrunkFileToJson } from '../session/shrink-report.js';
import { explainShrunkScenario, nodeStatesOfShrunk } from '../session/shrunk-cause.js';
import type { ShrunkFile } from '../shrink/scenario-file.js';
import { chooseFailureToShrink } from './choose-failure.js';
import {
  type CompletedSearch,
  type ConformanceSearch,
  completedSearchOf,
  type FailureToShrink,
  formatLongerSearch,
  searchAfterScenarios,
} from './generated-search.js';
import { formatSearch, toSuiteSearch } from './search-outcome.js';

export function openGeneratedSuite(test: ConformanceTest): Pick<SuiteStages, 'search' | 'planFollowUp'> {
  const { nameOrPath, context, quietContext, hooks } = test;
  let search: ConformanceSearch | undefined;

  async function addSearch(tested: TestedSuite): Promise<TestedSuite> {
    if (!isSearchDue(tested, test)) return tested;
    const { request, results } = tested;
    const timed = request.for === undefined ? request : { ...request, for: test.deadline - performance.now() };
    const found = await searchAfterScenarios(nameOrPath, results.summary, timed, quietContext, (report, history) =>
      hooks.onSearchFailure?.(report, history),
    );
    search = found;
    const completed = completedSearchOf(found);
    return {
      ...tested,
      results: {
        ...results,
        search: completed && toSuiteSearch(completed),
        interrupted: completed?.code === EXIT.interrupted,
        formatAppendix: (layout) => formatSearch(found, layout),
      },
    };
  }

  /** A longer search is suggested after a short one, or after a suite that has passed without one. */
  function suggestsLongerSearch(tested: TestedSuite, code: number): boolean {
    if (!canSearch(tested, test) || tested.results.interrupted) return false;
    return search === undefined ? code === EXIT.asExpected : completedSearchOf(search) !== undefined;
  }

  return {
    search: addSearch,
    planFollowUp(concluded, code) {
      const { request } = concluded;
      const completed = completedSearchOf(search);
      const target = chooseFailureToShrink(concluded, completed);
      async function perform(): Promise<FollowUpResult> {
        const { print, layout = PLAIN_LAYOUT } = hooks;
        const observer = print && layout.isVerbose ? createShrinkPrinter(request, print, context.program, layout) : {};
        const shrinking = { ...request, deadline: test.deadline };
        const shrunk = target ? [await shrinkFailure(target.seeded, target.rule, shrinking, context, observer)] : [];
        const isSuggested = suggestsLongerSearch(concluded, code);
        const nextStep = isSuggested ? formatLongerSearch(nameOrPath, request, context.program) : '';
        return {
          ...describeShrinking(shrunk, completed, request, context.program),
          nextStep,
          describeSmallest: (layout) => target && describeSmallest(shrunk[0], target, request, context.program, layout),
        };
      }
      return { explainsFailure: target !== undefined, perform };
    },
  };
}

function canSearch({ suite, guard }: TestedSuite, { system }: ConformanceTest): boolean {
  return suite.hasRules && system.outside === undefined && guard.stopReason() === undefined;
}

function isSearchDue(tested: TestedSuite, test: ConformanceTest): boolean {
  const { request, results } = tested;
  // These options ask to spare this machine.
  const optionsAgainstSearch = [request.first, test.hooks.distribute];
  // A rerun that happens to include every scenario is a whole suite.
  const isSelected = request.lastFailed
    ? request.lastFailed.searchSeed !== undefined || !isSelection(results.summary)
    : !request.only?.length;
  const isWanted = isSelected && optionsAgainstSearch.every((option) => option === undefined);
  const worstRunCode = exitCodeOfRuns(tested);
  // A node that passes nothing, such as a skeleton, would only leave a hundred more runs undecided.
  const hasPass = results.runs.some(({ report }) => report.asExpected);
  const hasNoFailure = worstRunCode === EXIT.asExpected || (worstRunCode === EXIT.undecided && hasPass);
  const hasTime = performance.now() < test.deadline;
  return canSearch(tested, test) && isWanted && hasTime && !results.interrupted && hasNoFailure;
}

function describeSmallest(
  file: ShrunkFile,
  { rule, source }: FailureToShrink,
  { flags }: RunRequest,
  program: readonly string[],
  layout: TextLayout,
): SmallestFailure {
  if ('problem' in file) return { source, finding: rule, note: `${rule} was not shrunk: ${file.problem}` };
  const { steps } = explainShrunkScenario(file.shrunk);
  const lines = formatShrunkParts(file, layout, steps);
  const rerun = formatRerun(file.path, flags, program);
  const smallest = { summary: file.shrunk.summary, lines, steps, rerun, nodeStates: nodeStatesOfShrunk(file.shrunk) };
  return { source, finding: rule, note: `shrunk   ${rule}: ${file.path}`, smallest };
}

function describeShrinking(
  shrunk: readonly ShrunkFile[],
  search: CompletedSearch | undefined,
  { flags }: RunRequest,
  program: readonly string[],
): Omit<FollowUpResult, 'nextStep' | 'describeSmallest'> {
  return {
    interrupted: shrunk.some((file) => 'interrupted' in file),
    hasKeptFile: shrunk.some((file) => 'path' in file),
    format: (layout) => shrunk.map((file) => formatShrunkFile(file, flags, program, layout)),
    toJson: () => ({
      shrunk: shrunk.map((file) => shrunkFileToJson(file, flags, program)),
      ...(search && { search: explorationToJson(search.report) }),
    }),
    toResultFields: (): Partial<ConformResult> => ({
      ...summarizeFindings(shrunk, search?.report.exploration),
      ...(search && { search: toExploreResult(search.report, search.code) }),
    }),
  };
}
