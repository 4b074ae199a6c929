import { stripLinePrefix } from '../../../../support/text/line-prefix.js';
import type { UnreadLine } from '../common/unread-lines.js';

/** A trimmed, nonblank line. */
export interface SnapshotOutputLine {
  text: string;
  line: number;
}

export function splitSnapshotOutput(text: string): SnapshotOutputLine[] {
  return text
    .split(/\r?\n/)
    .map((raw, index) => ({ text: raw.trim(), line: index + 1 }))
    .filter((line) => line.text !== '');
}

const MARKER_WORDS = /\s+(?:snapshot[ _-]?)?(?:marker|token|snapshot)(?:\s+-1)?$/i;

/** Only a marker has the amount -1, so its name does not matter. Calls `warn` if a line has another than the assignment's. */
export function renameMarkers(
  lines: readonly SnapshotOutputLine[],
  warn: (text: string) => void,
): SnapshotOutputLine[] {
  const renamed = lines.map((line) => {
    const [, from] = /^(\d+)\s+\p{L}[\p{L} _-]*\s-1$/u.exec(stripLinePrefix(line.text).trim()) ?? [];
    return from && isUnrecognizedLine(withoutLogPrefix(line)) ? { ...line, text: `${from} SnapshotToken -1` } : line;
  });
  const first = lines.find((line, i) => line !== renamed[i]);
  if (first) warn(`read "${first.text}" (line ${first.line}) as a marker, which the assignment calls SnapshotToken`);
  return renamed;
}

/** Parses the output of Receive: the sender and the amount, which is -1 for a marker. */
export function parseReceiptLine({
  text,
}: SnapshotOutputLine): { from: number; isToken: boolean; amount: number } | undefined {
  const match = /^(\d+)\s+(Transfer|SnapshotToken)\s+(-?\d+)(?:\.0+)?$/i.exec(
    text.replace(MARKER_WORDS, ' SnapshotToken -1'),
  );
  if (match === null) return undefined;
  return { from: Number(match[1]), isToken: match[2]!.toLowerCase() === 'snapshottoken', amount: Number(match[3]) };
}

/** Parses the output of BeginSnapshot and returns the node that started the snapshot. */
export function parseInitiatorLine({ text }: SnapshotOutputLine): number | undefined {
  const match = /^Started by Node\s+(\d+)$/i.exec(text);
  return match === null ? undefined : Number(match[1]);
}

export function isSendErrorLine({ text }: SnapshotOutputLine): boolean {
  return text.toUpperCase() === 'ERR_SEND';
}

/** Whether the line matches the output of no command. */
export function isUnrecognizedLine(line: SnapshotOutputLine): boolean {
  const isOther =
    parseReceiptLine(line) === undefined && parseInitiatorLine(line) === undefined && !isSendErrorLine(line);
  return isOther && !SNAPSHOT_LINE.test(line.text);
}

const SNAPSHOT_LINE = /^(-+\s*(node|channel) states$|node\s+\d+\s*=|channel\s*\()/i;

/** Matches server log lines: those that start with a date or log level, or that mention a connection or port. */
const LOG_LINE = /^\W*\d{4}-\d\d-\d\d|^\W*(info|debug|warn(ing)?|error|trace)\b\W|\b(listening|connected|port \d+)\b/i;

/** Removes a logger's prefix if a result follows it. */
function withoutLogPrefix(line: SnapshotOutputLine): SnapshotOutputLine {
  const bare = { ...line, text: stripLinePrefix(line.text).trim() };
  return isUnrecognizedLine(bare) ? line : bare;
}

/** A receipt, a node's state or a channel's state, in other words than the assignment's. */
const RESULT_LIKE =
  /\d\W+(?:transfer|snapshot ?token)\W+\d|^\W*node\W*\d+\s*(?::|->|has|balance)\W*\d+\W*$|^\W*(?:channel\W*)?\d+\s*(?:->|→|to)\s*\d+\W+\d+\W*$|^\W*(?:transfer|snapshot ?token)\W+\d+ from\b/i;

/** Returns the lines that look like results but are in no command's format. */
export function findUnreadSnapshotLines(all: readonly SnapshotOutputLine[]): UnreadLine[] {
  return all
    .filter((line) => isUnrecognizedLine(withoutLogPrefix(line)) && RESULT_LIKE.test(stripLinePrefix(line.text)))
    .map((line) => ({ ...line, why: 'looks like a result, but is not in the format of the assignment' }));
}

/**
 * Returns only the lines that commands print. Removes echoed commands, with or without a prompt, and server messages
 * before, after and between the results. Calls `warn` with the number of lines removed.
 */
export function stripEchoesAndLogs(
  all: readonly SnapshotOutputLine[],
  script: readonly SnapshotOutputLine[],
  warn: (text: string) => void,
): SnapshotOutputLine[] {
  const withoutPrompt = ({ text }: SnapshotOutputLine) =>
    text.toLowerCase().replace(/^(?:\w*\s*[>$]|\d+[:.)]|command:)\s*/, '');
  const commands = new Set(script.map(withoutPrompt));
  const lines = all.filter((line) => !commands.has(withoutPrompt(line))).map(withoutLogPrefix);
  if (lines.length < all.length) warn(`ignored ${all.length - lines.length} lines that echo commands of the script`);
  const first = lines.findIndex((line) => !isUnrecognizedLine(line));
  const last = lines.findLastIndex((line) => !isUnrecognizedLine(line));
  if (first < 0) return lines;
  const kept = lines.filter(
    (line, i) => i >= first && i <= last && !(isUnrecognizedLine(line) && LOG_LINE.test(line.text)),
  );
  if (kept.length < lines.length)
    warn(`ignored ${lines.length - kept.length} lines that are not the output of any command`);
  return kept;
}
