import type { Socket } from 'node:net';

/**
 * What is on its way to one client. Everything said within a turn of the event loop leaves in one write, and while a
 * write is under way the next one grows.
 */
export interface SocketWriteBuffer {
  writeText(line: string): void;
  /** A line and a payload with its CR LF, which stand behind each other in `chunk`. The bytes are copied. */
  writeMessage(line: string, chunk: Buffer, start: number, end: number): void;
  /** Bytes that have not left this process. */
  pending(): number;
  /** Writes what has gathered, unless a write is under way. */
  flush(): void;
  /** Writes what has gathered, whatever is under way: nothing will be said after it. */
  finish(): void;
  /** Forgets what is pending. */
  discard(): void;
}

const BLOCK_SIZE = 64 * 1024;

/** `dirty` is called when there is something to flush; `wrote` whenever what was under way has left. */
export function createSocketWriteBuffer(socket: Socket, onDirty: () => void, onDrained: () => void): SocketWriteBuffer {
  const fullBlocks: Buffer[] = [];
  let block: Buffer = Buffer.allocUnsafe(1024);
  let used = 0;
  let buffered = 0;
  let inFlight = 0;

  /** Makes room for `bytes` in one piece. */
  function reserve(bytes: number): void {
    if (buffered === 0) onDirty();
    buffered += bytes;
    if (used + bytes <= block.length) return;
    if (used > 0) fullBlocks.push(block.subarray(0, used));
    block = Buffer.allocUnsafe(Math.max(BLOCK_SIZE, bytes));
    used = 0;
  }

  function flush(): void {
    if (inFlight === 0) finish();
  }

  function finish(): void {
    if (buffered === 0) return;
    if (used > 0) fullBlocks.push(block.subarray(0, used));
    inFlight += buffered;
    // What is left of the block serves the next lines; bytes already handed over are never touched again.
    block = block.subarray(used);
    used = 0;
    buffered = 0;
    const last = fullBlocks.pop()!;
    socket.cork();
    for (const piece of fullBlocks) socket.write(piece);
    fullBlocks.length = 0;
    socket.write(last, () => {
      inFlight = 0;
      onDrained();
      flush();
    });
    socket.uncork();
  }

  return {
    writeText(line) {
      reserve(line.length);
      used += block.write(line, used, 'latin1');
    },
    writeMessage(line, chunk, start, end) {
      reserve(line.length + end - start);
      used += block.write(line, used, 'latin1');
      used += chunk.copy(block, used, start, end);
    },
    pending: () => buffered + inFlight,
    flush,
    finish,
    discard() {
      fullBlocks.length = 0;
      used = 0;
      buffered = 0;
    },
  };
}
