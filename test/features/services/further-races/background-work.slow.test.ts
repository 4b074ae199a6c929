import { join } from 'node:path';

import { listFindings, TESTDATA, useServiceRuns } from './run-service.js';

// "Order, then cancel at once", with the job behind a broker. The fake service has jobs in the member itself.

const { conformWith, testWithServers } = useServiceRuns();

const FOLDER = join(TESTDATA, 'orders');

const SHOP = {
  name: 'orders',
  operations: {
    cart: { http: 'POST /carts', weight: 0 },
    order: { http: 'POST /carts/{cart}/order', args: { cart: { from: 'cart.body.id' } } },
    cancel: { http: 'POST /orders/{id}/cancel', args: { id: { from: 'order.body.id' } } },
  },
  tolerates: { crashes: false, loss: false },
  limits: { patience: '2s' },
  members: {
    command: `node ${FOLDER}/server.cjs`,
    ports: ['http'],
    env: { PORT: '{port.http}' },
    groups: {
      db: { use: 'postgres', schema: `${FOLDER}/schema.sql` },
      broker: { use: 'nats' },
      worker: { command: `node ${FOLDER}/server.cjs worker` },
    },
  },
};

testWithServers(SHOP)('a job that overwrites a cancellation fails', async () => {
  const output = await conformWith(SHOP, ['--only', 'during background work', '--sim']);
  const finding = expect.stringMatching(/cancel ran during the background work of order.*orders\.state/s);
  expect([output.code, listFindings(output)]).toEqual([1, [finding]]);
});
