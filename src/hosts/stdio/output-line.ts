import { ID_PATTERN } from '../../history/event.js';
import { formatOutputLineWhy } from '../../history/recorded-why.js';
import { scanPayload } from '../payload.js';
import { type OrderClaims, readdress } from '../publication.js';

/** A line of a node's stdout. It is a message if it has `to`, and otherwise a local event, `order.malformed` or `order.oversized`. */
export interface OutputLine {
  to?: string;
  payload: Uint8Array;
  order: OrderClaims;
}

const MAX_QUOTED_BYTES = 80;
const OPEN_BRACE = 123;

/** Classifies a non-empty line that `node` has written. The relay validates it further, like any publication. */
export function parseOutputLine(node: string, line: Buffer): OutputLine {
  // Most lines are plain messages, which the relay would scan in any case.
  const scanned = scanPayload(line, 'message');
  if (scanned.dest !== undefined && !scanned.hasOtherKeys && ID_PATTERN.test(scanned.dest))
    return { to: scanned.dest, payload: line, order: { seen: undefined, scanned } };
  const fields = line[0] === OPEN_BRACE ? parseObject(line) : undefined;
  if (fields === undefined) return malformedLine(line, describeInvalidJson(line));
  const { src, dest, body, kind, seen } = fields;
  if (seen !== undefined && seen !== null && !isDeliveryNumber(seen))
    return malformedLine(line, 'has a "seen" that is not an integer from 0 to 2^31 - 1');
  const order = { seen: seen ?? undefined };
  if (dest === undefined && kind !== undefined) return { payload: line, order };
  if (dest === undefined)
    return malformedLine(
      line,
      'has no "dest". A message needs "src", "dest" and "body", and a local event needs "kind"',
    );
  if (typeof dest !== 'string' || !ID_PATTERN.test(dest))
    return malformedLine(line, 'has a "dest" that is not the name of a node or client');
  const hasOtherKeys = body !== undefined && Object.keys(fields).length > 3;
  // A forwarded message may still have the `src` of its first sender.
  const isRewritable = hasOtherKeys && typeof src === 'string' && (src === node || ID_PATTERN.test(src));
  return { to: dest, payload: isRewritable ? withoutOtherKeys(src, dest, line) : line, order };
}

/** `problem` completes a sentence whose subject is the line. */
function malformedLine(line: Buffer, problem: string): OutputLine {
  return { payload: line, order: { malformed: formatOutputLineWhy(`${quoteLine(line)} on stdout ${problem}`) } };
}

/** Quotes the beginning of a line. */
export function quoteLine(line: Buffer): string {
  const text = line.toString('utf8', 0, MAX_QUOTED_BYTES).replace(/\p{Cc}/gu, ' ');
  return `\`${text}${line.length > MAX_QUOTED_BYTES ? '...' : ''}\``;
}

/** The values are used only for routing. What is recorded and delivered is the line's bytes. */
function parseObject(line: Buffer): Record<string, unknown> | undefined {
  try {
    return JSON.parse(line.toString());
  } catch {
    return undefined;
  }
}

function isDeliveryNumber(seen: unknown): seen is number {
  return typeof seen === 'number' && Number.isInteger(seen) && seen >= 0 && seen < 2 ** 31;
}

/** `seen` and an echoed `id` are meant for the harness. The receiver gets its own `id`. */
function withoutOtherKeys(from: string, to: string, line: Buffer): Uint8Array {
  const { malformed, body } = scanPayload(line, 'message', 'any');
  return malformed === undefined ? readdress(from, to, body) : line;
}

function describeInvalidJson(line: Buffer): string {
  const text = line.toString('utf8', 0, 4096);
  if (/^(?:[{}[\]],?$|"[^"]*": )/.test(text))
    return 'is only part of a JSON value. Write each message on one line, without indentation';
  if (text.startsWith("{'")) return 'is not JSON, which needs double quotes. In Python, print json.dumps(message)';
  if (/^\{.*\}\s*\{"/.test(text))
    return 'holds several JSON values. End each message with a line feed, and let only one thread write at a time';
  return `is not ${text.startsWith('{') ? 'valid JSON' : 'a JSON object'}. Write debug output to stderr`;
}
