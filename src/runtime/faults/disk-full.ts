import { createDiskFault } from './disk-fault.js';

/** The node's link enforces this fault. The disk interface of built-in nodes has no such error, so it misses them. */
export const diskFull = createDiskFault({
  name: 'disk-full',
  says: 'makes creating or growing a file fail with ENOSPC on the given nodes (n2, [n1, n2] or a role); built-in nodes are not affected',
  faulty: () => ({ full: true }),
  healthy: { full: false },
});
