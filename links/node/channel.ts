/** Reads and writes the frames of specs/lockstep.md on the FIFOs of a process. */
import type { InputFrame, LinkChannel } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { realExit, realFs } from './real.js';

const CHUNK_BYTES = 1 << 16;
const NEWLINE = 10;

let inputFd = -1;
let outputFd = -1;

/** Payloads are views of this buffer, so its bytes are never overwritten. When it is full, it is replaced. */
let input = Buffer.alloc(0);
let inputStart = 0;
let inputEnd = 0;

/** Output that is not yet written. Text is joined first, because encoding it in one piece is much faster. */
let pendingText = '';

export function openChannel(inputPath: string, outputPath: string): LinkChannel {
  inputFd = realFs.openSync(inputPath, 'r');
  outputFd = realFs.openSync(outputPath, 'w');
  return { write: writeFrame, wait, flush: flushFrames, read: readFrame, abandon: () => realExit(0) };
}

function wait(how: string, untilNs: number | undefined): void {
  writeFrame(`${how} ${untilNs ?? '-'}`);
  flushFrames();
}

/** Blocks until a frame arrives. Exits at the end of the input. */
function readFrame(): InputFrame {
  for (;;) {
    const lineEnd = inputStart === inputEnd ? -1 : input.indexOf(NEWLINE, inputStart);
    if (lineEnd >= 0 && lineEnd < inputEnd) {
      const words = input.toString('latin1', inputStart, lineEnd).split(' ');
      const frameEnd = lineEnd + 1 + Number(words.pop());
      if (frameEnd <= inputEnd) {
        inputStart = frameEnd;
        return { words, payload: input.subarray(lineEnd + 1, frameEnd) };
      }
    }
    readMore();
  }
}

function readMore(): void {
  if (inputEnd === input.length) {
    const larger = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, 2 * (inputEnd - inputStart)));
    inputEnd = input.copy(larger, 0, inputStart, inputEnd);
    [input, inputStart] = [larger, 0];
  }
  const count = realFs.readSync(inputFd, input, inputEnd, input.length - inputEnd, null);
  if (count === 0) realExit(0);
  inputEnd += count;
}

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function writeFrame(header: string, payload: string | Uint8Array = ''): void {
  const text = typeof payload === 'string' ? payload : decodeExactly(payload);
  pendingText += `${header} ${Buffer.byteLength(payload)}\n${text ?? ''}`;
  // Flushing long output lets the simulator enforce its limit on a node that publishes in an endless loop.
  if (text === undefined || pendingText.length > CHUNK_BYTES) flushFrames();
  if (text === undefined) writeAll(payload as Uint8Array, 0);
}

/** Returns undefined if the bytes are not UTF-8. */
function decodeExactly(bytes: Uint8Array): string | undefined {
  try {
    return UTF8.decode(bytes);
  } catch {
    return undefined;
  }
}

function flushFrames(): void {
  const text = pendingText;
  pendingText = '';
  try {
    const written = realFs.writeSync(outputFd, text);
    if (written < Buffer.byteLength(text)) writeAll(Buffer.from(text), written);
  } catch {
    // The simulator has closed the FIFO.
    realExit(0);
  }
}

function writeAll(bytes: Uint8Array, from: number): void {
  for (let offset = from; offset < bytes.length;) offset += realFs.writeSync(outputFd, bytes, offset);
}
