import { createRequire } from 'node:module';
import { constants } from 'node:zlib';
import { type ByteSource, type ReadBytes, readFirstBytes, readFromChunks } from './byte-source.js';
import { HistoryError } from './errors.js';

export function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/** Recorded histories shrink by about this factor. */
const USUAL_RATIO = 10;
/** Gzip data can expand a thousandfold, so it is decompressed in small parts. */
const INPUT_BYTES = 2 ** 14;

/**
 * Returns a source that decompresses while it is read, or `source` itself if it is not gzip data. Truncated data just ends, unless
 * `mustBeComplete` is set. Reading throws HistoryError.
 */
export function decompressSource(source: ByteSource, mustBeComplete = false): ByteSource {
  if (!isGzip(readFirstBytes(source, 2))) return source;
  const { name, size } = source;
  const open = () => readFromChunks(gunzipInChunks(source.open(), name, mustBeComplete));
  return { name, size: size * USUAL_RATIO, isEstimated: true, open };
}

/** The streams of `node:zlib` are asynchronous. Those of minizlib emit their output and their errors before `write` returns. */
interface SynchronousGunzip {
  on(event: 'data', listener: (chunk: Buffer) => void): void;
  on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): void;
  write(chunk: Buffer): void;
  end(): void;
}

function* gunzipInChunks(read: ReadBytes, name: string, mustBeComplete: boolean): Generator<Buffer> {
  const { Gunzip } = createRequire(import.meta.url)('minizlib');
  const finishFlush = mustBeComplete ? constants.Z_FINISH : constants.Z_SYNC_FLUSH;
  const gunzip: SynchronousGunzip = new Gunzip({ finishFlush, chunkSize: 2 ** 16 });
  const output: Buffer[] = [];
  let failure: NodeJS.ErrnoException | undefined;
  gunzip.on('data', (chunk) => output.push(chunk));
  gunzip.on('error', (error) => (failure ??= error));
  const input = Buffer.allocUnsafe(INPUT_BYTES);
  for (let count = -1; count !== 0;) {
    count = read(input);
    if (count > 0) gunzip.write(input.subarray(0, count));
    else gunzip.end();
    if (failure?.code === 'Z_BUF_ERROR')
      throw new HistoryError(name, undefined, 'the gzip data is truncated', 'get a complete copy of the file');
    if (failure !== undefined) {
      const problem = `the gzip data is corrupt (${(failure.cause as Error).message})`;
      throw new HistoryError(name, undefined, problem, 'get an intact copy of the file');
    }
    yield* output.splice(0);
  }
}
