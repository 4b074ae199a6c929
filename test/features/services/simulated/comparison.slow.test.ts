import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { BIKES, PASSED_WITH_RESTORES, useServices, WALLET } from '../../../support/examples/compared-services.js';

// ../comparison.slow.test.ts has the basic cases.

const { out, testWith, conform, testCases } = useServices('simulated');

testCases([
  [WALLET, 'mode=dead', 'compare', 3, /timed out/],
  [WALLET, 'mode=wrong-password', 'compare', 3, /WRONGPASS/],
  [WALLET, 'mode=cached', 'compare', 0, /each trial got fresh members/],
  [WALLET, 'mode=watchful', 'pay + pay', 0, /did not repeat on new members.*exited unexpectedly.*passed/],
  [WALLET, 'mode=stays-broken', 'pay + fault', 3, /did not recover from a lost reply/],
  [WALLET, 'mode=registers', 'pay + fault', 0, /starts/],
  [WALLET, 'mode=resets', 'pay + fault', 1, /is 0 instead of 5/],
  [WALLET, 'mode=exits', 'pay + fault', 1, /protocol\/died/],
  [WALLET, 'mode=wears-out', 'pay + pay', 1, /protocol\/died/],
  [WALLET, 'mode=timer', 'pay + pay', 0, /passed/],
  [WALLET, 'mode=timer', 'pay + fault', 1, /crash at the reply to POST \/pay/],
  [WALLET, 'mode=pops-job', 'pay + fault', 1, /total lacks a row/],
  [BIKES, 'bug=none', 'compare', 0, PASSED_WITH_RESTORES],
  [BIKES, 'bug=lost-update', 'rent + top-up', 1, /riders.credit/],
  [BIKES, 'bug=double-rent', 'rent + rent', 1, /rentals has an extra row/],
  [BIKES, 'bug=no-transaction', 'rent + fault', 1, /not-atomic.*outbox lacks a row/],
  [BIKES, 'bug=ignores-key', 'top-up + fault', 1, /lost reply to POST \/top-up.*riders.credit/],
]);

testWith(WALLET)('a kept finding fails until a fix, which may change the statements', async () => {
  const kept = join(out, 'kept');
  await conform(WALLET, '--only', 'pay + pay', '--config', 'mode=lost-update', '--save-failures', kept);
  const run = async (...flags: string[]) => (await runCli(['run', kept, '--out', out, ...flags])).code;
  expect([await run(), await run('--config', 'mode=atomic')]).toEqual([1, 0]);
});
