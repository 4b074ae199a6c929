import { createFrameReader, encodeFrame } from './frames.js';

/** Reads all frames from `bytes`, which arrive at most `pieceLength` at a time. */
function readAll(bytes: Buffer, pieceLength = Infinity): string[] {
  let at = 0;
  const read = createFrameReader((buffer, offset) => {
    const count = bytes.copy(buffer, offset, at, Math.min(at + pieceLength, bytes.length));
    at += count;
    return count;
  });
  const frames = [];
  for (let frame = read(); frame !== undefined; frame = read()) frames.push(frame);
  return frames.map(({ words, payload }) => `${words.join(' ')}|${payload}`);
}

test.each([1, 7, 4096, Infinity])('reads frames that arrive in pieces of %d bytes', (pieceLength) => {
  const payloads = ['', 'a\nb 3\n', 'é'.repeat(40_000), ...Array.from({ length: 300 }, (_, n) => 'x'.repeat(n))];
  const bytes = Buffer.concat(payloads.map((payload) => encodeFrame('event 1 -', Buffer.from(payload))));
  expect(readAll(bytes, pieceLength)).toEqual(payloads.map((payload) => `event 1 -|${payload}`));
});

test.each(['log 1\nxlog', 'log 1\nxlog 5\nab'])('ignores the incomplete last frame of %j', (text) => {
  expect(readAll(Buffer.from(text))).toEqual(['log|x']);
});

test.each([
  ['hello world\n', 'sent the malformed frame "hello world"'],
  ['\n', 'sent the malformed frame ""'],
  ['idle 0\n', 'sent the malformed frame "idle 0"'],
  ['log -1\n', 'sent the malformed frame "log -1"'],
  ['idle - 0\r\n', 'sent the malformed frame "idle - 0\\r"'],
  ['log 99999999999\n', 'sent a "log" frame of 99999999999 bytes; the limit is 67108864'],
  ['x'.repeat(20_000), 'sent a line of more than 16384 bytes'],
])('rejects malformed input %#', (text, message) => {
  expect(() => readAll(Buffer.from(text))).toThrow(message);
});
