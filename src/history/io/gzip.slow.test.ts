import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { loadLog } from '../logs/source.js';
import { type ByteSource, createMemorySource, createSpooledSource, readAllBytes } from './byte-source.js';
import { decompressSource } from './gzip.js';
import { minimalHeader } from './hand-written.js';
import { readHistorySource } from './read.js';

const MIB = 2 ** 20;
const filler = gzipSync('x'.repeat(MIB));

/** Returns gzip data that expands to `start` and 5 GiB more, and counts the compressed bytes that are read of it. */
function createHugeSource(start: string) {
  const whole = createMemorySource(Buffer.concat([gzipSync(start), ...Array(5120).fill(filler)]), 'h');
  const counter = { bytes: 0 };
  const source: ByteSource = {
    ...whole,
    open() {
      const read = whole.open();
      return (target) => {
        counter.bytes += target.length;
        return read(target);
      };
    },
  };
  return { source, expandedMib: () => counter.bytes / filler.length };
}

test.each([true, false])('refuses a long line while it decompresses a history with sealed: %s', (sealed) => {
  const events = Array.from({ length: 19 }, (_, i) => `{"i":${i},"t":0,"v":"run","k":"note"}\n`);
  const { source, expandedMib } = createHugeSource(
    `${JSON.stringify({ ...minimalHeader(), sealed })}\n${events.join('')}`,
  );
  expect(() => readHistorySource(source)).toThrow('h:21: the line is too long; the limit is 8388608 bytes');
  expect(expandedMib()).toBeLessThan(64);
});

test('stops decompressing a log at its limit', () => {
  const { source, expandedMib } = createHugeSource('');
  expect(() => loadLog(source, 20 * MIB)).toThrow('h: the log is larger than 20 MiB');
  expect(expandedMib()).toBeLessThan(64);
});

test('joins gzip members wherever they end', async () => {
  // Without compression, a member has 23 bytes more than its content, so some end exactly where a read does.
  const sizes = fc.array(fc.constantFrom(0, 1, 2 ** 14 - 24, 2 ** 14 - 23, 2 ** 14 - 22, 40_000), { minLength: 1 });
  await fc.assert(
    fc.property(sizes, (lengths) => {
      const parts = lengths.map((length, i) => Buffer.alloc(length, i));
      const compressed = Buffer.concat(parts.map((part) => gzipSync(part, { level: 0 })));
      const bytes = readAllBytes(decompressSource(createMemorySource(compressed, 'h'), true), Infinity)!;
      return bytes.subarray(0, -1).equals(Buffer.concat(parts));
    }),
  );
});

test('a stream that was stored in a temporary file can be read repeatedly', () => {
  const chunks = [...Array.from({ length: 66 }, (_, i) => Buffer.alloc(MIB, i)), Buffer.from('end')];
  // As in `readInChunks`, each chunk overwrites the previous one.
  const buffer = Buffer.alloc(MIB);
  const stream = chunks.values().map((chunk) => buffer.subarray(0, chunk.copy(buffer)));
  const source = createSpooledSource(stream, 'h');
  const whole = Buffer.concat(chunks);
  const isIntact = () => readAllBytes(source, whole.length)!.subarray(0, -1).equals(whole);
  expect([isIntact(), isIntact(), readAllBytes(source, whole.length - 1)]).toEqual([true, true, undefined]);
});
