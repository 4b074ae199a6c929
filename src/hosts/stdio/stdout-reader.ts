import { MAX_PAYLOAD } from '../payload.js';
import { type OutputLine, parseOutputLine, quoteLine } from './output-line.js';

/** Turns what an incarnation writes to stdout into messages and local events, in real time and in the simulator. */
export interface StdoutReader {
  /** The chunk must not be modified afterward. */
  read(chunk: Buffer): void;
  /** Explains, from the output so far, why the node may not have replied to `init`. */
  explainMissingReply(): string;
}

/** Bounds the output that the flood limit never sees. */
const MAX_BLANK_BYTES = 64 * 2 ** 20;

const LINE_FEED = 10;

/** Output that exceeds a limit becomes a last line with `order.oversized`. Nothing is read after it. */
export function createStdoutReader(node: string, onLine: (line: OutputLine) => void): StdoutReader {
  /** The beginning of a line that has not ended yet. */
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  let blankBytes = 0;
  let hasStopped = false;
  let lines = 0;
  let firstProblem: string | undefined;

  function emit(line: OutputLine): void {
    lines++;
    firstProblem ??= line.order.malformed;
    onLine(line);
  }

  function stop(oversized: string): void {
    hasStopped = true;
    onLine({ payload: new Uint8Array(), order: { oversized } });
  }

  function takePending(last: Buffer): Buffer {
    if (pendingBytes === 0) return last;
    const line = Buffer.concat([...pending, last]);
    pending = [];
    pendingBytes = 0;
    return line;
  }

  function readPart(part: Buffer, endsLine: boolean): void {
    if (pendingBytes + part.length > MAX_PAYLOAD) {
      stop(`${quoteLine(takePending(part))} on stdout has more than ${MAX_PAYLOAD} bytes without a line feed`);
    } else if (endsLine) {
      const whole = takePending(part);
      const line = trimLine(whole);
      if (line.length > 0) emit(parseOutputLine(node, line));
      // A blank line costs about as much to read as a short message.
      else blankBytes += whole.length + 64;
      if (blankBytes > MAX_BLANK_BYTES) stop('too many blank lines on stdout');
    } else {
      pending.push(part);
      pendingBytes += part.length;
    }
  }

  return {
    read(chunk) {
      for (let start = 0; start < chunk.length && !hasStopped;) {
        const lineFeed = chunk.indexOf(LINE_FEED, start);
        const end = lineFeed < 0 ? chunk.length : lineFeed;
        readPart(chunk.subarray(start, end), lineFeed >= 0);
        start = end + 1;
      }
    },
    explainMissingReply() {
      if (pendingBytes > 0)
        return `It wrote ${quoteLine(Buffer.concat(pending))} to stdout without a line feed, which must end every message`;
      if (firstProblem !== undefined) return `Instead, ${firstProblem}`;
      if (lines > 0) return 'It wrote to stdout, but no message of type init_ok whose "dest" is the "src" of init';
      return 'It wrote nothing to stdout. It must read stdin line by line, and flush stdout after each message (in Python: print(..., flush=True))';
    },
  };
}

/** Removes a byte order mark, and surrounding white space such as the CR of CRLF. */
function trimLine(line: Buffer): Buffer {
  let start = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf ? 3 : 0;
  let end = line.length;
  while (start < end && isWhiteSpace(line[start]!)) start++;
  while (start < end && isWhiteSpace(line[end - 1]!)) end--;
  return end - start === line.length ? line : line.subarray(start, end);
}

function isWhiteSpace(byte: number): boolean {
  return byte === 32 || byte === 13 || byte === 9;
}
