import { isSendErrorLine, parseInitiatorLine, parseReceiptLine, type SnapshotOutputLine } from './output-lines.js';

/** A printed snapshot, with the script's node numbers. */
export interface PrintedSnapshot {
  states: Map<number, number>;
  /** Keyed by source and destination, as in `1 2`. */
  channels: Map<string, number>;
}

export type ReportSnapshotFormatError = (why: string, line?: number) => void;

const STATES_HEADING = /^-+\s*node states$/i;
const CHANNELS_HEADING = /^-+\s*channel states$/i;
const STATE = /^node\s+(\d+)\s*=\s*(-?\d+)(?:\.0+)?$/i;
const CHANNEL = /^channel\s*\(\s*(\d+)\s*(?:->|→)\s*(\d+)\s*\)\s*=\s*(-?\d+)(?:\.0+)?$/i;

export function isSnapshotHeading({ text }: SnapshotOutputLine): boolean {
  return STATES_HEADING.test(text);
}

/** Maximum number of missing entries that are reported individually. */
const MAX_MISSING_REPORTED = 3;

/**
 * Consumes one printed snapshot from the front of `lines`, which must start with its first heading. The format is fixed:
 * all nodes in ascending order, then every ordered pair of nodes once, sorted by source and then destination.
 */
export function parsePrintedSnapshot(
  lines: SnapshotOutputLine[],
  nodes: readonly number[],
  reportError: ReportSnapshotFormatError,
): PrintedSnapshot {
  const states = new Map<number, number>();
  const channels = new Map<string, number>();
  let unreadable = 0;
  lines.shift();

  let last = Number.NEGATIVE_INFINITY;
  parseBlock(
    STATE,
    'node N = AMOUNT',
    (line) => CHANNELS_HEADING.test(line.text) || CHANNEL.test(line.text),
    (match, line) => {
      const node = Number(match[1]);
      if (!nodes.includes(node)) reportError(`node ${node} is listed, but there is no such node`, line);
      else if (states.has(node)) reportError(`node ${node} is listed twice`, line);
      else if (node < last)
        reportError(`node ${last} is listed before node ${node}: nodes must be in ascending order`, line);
      last = Math.max(last, node);
      states.set(node, Number(match[2]));
    },
  );
  if (CHANNELS_HEADING.test(lines[0]?.text ?? '')) lines.shift();
  else reportError('the heading "---Channel states" is missing after the node states', lines[0]?.line);

  let before: [number, number] = [-1, -1];
  parseBlock(
    CHANNEL,
    'channel (N -> N) = AMOUNT',
    () => false,
    (match, line) => {
      const from = Number(match[1]);
      const to = Number(match[2]);
      const name = `channel (${from} -> ${to})`;
      if (from === to || !nodes.includes(from) || !nodes.includes(to)) {
        reportError(`${name} is listed, but there is no such channel`, line);
      } else if (channels.has(`${from} ${to}`)) reportError(`${name} is listed twice`, line);
      else if (from < before[0] || (from === before[0] && to < before[1])) {
        reportError(
          `channel (${before.join(' -> ')}) is listed before ${name}: channels must be sorted by source, then destination`,
          line,
        );
      } else before = [from, to];
      channels.set(`${from} ${to}`, Number(match[3]));
    },
  );

  const missing = [
    ...nodes.filter((node) => !states.has(node)).map((node) => `node ${node}`),
    ...nodes.flatMap((from) =>
      nodes.filter((to) => to !== from && !channels.has(`${from} ${to}`)).map((to) => `channel (${from} -> ${to})`),
    ),
  ];
  // Unreadable lines have already been reported, and they may account for the missing entries.
  if (missing.length <= unreadable) return { states, channels };
  for (const entry of missing.slice(0, MAX_MISSING_REPORTED))
    reportError(`${entry} is missing from the printed snapshot`, lines[0]?.line);
  const more = missing.length - MAX_MISSING_REPORTED;
  if (more > 0) reportError(`${more} more entries are missing from the printed snapshot`, lines[0]?.line);
  return { states, channels };

  /** Consumes the lines of one section, up to its end or the output of another command. */
  function parseBlock(
    pattern: RegExp,
    expectedFormat: string,
    ends: (line: SnapshotOutputLine) => boolean,
    onMatch: (match: RegExpExecArray, line: number) => void,
  ): void {
    for (let next = lines[0]; next !== undefined && !ends(next) && !belongsToOtherCommand(next); next = lines[0]) {
      lines.shift();
      const match = pattern.exec(next.text);
      if (match !== null) onMatch(match, next.line);
      else {
        unreadable++;
        reportError(`expected "${expectedFormat}", found "${next.text}"`, next.line);
      }
    }
  }
}

function belongsToOtherCommand(line: SnapshotOutputLine): boolean {
  return (
    STATES_HEADING.test(line.text) ||
    isSendErrorLine(line) ||
    parseReceiptLine(line) !== undefined ||
    parseInitiatorLine(line) !== undefined
  );
}
