import { type Fault, FaultError } from './fault.js';

/** Message loss. */
export const loss: Fault<{ probability: number }> = {
  name: 'loss',
  says: 'drops each message with the given probability; 1 drops every message that the fault applies to',
  schema: { type: 'number', minimum: 0, maximum: 1 },
  lasting: false,
  resolve: (value) => ({ probability: parseProbability(value, 'loss') }),
  sample: () => ({ loss: 0.3 }),
  decide: ({ probability }, _message, random) => (random('loss') < probability ? { drop: true } : undefined),
};

/** Returns the value if it is a probability, and otherwise throws a FaultError that points at the key `name`. */
export function parseProbability(value: unknown, name: string): number {
  if (typeof value === 'number' && value >= 0 && value <= 1) return value;
  throw new FaultError('expected a probability from 0 to 1', [name]);
}
