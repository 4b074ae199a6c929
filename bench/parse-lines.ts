/** The baseline for the benchmarks: parses each line into an object, as a reader without columnar storage would. */
export function parseJsonLines(bytes: Uint8Array): void {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  let lines = 0;
  for (let at = 0; at < buffer.length; lines++) {
    const end = buffer.indexOf(10, at);
    const to = end < 0 ? buffer.length : end;
    JSON.parse(buffer.toString('utf8', at, to));
    at = to + 1;
  }
  if (lines === 0) throw new Error('the input has no lines to parse');
}

/** Returns the wall-clock time of an action in seconds. */
export function measureSeconds(action: () => void): number {
  const start = process.hrtime.bigint();
  action();
  return Number(process.hrtime.bigint() - start) / 1e9;
}
