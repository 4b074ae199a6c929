/** One line that is not blank, without the spaces around it. */
export interface SnapshotOutputLine {
  text: string;
  line: number;
}

export function splitSnapshotOutput(text: string): SnapshotOutputLine[] {
  return text
    .replace(/^\uFEFF/, '')
    .split(/\r?\n/)
    .map((raw, index) => ({ text: raw.trim(), line: index + 1 }))
    .filter((line) => line.text !== '');
}

/** What a line says of a receipt: from whom, and how much; a token says -1. */
export function parseReceiptLine({
  text,
}: SnapshotOutputLine): { from: number; isToken: boolean; amount: number } | undefined {
  const match = /^(\d+)\s+(Transfer|SnapshotToken)\s+(-?\d+)(?:\.0+)?$/i.exec(text);
  if (match === null) return undefined;
  return { from: Number(match[1]), isToken: match[2]!.toLowerCase() === 'snapshottoken', amount: Number(match[3]) };
}

/** The node that a line says has started a snapshot. */
export function parseInitiatorLine({ text }: SnapshotOutputLine): number | undefined {
  const match = /^Started by Node\s+(\d+)$/i.exec(text);
  return match === null ? undefined : Number(match[1]);
}

export function isSendErrorLine({ text }: SnapshotOutputLine): boolean {
  return text.toUpperCase() === 'ERR_SEND';
}

/** Whether no command prints such a line. */
export function isUnrecognizedLine(line: SnapshotOutputLine): boolean {
  const isOther =
    parseReceiptLine(line) === undefined && parseInitiatorLine(line) === undefined && !isSendErrorLine(line);
  return isOther && !SNAPSHOT_LINE.test(line.text);
}

const SNAPSHOT_LINE = /^(-+\s*(node|channel) states$|node\s+\d+\s*=|channel\s*\()/i;

/** What servers write of themselves: a time or a level in front, or where they listen. */
const LOG_LINE = /^\W*\d{4}-\d\d-\d\d|^\W*(info|debug|warn(ing)?|error|trace)\b\W|\b(listening|connected|port \d+)\b/i;

/**
 * The lines that commands print: some write each command before that, with or without a prompt, and what their servers say around
 * it or in between. `remark` is told of what was left out.
 */
export function stripEchoesAndLogs(
  all: readonly SnapshotOutputLine[],
  script: readonly SnapshotOutputLine[],
  warn: (text: string) => void,
): SnapshotOutputLine[] {
  const withoutPrompt = ({ text }: SnapshotOutputLine) =>
    text.toLowerCase().replace(/^(?:\w*\s*[>$]|\d+[:.)]|command:)\s*/, '');
  const commands = new Set(script.map(withoutPrompt));
  const lines = all.filter((line) => !commands.has(withoutPrompt(line)));
  if (lines.length < all.length) warn(`left out ${all.length - lines.length} lines that repeat commands of the script`);
  const first = lines.findIndex((line) => !isUnrecognizedLine(line));
  const last = lines.findLastIndex((line) => !isUnrecognizedLine(line));
  if (first < 0) return lines;
  const kept = lines.filter(
    (line, i) => i >= first && i <= last && !(isUnrecognizedLine(line) && LOG_LINE.test(line.text)),
  );
  if (kept.length < lines.length) warn(`left out ${lines.length - kept.length} lines that no command prints`);
  return kept;
}
