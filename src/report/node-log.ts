import { maskReportText } from '../history/output-masking.js';
import { maskFields } from '../history/secret-fields.js';
import { maskPasswords, redactUrls } from '../support/secrets/redact.js';
import { truncateText } from '../support/text/format-text.js';
import { NODE_EMITTED_AT } from '../support/text/stack-traces.js';
import { escapeTerminal } from './escape.js';

/** What one incarnation printed. The text is read on demand, so that only one log is in memory at a time. */
export interface NodeLog {
  file: string;
  /** The index of the incarnation in the history's `processes`, or -1 for a member that has no adapter. */
  process: number;
  /** Set if a member of a cluster wrote the log. */
  member?: string;
  /** `times[i]` is the time of `lines[i]` on the history's clock, if that is known. */
  read(): { lines: readonly string[]; times: readonly (number | undefined)[] };
}

const MAX_LINE_LENGTH = 400;

/** The simulator rounds the time of a line to a microsecond. */
export const LOG_ROUNDING_NS = 501;

// Node's `stripVTControlCharacters` may also remove the letter after an escape character, and so hide the name of a secret field.
// biome-ignore lint/suspicious/noControlCharactersInRegex: a color code begins with the escape character
const COLOR_CODES = /\x1b\[[0-9;]*m/g;

/** Masks before the final cut, which could remove the `@` that identifies a URL's password. */
export function cleanLogLine(line: string): string {
  const masked = redactUrls(
    maskPasswords(
      maskReportText(line)
        .slice(0, 2 * MAX_LINE_LENGTH)
        .replace(COLOR_CODES, ''),
    ),
  );
  // Only a quoted or assigned value counts, because a sentence may go on after `token: `.
  const withoutFields = maskFields(masked, (_name, value, isLiteral) => isLiteral && !/^\*+$/.test(value));
  return truncateText(escapeTerminal(withoutFields.replaceAll('\t', '  ')), MAX_LINE_LENGTH);
}

/** Node.js ends its report of an uncaught exception with this line. */
export const NODE_CRASH_FOOTER = /^Node\.js v[\d.]+\s*$/;

/** The frames of a stack trace and the fields of an object are indented. */
export function startsMessage(line: string): boolean {
  return (
    /^(?!\s\s|\t).*\p{L}/u.test(cleanLogLine(line)) && !NODE_CRASH_FOOTER.test(line) && !NODE_EMITTED_AT.test(line)
  );
}
