/** Describes a generated search in the terms in which `conform` concludes. */

import { type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import { EXIT } from '../../../app/exit-code.js';
import type { SuiteSearch } from '../../../conform/suite-search.js';
import { escapeTerminal } from '../../../report/escape.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { ExplorationOutcome } from '../explore/search-obligations.js';
import { type ExploreReport, formatExploreReport } from '../session/explore-report.js';
import type { CompletedSearch, ConformanceSearch } from './generated-search.js';

const SEARCH_PASSES = obligate('search', 'the generated search passes', '--sim');

export function toSuiteSearch(search: CompletedSearch): SuiteSearch {
  const { code, failures, report } = search;
  return {
    code,
    result: describeSearchResult(search),
    failures,
    problems: listProblems(report),
    isIncomplete: isIncomplete(search),
    passes: requireSearch(report.outcome),
    obligations: report.outcome.obligations,
    advice: formatSearchConclusion(search),
  };
}

function describeSearchResult({ code, report: { exploration, outcome }, usualSeeds }: CompletedSearch): string {
  const { runs } = exploration.tally;
  if (code === EXIT.asExpected && usualSeeds !== undefined)
    return `passed ${runs} of its usual ${usualSeeds} seeds before the time of --for was up`;
  if (code === EXIT.asExpected) return `passed ${pluralize(runs, 'seed')}`;
  if (code === EXIT.interrupted) return 'was interrupted';
  return outcome.kind === 'undecided' ? 'is undecided' : outcome.kind === 'broken' ? 'did not complete' : 'failed';
}

export function formatSearch(search: ConformanceSearch, layout: TextLayout): string {
  if ('report' in search) return `\nGenerated search:\n${formatExploreReport(search.report, layout)}`;
  return `\n${wrapText('', 2, `No generated search ran: ${search.problem}`, layout, 0).join('\n')}\n`;
}

function listProblems({ outcome, exploration: { tally } }: ExploreReport): string[] {
  if (outcome.kind === 'as expected') return [];
  // A violation takes precedence in the outcome, so only the tally shows the undecided runs beside it.
  const isUndecided = outcome.kind === 'undecided' || tally.unknown > 0;
  return [
    ...Object.keys(tally.rules),
    ...(Object.keys(tally.unmet).length > 0 ? ['missed'] : []),
    ...(isUndecided ? ['unknown'] : []),
  ];
}

/** A node that dies at its start breaks the run, but that is a violation like any other. */
function isIncomplete({ report: { exploration } }: CompletedSearch): boolean {
  const { stop, interrupted, tally } = exploration;
  const hasStopped = stop !== undefined && stop.reason !== 'failure';
  return interrupted || hasStopped || Object.values(tally.broken).some(({ diedAtStart }) => !diedAtStart);
}

export function requireSearch({ kind, because }: ExplorationOutcome): Obligation {
  if (kind === 'as expected') return SEARCH_PASSES.met();
  const why = `the generated search is ${kind} (${because})`;
  if (kind === 'not as expected') return SEARCH_PASSES.violated(why);
  return { ...SEARCH_PASSES.open(why), ...(kind === 'broken' && { kind: 'completion' }) };
}

/** Returns the conclusion if the generated search did not pass. It runs only if no scenario has a new failure. */
function formatSearchConclusion(search: CompletedSearch): string | undefined {
  if (search.code === EXIT.asExpected) return undefined;
  if (search.code === EXIT.interrupted) return 'Interrupted during the generated search.';
  const { kind, because } = search.report.outcome;
  const result = kind === 'undecided' ? 'is undecided' : 'failed';
  return escapeTerminal(`Fix next: no scenario failed, but the generated search ${result} (${because}).`);
}
