import * as fc from 'fast-check';
import { copyLazyJsonFields, createLazyJson, lazyJsonFields, lazyJsonText } from '../../history/json/lazy-json.js';
import { payloadSize } from '../../hosts/node-api/envelope.js';
import { scanPayload } from '../../hosts/payload.js';
import { parseWithExactNumbers } from '../../support/exact-numbers.js';
import { scanFields } from './payload-fast-path.js';

const oddValue = fc.constantFrom(
  -1,
  1.5,
  -0,
  2 ** 53,
  Number.NaN,
  'é',
  '"',
  '\n',
  '\ud800',
  'x'.repeat(200),
  null,
  undefined,
);
const number = fc.oneof({ weight: 9, arbitrary: fc.nat() }, oddValue);
const name = fc.oneof({ weight: 9, arbitrary: fc.constantFrom('block', 'c1-7', 'REQUEST', '') }, oddValue);
const inner = fc.jsonValue({ maxDepth: 2 });
const body = fc.record(
  { type: name, kind: name, tx: name, msg_id: number, in_reply_to: number, clock: number, isLast: fc.boolean(), inner },
  { requiredKeys: ['type', 'kind'] },
) as fc.Arbitrary<Record<string, unknown>>;

/** The fields that the relay uses for each kind of payload. */
const FIELDS_READ = {
  message: ['malformed', 'problem', 'type', 'tx', 'msgId', 'inReplyTo', 'clock'],
  event: ['malformed', 'problem', 'kind', 'tx', 'clock'],
} as const;

test.each(['message', 'event'] as const)('scanFields agrees with scanPayload: %s', async (shape) => {
  const seen = { fastPath: 0, fallback: 0 };
  await fc.assert(
    fc.property(body, (fields) => {
      const info = scanFields(createLazyJson({ ...fields }), shape);
      seen[info === undefined ? 'fallback' : 'fastPath']++;
      if (info === undefined) return;
      const text = JSON.stringify(fields);
      const read = scanPayload(Buffer.from(shape === 'message' ? `{"body":${text}}` : text), shape);
      expect(FIELDS_READ[shape].map((key) => info[key])).toEqual(FIELDS_READ[shape].map((key) => read[key]));
    }),
    { seed: 1, numRuns: 2000 },
  );
  expect(Math.min(seen.fastPath, seen.fallback)).toBeGreaterThan(200);
});

test('a lazy JSON value agrees with JSON.stringify in text, fields and approximate size', async () => {
  await fc.assert(
    fc.property(body, (fields) => {
      const text = JSON.stringify(fields);
      const lazy = createLazyJson({ ...fields });
      // JSON needs at most six bytes per character.
      expect(Buffer.byteLength(text)).toBeLessThanOrEqual(6 * payloadSize(lazy));
      expect([lazyJsonFields(lazy), copyLazyJsonFields(lazy)]).toEqual([text, text].map(parseWithExactNumbers));
      expect(lazyJsonText(lazy)).toBe(text);
    }),
    { seed: 1, numRuns: 2000 },
  );
});
