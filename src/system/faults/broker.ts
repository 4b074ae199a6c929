import type { Fault } from './fault.js';

/** A broker restart. It closes every connection, and losing its connection ends a node's incarnation. */
export const brokerRestart: Fault<Record<string, never>> = {
  name: 'broker',
  says: 'restarts the broker ("broker: restart"); every node loses its connection, exits, and is restarted with its disk intact',
  schema: { enum: ['restart'] },
  lasting: true,
  resolve: () => ({}),
  sample: () => ({ broker: 'restart' }),
  decide: () => undefined,
  actions: () => ({ begin: [{ do: 'cut' }], end: [] }),
  unsupported: () => ({ server: 'Touchstone can only restart its embedded broker' }),
};
