import { DISTRIBUTION_SCHEMA, type DurationDistribution, sampleDuration } from '../../hosts/node-api/duration.js';
import type { Fault } from './fault.js';
import { parseProbability } from './loss.js';
import { parseLateness } from './reorder.js';

/** Message duplication. */
export const duplicate: Fault<{ probability: number; copies: number; by?: DurationDistribution }> = {
  name: 'duplicate',
  says: 'duplicates each message with the given probability; "copies" sets the number of extra copies (default 1), and "by" delays them, so that later messages overtake them',
  schema: { type: 'number', minimum: 0, maximum: 1 },
  siblings: { copies: { type: 'integer', minimum: 1, maximum: 10 }, by: DISTRIBUTION_SCHEMA },
  lasting: false,
  resolve: (value, siblings) => ({
    probability: parseProbability(value, 'duplicate'),
    copies: (siblings.copies as number | undefined) ?? 1,
    ...(siblings.by !== undefined && { by: parseLateness(siblings.by) }),
  }),
  sample: () => ({ duplicate: 0.3 }),
  decide({ probability, copies, by }, _message, random) {
    if (random('duplicate') >= probability) return undefined;
    return by === undefined ? { copies } : { copies, copyDelay: sampleDuration(by, () => random('by')) };
  },
};
