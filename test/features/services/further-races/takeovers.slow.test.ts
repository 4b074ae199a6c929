import { probeLanguages } from '../../../support/examples/languages.js';
import { TESTDATA, useServiceRuns } from './run-service.js';

// A request takes over the lock of a dead holder only after it has waited for longer than its client does.

const { conformWith, testWithServers } = useServiceRuns();

for (const hasBug of [true, false]) {
  const system = {
    name: 'compaction',
    operations: { compact: { nats: 'log.compact' } },
    tolerates: { crashes: true },
    members: {
      count: 3,
      supervised: true,
      command: `python3 ${TESTDATA}/nats-services/compaction.py`,
      env: { BUG: hasBug ? 'yes' : '' },
      groups: { broker: { use: 'nats' } },
    },
    events: ['locked', 'unlocked'],
    mutualExclusion: { enter: 'locked', leave: 'unlocked' },
    checks: ['mutual-exclusion'],
  };
  const title = hasBug ? 'two waiters that both take over a lock are found' : 'a conditional takeover passes';
  testWithServers(system, ...probeLanguages('python'))(title, async () => {
    const { code, out } = await conformWith(system, ['--sim', '--no-shrink', '--fail-fast', '--only', ', then']);
    const report = hasBug ? /mutual-exclusion\/physical-overlap/ : /pass .* until a waiting compact/;
    expect([code, out]).toEqual([Number(hasBug), expect.stringMatching(report)]);
  });
}
