import { DEFAULT_TEAR_PROBABILITY } from '../node-api/machine-faults.js';
import { createDiskFault } from './disk-fault.js';

/** A crash finds a disk in the middle of a write. */
export const tornWrite = createDiskFault({
  name: 'torn-write',
  says: `makes each crash of nodes, n2 or [n1, n2], leave a part of a write that was not synced (otherwise: ${DEFAULT_TEAR_PROBABILITY * 100} % of them)`,
  ills: () => ({ tear: 1 }),
  healthy: { tear: DEFAULT_TEAR_PROBABILITY },
});
