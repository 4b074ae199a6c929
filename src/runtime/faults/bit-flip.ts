import { createDiskFault } from './disk-fault.js';

/** Disk corruption: a crash damages data that had already been synced. */
export const bitFlip = createDiskFault({
  name: 'bit-flip',
  says: 'flips random bits on the disks of the given nodes (n2, [n1, n2] or a role) each time they crash; "bits" sets how many (default 1)',
  siblings: { bits: { type: 'integer', minimum: 1, maximum: 64 } },
  faulty: ({ bits = 1 }) => ({ flip: bits as number }),
  healthy: { flip: 0 },
});
