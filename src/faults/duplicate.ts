import type { Fault } from './fault.js';
import { parseProbability } from './loss.js';

/** Message duplication. */
export const duplicate: Fault<{ probability: number; copies: number }> = {
  name: 'duplicate',
  says: 'duplicates each message with the given probability; "copies" sets the number of extra copies (default 1)',
  schema: { type: 'number', minimum: 0, maximum: 1 },
  siblings: { copies: { type: 'integer', minimum: 1, maximum: 10 } },
  lasting: false,
  resolve: (value, siblings) => ({
    probability: parseProbability(value, 'duplicate'),
    copies: (siblings.copies as number | undefined) ?? 1,
  }),
  sample: () => ({ duplicate: 0.3 }),
  decide: ({ probability, copies }, _message, random) => (random('duplicate') < probability ? { copies } : undefined),
  breaks: ({ probability }) => ({ duplication: probability > 0 }),
};
