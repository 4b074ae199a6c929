import { truncateText } from '../support/format-text.js';
import { pluralize } from '../support/pluralize.js';
import { readSystemSpec } from '../systems/spec-file.js';
import { createOutputHeader } from './output-header.js';

/** A line of an assignment output that looks like a result but is not fully understood. */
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

/**
 * Returns a history whose verdict is unknown, and whose reason quotes the first unread line. It leaves out the lines
 * that were understood: an unread line can change what its neighbors mean, so they prove no violation either.
 * `hasResults` says whether there were any, which distinguishes an output from another text file.
 */
export function historyOfUnreadLines(
  system: string,
  unread: readonly UnreadLine[],
  hasResults: boolean,
  remedy = 'To get a verdict, print it in the format that the assignment prescribes',
): string[] {
  const [{ line, text, why, file }, ...others] = unread;
  const trimmed = text.trim();
  const quote = truncateText(trimmed, MAX_QUOTE_LENGTH, '...');
  const listed = others.slice(0, MAX_LISTED_LINES).map((other) => other.line);
  const more =
    others.length === 0
      ? ''
      : `. ${pluralize(others.length, 'other line')} cannot be read either (${listed.join(', ')}${others.length > listed.length ? ', ...' : ''})`;
  const reason = `line ${line} of ${file ?? 'the output'} ${why}: "${quote}"${more}. ${remedy}`;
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
