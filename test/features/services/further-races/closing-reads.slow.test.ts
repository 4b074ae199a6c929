import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { TESTDATA, useServiceRuns } from './run-service.js';

// Harm that shows only if the right client, or the right replica, is read at the end.

const { conformWith, createScratchFolder, testWithServers, writeSystemFile } = useServiceRuns();

for (const hasBug of [true, false]) {
  const system = {
    name: 'profiles',
    operations: {
      save: { http: 'PUT /profiles/{key}', means: 'write', rename: { value: 'motto' } },
      load: { http: 'GET /profiles/{key}', means: 'read', rename: { value: 'motto' } },
    },
    tolerates: { crashes: false, loss: false },
    checks: ['read-your-writes'],
    members: {
      command: `python3 ${TESTDATA}/redis-services/profiles.py`,
      ports: { http: 3000 },
      env: { HOST: '{host}', BUG: hasBug ? 'yes' : '' },
      groups: { store: { use: 'redis' } },
    },
  };
  testWithServers(system)(
    `the writer reads after a race, ${hasBug ? 'and gets' : 'without'} a stale entry`,
    async () => {
      const { code, out } = await conformWith(system, ['--sim', '--no-shrink', '--only', 'save and load at once']);
      expect([code, out.includes('read-your-writes/stale-read')]).toEqual([Number(hasBug), hasBug]);
    },
  );
}

const WALLETS: [string, env: object, code: number, report: RegExp][] = [
  ['replicas that agree pass', {}, 0, /pass +replica-agreement/],
  ['one that applies nothing fails', { BUG: 'n3' }, 1, /replica-agreement\/final-balances/],
  ['one that is never chosen is not counted', { BUG: 'n3', UNSUBSCRIBED: 'n3' }, 3, /passed no final read to n3/],
];

for (const [title, env, code, report] of WALLETS) {
  const system = {
    name: 'wallet',
    accounts: { ann: 50, bob: 50 },
    operations: { pay: { nats: 'wallet.pay', means: 'transfer' }, sheet: { nats: 'wallet.sheet', means: 'balances' } },
    finalRead: 'sheet',
    members: {
      count: 3,
      command: `node ${TESTDATA}/nats-services/wallet.mjs`,
      env: { NAME: '{name}', ...env },
      ready: 'ready',
      groups: { broker: { use: 'nats' } },
    },
    checks: ['money-conservation', 'replica-agreement'],
  };
  testWithServers(system)(`behind a queue group, ${title}`, async () => {
    const folder = createScratchFolder();
    const steps = [{ at: 'n1', pay: { from: 'ann', to: 'bob', amount: 10 } }];
    writeFileSync(join(folder, 'pay.yaml'), JSON.stringify({ system: writeSystemFile(system), steps }));
    const result = await runCli([
      'run',
      join(folder, 'pay.yaml'),
      '--sim',
      '--seed',
      '1',
      '--verbose',
      '--out',
      folder,
    ]);
    expect(result).toMatchObject({ code, out: expect.stringMatching(report) });
  });
}
