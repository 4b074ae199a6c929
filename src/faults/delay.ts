import {
  DISTRIBUTION_SCHEMA,
  type DurationDistribution,
  parseDistribution,
  sampleDuration,
} from '../node-api/duration.js';
import { type Fault, FaultError } from './fault.js';

/** Messages take longer. On a FIFO link a delayed message holds those behind it, unless it may be overtaken. */
export const delay: Fault<{ span: DurationDistribution; overtake: boolean }> = {
  name: 'delay',
  says: 'adds to the way of messages: a duration, {uniform: [a, b]} or {exponential: mean}; overtake: true lets later ones pass',
  schema: DISTRIBUTION_SCHEMA,
  siblings: { overtake: { type: 'boolean' } },
  lasting: false,
  resolve(value, siblings) {
    const span = parseDistribution(value);
    if (span === undefined) {
      throw new FaultError('expected a duration such as 80ms, {uniform: [1ms, 9ms]} or {exponential: 5ms}', ['delay']);
    }
    return { span, overtake: siblings.overtake === true };
  },
  sample: () => ({ delay: { exponential: '20ms' } }),
  decide: ({ span, overtake }, _message, random) => ({ delay: sampleDuration(span, () => random('span')), overtake }),
  breaks: ({ overtake }) => ({ reordering: overtake }),
};
