import type { Stack } from './harness.js';

/** Starts of the JVM are costly, so each host has a test file of its own. */
export const SPRING_BOOT: Stack = {
  name: 'spring-boot',
  probes: ['mvn --version'],
  install: 'mvn --quiet --batch-mode package',
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* product\.stock \(id 1\) is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* customer\.points \(id 1\) is 0 instead of 10/ },
  },
};
