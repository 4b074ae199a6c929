import { DEFAULT_TEAR_PROBABILITY } from '../node-api/machine-faults.js';
import { createDiskFault } from './disk-fault.js';

/** A crash interrupts the disk in the middle of a write. */
export const tornWrite = createDiskFault({
  name: 'torn-write',
  says: `makes every crash of the given nodes (n2, [n1, n2] or a role) leave only part of an unsynced write on disk. Without this fault, a crash tears a write with a probability of ${DEFAULT_TEAR_PROBABILITY * 100}%`,
  faulty: () => ({ tear: 1 }),
  healthy: { tear: DEFAULT_TEAR_PROBABILITY },
});
