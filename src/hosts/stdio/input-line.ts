const LINE_FEED = 10;
const CLOSE_BRACE = 125;
const SPACE = 32;
const CARRIAGE_RETURN = 13;

/**
 * Returns a delivery as a line for a node's stdin: the envelope with `id` added. The payload is not parsed, so large
 * integers keep their value. The relay has already checked that it is a JSON object.
 */
export function formatInputLine(delivery: number, payload: Uint8Array): Buffer {
  let end = payload.length - 1;
  while (end > 0 && payload[end] !== CLOSE_BRACE) end--;
  const suffix = `,"id":${delivery}}\n`;
  const line = Buffer.allocUnsafe(end + suffix.length);
  for (let at = 0; at < end; at++) {
    const byte = payload[at]!;
    // A node on NATS may send line breaks. Valid JSON has them only between tokens.
    line[at] = byte === LINE_FEED || byte === CARRIAGE_RETURN ? SPACE : byte;
  }
  for (let at = 0; at < suffix.length; at++) line[end + at] = suffix.charCodeAt(at);
  return line;
}
