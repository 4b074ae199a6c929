import { join } from 'node:path';
import { TESTDATA, useServiceRuns } from './run-service.js';

// An order can be cancelled only until a job ships it, so no script with the usual waits shows what `cancel` does.

const { conformWith, testWithServers } = useServiceRuns();

const FOLDER = join(TESTDATA, 'redis-services');

function describeShop(hasRules: boolean) {
  return {
    name: 'shop',
    operations: {
      order: { http: 'POST /orders' },
      cancel: { http: 'POST /orders/{id}/cancel', args: { id: { from: 'order.body.id' } } },
      ...(hasRules && { show: { http: 'GET /orders/1', weight: 0 } }),
    },
    ...(hasRules && { finalRead: 'show', checks: [join(FOLDER, 'rules.mjs')] }),
    limits: { patience: '5s' },
    members: {
      command: `python3 ${FOLDER}/shop.py`,
      ports: { http: 3000 },
      env: { HOST: '{host}', BUG: 'yes' },
      groups: { store: { use: 'redis' } },
    },
  };
}

const CASES: [hasRules: boolean, only: string, report: RegExp][] = [
  [false, 'during background work', /compare\/not-atomic: .*cancel, sent before the background work of order/],
  [true, 'cancel: crash', /fail +cancel: crash of n1 after SETNX/],
];

for (const [hasRules, only, report] of CASES) {
  const system = describeShop(hasRules);
  const title = `${hasRules ? 'rules' : 'trials'} find a refund that a fault loses`;
  testWithServers(system)(title, async () => {
    const { code, out } = await conformWith(system, ['--sim', '--no-shrink', '--fail-fast', '--only', only]);
    expect([code, out]).toEqual([1, expect.stringMatching(report)]);
  });
}
