import type { Violation } from '../../../../checkers/base/verdict.js';
import { nodeLogsOfRun } from '../../../app/reports/node-logs.js';
import type { RunExplainer } from '../../../app/run/run-report.js';
import type { Narration, PageContent, PageParts, RunRecord } from '../../../report/explainer.js';
import type { Story } from '../../../report/explanation/select-events.js';
import type { RunResult } from '../../../run/result.js';
import { explainCertificateDate } from '../supervision/certificate-date.js';
import { describeRepeatedLine, selectMemberLogSteps } from './member-log-steps.js';
import { selectMemberSteps } from './member-steps.js';
import { listMemberLogs, readSavedTraffic } from './run-files.js';
import { findRoutineExchanges } from './traffic/routine.js';
import { addTraffic } from './traffic/traffic-story.js';
import { packTraffic, TRAFFIC_SECTION } from './traffic-section.js';
import { addUnmatchedPatterns } from './unmatched-patterns.js';

/** A history lacks the messages between members, so their traffic, logs and disks explain a violation. */
export const membersExplainer: RunExplainer = {
  name: 'members',
  appliesTo: ({ spec }) => spec.members !== undefined,
  listLogs: listMemberLogs,
  traffic: { read: readSavedTraffic, findRoutine: findRoutineExchanges },
  narrate: narrateMembers,
  renderPageParts: renderTrafficView,
  amendRunReport: (report, result, history) => ({
    ...report,
    remarks: [
      ...(report.verdict === 'unknown' ? describeRepeatedLine(history, nodeLogsOfRun(result, history)) : []),
      ...addUnmatchedPatterns([...(report.remarks ?? [])], result),
      ...listDateRemarks(result),
    ],
  }),
};

export function narrateMembers(violation: Violation, story: Story, { history, logs, traffic }: RunRecord): Narration {
  const { callers, ...narration } = addTraffic(history, violation, story, traffic);
  const printed = selectMemberLogSteps(history, violation, logs, callers);
  return { ...narration, asides: [...selectMemberSteps(history, violation), ...printed] };
}

/** A shortened statement keeps the `columns`. */
export function renderTrafficView(
  { traffic, cited, focusTime, isExcerpt }: PageContent,
  columns: readonly string[] = [],
): PageParts {
  if (traffic === undefined || isExcerpt) return {};
  const view = { id: 'traffic', name: 'Traffic', html: TRAFFIC_SECTION };
  return { view, traffic: packTraffic(traffic, cited, focusTime, columns) };
}

/** The reason why a run is broken has this remark already. */
function listDateRemarks({ log, verdict, checks, broken, output = [] }: RunResult): string[] {
  if (log?.header.native === undefined || verdict.verdict === 'pass' || broken !== undefined) return [];
  const remark = explainCertificateDate(log.header, [
    JSON.stringify([verdict, checks]),
    ...output.map(({ text }) => text),
  ]);
  return remark === undefined ? [] : [remark];
}
