import type { Stack } from './harness.js';

/** In real time each stalled job takes a minute, so each host has a test file of its own. */
export const EXPRESS_BULLMQ: Stack = {
  name: 'express-bullmq',
  probes: ['npm --version'],
  // Prisma's install scripts download native engines, which this client does not use.
  install: 'npm install --ignore-scripts --no-audit --no-fund && npx prisma generate',
  smallService: 'chained-jobs',
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* Product\.stock.* is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* Customer\.points.* is 20 instead of 10/ },
  },
};
