import {
  DISTRIBUTION_SCHEMA,
  type DurationDistribution,
  parseDistribution,
  sampleDuration,
} from '../../hosts/node-api/duration.js';
import { type Fault, FaultError } from './fault.js';
import { parseProbability } from './loss.js';

/** Message reordering: a message is delayed, and later ones on the same channel may overtake it. */
export const reorder: Fault<{ probability: number; by: DurationDistribution }> = {
  name: 'reorder',
  says: 'delays each message with the given probability and lets later messages overtake it; "by" sets the delay (default {uniform: [0ms, 10ms]})',
  schema: { type: 'number', minimum: 0, maximum: 1 },
  siblings: { by: DISTRIBUTION_SCHEMA },
  lasting: false,
  resolve: (value, { by }) => ({
    probability: parseProbability(value, 'reorder'),
    by: by === undefined ? DEFAULT_DELAY : parseLateness(by),
  }),
  sample: () => ({ reorder: 0.3 }),
  decide({ probability, by }, _message, random) {
    if (random('reorder') >= probability) return undefined;
    return { overtake: true, delay: sampleDuration(by, () => random('by')) };
  },
};

const DEFAULT_DELAY: DurationDistribution = { uniform: [0, 10e6] };

/** Parses the option `by` of a fault that makes messages late. Throws FaultError. */
export function parseLateness(value: unknown): DurationDistribution {
  const by = parseDistribution(value);
  if (by !== undefined) return by;
  throw new FaultError('expected a duration such as 80ms, {uniform: [1ms, 9ms]} or {exponential: 5ms}', ['by']);
}
