/**
 * Creates a function that removes what editors add to a file: a byte order mark and Windows line endings. This restores
 * the bytes that the checksums cover. Call it on each chunk in order. It edits [from, to) in place and returns the new
 * end. JSON strings cannot contain a raw carriage return, so it is safe to remove all of them.
 */
export function createNormalizer(): (bytes: Buffer, from: number, to: number) => number {
  let isFirst = true;
  let isWindows = false;

  return (bytes, from, to) => {
    let start = from;
    if (isFirst) {
      isFirst = false;
      isWindows = bytes[bytes.subarray(0, to).indexOf(10, from) - 1] === 13;
      if (hasByteOrderMark(bytes, from)) start += 3;
    }
    return isWindows ? removeCarriageReturns(bytes, from, start, to) : moveBytes(bytes, from, start, to);
  };
}

function hasByteOrderMark(bytes: Buffer, at: number): boolean {
  return bytes[at] === 0xef && bytes[at + 1] === 0xbb && bytes[at + 2] === 0xbf;
}

function moveBytes(bytes: Buffer, target: number, from: number, to: number): number {
  if (target !== from) bytes.copyWithin(target, from, to);
  return target + to - from;
}

function removeCarriageReturns(bytes: Buffer, target: number, from: number, to: number): number {
  let end = target;
  for (let p = from; p < to;) {
    const found = bytes.indexOf(13, p);
    const next = found < 0 || found > to ? to : found;
    end = moveBytes(bytes, end, p, next);
    p = next + 1;
  }
  return end;
}
