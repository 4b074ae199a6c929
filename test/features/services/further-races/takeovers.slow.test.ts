import { probeLanguages } from '../../../support/examples/languages.js';
import { TESTDATA, useServiceRuns } from './run-service.js';

// A request takes over the lock of a dead holder only after it has waited for longer than its client does.

const { conformWith, testWithServers } = useServiceRuns();

const SYSTEM = {
  name: 'compaction',
  operations: { compact: { nats: 'log.compact' } },
  tolerates: { crashes: true },
  members: {
    count: 3,
    supervised: true,
    command: `python3 ${TESTDATA}/nats-services/compaction.py`,
    env: { BUG: 'yes' },
    groups: { broker: { use: 'nats' } },
  },
  events: ['locked', 'unlocked'],
  mutualExclusion: { enter: 'locked', leave: 'unlocked' },
  checks: ['mutual-exclusion'],
};

testWithServers(SYSTEM, ...probeLanguages('python'))('two waiters that both take over a lock are found', async () => {
  const flags = ['--sim', '--no-shrink', '--fail-fast', '--only', 'until a waiting compact'];
  const { code, out } = await conformWith(SYSTEM, flags);
  expect([code, out]).toEqual([1, expect.stringContaining('mutual-exclusion/physical-overlap')]);
});
