import { TESTDATA, useServiceRuns } from './run-service.js';

const { testWithServers, conformWith } = useServiceRuns();

// It has no read with which the start could be probed.
const QUEUE = {
  name: 'queue',
  operations: { push: { http: 'POST /push', means: 'enqueue' }, pop: { http: 'POST /pop', means: 'dequeue' } },
  tolerates: { crashes: true, loss: false },
  checks: [{ linearizability: { model: 'queue' } }],
  members: {
    command: `python3 ${TESTDATA}/redis-services/warming.py`,
    ports: { http: 3000 },
    env: { HOST: '{host}' },
    groups: { store: { use: 'redis' } },
  },
};

testWithServers(QUEUE)('scripts and workloads wait for a service that warms up, also after a crash', async () => {
  const only = ['in turn', 'concurrent requests', 'pop: crash of n1 after LPOP'].flatMap((title) => ['--only', title]);
  const { code, out } = await conformWith(QUEUE, ['--sim', '--seeds', '1', ...only]);
  expect([code, out]).toEqual([0, expect.stringMatching(/pass +each update.*pass +concurrent.*pass +pop: crash/s)]);
});
