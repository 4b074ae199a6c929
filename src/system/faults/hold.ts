import { parseDuration } from '../../hosts/node-api/duration.js';
import { type Fault, FaultError } from './fault.js';

/** Lets one operation run between two statements of another. See request-holds.ts for when it ends. */
export const hold: Fault<{ limit: number; message: unknown; replied?: true }> = {
  name: 'hold',
  says: 'holds the request that "when" names, by default its first match, until another operation has ended. One that has not ended within the given duration is taken to be blocked, and the request goes on. With "replied: true" under "when", the request takes effect and its reply is held',
  schema: { title: 'duration', type: 'string', examples: ['400ms'] },
  lasting: false,
  selectsRequests: 'when',
  resolve(value, { message, replied }) {
    const limit = parseDuration(value);
    if (!limit)
      throw new FaultError('expected the longest time to hold, as in {when: {message: COMMIT}, hold: 400ms}', ['hold']);
    return { limit, message, ...(replied === true && { replied }) };
  },
  decide: (_options, { exchange }) => exchange && { hold: true },
};
