import { findingIdOf } from '../../../../checkers/base/finding-id.js';
import { hasServerErrorNote, type Violation } from '../../../../checkers/base/verdict.js';
import { nodeLogsOfRun, trafficOfRun } from '../../../app/reports/node-logs.js';
import type { RunExplainer } from '../../../app/run/run-report.js';
import type { Narration, PageContent, PageParts, RunRecord } from '../../../report/explainer.js';
import type { Story } from '../../../report/explanation/select-events.js';
import { withSections } from '../../../report/report.js';
import { narrateMembers, renderTrafficView } from '../../clusters/report/explainer.js';
import { selectMemberLogSteps } from '../../clusters/report/member-log-steps.js';
import type { ComparisonFinding } from '../compare/findings/explain-finding.js';
import { hasTrials } from '../compare/trial-results.js';
import { formatComparison } from './comparison-lines.js';
import { renderComparisonSection, renderServerErrorsSection } from './comparison-section.js';
import { nameDataFindings } from './data-findings.js';
import { createServerErrorSection, explainServerErrors, selectExceptionSteps } from './server-errors.js';
import { listDifferingColumns } from './trial-lines.js';
import { selectTrialStory } from './trial-story.js';

/** Shows a failed trial beside its serial runs, and the server errors of those runs. */
export const trialsExplainer: RunExplainer = {
  name: 'trials',
  appliesTo: (header) => hasTrials({ header }),
  narrate: narrateTrial,
  renderPageParts,
  details: {
    kind: 'comparison',
    format: (violation, layout) => formatComparison(violation as ComparisonFinding, layout),
    nameData(violation) {
      const { allPaths, paths } = (violation as ComparisonFinding).details;
      const id = findingIdOf('compare', violation);
      return { all: nameDataFindings(id, allPaths), reported: nameDataFindings(id, paths) };
    },
  },
  amendRunReport(report, result, history) {
    if (!hasServerErrorNote(result.checks)) return report;
    const logs = nodeLogsOfRun(result, history);
    const errors = explainServerErrors(history, result.checks, logs, trafficOfRun(result, history));
    return withSections(report, createServerErrorSection(errors));
  },
};

function narrateTrial(violation: Violation, story: Story, run: RunRecord): Narration {
  const { details } = violation;
  if (details?.kind !== 'comparison') return narrateMembers(violation, story, run);
  const { history, logs, traffic } = run;
  const { callers, ...narration } = selectTrialStory(history, violation, details, story, traffic);
  const [start, end] = details.trial.events.map((row) => history.time[row]);
  // After a fault, errors are expected.
  const exceptions = details.test.list === 'races' ? selectExceptionSteps(history, details.trial, logs) : [];
  const printed = exceptions.length > 0 ? exceptions : selectMemberLogSteps(history, violation, logs, callers);
  return { ...narration, asides: printed.filter(({ time = start }) => time >= start && time <= end) };
}

function renderPageParts(page: PageContent): PageParts {
  const { history, logs, traffic, report, opening, leading } = page;
  const columns = opening?.details?.kind === 'comparison' ? listDifferingColumns(opening.details) : [];
  const comparisons = leading.flatMap(({ details }) =>
    details?.kind === 'comparison' ? renderComparisonSection(history, details, traffic) : [],
  );
  const errors = explainServerErrors(history, report.checks, logs, traffic, Infinity);
  return {
    ...renderTrafficView(page, columns),
    summary: [...comparisons, renderServerErrorsSection(errors)].join(''),
    ...(comparisons.length > 0 && { summaryName: 'Comparison' }),
  };
}
