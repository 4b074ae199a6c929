import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';
import { TESTDATA, useServiceRuns } from './run-service.js';

// Harm that shows only if the right replica is read at the end.

skipConfirmations();
const { createScratchFolder, testWithServers, writeSystemFile } = useServiceRuns();

const WALLETS: [string, env: object, code: number, report: RegExp][] = [
  ['a replica that applies nothing fails', { BUG: 'n3' }, 1, /replica-agreement\/final-balances/],
  ['an unchosen replica is not counted', { BUG: 'n3', UNSUBSCRIBED: 'n3' }, 3, /passed no final read to n3/],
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
