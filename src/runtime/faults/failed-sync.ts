import { createDiskFault } from './disk-fault.js';

/** Syncs return an error instead of making writes durable. */
export const failedSync = createDiskFault({
  name: 'failed-sync',
  says: 'makes disk syncs fail on the given nodes (n2, [n1, n2] or a role); "probability" sets the chance that a sync fails (default 1)',
  siblings: { probability: { type: 'number', minimum: 0, maximum: 1 } },
  faulty: ({ probability = 1 }) => ({ fail: probability as number }),
  healthy: { fail: 0 },
});
