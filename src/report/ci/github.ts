import { maskReportText } from '../../history/output-masking.js';
import { escapeTerminalData } from '../escape.js';
import type { Report } from '../report.js';
import { toTableRow } from './tables.js';

/** GitHub displays at most this many annotations per step. */
const MAX_ANNOTATIONS = 10;

/** Renders one GitHub Actions annotation for each report that is not as expected. */
export function renderGithubAnnotations(reports: readonly Report[]): string {
  const unexpected = reports.filter(({ asExpected }) => !asExpected).slice(0, MAX_ANNOTATIONS);
  return unexpected.map((report) => `${renderAnnotation(report)}\n`).join('');
}

function renderAnnotation(report: Report): string {
  const { name, verdict, sentence, line } = toTableRow(report);
  const location =
    report.file === undefined ? '' : `file=${escapeProperty(report.file)},${line === '' ? '' : `line=${line},`}`;
  const message = sentence === '' ? maskReportText(report.because) : sentence;
  return `::${verdict === 'unknown' ? 'warning' : 'error'} ${location}title=${escapeProperty(name)}::${escapeData(`${verdict}: ${message}`)}`;
}

/** Applies the escaping that GitHub's workflow commands require, after making control characters printable. */
function escapeData(text: string): string {
  return text.replaceAll('%', '%25').split('\n').map(escapeTerminalData).join('%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
