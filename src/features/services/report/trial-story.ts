import type { Violation } from '../../../../checkers/base/verdict.js';
import type { ComparisonDetails } from '../../../../checkers/base/violation-details.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import type { Story } from '../../../report/explanation/select-events.js';
import { type ExplanationStep, RELEVANCE } from '../../../report/explanation/step.js';
import { witnessRowsOf } from '../../../report/violations.js';
import { groupTraffic, replaceOperations, type TrafficStory } from '../../clusters/report/traffic/traffic-story.js';
import { describeComparedRun, listTrialFaultRows } from './trial-lines.js';

/**
 * Narrows the explanation of a finding, which is its `story`, from the whole history to the one trial that failed. Only
 * that trial's requests, fault and statements remain. Each gets a relevance, by which a report chooses lines if it
 * lacks room.
 */
export function selectTrialStory(
  history: History,
  violation: Violation,
  details: ComparisonDetails,
  story: Story,
  traffic: CapturedTraffic = { exchanges: [], omitted: 0 },
): TrafficStory {
  const { operations, tasks } = groupTraffic(history, traffic);
  const witness = witnessRowsOf(violation);
  const cited = operations.filter(({ requestRows }) => witness.has(requestRows[0]));
  const lines = describeComparedRun(history, tasks, details.trial, details);
  const { exchanges, replaced } = replaceOperations(history, violation, lines, cited);
  // The rank 0 marks the statements that explain the first difference. Those of further differences are less relevant.
  for (const [i, { causeRank }] of lines.entries())
    if (causeRank !== undefined && exchanges[i].relevance < RELEVANCE.cause)
      exchanges[i].relevance = causeRank === 0 ? RELEVANCE.cause : RELEVANCE.furtherCause - causeRank / 10;
  const rows = [...witness, ...listTrialFaultRows(history, details.trial)].filter((row) => !replaced.has(row));
  return {
    story: { ...story, rows },
    exchanges: [...describeMissingTraffic(history, details, traffic), ...exchanges],
    callers: [...new Set(lines.map(({ from }) => from))],
    rate({ kind, relevance }) {
      if (relevance === RELEVANCE.cause) return relevance;
      // The first error matters only in a race, because errors are expected after a fault.
      if (relevance === RELEVANCE.firstError && details.test.list === 'races') return relevance;
      // The report has already given the results, and the statements need the room.
      if (kind === 'log' || (replaced.size > 0 && (kind === 'message' || kind === 'operation')))
        return Math.min(relevance, RELEVANCE.log);
      return kind === 'fault' ? RELEVANCE.fault : relevance;
    },
  };
}

/** A capture keeps only the latest exchanges, and busy members may have sent that many since the trial. */
function describeMissingTraffic(
  history: History,
  { trial }: ComparisonDetails,
  { exchanges: [first], omitted }: CapturedTraffic,
): ExplanationStep[] {
  const time = history.time[trial.requests[0].events[0]];
  if (omitted === 0 || first?.start <= time) return [];
  const text = "the trial's first statements are missing, because the members sent more afterwards than a run keeps";
  const step = { events: [], time, subject: '', text, context: [], warnings: [], proves: [] };
  return [{ kind: 'event', ...step, relevance: RELEVANCE.cause }];
}
