import type { TextLayout } from '../../report/terminal/layout.js';
import { type ExploreReport, formatExploreReport } from './explore-report.js';
import { formatShrunkFile } from './shrink-report.js';

/** Formats all that an exploration has found so far, including its shrunk scenarios. */
export function formatExploration(report: ExploreReport, layout: TextLayout): string {
  const shrunk = report.shrunk.map((file) => formatShrunkFile(file, report.flags, report.program));
  return [formatExploreReport(report, layout), ...shrunk].join('\n');
}
