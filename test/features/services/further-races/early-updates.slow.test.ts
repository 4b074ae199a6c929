import { join } from 'node:path';
import { TESTDATA, useServiceRuns } from './run-service.js';

// An order can be cancelled only until a job ships it, so no script with the usual waits shows what `cancel` does.

const { conformWith, testWithServers } = useServiceRuns();

const FOLDER = join(TESTDATA, 'redis-services');

const SHOP = {
  name: 'shop',
  operations: {
    order: { http: 'POST /orders' },
    cancel: { http: 'POST /orders/{id}/cancel', args: { id: { from: 'order.body.id' } } },
  },
  limits: { patience: '5s' },
  members: {
    command: `python3 ${FOLDER}/shop.py`,
    ports: { http: 3000 },
    env: { HOST: '{host}', BUG: 'yes' },
    groups: { store: { use: 'redis' } },
  },
};

testWithServers(SHOP)('trials find a refund that a fault loses', async () => {
  const flags = ['--sim', '--no-shrink', '--fail-fast', '--only', 'during background work'];
  const { code, out } = await conformWith(SHOP, flags);
  const finding = /compare\/not-atomic: .*cancel, sent before the background work of order/;
  expect([code, out]).toEqual([1, expect.stringMatching(finding)]);
});
