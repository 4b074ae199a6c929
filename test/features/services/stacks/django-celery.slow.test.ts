import { testStack } from './harness.js';

testStack({
  name: 'django-celery',
  probes: ['python3 -c "import ensurepip"'],
  install: 'python3 -m venv venv && venv/bin/pip install --quiet --requirement requirements.txt',
  smallService: 'slow-worker',
  bugs: {
    race: { only: 'order + order', finding: /no-serial-order.* shop_product\.stock.* is 99 instead of 98/ },
    job: { only: 'order + fault', finding: /not-atomic.* shop_order\.awarded.* is false instead of true/ },
  },
});
