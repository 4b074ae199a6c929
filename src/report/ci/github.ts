import type { Report } from '../report.js';
import { toTableRow } from './tables.js';

/** GitHub shows so many annotations of a step. */
const MAX_ANNOTATIONS = 10;

/** What makes GitHub's build server show a result beside the code: one line for each that is not as expected. */
export function renderGithubAnnotations(reports: readonly Report[]): string {
  const unexpected = reports.filter(({ asExpected }) => !asExpected).slice(0, MAX_ANNOTATIONS);
  return unexpected.map((report) => `${renderAnnotation(report)}\n`).join('');
}

function renderAnnotation(report: Report): string {
  const { name, verdict, sentence, line } = toTableRow(report);
  const location =
    report.file === undefined ? '' : `file=${escapeProperty(report.file)},${line === '' ? '' : `line=${line},`}`;
  const message = sentence === '' ? report.because : sentence;
  return `::${verdict === 'unknown' ? 'warning' : 'error'} ${location}title=${escapeProperty(name)}::${escapeData(`${verdict}: ${message}`)}`;
}

/** The runner takes these apart by its own escapes. */
function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
