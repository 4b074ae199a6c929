import { basename } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { PrintedException } from '../../history/member-output.js';
import { truncateText } from '../../support/format-text.js';
import { splitStamp } from '../hosts/sim/lockstep/stamped-log.js';

/** Reads the stack traces of Python, Java, Go, Node.js and Rust. A thread may die of one while its process lives on. */

type Trace = Omit<PrintedException, 'member'>;

interface TraceFormat {
  /** The first line, which may stand behind a prompt. Its group `message` is the exception, if it is on that line. */
  start: RegExp;
  /** The line with the exception, if that comes later. It ends the trace. */
  message?: RegExp;
  /** A line with the groups `file` and `line`. */
  frame: RegExp;
  /** Matches the frames that are not the program's own. */
  library?: RegExp;
  isInnermostLast?: boolean;
}

const FORMATS: readonly TraceFormat[] = [
  {
    start: /Traceback \(most recent call last\):$/,
    message: /^(?:[\w<>]+\.)*(?:[A-Z]\w*(?=: )|\w*(?:Error|Exception|Empty|Full|timeout|error)\b).*/,
    frame: /^\s+File "(?<file>[^"]+)", line (?<line>\d+)/,
    library: /\/lib\/python\d|<frozen /,
    isInnermostLast: true,
  },
  {
    start: /Exception in thread "[^"]*" (?<message>.+)/,
    frame: /^\s+at \S+\((?<file>[\w$]+\.\w+):(?<line>\d+)\)/,
    library: /at (?:java|jdk|sun)\./,
  },
  {
    start: /(?:^|> |http: )(?<message>panic(?:: | serving ).+)/,
    frame: /^\t(?<file>\S+\.go):(?<line>\d+)/,
    library: /(?:\t|\/src\/)(?:runtime|net|sync)\/|\/pkg\/mod\//,
  },
  {
    start: /(?:^|> |Uncaught )(?<message>\w*Error(?: \[\w+\])?: .+)/,
    frame: /^\s+at (?:.* \()?(?<file>[^\s()]+):(?<line>\d+):\d+\)?(?: \{)?$/,
    library: /node:|\/node_modules\//,
  },
  {
    start: /thread '[^']*' (?:\(\d+\) )?panicked at (?:'(?<message>.*)', )?\S+$/,
    message: /^.+/,
    frame: /panicked at (?:'.*', )?(?<file>\S+?):(?<line>\d+):\d+:?$/,
  },
];

const MAY_HAVE_TRACE = /Traceback|Exception in thread|panic|Error(?: \[\w+\])?: /;
/** A correct program may print these when its peer is killed. */
export const LOST_CONNECTION = /Connection ?(?:reset|refused|aborted)|Broken ?pipe|ECONN|EPIPE|\bEOF/i;
const MAX_TRACES = 200;
const MAX_TRACE_LINES = 100;
const MAX_LINE_LENGTH = 400;
const MAX_MESSAGE_LENGTH = 160;

/** Returns the first exception in a member's log. A lost connection counts only if there is no other. */
export function findPrintedException(member: string, log: string): PrintedException | undefined {
  if (!MAY_HAVE_TRACE.test(log)) return undefined;
  const lines = stripVTControlCharacters(log)
    .split(/\r*\n/)
    .map((line) => splitStamp(line).text.slice(0, MAX_LINE_LENGTH));
  const traces: Trace[] = [];
  for (let i = 0; i < lines.length && traces.length < MAX_TRACES; i++) {
    const format = MAY_HAVE_TRACE.test(lines[i]!) && FORMATS.find(({ start }) => start.test(lines[i]!));
    const trace = format && readTrace(format, lines.slice(i, i + MAX_TRACE_LINES));
    if (trace) traces.push(trace);
  }
  const chosen = traces.find(({ isLostConnection }) => !isLostConnection) ?? traces[0];
  return chosen && { member, ...chosen };
}

/** `lines` begin with the trace. Other threads may have printed between them. Without a frame, it is an ordinary log line. */
function readTrace(format: TraceFormat, lines: readonly string[]): Trace | undefined {
  const inline = format.start.exec(lines[0]!)!.groups?.message;
  const isEnd = (line: string) =>
    inline === undefined ? format.message!.test(line) : FORMATS.some(({ start }) => start.test(line));
  const end = lines.findIndex((line, i) => i > 0 && isEnd(line));
  const message = inline ?? lines[end];
  const frames = lines.slice(0, end < 0 ? undefined : end).filter((line) => format.frame.test(line));
  if (message === undefined || frames.length === 0) return undefined;
  if (format.isInnermostLast) frames.reverse();
  const { file, line } = format.frame.exec(frames.find((one) => !format.library?.test(one)) ?? frames[0]!)!.groups!;
  return {
    message: truncateText(message.trim(), MAX_MESSAGE_LENGTH),
    // The folder differs between machines, and a history must not.
    location: `${basename(file!)}:${line}`,
    ...(LOST_CONNECTION.test(message) && { isLostConnection: true }),
  };
}
