import { truncateText } from '../../../../support/text/format-text.js';
import { pluralize } from '../../../../support/text/pluralize.js';
import { readSystemSpec } from '../../../../system/spec-file.js';
import { draftOutputPatterns } from '../../reader/draft-patterns.js';
import type { TokenizedLine } from '../../reader/facts.js';
import type { OutputContext } from '../../reader/tokens.js';
import { createOutputHeader } from './output-header.js';

/** A line of an assignment output that keeps it from getting a verdict. */
export interface UnreadLine {
  line: number;
  text: string;
  /** Completes the sentence "The line ...". */
  why: string;
  /** Set if the output has several files. */
  file?: string;
}

const MAX_QUOTE_LENGTH = 100;
const MAX_LISTED_LINES = 5;

/** Quotes the first line, and counts the others. */
export function formatUnreadLines(unread: readonly UnreadLine[]): string {
  const [{ line, text, why, file }, ...others] = unread;
  const trimmed = text.trim();
  const quote = truncateText(trimmed, MAX_QUOTE_LENGTH, '...');
  const listed = others.slice(0, MAX_LISTED_LINES).map((other) => other.line);
  const more =
    others.length === 0
      ? ''
      : `. ${pluralize(others.length, 'other line')} cannot be read either (${listed.join(', ')}${others.length > listed.length ? ', ...' : ''})`;
  return `line ${line} of ${file ?? 'the output'} ${why}: "${quote}"${more}`;
}

/**
 * Warns of the lines in which the reader found nothing. Returns a draft pattern file for them and the `suspects`, and
 * quotes of the first suspects or, without any, of the first ignored lines.
 */
export function describeIgnoredLines(
  parts: readonly {
    file: string;
    sources: readonly TokenizedLine[];
    ignored: readonly { line: number; risk?: string }[];
  }[],
  context: OutputContext,
  warn: (text: string) => void,
  suspects: ReadonlySet<number>,
): { draft: string[]; doubtfulLines: string[] } {
  const lines = parts.flatMap(({ file, sources, ignored }) => {
    const risks = new Map(ignored.map(({ line, risk }) => [line, risk]));
    const listed =
      [...risks.keys()]
        .sort((a, b) => a - b)
        .slice(0, MAX_LISTED_LINES)
        .join(', ') + (risks.size > MAX_LISTED_LINES ? ', ...' : '');
    if (risks.size > 0)
      warn(
        `ignored ${pluralize(risks.size, 'line')}${parts.length > 1 ? ` of ${file}` : ''} without a result (${listed})`,
      );
    const rank = ({ line }: TokenizedLine) => (suspects.has(line) ? 0 : risks.get(line) === undefined ? 2 : 1);
    return sources
      .filter(({ line }) => risks.has(line) || suspects.has(line))
      .sort((a, b) => rank(a) - rank(b))
      .map((source) => ({ ...source, file }));
  });
  const doubtfulLines = lines
    .filter(({ line }) => suspects.size === 0 || suspects.has(line))
    .slice(0, MAX_LISTED_LINES)
    .map(({ file, line, text }) => `${file}:${line}: ${truncateText(text.trim(), MAX_QUOTE_LENGTH, '...')}`);
  return { draft: draftOutputPatterns(lines, context, suspects), doubtfulLines };
}

/**
 * Returns a history whose verdict is unknown, and whose reason quotes the first unread line. It leaves out the lines
 * that were understood: an unread line can change what its neighbors mean, so they prove no violation either.
 * `hasResults` says whether there were any, which distinguishes an output from another text file.
 */
export function historyOfUnreadLines(
  system: string,
  unread: readonly UnreadLine[],
  hasResults: boolean,
  remedy = 'To get a verdict, print it in the format that the assignment prescribes, or describe it with --patterns',
): string[] {
  const [{ line }] = unread;
  const reason = `${formatUnreadLines(unread)}. ${remedy}`;
  const header = createOutputHeader({
    spec: { ...readSystemSpec(system), promises: [] },
    accounts: {},
    nodes: [],
    clients: ['reader'],
    checks: [{ name: 'linearizability', options: { model: 'bank' }, named: true }],
  });
  return [
    header,
    { v: 'client', k: 'invoke', node: 'reader', body: { do: 'balance' } },
    { v: 'client', k: 'ok', node: 'reader', body: { unread: reason, ...(hasResults && { line }) } },
  ].map((entry) => JSON.stringify(entry));
}
