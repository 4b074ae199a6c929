import type { BrokerSocket } from './session-interface.js';

/**
 * Buffers the output to one client. Everything written in one turn of the event loop goes out in a single socket write.
 * While a write is in flight, new output accumulates for the next one.
 */
export interface SocketWriteBuffer {
  writeText(line: string): void;
  /** Appends `line` and then chunk[start, end), which holds a payload and its CR LF. The bytes are copied. */
  writeMessage(line: string, chunk: Buffer, start: number, end: number): void;
  /** Returns the number of bytes that are buffered or in flight. */
  pending(): number;
  /** Writes the buffered bytes, unless a write is in flight. */
  flush(): void;
  /** Writes the buffered bytes even if a write is in flight. Use it just before closing the socket. */
  finish(): void;
  /** Drops the buffered bytes. */
  discard(): void;
}

const BLOCK_SIZE = 64 * 1024;

/** `onDirty` is called when the buffer becomes non-empty, and `onDrained` when a write completes. */
export function createSocketWriteBuffer(
  socket: BrokerSocket,
  onDirty: () => void,
  onDrained: () => void,
): SocketWriteBuffer {
  const fullBlocks: Buffer[] = [];
  let block: Buffer = Buffer.allocUnsafe(1024);
  let used = 0;
  let buffered = 0;
  let inFlight = 0;

  /** Ensures that the current block has `bytes` of contiguous free space. */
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
    // Reuse the rest of the block. Bytes that were passed to the socket are never modified.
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
