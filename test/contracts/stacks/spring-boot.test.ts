import { testStack } from './harness.js';

testStack({
  name: 'spring-boot',
  probes: ['mvn --version'],
  install: 'mvn --quiet --batch-mode package',
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* product\.stock \(id 1\) is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* customer\.points \(id 1\) is 0 instead of 10/ },
  },
});
