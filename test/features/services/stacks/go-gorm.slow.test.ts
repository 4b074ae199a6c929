import { testStack } from './harness.js';

testStack({
  name: 'go-gorm',
  probes: ['go version'],
  install: 'go build -o shop .',
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* products\.stock \(id 1\) is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* customers\.points \(id 1\) is 20 instead of 10/ },
  },
});
