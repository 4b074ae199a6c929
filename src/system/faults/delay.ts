import {
  DISTRIBUTION_SCHEMA,
  type DurationDistribution,
  parseDistribution,
  sampleDuration,
} from '../../hosts/node-api/duration.js';
import { type Fault, FaultError } from './fault.js';

/** Added latency. On a FIFO channel, a delayed message also blocks later ones unless `overtake` is set. */
export const delay: Fault<{ span: DurationDistribution; overtake: boolean }> = {
  name: 'delay',
  says: 'delays messages by a duration (80ms) or a distribution ({constant: 80ms}, {uniform: [1ms, 9ms]} or {exponential: 5ms}). Later messages on the same link wait for a delayed one unless "overtake" is true',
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
};
