import { join } from 'node:path';

import { listFindings, TESTDATA, useServiceRuns } from './run-service.js';

// "Order, then cancel at once", with each way of starting the order's job.

const { conformWith, testWithServers } = useServiceRuns();

const FOLDER = join(TESTDATA, 'orders');

interface Shop {
  QUEUE: 'timer' | 'table' | 'redis' | 'nats';
  GUARD?: 'condition' | 'lock';
  /** With `new`, a packed order cannot be cancelled. */
  CANCELS?: 'new';
}

function describeShop(env: Shop) {
  const { QUEUE } = env;
  return {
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
      env: { ...env, PORT: '{port.http}' },
      groups: {
        db: { use: 'postgres', schema: `${FOLDER}/schema.sql` },
        ...((QUEUE === 'redis' || QUEUE === 'nats') && { broker: { use: QUEUE } }),
        ...(QUEUE !== 'timer' && { worker: { command: `node ${FOLDER}/server.cjs worker`, env } }),
      },
    },
  };
}

const ONLY = ['--only', 'during background work'];

const SHOPS: [Shop, 'simulated' | 'in real time'][] = [
  [{ QUEUE: 'timer' }, 'simulated'],
  [{ QUEUE: 'timer' }, 'in real time'],
  [{ QUEUE: 'timer', GUARD: 'condition' }, 'in real time'],
  [{ QUEUE: 'table' }, 'simulated'],
  [{ QUEUE: 'table', GUARD: 'condition', CANCELS: 'new' }, 'simulated'],
  [{ QUEUE: 'redis', CANCELS: 'new' }, 'simulated'],
  [{ QUEUE: 'redis', GUARD: 'lock', CANCELS: 'new' }, 'simulated'],
  [{ QUEUE: 'nats' }, 'simulated'],
  [{ QUEUE: 'nats', GUARD: 'lock' }, 'simulated'],
];

for (const [shop, host] of SHOPS) {
  const system = describeShop(shop);
  testWithServers(system)(`${JSON.stringify(shop)} ${shop.GUARD ? 'passes' : 'fails'} ${host}`, async () => {
    const output = await conformWith(system, [...ONLY, ...(host === 'simulated' ? ['--sim'] : [])]);
    const finding = expect.stringMatching(/cancel ran during the background work of order.*orders\.state/s);
    expect([output.code, listFindings(output)]).toEqual(shop.GUARD ? [0, []] : [1, [finding]]);
  });
}
