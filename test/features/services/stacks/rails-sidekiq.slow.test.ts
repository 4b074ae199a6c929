import { testStack } from './harness.js';

testStack({
  name: 'rails-sidekiq',
  probes: ['puma --version', 'sidekiq --version', 'gem list --installed --exact railties'],
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* products\.stock.* is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* orders\.awarded.* is false instead of true/ },
  },
});
