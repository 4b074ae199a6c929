/** A module's linear memory. Addresses arrive as signed 32-bit integers, and are converted before they get here. */
export interface ModuleMemory {
  attach(memory: WebAssembly.Memory): void;
  /** The result is valid until the module runs again. */
  bytes(): Buffer;
  readU32(at: number): number;
  /** Loses precision above 2^53. */
  readU64(at: number): number;
  readText(at: number, length: number): string;
  writeU32(at: number, value: number): void;
  writeU64(at: number, value: number): void;
  /** Returns a copy of the bytes that a list of I/O vectors refers to. */
  gather(vectors: number, count: number): Buffer;
  /** Copies as much of `source` as fits into a list of I/O vectors, and returns the number of bytes. */
  scatter(vectors: number, count: number, source: Buffer): number;
}

const VECTOR_BYTES = 8;

export function createModuleMemory(): ModuleMemory {
  let memory: WebAssembly.Memory;
  let current: Buffer = Buffer.alloc(0);

  function bytes(): Buffer {
    // Growing the memory detaches its old buffer, which then has the length 0.
    if (current.length === 0) current = Buffer.from(memory.buffer);
    return current;
  }
  const readU32 = (at: number): number => bytes().readUInt32LE(at);
  const writeU32 = (at: number, value: number): void => void bytes().writeUInt32LE(value >>> 0, at);

  function resolveVectors(vectors: number, count: number): Buffer[] {
    const parts: Buffer[] = [];
    for (let at = vectors; parts.length < count; at += VECTOR_BYTES)
      parts.push(bytes().subarray(readU32(at), readU32(at) + readU32(at + 4)));
    return parts;
  }

  return {
    attach: (exported) => void (memory = exported),
    bytes,
    readU32,
    readU64: (at) => readU32(at) + readU32(at + 4) * 2 ** 32,
    readText: (at, length) => bytes().toString('utf8', at, at + length),
    writeU32,
    writeU64(at, value) {
      writeU32(at, value);
      writeU32(at + 4, value / 2 ** 32);
    },
    gather: (vectors, count) => Buffer.concat(resolveVectors(vectors, count)),
    scatter: (vectors, count, source) =>
      resolveVectors(vectors, count).reduce((done, part) => done + source.copy(part, 0, done), 0),
  };
}
